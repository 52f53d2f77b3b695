package schema

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"narad.example/narad/wire"
)

// Each line is a schema, one that may follow it, and what is said of the way back. With "!" neither may follow the other.
const versions = `
{"properties":{"id":{"type":"integer"}}} ! {"properties":{"id":{"type":"string"}}} | at "/properties/id": a value of type string
{"properties":{"a":true}} < {"properties":{"a":true,"b":{"type":"string"}}} | the property "b" is removed
{"additionalProperties":false} < {"additionalProperties":false,"properties":{"title":{"type":"string"}}} | "title" is removed
{"additionalProperties":{"type":"null"}} ! {"additionalProperties":{"type":"null"},"properties":{"a":{"type":"string"}}} | is removed
{"required":["a","b"]} < {"required":["b"]} | required "a"
{"type":"object"} < true | type array
{"type":"integer"} < {"type":["number","null"]} | type number
{"additionalProperties":false} < {} | additionalProperties
{"enum":[1,"a"]} < {"enum":["a",1.0,2]} | enum
{"const":"a"} < {"type":"string"} | const
{"exclusiveMinimum":1} < {"minimum":1} | exclusiveMinimum
{"maximum":1} < {"exclusiveMaximum":2} | maximum
{"multipleOf":0.3} < {"multipleOf":0.1} | multipleOf
{"minLength":2,"maxLength":3} < {"minLength":1,"maxLength":4} | minLength
{"pattern":"a"} ! {"pattern":"b"} | pattern
{"format":"date"} < {"format":"shoe-size"} | format
{"uniqueItems":true} < {"minItems":0} | uniqueItems
{"contains":{"type":"integer"},"minContains":2} < {"contains":{"type":"number"}} | contains
{"prefixItems":[{"type":"integer"}],"items":false} < {"items":{"type":"number"}} | at "/prefixItems/0"
{"$schema":"http://json-schema.org/draft-07/schema#","items":[{"type":"null"}],"additionalItems":false} < {"prefixItems":[{"type":"null"}]} | is refused
{"patternProperties":{"^x":{"type":"integer"}},"additionalProperties":false} < {"patternProperties":{"^x":{"type":"number"}},"additionalProperties":false} | patternProperties
{"dependentRequired":{"a":["b","c"]}} < {"dependentRequired":{"a":["b"]}} | dependency of "a"
{"type":"string"} < {"oneOf":[{"type":"string"},{"type":"null"}]} | type null
{"type":["string","null"],"maxLength":1} < {"anyOf":[{"type":"string"},{"type":"null"}]} | maxLength
{"oneOf":[{"type":"integer"}]} ! {"oneOf":[{"type":"integer"},{"type":"number"}]} | neither this branch
{"type":"object","required":["k"],"oneOf":[{"properties":{"k":{"const":1}}}]} < {"type":"object","required":["k"],"oneOf":[{"properties":{"k":{"const":2}}},{"properties":{"k":{"const":1},"b":true}}]} | neither this branch
{"oneOf":[{"required":["a"]},{"required":["b"]}],"maxProperties":1} < {"oneOf":[{"required":["a"],"title":"x"},{"required":["b"]}]} | maxProperties
{"not":{"$ref":"#/$defs/a"},"$defs":{"a":{"type":"null"}}} ! {"not":{"$ref":"#/$defs/a"},"$defs":{"a":{"type":"string"}}} | not may refuse
{"if":{"minimum":1},"then":{"maximum":5}} < {"if":{"minimum":1},"then":{"maximum":6}} | if may refuse
{"items":{"$ref":"#"},"maxItems":1} < {"$ref":"#/$defs/a","$defs":{"a":{"items":{"$ref":"#/$defs/a"},"maxItems":2}}} | maxItems
{"allOf":[{"properties":{"a":true}}],"unevaluatedProperties":false} < {"allOf":[{"properties":{"a":true,"b":{"type":"null"}}}],"unevaluatedProperties":false} | unevaluatedProperties
{"items":{"$ref":"https://json-schema.org/draft/2020-12/schema"},"minItems":1} < {"items":{"$ref":"https://json-schema.org/draft/2020-12/schema"}} | minItems
{"$dynamicAnchor":"n","$ref":"b","$defs":{"b":{"$id":"b","$dynamicAnchor":"n","items":{"$dynamicRef":"#n"}}}} ! {"type":"null"} | dynamic anchor`

// covers: schemas-hold
func TestWhichVersionMayFollow(t *testing.T) {
	for line := range strings.SplitSeq(versions[1:], "\n") {
		pair, says, _ := strings.Cut(line, " | ")
		words := strings.Fields(pair)
		a, b := parsed(t, words[0]).Raw, parsed(t, words[2]).Raw
		err := Follows(a, b)
		require.Equal(t, words[1] == "<", err == nil, "%s: %v", line, err)
		err = Follows(b, a)
		require.ErrorContains(t, err, says, line)
		require.Equal(t, wire.Invalid, wire.KindOf(err))
	}
}

// covers: schemas-hold, limits-answer-clearly
func TestAComparisonEnds(t *testing.T) {
	old := parsed(t, `{"allOf":[`+joined(40, `{"anyOf":[{"minimum":%d},{"maximum":0}]}`)+`]}`)
	require.ErrorContains(t, Follows(old.Raw, []byte(`{"minItems":0}`)), "too many combinations")
}

// covers: schemas-hold
func TestAnnotationsMakeNoOtherSchema(t *testing.T) {
	const plain = `{"properties":{"title":{"const":{"title":1}}}}`
	for other, same := range map[string]bool{
		`{"title":"x","properties":{"title":{"const":{"title":1.0},"description":"y","examples":[1]}}}`: true,
		`{"properties":{"title":{"const":{"title":2}}}}`:                                                false, `{"properties":{}}`: false, ``: false,
	} {
		require.Equal(t, same, Same([]byte(plain), []byte(other)), other)
	}
}

// drawn is a schema made of a list of choices, so that another choice in one place gives a similar one. It declares no properties: adding one
// is allowed although it may refuse a payload.
func drawn(choices []int, at int) any {
	sub := func(i int) any { return drawn(choices, 3*at+i) }
	if 2*at+1 >= len(choices) {
		return at%3 > 0
	}
	out := map[string]any{}
	keywords := strings.Fields(`type enum type minimum exclusiveMaximum maxLength minItems maxContains minContains required anyOf oneOf allOf prefixItems
		patternProperties dependentSchemas not if then else items contains additionalProperties unevaluatedProperties unevaluatedItems propertyNames`)
	for _, choice := range choices[2*at : 2*at+2] {
		switch keyword, n := keywords[choice%len(keywords)], choice/len(keywords); keyword {
		case "type":
			out[keyword] = types[n%6 : n%6+2]
		case "enum":
			out[keyword] = []any{0, 1, "a", nil, 1.5}[n%5:]
		case "minimum", "exclusiveMaximum", "maxLength", "minItems", "maxContains", "minContains":
			out[keyword] = n % 3
		case "required":
			out[keyword] = []string{"a", "b"}[n%2:]
		case "anyOf", "oneOf", "allOf", "prefixItems":
			out[keyword] = []any{sub(1), sub(2), sub(3)}[n%3:]
		case "patternProperties", "dependentSchemas":
			out[keyword] = map[string]any{"ab"[n%2:][:1]: sub(1 + n%3)}
		default:
			out[keyword] = sub(1 + n%3)
		}
	}
	return out
}

// The validator is the judge: of two random schemas, one that may follow refuses no payload that the other takes.
//
// covers: schemas-hold
func TestASuccessorRefusesNothingThatWasValid(t *testing.T) {
	var payloads []string
	for _, v := range strings.Fields(`0 1 2 -1 1.5 "" "a" "abc" null true [] {} [1] {"a":1}`) {
		for _, around := range strings.Fields(`V [V] [1,V] [V,V,V] {"a":V} {"b":V} {"ab":V} {"a":1,"b":V} {"c":V}`) {
			payloads = append(payloads, strings.ReplaceAll(around, "V", v))
		}
	}
	random, followed := rand.New(rand.NewPCG(1, 2)), 0
	for range 400 {
		choices := random.Perm(1000)[:8]
		old, err := json.Marshal(drawn(choices, 0))
		require.NoError(t, err)
		choices[random.IntN(1+random.IntN(len(choices)))] = random.IntN(1000)
		next, err := json.Marshal(drawn(choices, 0))
		require.NoError(t, err)
		if Same(old, next) || Follows(old, next) != nil {
			continue
		}
		followed++
		was, now := formOf(t, string(old)), formOf(t, string(next))
		for _, p := range payloads {
			if was.check(1, []byte(p)) == nil {
				require.NoError(t, now.check(2, []byte(p)), "%s: from %s to %s", p, old, next)
			}
		}
	}
	require.Greater(t, followed, 30)
}
