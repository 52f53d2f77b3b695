package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"

	"narad.example/narad/textfile"
)

// file lays a file over the settings. Nothing that stands in it is passed over: what is no setting or is given twice is an error.
func (l layers) file(path string) error {
	if path == "" {
		return nil
	}
	wrong := func(why string) error { return &SettingError{Setting: "--config", Origin: path, Why: why} }
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return wrong("does not exist")
	}
	if err != nil {
		return wrong("cannot be read")
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return wrong(err.Error())
	}
	if err = textfile.JSON(text); err != nil {
		return wrong("is not JSON: " + err.Error())
	}
	blocks, err := members(text, 0)
	if err != nil {
		return wrong(textfile.At(text, 0, "wants one object with a block for each kind of settings").Error())
	}
	var mistakes []error
	seen, set := map[string]bool{}, l.layer()
	for _, block := range blocks {
		at := func(m member) string { return fmt.Sprintf("%s:%d", path, textfile.At(text, m.offset, "").Line) }
		if seen[block.name] {
			return &SettingError{Setting: block.name, Origin: at(block), Why: "stands there twice"}
		}
		seen[block.name] = true
		keys, err := members(block.value, block.offset)
		if err != nil {
			return &SettingError{Setting: block.name, Origin: at(block), Why: `is a block and wants an object, such as {"addr": ":7942"}`}
		}
		for _, m := range keys {
			name := block.name + "." + m.name
			if seen[name] {
				return &SettingError{Setting: name, Origin: at(m), Why: "stands there twice"}
			}
			seen[name] = true
			mistakes = append(mistakes, set(name, at(m), fromJSON(name, m.value)))
		}
	}
	return errors.Join(mistakes...)
}

// member is one member of an object; offset is where its value stands in the file.
type member struct {
	name   string
	value  json.RawMessage
	offset int
}

var errNoObject = errors.New("is no object")

// members reads an object of valid JSON that begins at an offset of the file. null has none.
func members(object []byte, offset int) (list []member, err error) {
	d := json.NewDecoder(bytes.NewReader(object))
	open, err := d.Token()
	if err != nil || open == nil {
		return nil, err
	}
	if open != json.Delim('{') {
		return nil, errNoObject
	}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return nil, err
		}
		m := member{name: fmt.Sprint(key)}
		if err = d.Decode(&m.value); err != nil {
			return nil, err
		}
		m.offset = offset + int(d.InputOffset()) - len(m.value)
		list = append(list, m)
	}
	return list, nil
}

// meant names the settings that end in the same key, since a right key in the wrong block is the usual mistake, or else the one that is spelled alike.
func meant(name string, fields map[string]reflect.Value) string {
	names := slices.Sorted(maps.Keys(fields))
	_, key, _ := strings.Cut(name, ".")
	same := slices.DeleteFunc(slices.Clone(names), func(f string) bool { return !strings.HasSuffix(f, "."+key) })
	if len(same) > 0 {
		return "; there is " + strings.Join(same, ", ")
	}
	if near := textfile.Nearest(name, names); near != "" {
		return "; did you mean " + near + "?"
	}
	return ""
}
