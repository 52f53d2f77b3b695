package scenarios

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/token"
)

// Load reads one scenario file, fills its defaults and checks it. Mistakes come as Problems, all at once.
func Load(path string) (*Scenario, error) {
	data, err := readText(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, data)
}

// Parse is Load for a file that was read already; path only names it.
func Parse(path string, data []byte) (*Scenario, error) {
	file, problems := parse(path, data)
	if problems != nil {
		return nil, problems
	}
	d := &decoder{file: path, places: map[string]*token.Position{}}
	s := &Scenario{File: path}
	if len(file.Docs) != 1 || file.Docs[0].Body == nil {
		d.fail(nil, "", "wants exactly one document")
		return nil, d.problems
	}
	d.value(file.Docs[0].Body, "", "", reflect.ValueOf(s).Elem())
	plain := s.Consumers == nil && s.Cell == nil
	fill(s)
	check(d, s)
	if s.Matrix != nil {
		d.fail(d.places[matrixField], matrixField, "stands for several scenarios; here one is wanted")
	}
	if len(d.problems) > 0 {
		return nil, d.problems.sorted()
	}
	if plain {
		enrich(s)
	}
	s.remember(d.places, repeat(s))
	return s, nil
}

// Marshal writes a scenario with its defaults filled, in a form that Load reads again.
func Marshal(s *Scenario) ([]byte, error) {
	out, err := yaml.MarshalWithOptions(s, yaml.Indent(2), yaml.IndentSequence(true))
	if err != nil {
		return nil, fmt.Errorf("scenario: %w", err)
	}
	return out, nil
}

// Find lists the scenario files that paths name: a file is itself, a folder every *.yaml and *.yml below it. Each stands once, folders
// in the order of their names. What is not on disk may be built in (Builtin). A path that is neither, or a folder without a scenario, is an error.
func Find(paths []string) ([]string, error) {
	var out []string
	for _, p := range paths {
		p = called(p)
		if Builtin(p) {
			files, err := findBuiltin(p)
			if err != nil {
				return nil, fmt.Errorf("scenario: %w", err)
			}
			out = append(out, files...)
			continue
		}
		info, err := os.Stat(p)
		if err != nil {
			return nil, unknown(err)
		}
		if !info.IsDir() {
			out = append(out, filepath.Clean(p))
			continue
		}
		found := len(out)
		err = filepath.WalkDir(p, func(path string, e fs.DirEntry, err error) error {
			if err == nil && !e.IsDir() && isScenario(path) && !holdsPromises(path) {
				out = append(out, filepath.Clean(path))
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("scenario: %w", err)
		}
		if len(out) == found {
			return nil, fmt.Errorf("scenario: no *.yaml below %s, and no *.yml", p)
		}
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(out, func(p string) bool {
		was := seen[p]
		seen[p] = true
		return was
	}), nil
}

func isScenario(path string) bool {
	ending := strings.ToLower(filepath.Ext(path))
	return ending == ".yaml" || ending == ".yml"
}
