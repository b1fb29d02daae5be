package metrics

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/engine/view"
)

// Encoder writes the body of a scrape in two parts: Encode, which can be cached until the view
// changes, and Tail, which cannot.
//
// Counters and gauges bypass the registry, which copies, checks and sorts every sample: that takes
// seconds and a gigabyte of memory at 100,000 pairs. Tests compare the output with expfmt's.
type Encoder struct {
	catalog
	// histograms returns the collectors of a view's metrics that are not in the catalog.
	histograms func(current func() *view.View) []prometheus.Collector
	extra      *prometheus.Registry
}

// NewEncoder returns an error if the extra collectors conflict with each other or with this
// package's metrics.
func NewEncoder(opts Options, pollDuration prometheus.Collector, extra []prometheus.Collector) (*Encoder, error) {
	own := append(Collectors(opts, nil), pollDuration) // Register only calls Describe
	if _, err := newRegistry(slices.Concat(own, extra)...); err != nil {
		return nil, err
	}
	registry, err := newRegistry(extra...)
	histograms := func(current func() *view.View) []prometheus.Collector {
		return []prometheus.Collector{pollDuration, auditHistogram{current}}
	}
	return &Encoder{retentionCatalog(opts), histograms, registry}, err
}

// NewKafkaExporterEncoder returns an encoder of the metrics of kafka_exporter, and no others.
func NewKafkaExporterEncoder() *Encoder {
	none := func(func() *view.View) []prometheus.Collector { return nil }
	return &Encoder{kafkaExporterCatalog(), none, prometheus.NewRegistry()}
}

// Encode writes the metrics of v, sorted by name.
func (e *Encoder) Encode(to io.Writer, v *view.View, format expfmt.Format) error {
	current := func() *view.View { return v }
	collectors := e.histograms(current)
	var own sampleSet
	writer := writerFor(format)
	if writer != nil {
		own = e.samplesOf(v, writer.appendLabel)
	} else {
		collectors = append(collectors, viewCollector{e.catalog, current})
	}
	gathered, err := gather(collectors)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(to, 1<<16)
	encoder, pending := expfmt.NewEncoder(w, format), own.sorted()
	for len(pending)+len(gathered) > 0 {
		if len(gathered) == 0 || len(pending) > 0 && pending[0].name < gathered[0].GetName() {
			writer.writeFamily(w, pending[0], own)
			pending = pending[1:]
			continue
		}
		if err := encoder.Encode(gathered[0]); err != nil {
			return fmt.Errorf("encode %s: %w", gathered[0].GetName(), err)
		}
		gathered = gathered[1:]
	}
	return w.Flush()
}

// familyWriter writes one exposition format.
type familyWriter interface {
	appendLabel(b []byte, name, value string) []byte
	// writeFamily needs labels that appendLabel has encoded. Write errors surface in w.Flush.
	writeFamily(w *bufio.Writer, f *family, set sampleSet)
}

// writerFor returns nil for the formats that are left to expfmt, such as protobuf's debug text.
func writerFor(format expfmt.Format) familyWriter {
	switch format.FormatType() {
	case expfmt.TypeTextPlain:
		return textFormat{}
	case expfmt.TypeOpenMetrics:
		return textFormat{openMetrics: true}
	case expfmt.TypeProtoDelim:
		return protoFormat{}
	default:
		return nil
	}
}

// Tail returns the current metrics of the extra collectors and the end of the body.
func (e *Encoder) Tail(format expfmt.Format) ([]byte, error) {
	families, err := e.extra.Gather()
	if err != nil {
		return nil, fmt.Errorf("gather metrics: %w", err)
	}
	if format.FormatType() == expfmt.TypeOpenMetrics {
		untypeClashingCounters(families)
	}
	var buf bytes.Buffer
	encoder := expfmt.NewEncoder(&buf, format)
	for _, f := range families {
		if err := encoder.Encode(f); err != nil {
			return nil, fmt.Errorf("encode %s: %w", f.GetName(), err)
		}
	}
	if closer, ok := encoder.(expfmt.Closer); ok { // writes OpenMetrics' "# EOF"
		if err := closer.Close(); err != nil {
			return nil, fmt.Errorf("close encoder: %w", err)
		}
	}
	return buf.Bytes(), nil
}

// untypeClashingCounters keeps family names unique in OpenMetrics, where the family of a counter
// has no _total suffix: go_memstats_alloc_bytes_total would clash with the gauge go_memstats_alloc_bytes.
// An untyped family keeps the suffix, so both series survive. families must be sorted.
func untypeClashingCounters(families []*dto.MetricFamily) {
	seen := map[string]bool{}
	for _, f := range families {
		if f.GetType() == dto.MetricType_COUNTER && seen[strings.TrimSuffix(f.GetName(), "_total")] {
			f.Type = dto.MetricType_UNTYPED.Enum()
			for _, m := range f.GetMetric() {
				m.Untyped, m.Counter = &dto.Untyped{Value: new(m.GetCounter().GetValue())}, nil
			}
		}
		seen[f.GetName()] = true
	}
}

func gather(collectors []prometheus.Collector) ([]*dto.MetricFamily, error) {
	registry, err := newRegistry(collectors...)
	if err != nil {
		return nil, err
	}
	families, err := registry.Gather()
	if err != nil {
		return nil, fmt.Errorf("gather metrics: %w", err)
	}
	return families, nil
}

func newRegistry(collectors ...prometheus.Collector) (*prometheus.Registry, error) {
	registry := prometheus.NewRegistry()
	for _, c := range collectors {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("register collectors: %w", err)
		}
	}
	return registry, nil
}
