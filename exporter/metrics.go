package exporter

import (
	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/metrics"
)

// Collectors returns the exporter's collectors, for registration in another program. They are safe
// for concurrent use, also before the first poll.
func (r *Runtime) Collectors() []prometheus.Collector {
	return append(metrics.Collectors(r.cfg.Metrics.options(), r.view), r.pollDuration)
}

// KafkaExporterCollector returns the metrics that Handler serves at KafkaExporterPath.
func (r *Runtime) KafkaExporterCollector() prometheus.Collector {
	return metrics.KafkaExporterCollector(r.view)
}

// Family describes a metric for documentation.
type Family struct {
	Name, Type, Help string
	Labels           []string
	// FullOnly is true if the metric is served at Detail Full but not at Standard.
	FullOnly bool
}

// ServedAt reports whether the metric is served at the given detail.
func (f Family) ServedAt(d Detail) bool { return d.level().Serves(f.Name) }

// Families lists every metric with the prefix kafka_retention_, in documentation order.
func Families() []Family {
	var out []Family
	for _, f := range metrics.Families() {
		out = append(out, Family(f))
	}
	return out
}
