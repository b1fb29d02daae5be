// Package stack runs a real Kafka broker, the exporter and Prometheus with the example configuration. Its tests
// run every dashboard query. TestIncident needs no broker: it records an incident on the fake one in virtual time, and
// loads the samples into Prometheus.
//
// test/run installs Prometheus from Debian. Grafana does not run; grafana.go imitates its
// variable interpolation.
package stack
