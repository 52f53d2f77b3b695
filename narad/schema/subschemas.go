package schema

import (
	"maps"
	"slices"
	"strconv"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// annotations are the keywords that say something to a reader and nothing about a payload.
var annotations = []string{"title", "description", "$comment", "examples", "default", "deprecated", "readOnly", "writeOnly"}

// rewrite copies a schema and hands the copy of each subschema to edit, with its path. It knows where the drafts have subschemas, so a
// property named "title" or a constant with a member "$ref" is not taken for a keyword.
func rewrite(v any, path []string, edit func(obj map[string]any, path []string)) any {
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = rewrite(item, append(path, strconv.Itoa(i)), edit)
		}
		return out
	case map[string]any:
		out := maps.Clone(v)
		for keyword, member := range v {
			switch keyword {
			case "allOf", "anyOf", "oneOf", "not", "if", "then", "else", "items", "prefixItems", "additionalItems", "unevaluatedItems", "contains",
				"additionalProperties", "unevaluatedProperties", "propertyNames", "contentSchema":
				out[keyword] = rewrite(member, append(path, keyword), edit)
			case "properties", "patternProperties", "dependencies", "dependentSchemas", "$defs", "definitions":
				if named, ok := member.(map[string]any); ok {
					named = maps.Clone(named)
					for name, sub := range named {
						named[name] = rewrite(sub, append(path, keyword, name), edit)
					}
					out[keyword] = named
				}
			}
		}
		edit(out, path)
		return out
	}
	return v
}

// part is a compiled subschema.
type part = jsonschema.Schema

// The parts for true and false where the library keeps a bool.
var (
	anything = &part{Bool: new(true), Location: "true"}
	nothing  = &part{Bool: new(false), Location: "false"}
)

// schemas are the parts in fields of any of the types that the library has for them, without nil, in a fixed order.
func schemas(fields ...any) (out []*part) {
	for _, field := range fields {
		switch v := field.(type) {
		case bool:
			if v {
				out = append(out, anything)
			} else {
				out = append(out, nothing)
			}
		case *part:
			if v != nil {
				out = append(out, v)
			}
		case *jsonschema.DynamicRef:
			if v != nil {
				out = append(out, v.Ref)
			}
		case []*part:
			out = append(out, v...)
		case map[string]*part:
			for _, name := range names(v) {
				out = append(out, v[name])
			}
		case map[string]any:
			for _, name := range names(v) {
				out = append(out, schemas(v[name])...)
			}
		}
	}
	return out
}

func names[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// conjuncts are the parts that each value of p must match as well.
func conjuncts(p *part) []*part { return schemas(p.Ref, p.RecursiveRef, p.DynamicRef, p.AllOf) }

// branches are the other parts that p may apply to its own value.
func branches(p *part) []*part {
	return schemas(p.AnyOf, p.OneOf, p.Not, p.If, p.Then, p.Else, p.DependentSchemas, p.Dependencies)
}

// sameValue are all parts that p may apply to its own value.
func sameValue(p *part) []*part { return append(conjuncts(p), branches(p)...) }

// below are the parts that p may apply to the members and items of its value.
func below(p *part) []*part {
	return schemas(p.Properties, patterns(p), p.AdditionalProperties, p.UnevaluatedProperties, p.PropertyNames,
		p.PrefixItems, p.Items, p.Items2020, p.AdditionalItems, p.UnevaluatedItems, p.Contains)
}

// patterns are the patternProperties of p by their text.
func patterns(p *part) map[string]*part {
	out := map[string]*part{}
	for re, sub := range p.PatternProperties {
		out[re.String()] = sub
	}
	return out
}

// forMember are the parts that p applies to the member of a name. Its patterns are paid from the budget of p's form.
func forMember(p *part, name string) []*part {
	out := schemas(p.Properties[name])
	for re, sub := range p.PatternProperties {
		if re.MatchString(name) {
			out = append(out, sub)
		}
	}
	if len(out) == 0 {
		return schemas(p.AdditionalProperties)
	}
	return out
}

// tuple are the parts that p has for the first items, one for each.
func tuple(p *part) []*part {
	if first, ok := p.Items.([]*part); ok {
		return first
	}
	return p.PrefixItems
}

// forItem is the part, if any, that p applies to the item of an index.
func forItem(p *part, i int) []*part {
	if first := tuple(p); i < len(first) {
		return schemas(first[i])
	}
	every, _ := p.Items.(*part)
	return schemas(every, p.Items2020, p.AdditionalItems)
}

// gather joins what pick finds in each part.
func gather[T any](parts []*part, pick func(*part) []T) (out []T) {
	for _, p := range parts {
		out = append(out, pick(p)...)
	}
	return out
}

// declared are the names in the `properties` of the parts, sorted.
func declared(parts []*part) []string {
	all := gather(parts, func(p *part) []string { return names(p.Properties) })
	slices.Sort(all)
	return slices.Compact(all)
}

// longestTuple is the first index from which the parts treat all items alike.
func longestTuple(parts []*part) (n int) {
	for _, p := range parts {
		n = max(n, len(tuple(p)))
	}
	return n
}
