package schema

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"narad.example/narad/wire"
)

// Bounds of a schema (package comment).
const (
	MaxBytes     = 256 << 10
	maxDepth     = 64
	maxForms     = 16_000 // objects, true and false: each may be a schema, and compiling takes time by their square
	maxPathBytes = 16 << 20
	maxNumber    = 1000 // characters of a number, and its exponent; of a payload's too
)

// Document is a schema that may be stored.
type Document struct {
	Raw json.RawMessage // without white space
	Sum string          // of the JSON value, 64 hex

	by *Validators // that parsed it, if any
}

// Parse checks a schema of a request: that it is an object or `true`, within bounds, and a schema of its draft that compiles without
// anything being loaded. The error is a *wire.Problem, Invalid; it names the rule and the place in the schema.
func Parse(raw []byte) (Document, error) {
	var compact bytes.Buffer
	if json.Compact(&compact, raw) != nil || !utf8.Valid(raw) {
		return Document{}, refuse("the schema is not JSON")
	}
	if compact.Len() > MaxBytes {
		return Document{}, refuse("the schema is too large: at most %d bytes", MaxBytes)
	}
	v, err := read(raw)
	if err != nil {
		return Document{}, refuse("the schema is not JSON")
	}
	if _, object := v.(map[string]any); !object && v != true {
		return Document{}, refuse("a schema is an object or true")
	}
	if err = (&walk{}).value(v, 0, 0); err != nil {
		return Document{}, err
	}
	if err = valid(v); err != nil {
		return Document{}, err
	}
	f, err := compile(v)
	if err == nil {
		err = f.countPaths()
	}
	if err != nil {
		return Document{}, err
	}
	return Document{Raw: compact.Bytes(), Sum: digest(v)}, nil
}

func refuse(format string, args ...any) error { return wire.Refuse(wire.Invalid, format, args...) }

// Reasons by which refusals are counted.
const (
	reasonDepth     = "depth"
	reasonMalformed = "malformed"
	reasonInvalid   = "invalid"
	reasonBusy      = "busy"
	reasonCanceled  = "canceled"
	reasonPaths     = "definition_paths"
	reasonPattern   = "definition_pattern"
)

// rejection is a refusal that is counted.
type rejection struct {
	error
	reason string
}

func (r rejection) Unwrap() error { return r.error }

func reject(reason, format string, args ...any) error {
	return rejection{refuse(format, args...), reason}
}

var errNotOne = errors.New("schema: more than one JSON value")

// read decodes one JSON value; numbers stay as they are written.
func read(raw []byte) (any, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errNotOne
	}
	return v, nil
}

// walk holds a schema's bounds. A path costs its length for each value under it, since a compiled schema keeps it there.
type walk struct{ forms, paths int }

func (w *walk) value(v any, depth, path int) error {
	w.paths += path
	switch v.(type) {
	case map[string]any, bool:
		w.forms++
	}
	switch {
	case depth > maxDepth:
		return refuse("the schema is nested too deep: at most %d levels", maxDepth)
	case w.forms > maxForms:
		return refuse("the schema has too many parts: at most %d objects, true and false", maxForms)
	case w.paths > maxPathBytes:
		return refuse("the schema's member names are too long for its depth")
	}
	switch v := v.(type) {
	case map[string]any:
		for name, member := range v {
			if err := w.value(member, depth+1, path+1+len(name)); err != nil {
				return err
			}
		}
	case []any:
		for _, item := range v {
			if err := w.value(item, depth+1, path+4); err != nil {
				return err
			}
		}
	case json.Number:
		if !sane(v) {
			return refuse("the schema has a number that is too large or too long")
		}
	}
	return nil
}

// sane tells whether a number may be computed with: 1e999999999 is ten characters, and a gigabyte as an integer.
func sane(n json.Number) bool {
	if len(n) > maxNumber {
		return false
	}
	_, exponent, has := strings.Cut(strings.ToLower(string(n)), "e")
	if !has {
		return true
	}
	e, err := strconv.Atoi(exponent)
	return err == nil && -maxNumber <= e && e <= maxNumber
}
