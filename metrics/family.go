package metrics

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
)

const namespace = "kafka_retention"

// family defines one counter or gauge.
type family struct {
	name, help string
	valueType  prometheus.ValueType
	labels     []string
	desc       *prometheus.Desc
	topicDesc  *prometheus.Desc  // without the partition label
	omitted    [Summary + 1]bool // by Detail
}

func newFamily(kind prometheus.ValueType, name, help string, labels []string) *family {
	topicLabels := slices.DeleteFunc(slices.Clone(labels), func(l string) bool { return l == "partition" })
	return &family{
		name: name, help: help, valueType: kind, labels: labels,
		desc: prometheus.NewDesc(name, help, labels, nil), topicDesc: prometheus.NewDesc(name, help, topicLabels, nil),
	}
}

// onlyFull marks a family that only Full serves.
func (f *family) onlyFull() *family { return f.omitAt(Standard, Summary) }

func (f *family) omitAt(details ...Detail) *family {
	for _, d := range details {
		f.omitted[d] = true
	}
	return f
}

func (f *family) descFor(opts Options) *prometheus.Desc {
	if opts.ByTopic {
		return f.topicDesc
	}
	return f.desc
}

func (f *family) typeName() string {
	if f.valueType == prometheus.CounterValue {
		return "counter"
	}
	return "gauge"
}

func gauge(name, help string, labels ...string) *family {
	return newFamily(prometheus.GaugeValue, namespace+"_"+name, help, labels)
}

func counter(name, help string, labels ...string) *family {
	return newFamily(prometheus.CounterValue, namespace+"_"+name, help, labels)
}

// Family describes a metric for documentation.
type Family struct {
	Name, Type, Help string
	Labels           []string
}

// Families lists every metric with the prefix kafka_retention_, in documentation order.
func Families() []Family {
	var out []Family
	for _, f := range allFamilies() {
		out = append(out, Family{f.name, f.typeName(), f.help, f.labels})
	}
	return append(out,
		Family{auditErrorName, "histogram", auditErrorHelp, nil},
		Family{durationName, "histogram", durationHelp, nil},
		Family{buildName, "gauge", "Constant 1, labeled with the exporter's version and build details.", []string{"version", "revision", "branch", "goversion", "goos", "goarch", "tags"}},
	)
}

func allFamilies() []*family {
	return slices.Concat(verdictFamilies(), lagFamilies(), partitionFamilies(), replicaFamilies(), topicFamilies(), groupFamilies(),
		clusterFamilies(), volumeFamilies(), protectFamilies(), selfFamilies(), auditFamilies())
}

// Serves reports whether the metric with the given name, one of Families, is served at d.
func (d Detail) Serves(name string) bool {
	return !slices.ContainsFunc(allFamilies(), func(f *family) bool { return f.name == name && f.omitted[d] })
}
