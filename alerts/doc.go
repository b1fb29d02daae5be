// Package alerts defines the exporter's Prometheus rules and renders them as a rule file ([Render])
// or a PrometheusRule ([RenderKubernetes]). docs/reference/verdict.md explains the thresholds and overrides.
//
// The compact rules ([Options.Compact]) relay the exporter's verdicts, and are written in compact.tmpl.
// The full rules compute their own, and are kept for compatibility in internal/full.
//
// Rules merge exporter replicas by aggregating without instance, pod and similar labels. They keep
// all other target labels, so that groups of the same name on two clusters raise two alerts. Which exporter
// covers for one that is gone does not depend on those labels; see internal/promql/cover.go.
//
// Every alert has a page in runbooks and a test in rules_test. After a change, regenerate the
// committed files with "go test -short ./alerts -update".
package alerts
