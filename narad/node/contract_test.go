package node_test

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// contract holds requests and answers against an OpenAPI file, and remembers which of its parts they showed. A part is named by its JSON pointer.
type contract struct {
	parts   map[string]any
	unseen  map[string]bool // parameters, statuses, headers and fields
	routes  *http.ServeMux
	all     []string // patterns of the routes
	schemas *jsonschema.Compiler
}

func newContract(t *testing.T, file []byte) *contract {
	t.Helper()
	text, err := yaml.YAMLToJSON(file)
	require.NoError(t, err)
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	require.NoError(t, err)
	c := &contract{parts: map[string]any{}, unseen: map[string]bool{}, routes: http.NewServeMux(), schemas: jsonschema.NewCompiler()}
	c.schemas.AssertFormat()
	require.NoError(t, c.schemas.AddResource("urn:api", doc))
	c.index("#", "", doc)
	for _, path := range c.keys("#/paths") {
		for _, method := range c.keys(below("#/paths", path)) {
			if pattern := strings.ToUpper(method) + " " + path; method != "parameters" {
				c.routes.Handle(pattern, http.NotFoundHandler())
				c.all = append(c.all, pattern)
			}
		}
	}
	return c
}

func below(at, key string) string { return at + "/" + strings.ReplaceAll(key, "/", "~1") }

func (c *contract) index(at, name string, part any) {
	c.parts[at] = part
	for key, v := range entriesOf(part) {
		if key != "default" && slices.Contains([]string{"parameters", "responses", "x-statuses", "headers", "schemas", "properties"}, name) {
			c.unseen[below(at, key)] = true
		}
		c.index(below(at, key), key, v)
	}
}

// entriesOf are those of an object by name, or of an array by index.
func entriesOf(v any) map[string]any {
	out, _ := v.(map[string]any)
	if list, ok := v.([]any); ok {
		out = map[string]any{}
		for i, e := range list {
			out[strconv.Itoa(i)] = e
		}
	}
	return out
}

func (c *contract) keys(at string) []string { return slices.Sorted(maps.Keys(entriesOf(c.parts[at]))) }

// resolve follows the reference of a part, if it has one.
func (c *contract) resolve(at string) string {
	if to, ok := c.parts[at+"/$ref"].(string); ok {
		return to
	}
	return at
}

// see is resolve for a part that has been shown.
func (c *contract) see(at string) string {
	delete(c.unseen, at)
	delete(c.unseen, c.resolve(at))
	return c.resolve(at)
}

// queryNames are the query parameters anywhere below a part.
func (c *contract) queryNames(of string) (names []string) {
	for at := range c.parts {
		if p := c.resolve(at); strings.HasPrefix(at, of) && c.parts[p+"/in"] == "query" {
			names = append(names, c.parts[p+"/name"].(string))
		}
	}
	return names
}

func operationOf(pattern string) (path, operation string) {
	method, path, _ := strings.Cut(pattern, " ")
	path = below("#/paths", path)
	return path, below(path, strings.ToLower(method))
}

// hold checks an answer, and the request too if the node took it.
func (c *contract) hold(t *testing.T, res *http.Response, sent, answered string) {
	t.Helper()
	_, pattern := c.routes.Handler(res.Request)
	path, op := operationOf(pattern)
	status := strconv.Itoa(res.StatusCode)
	at := op + "/responses/" + status
	if c.parts[at] == nil {
		at = op + "/responses/default"
		common, _ := c.parts[c.resolve(at)+"/x-statuses"].([]any)
		assert.Contains(t, common, status, "the file lacks this status of %s", pattern)
		c.see(fmt.Sprint(c.resolve(at), "/x-statuses/", slices.Index(common, any(status))))
	}
	at = c.see(at)
	for _, name := range c.keys(at + "/headers") {
		if res.Header.Get(name) != "" {
			c.see(at + "/headers/" + name)
		}
	}
	if media, _, _ := strings.Cut(res.Header.Get("Content-Type"), ";"); answered != "" || c.parts[at+"/content"] != nil {
		assert.Contains(t, c.keys(at+"/content"), media, at)
		c.body(t, below(at+"/content", media), answered)
	}
	if res.StatusCode >= 300 {
		return
	}
	query := res.Request.URL.Query()
	for _, list := range []string{path + "/parameters", op + "/parameters"} {
		for _, i := range c.keys(list) {
			p := entriesOf(c.parts[c.resolve(below(list, i))])
			name := fmt.Sprint(p["name"])
			given := map[any]bool{"path": strings.Contains(pattern, "{"+name+"}"), "query": query.Has(name), "header": res.Request.Header.Get(name) != ""}
			if given[p["in"]] {
				c.see(below(list, i))
				query.Del(name)
			}
		}
	}
	assert.Empty(t, query, "the file lacks parameters of %s", pattern)
	if sent != "" || c.parts[op+"/requestBody/required"] != nil {
		assert.NotNil(t, c.parts[op+"/requestBody"], "the file lacks the body of %s", pattern)
		c.body(t, below(op+"/requestBody/content", "application/json"), sent)
	}
}

func (c *contract) body(t *testing.T, media, text string) {
	t.Helper()
	if at := media + "/schema"; c.parts[at] != nil {
		v, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
		require.NoError(t, err, at)
		if assert.NoError(t, c.validate(at, v), text) {
			assert.Empty(t, c.walk(at, v), "the file lacks fields of %s", text)
		}
	}
}

func (c *contract) validate(at string, v any) error {
	return c.schemas.MustCompile("urn:api" + at).Validate(v)
}

// walk sees the fields of a value and returns those that its schema lacks. The schemas themselves allow further fields, as clients must.
func (c *contract) walk(at string, v any) (unknown []string) {
	at = c.see(at)
	fields := c.fields(at, v)
	for name, e := range entriesOf(v) {
		switch {
		case c.parts[at+"/items"] != nil:
			unknown = append(unknown, c.walk(at+"/items", e)...)
		case fields[name] != "":
			unknown = append(unknown, c.walk(fields[name], e)...)
		case len(fields) > 0:
			unknown = append(unknown, name)
		}
	}
	return unknown
}

// fields are the properties of a schema and of those of its branches that a value matches.
func (c *contract) fields(at string, v any) map[string]string {
	out := map[string]string{}
	for _, name := range c.keys(at + "/properties") {
		out[name] = below(at+"/properties", name)
	}
	for _, branches := range []string{at + "/allOf", at + "/oneOf"} {
		for _, i := range c.keys(branches) {
			if branch := below(branches, i); c.validate(branch, v) == nil {
				maps.Copy(out, c.fields(c.see(branch), v))
			}
		}
	}
	return out
}
