package scenarios

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"narad.example/faults"
	"narad.example/harness/cluster"
)

// faultChecker checks the faults, in the order of the file.
type faultChecker struct {
	*checker
	down map[string]bool // nodes that a fault before has left down
}

func (c *faultChecker) faults() {
	loads := c.loadEnd()
	names := map[string]bool{}
	total := 0
	for i := range c.s.Faults {
		f, path := &c.s.Faults[i], fmt.Sprintf("faults[%d]", i)
		field, one := c.oneKind(f, path)
		if !one {
			continue
		}
		if names[f.Name()] {
			c.say(path, "the same fault twice at the same time")
		}
		names[f.Name()] = true
		if loads > 0 && int64(f.At) >= loads {
			c.say(path+".at", "the load ends at %s: a fault after it proves nothing", Duration(loads))
		}
		if total += max(1, f.Times); total > maxFaults {
			c.say(path, "there are too many faults, each time that one is done counted; allowed: %d", maxFaults)
			return
		}
		row := f.row()
		if f.For <= 0 && row.Heals != "" {
			c.say(path+".for", "is missing: %s", row.Heals)
		}
		if row.Sim != "" {
			c.simOnly(path+"."+field, row.Sim)
		}
		c.repeats(f, path)
		c.options(f, path, row)
		c.between(f, path)
		c.parameters(f, path)
		c.onNode(f, path, field)
		c.during(f, path)
		c.aims(f, path)
	}
}

// loadEnd is when the last load of known length ends, 0 when one ends by the speed of the source.
func (c *faultChecker) loadEnd() int64 {
	var end int64
	for i := range c.s.Load {
		l := &c.s.Load[i]
		if l.Length() == 0 {
			return 0
		}
		end = max(end, int64(l.At)+int64(l.Length()))
	}
	return end
}

// oneKind names the field that says what the fault does; there must be one.
func (c *faultChecker) oneKind(f *Fault, path string) (field string, one bool) {
	given := f.given()
	if len(given) == 1 {
		return breaksNames[given[0]], true
	}
	var names []string
	for _, i := range given {
		names = append(names, breaksNames[i])
	}
	if len(names) == 0 {
		c.say(path, "does nothing; wants one of %s", strings.Join(slices.Sorted(slices.Values(breaksNames)), ", "))
	} else {
		c.say(path, "does several things (%s); wants one of them", strings.Join(slices.Sorted(slices.Values(names)), ", "))
	}
	return "", false
}

// options refuses those that the fault does not take.
func (c *faultChecker) options(f *Fault, path string, row faults.Row) {
	takes := row.Takes
	if f.Paces() {
		takes = []string{"carries"}
	}
	v := reflect.ValueOf(f).Elem()
	for i, name := range optionNames {
		if v.FieldByIndex(options[i].Index).IsZero() || slices.Contains(takes, name) {
			continue
		}
		if name == "flap" && f.betweenNodes() {
			c.say(path+".flap", "is for the link; what is between nodes is repeated with every and times")
			continue
		}
		takers := strings.Join(faults.Kinds(func(r faults.Row) bool { return slices.Contains(r.Takes, name) }), ", ")
		c.say(path+"."+name, "is for %s", inFiles.Replace(takers))
	}
	if f.Flap != nil && (f.Flap.On <= 0 || f.Flap.Off <= 0) {
		c.say(path+".flap", "wants on and off, both above 0")
	} else if f.Flap != nil && f.Flap.On+f.Flap.Off > f.For {
		c.say(path+".flap", "on and off together are longer than the fault lasts")
	}
}

// inFiles says of kinds how a scenario file names them.
var inFiles = strings.NewReplacer(strings.Join(toxicTypes(), ", "), "toxic", faults.Part, "a cut between nodes", faults.Restart, "restart, rolling")

// between checks where a fault on a way is.
func (c *faultChecker) between(f *Fault, path string) {
	onLink := f.Toxic != nil || f.Cut || f.TLS != "" || len(f.DNS) > 0
	switch {
	case f.Paces():
		c.pace(f, path)
	case f.Parts():
		c.parties(f, path)
	case !onLink && c.given(path+".between"):
		c.say(path+".between", "is for cut, dns, tls and toxic; %s names its node itself", f.Kind())
	case onLink && !slices.Equal(f.Between, []string{cluster.Source, cluster.Target}):
		c.say(path+".between", "allowed: [source, target], and nodes for a cut or a toxic")
	}
}

// parameters checks what only one kind of fault says.
func (c *faultChecker) parameters(f *Fault, path string) {
	switch {
	case f.Toxic != nil:
		c.toxic(f.Toxic, path+".toxic")
	case len(f.DNS) > 0:
		c.dns(f, path)
	case f.Disk != nil:
		c.disk(f.Disk, path+".disk")
	case f.Clock != nil && f.Clock.Step == 0 && f.Clock.Drift == 0:
		c.say(path+".clock", "wants a step or a drift")
	case f.Config != nil:
		c.configured(path+".config.set", f.Config.Set)
		if len(f.Config.Set) == 0 {
			c.say(path+".config.set", "is missing: what is laid over the node's configuration")
		}
	case f.Mute != "":
		c.mute(f, path)
	case f.Unaudited:
		c.unaudited(f, path)
	}
}

// onNode checks the node of a fault, and that it runs then, or is down when the fault wants that.
func (c *faultChecker) onNode(f *Fault, path, field string) {
	at := path + "." + field
	if f.Disk != nil || f.Clock != nil || f.Config != nil {
		at += ".node"
	}
	node := f.Node()
	_, isAlias := Alias(node)
	switch {
	case f.Transfer != "":
		c.transfer(f, path)
		return
	case f.Upgrade != "", f.Downgrade != "":
		c.upgrade(f, path)
		return
	case node == "" && !strings.HasSuffix(at, ".node"):
		return
	case isAlias && f.Clock == nil && f.Config == nil:
		c.alias(f, at)
		return
	case !c.among(at, "node", node, c.nodes):
		return
	}
	wantsDown := f.Start != "" || f.Disk != nil && f.Disk.Fault == cluster.BitFlip && f.Disk.Files == cluster.FilesCursors
	switch {
	case wantsDown && !c.down[node]:
		c.say(path+"."+field, "%s is not down then, which this fault wants; a kill or stop without for comes before it", node)
	case !wantsDown && c.down[node]:
		c.say(path+"."+field, "%s is down then", node)
	}
	switch {
	case f.Start != "":
		if f.For > 0 {
			c.say(path+".for", "start takes no for")
		}
		c.down[node] = false
	case f.Kills():
		c.down[node] = f.For <= 0
	}
}
