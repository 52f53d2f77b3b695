package scenarios

import (
	"fmt"
	"reflect"
	"strings"

	"narad.example/faults"
	"narad.example/harness/cluster"
)

// breaks are the fields of a Fault that say what breaks, by their names in a file; one of them is given. Those of a node hold its name, or have a
// member node. A new fault has its field here and its row in faults.Table; what else it needs is asked of these two.
var breaks, breaksNames = tagged("breaks")

// options are the other fields that only some faults take.
var options, optionNames = tagged("option")

func tagged(tag string) (fields []reflect.StructField, names []string) {
	all, inOrder := fieldsOf(reflect.TypeFor[Fault]())
	for _, name := range inOrder {
		if _, has := all[name].Tag.Lookup(tag); has {
			fields, names = append(fields, all[name]), append(names, name)
		}
	}
	return fields, names
}

// given are the places of the fields, in breaks, that the file gives.
func (f *Fault) given() (places []int) {
	v := reflect.ValueOf(f).Elem()
	for i := range breaks {
		if !v.FieldByIndex(breaks[i].Index).IsZero() {
			places = append(places, i)
		}
	}
	return places
}

// Kind is what a fault does: a toxic's type, a disk's fault, or the name of its field, such as cut or kill; "" when it says nothing.
func (f *Fault) Kind() string {
	given := f.given()
	switch {
	case len(given) == 0:
		return ""
	case f.Toxic != nil:
		return f.Toxic.Type
	case f.Disk != nil:
		return f.Disk.Fault
	}
	return breaksNames[given[0]]
}

// Node is the node that a fault is about, perhaps by an alias (Alias); "" for the link, for a side and for a cut between nodes.
func (f *Fault) Node() string {
	for _, i := range f.given() {
		if breaks[i].Tag.Get("breaks") != "node" {
			continue
		}
		v := reflect.ValueOf(f).Elem().FieldByIndex(breaks[i].Index)
		if v.Kind() == reflect.Pointer {
			v = v.Elem().FieldByName("Node")
		}
		return v.String()
	}
	return ""
}

// Name tells a fault from its like, with its parameters.
func (f *Fault) Name() string {
	on := f.Node()
	switch {
	case on != "":
	case f.Rolling != "":
		on = f.Rolling
	case f.RotateSecret != "":
		on = cluster.Source
	case f.Parts(), f.Paces():
		on = f.parted()
	default:
		on = "source>target"
	}
	return fmt.Sprintf("%s on %s at %s", f.Kind(), on, f.At)
}

// parted names the parties of a cut between nodes, with what is special about it.
func (f *Fault) parted() string {
	mark := "<>"
	if f.OneWay || f.Paces() {
		mark = ">"
	}
	on := strings.Join(f.Between, mark)
	if f.Carries != "" && f.Carries != "all" {
		on += " " + f.Carries
	}
	if f.Silent {
		on += " silent"
	}
	return on
}

// Parts tells whether a fault cuts between nodes, and not the link between the sites.
func (f *Fault) Parts() bool { return f.Cut && f.betweenNodes() }

// Paces tells whether a fault slows what nodes say to each other, and not the link between the sites.
func (f *Fault) Paces() bool { return f.Toxic != nil && f.betweenNodes() }

func (f *Fault) betweenNodes() bool {
	return len(f.Between) > 0 && f.Between[0] != cluster.Source && f.Between[0] != cluster.Target
}

// row describes what the fault does to each node that it meets; there is none for what the decoder has refused.
func (f *Fault) row() faults.Row {
	kind := f.Kind()
	switch {
	case f.Rolling != "", f.RotateSecret != "":
		kind = faults.Restart
	case f.Parts():
		kind = faults.Part
	}
	row, _ := faults.Of(kind)
	return row
}

// Kills tells whether the node's process ends in the fault.
func (f *Fault) Kills() bool { return f.row().Ends }

// Spec is the fault as it is made. Whoever makes it names the node, which the file may have named by what it does, and the parties of a cut.
func (f *Fault) Spec() faults.Spec {
	s := faults.Spec{
		Kind: f.row().Kind, Node: f.Node(), Stay: f.For <= 0, Slow: f.Slow.D(), Unaudited: f.Unaudited,
		Face: f.TLS, Answers: f.DNS, Says: f.Says, Parted: cluster.Cut{Carries: f.Carries},
	}
	if t := f.Toxic; t != nil {
		name := fmt.Sprintf("%s-%d", t.Type, f.At.D().Milliseconds())
		s.Toxic = cluster.Toxic{Name: name, Type: t.Type, Stream: t.Stream, Attributes: t.Attributes()}
	}
	if d := f.Disk; d != nil {
		s.Disk = cluster.DiskFault{Files: d.Files, Delay: d.Delay.D()}
	}
	if c := f.Clock; c != nil {
		s.Step, s.Drift = c.Step.D(), c.Drift.D()
	}
	if c := f.Config; c != nil {
		s.Set = c.Set
	}
	if f.Flap != nil {
		s.Flap = &faults.Flap{On: f.Flap.On.D(), Off: f.Flap.Off.D()}
	}
	return s
}
