package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"kafka-retention-exporter/engine/view"
)

// Options reduce the number of series. The zero value serves all of them.
type Options struct {
	ByTopic bool // aggregate over the partitions of each topic
	Detail  Detail
}

// Detail selects the families that are served. The zero value means Full.
type Detail uint8

// The values of --metrics.detail.
const (
	Full     Detail = iota + 1
	Standard        // Standard omits some of the series that no rule uses, among them the floor.
	Summary         // Summary serves little more than the alerts need. It requires Options.ByTopic.
)

// Collectors returns collectors that call current at each collection.
func Collectors(opts Options, current func() *view.View) []prometheus.Collector {
	return []prometheus.Collector{viewCollector{retentionCatalog(opts), current}, auditHistogram{current}}
}

// viewCollector is a stateless prometheus.Collector. Each collection builds constant metrics from one
// view, so the series of deleted topics and groups disappear and concurrent scrapes are
// independent.
type viewCollector struct {
	catalog
	view func() *view.View
}

// Describe sends every family, including those that have no samples now.
func (m viewCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, f := range m.families {
		ch <- f.descFor(m.opts)
	}
}

// Collect implements prometheus.Collector.
func (m viewCollector) Collect(ch chan<- prometheus.Metric) {
	set := m.samplesOf(m.view(), appendPlainLabel)
	pairs := make([]dto.LabelPair, len(set.all))
	for id, l := range set.all {
		pairs[id].Name, pairs[id].Value = new(l.name), new(l.encoded[len(l.name)+1:])
	}
	for f, series := range set.families {
		for labels, value := range series.all {
			metric := &constMetric{family: f, desc: f.descFor(m.opts), labels: make([]*dto.LabelPair, len(labels)), value: value}
			for i, id := range labels {
				metric.labels[i] = &pairs[id]
			}
			ch <- metric
		}
	}
}

func appendPlainLabel(b []byte, name, value string) []byte {
	return append(append(append(b, name...), '='), value...)
}

// catalog has the counters and gauges that one path serves.
type catalog struct {
	families []*family
	add      func(sampleSet, *view.View) // add adds the samples of those families.
	opts     Options
}

// samplesOf returns the catalog's samples of a view.
func (c catalog) samplesOf(v *view.View, encodeLabel func(b []byte, name, value string) []byte) sampleSet {
	out := newSampleSet(c.opts, encodeLabel)
	c.add(out, v)
	return out
}

// retentionCatalog returns the metrics with the prefix kafka_retention_.
func retentionCatalog(opts Options) catalog { return catalog{allFamilies(), addRetention, opts} }

func addRetention(out sampleSet, v *view.View) {
	addVerdicts(out, v)
	addPriorities(out, v)
	addRaises(out, v)
	addProtection(out, v)
	addPartitions(out, v)
	addReplicas(out, v)
	addTopics(out, v)
	addWriteRates(out, v)
	addGroups(out, v)
	addCluster(out, v)
	addSelf(out, v)
	addAudit(out, v)
}

// constMetric is a constant prometheus.Metric that shares its labels with others.
type constMetric struct {
	family  *family
	desc    *prometheus.Desc
	labels  []*dto.LabelPair
	value   float64
	gauge   dto.Gauge
	counter dto.Counter
}

// Desc implements prometheus.Metric.
func (s *constMetric) Desc() *prometheus.Desc { return s.desc }

// Write implements prometheus.Metric. It does not copy, because the registry only reads.
func (s *constMetric) Write(out *dto.Metric) error {
	out.Label = s.labels
	if s.family.valueType == prometheus.CounterValue {
		s.counter.Value = &s.value
		out.Counter = &s.counter
		return nil
	}
	s.gauge.Value = &s.value
	out.Gauge = &s.gauge
	return nil
}
