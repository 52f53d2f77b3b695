package schema

import (
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// price is what one part of a schema costs where it meets a value. The first step of a part, which looks at the type, stands in the price of
// the part that leads to it.
type price struct {
	own     int64 // whatever the value is, the parts for the same value included
	member  int64 // for each item or member
	unique  bool
	measure bool // length of a string
	formed  bool // format of a string
}

// weight is what it costs to go through a whole value.
func weight(v any) int64 {
	n := int64(1)
	switch v := v.(type) {
	case string:
		n += int64(len(v)) / 64
	case []any:
		for _, item := range v {
			n += weight(item)
		}
	case map[string]any:
		for name, member := range v {
			n += int64(len(name))/64 + weight(member)
		}
	}
	return n
}

// priceOf is the price of one part; obj is what it was compiled from. tracks says that something counts what was evaluated.
func priceOf(p *part, obj map[string]any, tracks bool) price {
	same := int64(len(sameValue(p)))
	c := price{own: 1 + same, member: 1, unique: p.UniqueItems, measure: p.MinLength != nil || p.MaxLength != nil, formed: p.Format != nil}
	for keyword, v := range obj {
		switch keyword {
		case "required", "dependencies", "dependentRequired":
			c.own += weight(v)
		case "properties", "$defs", "definitions", "enum", "const": // paid where they are used
		default:
			if !slices.Contains(annotations, keyword) {
				c.own++
			}
		}
	}
	c.member += int64(len(schemas(p.PropertyNames, p.UnevaluatedProperties, p.UnevaluatedItems, p.Contains, patterns(p), forItem(p, 0))))
	if tracks {
		c.member += 1 + same
	}
	return c
}

// price gives every part its price, to be paid where the library first calls out of a part whose type fits: at its format. Enums are
// looked up there too. It refuses parts that follow each other on one value for too long, or for ever.
func (f *form) price(parts map[*part]map[string]any) error {
	tracks := false
	for p := range parts {
		tracks = tracks || p.UnevaluatedItems != nil || p.UnevaluatedProperties != nil
	}
	heights := map[*part]int{}
	for p, obj := range parts {
		if err := climb(heights, p); err != nil {
			return err
		}
		c, lists, format := priceOf(p, obj, tracks), enums(p), jsonschema.Format{Validate: func(any) error { return nil }}
		if p.Format != nil {
			format = *p.Format
		}
		if format.Name == "regex" {
			format.Validate = f.isPattern
		}
		p.Const, p.Enum = nil, nil
		p.Format = &jsonschema.Format{Name: format.Name, Validate: func(v any) error {
			if f.spent {
				return errSpent
			}
			for _, list := range lists {
				if !list.has(v, f.budget) && !f.spent {
					return list.err
				}
			}
			if !f.pay(c.of(v)) {
				return errSpent
			}
			return format.Validate(v)
		}}
		for _, list := range lists {
			f.size += len(list.values) / 8
		}
	}
	return nil
}

const climbing = -1

// climb finds how many parts follow each other on one value from a part on.
func climb(heights map[*part]int, p *part) error {
	switch h := heights[p]; {
	case h == climbing:
		return refuse("the schema refers to itself in a ring that takes no step into the payload")
	case h > 0:
		return nil
	}
	heights[p] = climbing
	highest := 0
	for _, next := range sameValue(p) {
		if err := climb(heights, next); err != nil {
			return err
		}
		highest = max(highest, heights[next])
	}
	if highest > maxDepth+1 { // the two parts of the verdict come on top
		return refuse("the schema has too many references and combinations that follow each other on one value: at most %d", maxDepth)
	}
	heights[p] = highest + 1
	return nil
}

// of is the price for a value.
func (c *price) of(v any) int64 {
	n := c.own
	switch v := v.(type) {
	case []any:
		n += int64(len(v)) * c.member
		if c.unique {
			n += weight(v) * int64(min(len(v), 20))
		}
	case map[string]any:
		n += int64(len(v)) * c.member
	case string:
		if c.measure {
			n += int64(len(v)) / 64
		}
		if c.formed {
			n += int64(len(v)) / 16
		}
	}
	return n
}
