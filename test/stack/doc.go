// Package stack runs a real Kafka broker, the exporter and Prometheus with the example configuration. Its tests
// run every dashboard query.
//
// test/run installs Prometheus from Debian. Grafana does not run; grafana.go imitates its
// variable interpolation.
package stack
