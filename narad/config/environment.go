package config

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"narad.example/narad/textfile"
)

// variables maps the names in the environment to their settings.
func variables() map[string]string {
	all := map[string]string{"NARAD_NODE_ID": "cluster.node_id", "NARAD_DATA_DIR": "storage.data_dir"}
	for _, setting := range Names() {
		all[variable(setting)] = setting
	}
	return all
}

func variable(setting string) string {
	return "NARAD_" + strings.ToUpper(strings.ReplaceAll(setting, ".", "_"))
}

// serviceLink matches what Kubernetes puts into the environment for each service, such as one named narad-cluster.
var serviceLink = regexp.MustCompile(`^\w+_(SERVICE_HOST=|SERVICE_PORT\w*=|PORT=(tcp|udp)://|PORT_\d+_(TCP|UDP))`)

// Unread lists the variables of an environment that begin like the settings of a block and are none, such as one with a letter too many.
func Unread(env []string) (names []string) {
	known, all := variables(), Names()
	for _, kv := range env {
		name, _, _ := strings.Cut(kv, "=")
		ofBlock := slices.ContainsFunc(all, func(setting string) bool {
			block, _, _ := strings.Cut(setting, ".")
			return strings.HasPrefix(name, variable(block)+"_")
		})
		if ofBlock && known[name] == "" && !slices.Contains(secretNames, name) && !serviceLink.MatchString(kv) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (l layers) environment(env []string) (err error) {
	values := map[string]string{}
	for _, kv := range env {
		name, value, _ := strings.Cut(kv, "=")
		values[name] = trimLineEnd(value)
	}
	known, set := variables(), l.layer()
	names := slices.Sorted(maps.Keys(known))
	for _, name := range names {
		if value, given := values[name]; given {
			err = errors.Join(err, set(known[name], name, fromText(known[name], value)))
		}
	}
	for _, name := range Unread(env) {
		why := "there is no such setting"
		if near := textfile.Nearest(name, slices.Concat(names, secretNames)); near != "" {
			why += "; did you mean " + near + "?"
		}
		err = errors.Join(err, &SettingError{Setting: name, Origin: "the environment", Why: why})
	}
	return err
}

// trimLineEnd drops what a variable has at its end when it was made from a file.
func trimLineEnd(value string) string { return strings.TrimRight(value, "\r\n") }
