package schema

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"slices"
	"strings"
)

// types divide all values among them: "number" stands for those that are no integers.
var types = []string{"object", "array", "string", "integer", "number", "boolean", "null"}

// typeOf is the type of a value of an enum, by its key.
func typeOf(key any) string {
	switch key := key.(type) {
	case objectKey:
		return "object"
	case arrayKey:
		return "array"
	case string:
		return "string"
	case bool:
		return "boolean"
	case json.Number:
		if strings.Contains(string(key), "e-") {
			return "number"
		}
		return "integer"
	}
	return "null"
}

func hasType(p *part, typ string) bool {
	if p.Types == nil {
		return p.Bool == nil || *p.Bool
	}
	all := p.Types.ToStrings()
	return slices.Contains(all, typ) || typ == "integer" && slices.Contains(all, "number")
}

// admit is false if the types and enums of the parts leave no value of a type.
func (c *comparison) admit(typ string, parts ...*part) bool {
	if !c.pay(1+int64(len(parts))/4) || slices.ContainsFunc(parts, func(p *part) bool { return !hasType(p, typ) }) {
		return false
	}
	keys, finite := c.listed(typ, parts)
	return !finite || len(keys) > 0
}

// listed are the keys of the values of a type that stand in all enums of the parts, if they have any enum.
func (c *comparison) listed(typ string, parts []*part) (keys []any, finite bool) {
	all := gather(parts, func(p *part) []enum { return c.enums[p] })
	if len(all) == 0 || !c.pay(int64(len(all)*len(all[0].values))/8) {
		return nil, false
	}
	for key := range all[0].values {
		if typeOf(key) == typ && !slices.ContainsFunc(all[1:], func(e enum) bool { return !e.values[key] }) {
			keys = append(keys, key)
		}
	}
	return keys, true
}

// rule is a keyword of a part of the next schema. If it is set, one part of the old schema must imply it.
type rule struct {
	keyword string
	set     bool
	implies func(old *part) bool
}

// keywords is widens for the values of one type, with all choices decided.
func (c *comparison) keywords(typ string, old, next []*part) *breach {
	keys, finite := c.listed(typ, old)
	for _, n := range next {
		if !hasType(n, typ) {
			return &breach{n, "a value of type " + typ + " was valid and is refused"}
		}
		for _, e := range c.enums[n] {
			if !finite || slices.ContainsFunc(keys, func(key any) bool { return !e.values[key] }) {
				return stricter(n, e.err.Error())
			}
		}
		for _, r := range c.rules(typ, n) {
			if !c.pay(1+int64(len(old))) || r.set && !slices.ContainsFunc(old, r.implies) {
				return stricter(n, r.keyword)
			}
		}
	}
	switch typ {
	case "object":
		return c.properties(old, next)
	case "array":
		for i := range longestTuple(slices.Concat(old, next)) + 1 {
			item := func(p *part) []*part { return forItem(p, i) }
			if found := c.widens(gather(old, item), gather(next, item)); found != nil || !c.pay(int64(len(old)+len(next))) {
				return found
			}
		}
	}
	return nil
}

// wider is widens for one field of a part of each schema.
func (c *comparison) wider(old, next any) bool { return c.widens(schemas(old), schemas(next)) == nil }

func (c *comparison) rules(typ string, n *part) []rule {
	atLeast := func(keyword string, of func(*part) *int) rule {
		return rule{keyword, of(n) != nil && *of(n) > 0, func(o *part) bool { return of(o) != nil && *of(o) >= *of(n) }}
	}
	atMost := func(keyword string, of func(*part) *int) rule {
		return rule{keyword, of(n) != nil, func(o *part) bool { return of(o) != nil && *of(o) <= *of(n) }}
	}
	all := []rule{
		{"not", n.Not != nil, func(o *part) bool { return c.same(o.Not, n.Not) }},
		{"if", n.If != nil, func(o *part) bool { return c.same(o.If, n.If) && c.wider(o.Then, n.Then) && c.wider(o.Else, n.Else) }},
	}
	switch typ {
	case "integer", "number":
		return append(all, numberRules(n)...)
	case "string":
		return append(all,
			atLeast("minLength", func(p *part) *int { return p.MinLength }), atMost("maxLength", func(p *part) *int { return p.MaxLength }),
			rule{"pattern", n.Pattern != nil, func(o *part) bool { return o.Pattern != nil && o.Pattern.String() == n.Pattern.String() }},
			rule{"format", n.Format != nil, func(o *part) bool { return o.Format != nil && o.Format.Name == n.Format.Name }})
	case "array":
		fewest := atLeast("", func(p *part) *int { return cmp.Or(p.MinContains, new(1)) })
		most := atMost("", func(p *part) *int { return p.MaxContains })
		return append(all,
			atLeast("minItems", func(p *part) *int { return p.MinItems }), atMost("maxItems", func(p *part) *int { return p.MaxItems }),
			rule{"uniqueItems", n.UniqueItems, func(o *part) bool { return o.UniqueItems }},
			rule{"contains", n.Contains != nil, func(o *part) bool { return o.Contains != nil && fewest.implies(o) && c.wider(o.Contains, n.Contains) }},
			rule{"maxContains", most.set, func(o *part) bool { return most.implies(o) && c.same(o.Contains, n.Contains) }},
			rule{"unevaluatedItems", constrains(n.UnevaluatedItems), func(o *part) bool {
				return c.wider(o.UnevaluatedItems, n.UnevaluatedItems) && c.evaluates(o, n)
			}})
	case "object":
		return append(append(all, c.presenceRules(n)...),
			atLeast("minProperties", func(p *part) *int { return p.MinProperties }), atMost("maxProperties", func(p *part) *int { return p.MaxProperties }),
			rule{"propertyNames", constrains(n.PropertyNames), func(o *part) bool { return c.wider(o.PropertyNames, n.PropertyNames) }},
			rule{"unevaluatedProperties", constrains(n.UnevaluatedProperties), func(o *part) bool {
				return c.wider(o.UnevaluatedProperties, n.UnevaluatedProperties) && c.evaluates(o, n)
			}})
	}
	return all
}

// constrains is false for an absent part, `true` and `{}`.
func constrains(p *part) bool { return p != nil && (p.Bool == nil || !*p.Bool) }

func numberRules(n *part) []rule {
	less := func(a, b *big.Rat) bool { return a != nil && b != nil && a.Cmp(b) < 0 }
	upTo := func(a, b *big.Rat) bool { return a != nil && b != nil && a.Cmp(b) <= 0 }
	return []rule{
		{"minimum", n.Minimum != nil, func(o *part) bool { return upTo(n.Minimum, o.Minimum) || upTo(n.Minimum, o.ExclusiveMinimum) }},
		{"maximum", n.Maximum != nil, func(o *part) bool { return upTo(o.Maximum, n.Maximum) || upTo(o.ExclusiveMaximum, n.Maximum) }},
		{"exclusiveMinimum", n.ExclusiveMinimum != nil, func(o *part) bool {
			return less(n.ExclusiveMinimum, o.Minimum) || upTo(n.ExclusiveMinimum, o.ExclusiveMinimum)
		}},
		{"exclusiveMaximum", n.ExclusiveMaximum != nil, func(o *part) bool {
			return less(o.Maximum, n.ExclusiveMaximum) || upTo(o.ExclusiveMaximum, n.ExclusiveMaximum)
		}},
		{"multipleOf", n.MultipleOf != nil, func(o *part) bool {
			return o.MultipleOf != nil && new(big.Rat).Quo(o.MultipleOf, n.MultipleOf).IsInt()
		}},
	}
}

// presenceRules are those of the members that must be there, and of what follows if one is.
func (c *comparison) presenceRules(n *part) (all []rule) {
	needs := func(p *part, name string) []string {
		others, _ := p.Dependencies[name].([]string)
		return slices.Concat(others, p.DependentRequired[name])
	}
	for _, name := range n.Required {
		all = append(all, rule{fmt.Sprintf("required %q", name), true, func(o *part) bool { return slices.Contains(o.Required, name) }})
	}
	for _, name := range slices.Concat(names(n.Dependencies), names(n.DependentRequired), names(n.DependentSchemas)) {
		all = append(all, rule{fmt.Sprintf("the dependency of %q", name), true, func(o *part) bool {
			had := append(needs(o, name), o.Required...)
			return !slices.ContainsFunc(needs(n, name), func(other string) bool { return !slices.Contains(had, other) }) &&
				c.wider(schemas(o.Dependencies[name], o.DependentSchemas[name]), schemas(n.Dependencies[name], n.DependentSchemas[name]))
		}})
	}
	return all
}

// properties is widens for the members of an object. A property may not be removed even where that takes more: a later version could
// declare it with another type.
func (c *comparison) properties(old, next []*part) *breach {
	had, has := declared(old), declared(next)
	for _, o := range old {
		for _, name := range names(o.Properties) {
			if _, kept := slices.BinarySearch(has, name); !kept {
				return &breach{o, fmt.Sprintf("the property %q is removed", name)}
			}
		}
	}
	for _, name := range has {
		was := c.members(old, name)
		if len(was) == 0 {
			was = gather(old, func(p *part) []*part { return schemas(p.UnevaluatedProperties) })
		}
		if _, known := slices.BinarySearch(had, name); !known && !slices.ContainsFunc(was, constrains) {
			continue // it is added
		}
		if found := c.widens(was, c.members(next, name)); found != nil {
			return found
		}
	}
	for _, n := range next {
		for _, sub := range schemas(patterns(n), n.AdditionalProperties) {
			if constrains(sub) && !slices.ContainsFunc(old, func(o *part) bool { return c.undeclared(o, n, sub) }) {
				if sub == n.AdditionalProperties || sub == nothing {
					return stricter(n, "additionalProperties")
				}
				return stricter(sub, "patternProperties")
			}
		}
	}
	return nil
}

// undeclared tells whether sub, a pattern's part or the additionalProperties of n, takes the members without a declaration that o took.
func (c *comparison) undeclared(o, n, sub *part) bool {
	if !c.pay(1 + int64(len(o.PatternProperties)+len(n.PatternProperties))) {
		return false
	}
	was, now := patterns(o), patterns(n)
	additional := true
	for text, p := range now {
		if p == sub && was[text] != nil {
			return c.wider(was[text], sub)
		}
		additional = additional && p != sub
	}
	for _, text := range names(was) { // such a member may have matched any of them, or none
		if (!additional || now[text] == nil) && !c.wider(was[text], sub) {
			return false
		}
	}
	return c.wider(o.AdditionalProperties, sub)
}

// evaluates tells whether next leaves no member or item to an `unevaluated` keyword that old did not.
func (c *comparison) evaluates(old, next *part) bool {
	now := c.with(demands{}, next).parts
	has := declared(now)
	for _, o := range c.with(demands{}, old).parts {
		rest := func(p *part) []*part {
			all := schemas(branches(p), patterns(p), p.AdditionalProperties, tuple(p), forItem(p, len(tuple(p))), p.Contains)
			if p != old && p != next {
				all = schemas(all, p.UnevaluatedProperties, p.UnevaluatedItems)
			}
			return all
		}
		kept := func(n *part) bool {
			return c.pay(1) && slices.EqualFunc(rest(o), rest(n), func(a, b *part) bool {
				return strings.TrimPrefix(a.Location, o.Location) == strings.TrimPrefix(b.Location, n.Location) && c.same(a, b)
			})
		}
		lost := func(name string) bool { _, ok := slices.BinarySearch(has, name); return !ok }
		if slices.ContainsFunc(names(o.Properties), lost) || len(rest(o)) > 0 && !slices.ContainsFunc(now, kept) {
			return false
		}
	}
	return true
}
