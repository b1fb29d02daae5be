// Package lagexporter tests the exporter in place of a lag exporter, on three real brokers and at its default timings. It
// compares the metrics of kafka_exporter with what Kafka's tools print, and lets a real Prometheus alert on them and on max_lag.
// It also compares the status page's lag in time with that of real consumers.
package lagexporter
