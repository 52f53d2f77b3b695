package run

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"narad.example/harness/ledger"
	"narad.example/narad/client"
)

// crooked are admin requests that carry a secret and are refused: no JSON, other types, members that there are not, values that are not allowed. In
// each SECRET is one, and TARGET the URL of a target that there is.
var crooked = []crookedRequest{
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "password": "SECRET",`},
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "password": {"is": "SECRET"}}`},
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "pass_word": "SECRET"}`},
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "SECRET": "password"}`},
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "url": "https://admin:SECRET@target.test", "username": "a", "password": "not the one that is looked for"}`},
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "url": "no url", "username": "a", "password": "SECRET"}`},
	{http.MethodPost, []string{"remotes"}, `{"name": "crooked", "url": "TARGET", "username": "a", "password": "SECRET", "ca_pem": "no certificate"}`},
	{http.MethodPatch, []string{"remotes", "nobody"}, `{"password": "SECRET"}`},
	{http.MethodPost, []string{"users"}, `{"username": "no name!", "password": "SECRET"}`},
	{http.MethodPatch, []string{"remotes", "b"}, `{"password": "SECRET", "limits": {"max_in_flight": -1}}`},
	{http.MethodPatch, []string{"remotes", "b"}, `{"password": "SECRET SECRET SECRET"}`},
	{http.MethodPost, []string{"users"}, `{"username": "crooked", "password": "SECRET SECRET SECRET"}`},
	{http.MethodPost, []string{"users"}, `{"username": "admin", "password": "SECRET"}`},
	{http.MethodPost, []string{"users"}, `"SECRET"`},
	{http.MethodPut, []string{"users", "nobody", "password"}, `{"new_password": "SECRET"}`},
	{http.MethodPut, []string{"users", "nobody", "password"}, `{"new_password": "SECRET"`},
}

type crookedRequest struct {
	method string
	path   []string
	body   string
}

// event is the audit event of the request.
func (r *crookedRequest) event() string {
	verbs := map[string]string{http.MethodPost: ".create", http.MethodPatch: ".update", http.MethodPut: ".password"}
	return strings.TrimSuffix(r.path[0], "s") + verbs[r.method]
}

// refusal is the answer to a crooked request, written where the judge of secrets looks.
type refusal struct {
	Request int    `json:"request"`
	Status  int    `json:"status"`
	Body    string `json:"body,omitempty"`
}

// askCrookedly sends the crooked requests to the nodes of the source in turn and keeps what they answer. One that is not refused would have changed
// something. The first is sent once more, by somebody whom no node knows.
func (p *admin) askCrookedly(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, setupLimit)
	defer cancel()
	asker, nodes := p.aside("crooked"), p.sources()
	var answers []refusal
	for i, r := range slices.Concat(crooked, crooked[:1]) {
		body := strings.NewReplacer("SECRET", p.newSecret(), "TARGET", p.Remote().URL).Replace(r.body)
		req := request{action: r.event(), do: func(ctx context.Context, c *client.Client) error {
			err := client.Send(ctx, c, r.method, []byte(body), r.path...)
			var refused *client.Error
			if errors.As(err, &refused) {
				answers = append(answers, refusal{Request: i + 1, Status: refused.Status, Body: string(refused.Body)})
			}
			return err
		}}
		if len(p.s.Source.Older) > 0 {
			req.action = "" // an older release has no routes for remotes, and no audit lines of them
		}
		if i == len(crooked) {
			req.as = &account{"stranger", p.newSecret()}
		}
		if a := asker.ask(ctx, nodes[i%len(nodes)], req); a.Status < http.StatusBadRequest {
			p.trouble("crooked request %d was not refused: %s", i+1, a)
		}
	}
	p.check(ledger.Write(p.path(filepath.Join(ledger.NodesName, "refusals.jsonl")), answers))
}
