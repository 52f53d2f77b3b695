package metrics

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
)

const prefix = "narad_"

// The types of metrics.
const (
	counter   = "counter"
	gauge     = "gauge"
	histogram = "histogram"
)

// Family is one metric: the series of one name.
type Family struct {
	Name, Type string
	Labels     []string

	head  string // its lines HELP and TYPE
	order []int  // of the labels on a page, where they are sorted
}

func newFamily(name, kind, help string, labels ...string) Family {
	name = prefix + name
	f := Family{Name: name, Type: kind, Labels: labels, head: "# HELP " + name + " " + help + "\n# TYPE " + name + " " + kind + "\n"}
	for _, label := range slices.Sorted(slices.Values(labels)) {
		f.order = append(f.order, slices.Index(labels, label))
	}
	return f
}

// factory declares metrics.
type factory struct {
	registry  *prometheus.Registry
	families  []Family
	place     map[prometheus.Collector]int // in families, of those that go on a Page
	ofRemotes []*prometheus.MetricVec
}

func newFactory() *factory {
	return &factory{registry: prometheus.NewRegistry(), place: map[prometheus.Collector]int{}}
}

func (f *factory) register(v *prometheus.MetricVec, family Family) {
	f.families = append(f.families, family)
	f.registry.MustRegister(v)
	if slices.Contains(family.Labels, "remote") {
		f.ofRemotes = append(f.ofRemotes, v)
	}
}

func (f *factory) counter(name, help string, labels ...string) *prometheus.CounterVec {
	v := prometheus.NewCounterVec(prometheus.CounterOpts{Name: prefix + name, Help: help}, labels)
	f.register(v.MetricVec, newFamily(name, counter, help, labels...))
	return v
}

// counterOf is a counter with one label, whose series begin at 0 so that an alert sees their first increase.
func (f *factory) counterOf(name, help, label string, values ...string) *prometheus.CounterVec {
	v := f.counter(name, help, label)
	for _, value := range values {
		v.WithLabelValues(value)
	}
	return v
}

func (f *factory) gauge(name, help string, labels ...string) *prometheus.GaugeVec {
	v := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: prefix + name, Help: help}, labels)
	f.register(v.MetricVec, newFamily(name, gauge, help, labels...))
	return v
}

func (f *factory) buckets(name, help string, bounds []float64, labels ...string) *prometheus.HistogramVec {
	v := prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: prefix + name, Help: help, Buckets: bounds}, labels)
	f.register(v.MetricVec, newFamily(name, histogram, help, labels...))
	return v
}

func (f *factory) histograms(name, help string, labels ...string) *prometheus.HistogramVec {
	return f.buckets(name, help, seconds, labels...)
}

func (f *factory) histogram(name, help string, bounds []float64) prometheus.Histogram {
	return f.buckets(name, help, bounds).WithLabelValues().(prometheus.Histogram)
}

func (f *factory) one(name, help string) prometheus.Counter {
	return f.counter(name, help).WithLabelValues()
}

func (f *factory) oneGauge(name, help string) prometheus.Gauge {
	return f.gauge(name, help).WithLabelValues()
}

// read declares a gauge whose values go on a Page. The vector stands for it there, and is not registered.
func (f *factory) read(name, help string, labels ...string) *prometheus.GaugeVec {
	v := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: prefix + name, Help: help}, labels)
	f.place[v] = len(f.families)
	f.families = append(f.families, newFamily(name, gauge, help, labels...))
	return v
}

// readCounter is read for what a part of the node counts by itself.
func (f *factory) readCounter(name, help string, labels ...string) *prometheus.CounterVec {
	v := prometheus.NewCounterVec(prometheus.CounterOpts{Name: prefix + name, Help: help}, labels)
	f.place[v] = len(f.families)
	f.families = append(f.families, newFamily(name, counter, help, labels...))
	return v
}
