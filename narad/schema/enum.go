package schema

import (
	"encoding/json"
	"errors"
)

// What a value that is not listed fails with. The texts are the keywords.
var (
	errConst = errors.New("const")
	errEnum  = errors.New("enum")
)

// enum holds the values of an `enum` or a `const` to be looked up, where the library would compare them one by one.
type enum struct {
	values map[any]bool // by keyOf
	nested bool         // one is an object or an array
	err    error
}

// enums are those of a part: none, one, or two if it has both keywords.
func enums(p *part) (out []enum) {
	add := func(err error, values ...any) {
		e := enum{values: map[any]bool{}, err: err}
		for _, v := range values {
			e.values[keyOf(v)] = true
			e.nested = e.nested || nested(v)
		}
		out = append(out, e)
	}
	if p.Const != nil {
		add(errConst, *p.Const)
	}
	if p.Enum != nil {
		add(errEnum, p.Enum.Values...)
	}
	return out
}

// has looks a value up and pays for it.
func (e *enum) has(v any, b *budget) bool {
	return (e.nested || !nested(v)) && b.pay(weight(v)) && e.values[keyOf(v)]
}

// The keys of objects and arrays are their digests.
type (
	objectKey string
	arrayKey  string
)

// keyOf is equal for equal JSON values.
func keyOf(v any) any {
	switch v := v.(type) {
	case json.Number:
		return json.Number(plainNumber(string(v)))
	case map[string]any:
		return objectKey(digest(v))
	case []any:
		return arrayKey(digest(v))
	}
	return v
}

func nested(v any) bool {
	switch v.(type) {
	case map[string]any, []any:
		return true
	}
	return false
}
