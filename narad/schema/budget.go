package schema

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// maxSteps bounds the instructions of all patterns of a schema: compiling them takes time by it.
const maxSteps = 80_000

// maxRegex is the longest string of the format "regex".
const maxRegex = 400

// What a payload may cost; a step of the library takes about a third of a microsecond.
const (
	baseBudget  = 1_000_000
	byteBudget  = 8
	placeBudget = 100_000 // for the second look, which keeps every error that it finds
)

// schemaBudget is what counting the paths of a schema may cost, and comparing it with the version before.
const schemaBudget = 4_000_000

var (
	errSpent       = errors.New("schema: the budget is spent")
	errPatterns    = errors.New("schema: too many instructions in patterns")
	errLongPattern = errors.New("schema: the pattern is too long")
)

// budget is what is left for one payload. It belongs to whoever has the topic's turn.
type budget struct {
	left  int64
	spent bool

	patterns map[string]*paid // compiled
	steps    int64            // of all of them
}

func (b *budget) fill(n int64) { b.left, b.spent = n, false }

// pay takes n from the budget, or says that it is spent. Once spent nothing is paid any more, so the library comes to its end soon: what
// it has begun was paid before.
func (b *budget) pay(n int64) bool {
	if b.spent || n > b.left {
		b.spent = true
		return false
	}
	b.left -= n
	return true
}

// paid is a pattern whose every use is paid for: RE2 takes time by the product of the text's length and the pattern's width.
type paid struct {
	*regexp.Regexp
	width int64
	b     *budget
}

// pattern is the library's engine for patterns, each of which it compiles once. It refuses those that are too large together.
func (b *budget) pattern(s string) (jsonschema.Regexp, error) {
	if p, ok := b.patterns[s]; ok {
		return p, nil
	}
	tree, err := syntax.Parse(s, syntax.Perl)
	if err != nil {
		return nil, err //nolint:wrapcheck // the library wraps it
	}
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, err //nolint:wrapcheck // the library wraps it
	}
	steps := int64(len(prog.Inst))
	if b.steps += steps; b.steps > maxSteps {
		return nil, errPatterns
	}
	re, err := regexp.Compile(s)
	if err != nil {
		return nil, err //nolint:wrapcheck // the library wraps it
	}
	p := &paid{Regexp: re, width: width(prog), b: b}
	if b.patterns == nil {
		b.patterns = map[string]*paid{}
	}
	b.patterns[s] = p
	return p, nil
}

// MatchString does not match once the budget is spent.
func (p *paid) MatchString(s string) bool {
	return p.b.pay(1+int64(len(s)+1)*p.width/8) && p.Regexp.MatchString(s)
}

// width is how many instructions of a program can be at work on one character. For ^[a-z]{1,255}$ that is 4 of more than 500.
func width(prog *syntax.Prog) int64 {
	const narrow = 64 // a wider one counts as a whole
	if prog.StartCond()&syntax.EmptyBeginText == 0 {
		return int64(len(prog.Inst))
	}
	widest, at := 0, []uint32{uint32(prog.Start)}
	for range prog.Inst {
		var live, next []uint32
		for todo := slices.Clone(at); len(todo) > 0 && len(live) <= narrow; todo = todo[1:] {
			if slices.Contains(live, todo[0]) {
				continue
			}
			live = append(live, todo[0])
			switch inst := &prog.Inst[todo[0]]; inst.Op {
			case syntax.InstMatch, syntax.InstFail:
			case syntax.InstAlt, syntax.InstAltMatch:
				todo = append(todo, inst.Out, inst.Arg)
			case syntax.InstCapture, syntax.InstEmptyWidth, syntax.InstNop:
				todo = append(todo, inst.Out)
			default: // takes a character
				next = append(next, inst.Out)
			}
		}
		if widest = max(widest, len(live)); widest > narrow {
			break
		}
		if slices.Sort(next); slices.Equal(next, at) {
			return int64(widest)
		}
		at = next
	}
	return int64(len(prog.Inst))
}

// isPattern is the format "regex". The library would compile the string as one more pattern of the schema, which is kept and counted.
func (b *budget) isPattern(v any) error {
	s, _ := v.(string)
	if len(s) > maxRegex || !b.pay(int64(len(s))) {
		return errLongPattern
	}
	_, err := syntax.Parse(s, syntax.Perl)
	return err
}
