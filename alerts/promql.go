package alerts

import (
	"strings"
	"time"
)

// replica lists the labels that differ between exporter replicas, or between a pod and its
// replacement. It includes Kubernetes pod labels that are commonly mapped onto targets.
const replica = "instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, " +
	"statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version, helm_sh_chart"

// merged aggregates expr across exporter replicas and any further labels.
func merged(operator, expr string, labels ...string) string {
	return operator + " without (" + strings.Join(append([]string{replica}, labels...), ", ") + ") (" + expr + ")"
}

// anyReplica is the right side of "and" or "unless". It matches like merged, without the cost of aggregating.
func anyReplica(expr string, labels ...string) string {
	return "ignoring (" + strings.Join(append([]string{replica}, labels...), ", ") + ") (" + expr + ")"
}

// last selects the latest sample within d, even of a series that has disappeared.
func (o Options) last(series string, d time.Duration) string {
	return "last_over_time(" + series + "[" + promDuration(o.window(d)) + "])"
}

// secondsUntil returns the time until the earliest timestamp of any replica, or 0 if it has passed.
func secondsUntil(timestamp string) string {
	return "clamp_min(" + merged("min", timestamp) + " - time(), 0)"
}

func unless(exprs ...string) string { return "\n  unless " + strings.Join(exprs, "\n  unless ") }

func anyOf(exprs ...string) string { return strings.Join(exprs, "\nor\n") }

// block puts expr in parentheses, on indented lines.
func block(expr string) string { return "(\n  " + strings.ReplaceAll(expr, "\n", "\n  ") + "\n)" }
