// Package dashboards embeds and parses the Grafana dashboards, so that tests can check their
// queries against the exported metrics and a real Prometheus. docs/reference/dashboards.md describes them.
//
// Do not edit the JSON files. Run "go run ." in dashboards/build to regenerate them.
package dashboards
