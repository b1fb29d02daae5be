// Package stack runs a real Kafka broker, the exporter and Prometheus with the example configuration. Its tests
// run every dashboard query. TestIncident, TestPanelValues and TestPanels need no broker: they record the exporter on the
// fake one in virtual time, and load the samples into Prometheus.
//
// test/run installs Prometheus from Debian. Grafana does not run. grafana.go imitates its variable interpolation, and
// TestPanels uses its npm packages through the program in testdata/grafana.
package stack
