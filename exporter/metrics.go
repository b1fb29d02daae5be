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
