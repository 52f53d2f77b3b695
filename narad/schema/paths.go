package schema

import (
	"crypto/sha256"
	"slices"
	"strings"
)

// maxPaths is by how many paths one value of a payload may reach one subschema.
const maxPaths = 64

// countPaths refuses a schema that checks some value against one subschema too often: where two references lead to the same place, each
// further level doubles the work. It plays through the places that a payload can have, the shallow ones first. It may miss paths, which the
// budget of a payload catches: it ends with its own budget, and takes no name for a match of two patterns.
func (f *form) countPaths() error {
	for _, untaken := range []func(*part) *part{func(p *part) *part { return p.Else }, func(p *part) *part { return p.Then }} {
		f.fill(schemaBudget)
		seen := map[identity]bool{}
		for queue := [][]*part{{f.own}}; len(queue) > 0 && !f.spent; queue = queue[1:] {
			reached := queue[0] // each part once for each path to it
			id := identify(reached)
			if seen[id] {
				continue
			}
			seen[id] = true
			paths := map[*part]int{}
			for i := 0; i < len(reached) && f.pay(1); i++ {
				p := reached[i]
				if paths[p]++; paths[p] > maxPaths && p.Bool == nil {
					return reject(reasonPaths, "one value reaches the subschema at %q by more than %d paths; simplify the schema", cut(place(p.Location)), maxPaths)
				}
				reached = append(reached, slices.DeleteFunc(sameValue(p), func(next *part) bool { return next == untaken(p) })...)
			}
			queue = append(queue, f.descend(reached)...)
		}
	}
	return nil
}

// descend lists the parts that meet on a member or an item, for each one that the parts of its container tell from the others.
func (f *form) descend(parts []*part) (out [][]*part) {
	add := func(pick func(*part) []*part) {
		if f.pay(int64(len(parts))) {
			out = append(out, gather(parts, pick))
		}
	}
	for _, name := range declared(parts) {
		add(func(p *part) []*part { return forMember(p, name) })
	}
	for _, text := range gather(parts, func(p *part) []string { return names(patterns(p)) }) {
		add(func(p *part) []*part { return schemas(p.PatternProperties[f.patterns[text]]) })
	}
	add(func(p *part) []*part { return schemas(p.AdditionalProperties) })
	add(func(p *part) []*part { return schemas(p.PropertyNames) })
	for i := range longestTuple(parts) + 1 {
		add(func(p *part) []*part { return schemas(forItem(p, i), p.Contains) })
	}
	for _, rest := range gather(parts, func(p *part) []*part { return schemas(p.UnevaluatedProperties, p.UnevaluatedItems) }) {
		out = append(out, []*part{rest})
	}
	return out
}

// identity stands for a list of parts of one schema.
type identity [sha256.Size]byte

// identify sorts the parts.
func identify(parts []*part) identity {
	slices.SortFunc(parts, func(a, b *part) int { return strings.Compare(a.Location, b.Location) })
	h := sha256.New()
	for _, p := range parts {
		feed(h, p.Location)
	}
	return identity(h.Sum(nil))
}
