// Package alerts defines the exporter's Prometheus rules and renders them as a rule file ([Render])
// or a PrometheusRule ([RenderKubernetes]). docs/verdict.md explains the thresholds and overrides.
//
// The compact rules ([Options.Compact]) relay the exporter's verdicts, and are written in compact.tmpl.
// The full rules compute their own verdicts, and relay only what the released metrics cannot show (relay.go).
//
// Rules merge exporter replicas by aggregating without instance, pod and similar labels. They keep
// all other target labels, so that groups of the same name on two clusters raise two alerts.
// Without Compact, threshold alerts implement hysteresis by looking themselves up in ALERTS.
//
// Such an alert reads either the exporter's metrics, or recorded series and ALERTS, never both: Thanos
// Ruler and vmalert can add labels to what they write, and a join of both kinds would match nothing.
// records.go defines the inputs of alerts, facts.go the numbers in descriptions, and
// override_rules.go the lookup tables for overrides.
//
// Every alert has a page in runbooks and a test in rules_test. After a change, regenerate the
// committed files with "go test -short ./alerts -update".
package alerts
