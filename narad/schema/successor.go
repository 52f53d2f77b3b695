package schema

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Follows checks that the schema next takes every payload that old took, and declares every property that old declared. There is one exception:
// next may declare a property of which old said nothing. What cannot be shown to be safe is refused. The error is a *wire.Problem, Invalid.
func Follows(old, next json.RawMessage) error {
	c := &comparison{budget: &budget{}, sources: map[*part]map[string]any{}, sums: map[*part]string{}, enums: map[*part][]enum{}, assumed: map[claim]bool{}}
	var roots [2][]*part
	var found *breach
	for i, raw := range []json.RawMessage{old, next} {
		v, err := read(raw)
		if err != nil {
			return refuse("the schema is not JSON")
		}
		c.steps = 0 // each schema has the whole bound of patterns
		f, parts, err := build(v, c.budget)
		if err != nil {
			return err
		}
		for p, obj := range parts {
			c.sources[p], c.enums[p] = obj, enums(p)
		}
		if overrides(parts) {
			found = &breach{f.own, "a dynamic anchor that is declared twice cannot be compared"}
		}
		roots[i] = []*part{f.own}
	}
	c.fill(schemaBudget)
	if found == nil {
		found = c.widens(roots[0], roots[1])
	}
	if c.spent {
		found = &breach{roots[1][0], "the two have too many combinations to be compared"}
	}
	if found == nil {
		return nil
	}
	return refuse("the schema is incompatible with the current version: at %q: %s; a new version must take what the old one took",
		cut(place(found.at.Location)), cut(found.what))
}

// overrides tells whether the target of a dynamic reference may depend on the way that led to it. Otherwise it is a plain reference.
func overrides(parts map[*part]map[string]any) bool {
	count := map[string]int{}
	var own []string
	for p := range parts {
		if p.DynamicAnchor != "" || p.RecursiveAnchor {
			count[p.DynamicAnchor]++
			if strings.HasPrefix(p.Location, ownURL) {
				own = append(own, p.DynamicAnchor)
			}
		}
	}
	return slices.ContainsFunc(own, func(anchor string) bool { return count[anchor] > 1 })
}

// breach is a place where the next schema may refuse what the old one took.
type breach struct {
	at   *part
	what string
}

func stricter(at *part, keyword string) *breach {
	return &breach{at, keyword + " may refuse what was valid"}
}

// comparison is the state of one Follows. Once its budget is spent its answers mean nothing.
type comparison struct {
	*budget
	sources map[*part]map[string]any // of both schemas
	sums    map[*part]string
	enums   map[*part][]enum

	// A claim holds while it is being shown, which ends the recursion of a schema that refers to itself. If it fails, all that was
	// shown since may rest on it and is taken back.
	assumed map[claim]bool
	trail   []claim
	depth   int
}

// claim says that next widens old, or is the same.
type claim struct {
	old, next identity
	same      bool
}

// maxClaims is how many claims may wait for each other, which bounds the stack.
const maxClaims = 2000

func (c *comparison) assuming(cl claim, show func() bool) bool {
	if c.spent = c.spent || c.depth > maxClaims; !c.pay(4) || c.assumed[cl] {
		return true
	}
	mark := len(c.trail)
	c.assumed[cl], c.trail = true, append(c.trail, cl)
	c.depth++
	holds := show()
	c.depth--
	if !holds {
		for _, since := range c.trail[mark:] {
			delete(c.assumed, since)
		}
		c.trail = c.trail[:mark]
	}
	return holds
}

// same tells whether two parts are written alike, annotations aside, and so is all that they refer to.
func (c *comparison) same(old, next *part) bool {
	if old == nil || next == nil {
		return old == next
	}
	return c.pay(1) && c.sum(old) == c.sum(next) && c.assuming(claim{identify(schemas(old)), identify(schemas(next)), true}, func() bool {
		return slices.EqualFunc(sameValue(old), sameValue(next), c.same) && slices.EqualFunc(below(old), below(next), c.same)
	})
}

func (c *comparison) sum(p *part) string {
	if p.Bool != nil {
		return fmt.Sprint(*p.Bool)
	}
	if c.sums[p] == "" {
		c.sums[p] = fmt.Sprint(p.DraftVersion, bareSum(c.sources[p]))
	}
	return c.sums[p]
}

// widens finds why a value that matches all of old may fail one of next; nil if it cannot.
func (c *comparison) widens(old, next []*part) (found *breach) {
	c.assuming(claim{old: identify(old), next: identify(next)}, func() bool {
		if slices.EqualFunc(old, next, c.same) {
			return true
		}
		was, now := c.with(demands{}, old...), c.with(demands{}, next...)
		// A choice that has not changed need not be played through.
		now.choices = slices.DeleteFunc(now.choices, func(n choice) bool {
			i := slices.IndexFunc(was.choices, func(o choice) bool { return (o.one || !n.one) && slices.EqualFunc(o.among, n.among, c.same) })
			if i >= 0 {
				was.choices = slices.Delete(was.choices, i, i+1)
			}
			return i >= 0
		})
		for _, typ := range types {
			if found = c.choose(typ, was, now); found != nil {
				break
			}
		}
		return found == nil
	})
	return found
}

// demands are what one value must match: the keywords of all parts, and a branch of each choice.
type demands struct {
	parts   []*part
	choices []choice
}

// choice is an anyOf or a oneOf.
type choice struct {
	among []*part
	one   bool
}

// with is a copy of d with more parts, and all that they refer to.
func (c *comparison) with(d demands, more ...*part) demands {
	d = demands{slices.Clone(d.parts), slices.Clone(d.choices)}
	for more = slices.Clone(more); len(more) > 0 && c.pay(1+int64(len(d.parts))/8); more = more[1:] {
		p := more[0]
		if slices.Contains(d.parts, p) {
			continue
		}
		d.parts, more = append(d.parts, p), append(more, conjuncts(p)...)
		for _, ch := range []choice{{p.AnyOf, false}, {p.OneOf, true}} {
			if len(ch.among) > 0 {
				d.choices = append(d.choices, ch)
			}
		}
	}
	return d
}

// taking is d with its first choice decided.
func (c *comparison) taking(d demands, branch *part) demands {
	return c.with(demands{d.parts, d.choices[1:]}, branch)
}

// choose is widens for the values of one type: whichever branches they took in old, next must have one for them.
func (c *comparison) choose(typ string, old, next demands) (found *breach) {
	switch {
	case c.spent || !c.admit(typ, old.parts...):
		return nil
	case len(old.choices) > 0:
		for _, branch := range old.choices[0].among {
			if found = c.choose(typ, c.taking(old, branch), next); found != nil {
				break
			}
		}
		return found
	case len(next.choices) == 0:
		return c.keywords(typ, old.parts, next.parts)
	}
	ch := next.choices[0]
	open := slices.DeleteFunc(slices.Clone(ch.among), func(branch *part) bool { return c.apart(typ, old.parts, c.with(demands{}, branch).parts) })
	if ch.one && len(open) > 1 {
		return &breach{open[1], "a value may match this branch of oneOf and another one"}
	}
	found = &breach{ch.among[0], "a value that was valid matches neither this branch nor another one"}
	for _, branch := range open {
		if found = c.choose(typ, old, c.taking(next, branch)); found == nil {
			break
		}
	}
	return found
}

// apart tells whether no value of a type can match both a and b: by its type, by their enums, or by a property that one of them requires.
func (c *comparison) apart(typ string, a, b []*part) bool {
	both := slices.Concat(a, b)
	if !c.admit(typ, both...) {
		return true
	}
	return typ == "object" && slices.ContainsFunc(gather(both, func(p *part) []string { return p.Required }), func(name string) bool {
		tag := c.with(demands{}, c.members(both, name)...).parts
		return !slices.ContainsFunc(types, func(its string) bool { return c.admit(its, tag...) })
	})
}

// members are the parts that meet on the member of a name.
func (c *comparison) members(parts []*part, name string) []*part {
	if !c.pay(int64(len(parts))) {
		return nil
	}
	return gather(parts, func(p *part) []*part { return forMember(p, name) })
}
