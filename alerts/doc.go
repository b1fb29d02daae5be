// Package alerts renders the exporter's Prometheus rules as a rule file ([Render]) or a PrometheusRule
// ([RenderKubernetes]). The rules are written in rules.tmpl. They relay the exporter's verdicts, so they have no
// thresholds, and they watch the exporter itself.
//
// Rules merge exporter replicas by aggregating without instance, pod and similar labels. They keep
// all other target labels, so that groups of the same name on two clusters raise two alerts.
//
// Every alert has a page in runbooks and a test in rules_test. After a change, regenerate the
// committed files with "go test -short ./alerts -update".
package alerts
