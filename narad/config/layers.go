package config

import (
	"cmp"
	"encoding"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Sources are the layers over the defaults, lowest first.
type Sources struct {
	File  string            // path of a JSON file, empty for none
	Env   []string          // as os.Environ
	Flags map[string]string // by setting, such as "http.addr"; only those that were given

	// NodeID names a node that no layer names, given the other settings. The default stays if it is nil or returns no valid ID.
	NodeID func(*Config) string
}

// Load lays the sources over the defaults and validates the whole.
func Load(s Sources) (Config, error) {
	c := Default()
	l := layers{fields: settings(&c), origins: map[string]string{}}
	if err := errors.Join(l.file(s.File), l.environment(s.Env), l.flags(s.Flags)); err != nil {
		return c, err
	}
	if l.origins["cluster.node_id"] == "" && s.NodeID != nil {
		if id := s.NodeID(&c); nodeID.MatchString(id) {
			c.Cluster.NodeID = id
		}
	}
	return c, c.validate(l.origins)
}

// layers sets the fields of a Config, and remembers where each value came from.
type layers struct {
	fields  map[string]reflect.Value
	origins map[string]string
}

// layer returns the function that takes the values of the next layer. A setting with two names may have both in one layer if they agree.
func (l layers) layer() func(name, origin string, read func(reflect.Value) error) error {
	given := map[string]string{} // by setting, under which name and where
	return func(name, origin string, read func(reflect.Value) error) error {
		f, known := l.fields[name]
		if !known {
			return &SettingError{Setting: name, Origin: origin, Why: "there is no such setting" + meant(name, l.fields)}
		}
		before := f.Interface()
		if err := read(f); err != nil {
			return &SettingError{Setting: name, Origin: origin, Why: err.Error()}
		}
		setting := cmp.Or(aliases[name], name)
		if first, twice := given[setting]; twice && !reflect.DeepEqual(before, f.Interface()) {
			return &SettingError{Setting: name, Origin: origin, Why: "differs from " + first + ", which is the same setting"}
		}
		given[setting], l.origins[setting] = name+" (from "+origin+")", origin
		return nil
	}
}

func (l layers) flags(flags map[string]string) (err error) {
	set := l.layer()
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		err = errors.Join(err, set(name, "a flag", fromText(name, flags[name])))
	}
	return err
}

// Names are all settings, such as http.addr, sorted.
func Names() []string { return slices.Sorted(maps.Keys(settings(new(Config)))) }

// settings maps each setting's name to the field that holds it.
func settings(c *Config) map[string]reflect.Value {
	out := map[string]reflect.Value{}
	root := reflect.ValueOf(c).Elem()
	for i := range root.NumField() {
		block := root.Type().Field(i).Tag.Get("json")
		v := root.Field(i)
		for j := range v.NumField() {
			out[block+"."+v.Type().Field(j).Tag.Get("json")] = v.Field(j)
		}
	}
	for alias, name := range aliases {
		out[alias] = out[name]
	}
	return out
}

// setText sets a field from text: lists are comma separated.
func setText(f reflect.Value, text string) error {
	if u, ok := f.Addr().Interface().(encoding.TextUnmarshaler); ok {
		return u.UnmarshalText([]byte(text))
	}
	if f.Kind() == reflect.Slice {
		list := reflect.MakeSlice(f.Type(), 0, 4)
		for part := range strings.SplitSeq(text, ",") {
			if part = strings.TrimSpace(part); part == "" {
				continue
			}
			item := reflect.New(f.Type().Elem()).Elem()
			if err := setText(item, part); err != nil {
				return err
			}
			list = reflect.Append(list, item)
		}
		f.Set(list)
		return nil
	}
	return setScalar(f, text)
}

func setScalar(f reflect.Value, text string) error {
	var err error
	switch f.Kind() {
	case reflect.String:
		f.SetString(text)
	case reflect.Bool:
		var b bool
		if b, err = strconv.ParseBool(text); err == nil {
			f.SetBool(b)
		}
	case reflect.Uint64:
		var u uint64
		if u, err = strconv.ParseUint(text, 10, 64); err == nil {
			f.SetUint(u)
		}
	default:
		var n int64
		if n, err = strconv.ParseInt(text, 10, 64); err == nil {
			f.SetInt(n)
		}
	}
	if err != nil {
		return fmt.Errorf("%q is not %s", text, kindName(f))
	}
	return nil
}

func kindName(f reflect.Value) string {
	if _, ok := f.Interface().(Duration); ok {
		return `a duration in quotes, such as "10s"`
	}
	switch f.Kind() {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Slice:
		return "a list of " + map[reflect.Kind]string{reflect.String: "strings", reflect.Int: "numbers"}[f.Type().Elem().Kind()]
	default:
		return "a whole number"
	}
}
