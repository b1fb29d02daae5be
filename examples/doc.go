// Package examples holds example programs and deployment files. Its tests check the files with the
// exporter's own flag parser, promtool and systemd-analyze. test/release/manifests and
// test/release/chart decode the Kubernetes, Compose and Helm files into their real types, and test/outputs/stack runs the Prometheus
// configuration.
//
//   - demo: the exporter on a simulated cluster (go run ./examples/demo)
//   - stack: the same with Prometheus, Alertmanager and a receiver (go run ./examples/stack)
//   - world: the simulated cluster of demo and stack
//   - embed: the exporter inside another program (go run ./examples/embed BROKER...)
//   - prometheus: scrape, rule and alerting configuration
//   - alertmanager: a pointer to the example in the alerts directory
//   - grafana: provisioning of the data source and dashboards
//   - msk: the IAM policy for Amazon MSK
//   - kubernetes: plain, Strimzi, sidecar and sharded deployments, monitors and a Helm chart
//   - systemd: a hardened unit
//   - compose: the whole stack on one machine
package examples

import _ "embed" // for PrometheusConfig

// PrometheusConfig is prometheus/prometheus.yml.
//
//go:embed prometheus/prometheus.yml
var PrometheusConfig string
