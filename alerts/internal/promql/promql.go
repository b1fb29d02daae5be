// Package promql holds what the compact and the full rule set share: durations, the labels of exporter replicas,
// and which exporter covers for which.
package promql

import (
	"strings"
	"time"
)

// ScrapeGap bridges one failed scrape, which would restart an alert's pending period.
const ScrapeGap = 2 * time.Minute

// Replica lists the labels that differ between exporter replicas, or between a pod and its
// replacement. It includes Kubernetes pod labels that are commonly mapped onto targets.
const Replica = "instance, pod, node, pod_template_hash, controller_revision_hash, pod_template_generation, pod_name, " +
	"pod_ip, node_name, node_ip, kubernetes_pod_name, kubernetes_node, strimzi_io_pod_name, helm_sh_chart, " +
	"statefulset_kubernetes_io_pod_name, apps_kubernetes_io_pod_index, app_kubernetes_io_version"

// Merged aggregates expr across exporter replicas and any further labels.
func Merged(operator, expr string, labels ...string) string {
	return operator + " without (" + strings.Join(append([]string{Replica}, labels...), ", ") + ") (" + expr + ")"
}
