package kubernetes

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/recorder"
)

// page is an alert in a notification to the pager.
type page struct{ cluster, group, alert, status string }

// pager records what the pager of the example Alertmanager configuration gets.
type pager struct{ *recorder.Recorder }

// startPager runs Alertmanager, and a Prometheus that scrapes the node's pods and has the release's rules.
func startPager(t *testing.T, n *node) *pager {
	p, address := &pager{recorder.Start(t)}, freeAddress(t)
	p.StartAlertmanager(t, address, 1)
	t.Cleanup(func() {
		for _, got := range p.To("/page") {
			t.Logf("at %s, the pager got: %s", got.At.Format(time.TimeOnly), got.Title)
		}
	})

	dir := t.TempDir()
	rules := output(t, n.kubectl(nil, "get", "prometheusrules", "--output=jsonpath={.items[0].spec}"))
	writeFiles(t, dir, map[string]string{"rules.yml": string(rules)})
	prometheus, err := monitoring.StartPrometheus(t.Context(), dir, freeAddress(t), fmt.Sprintf(`
global: {scrape_interval: 30s, evaluation_interval: 30s}
rule_files: [rules.yml]
scrape_configs: [{job_name: pods, file_sd_configs: [{files: [%q]}]}]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}`, n.targetsFile(), address))
	harness.Must(t, err)
	t.Cleanup(prometheus.Stop)
	return p
}

// about returns the pages about a cluster, sorted by group. It leaves out a prediction that opens the incident of losing.
// That group's retention leaves less than a poll interval for one, so it comes only in some runs.
func (p *pager) about(cluster string) []page {
	var pages []page
	for _, n := range p.To("/page") {
		for _, a := range n.Alerts {
			if a.Labels["kafka_cluster"] == cluster {
				pages = append(pages, page{cluster, a.Labels["consumergroup"], a.Labels["alertname"], a.Status})
			}
		}
	}
	slices.SortStableFunc(pages, func(a, b page) int { return strings.Compare(a.group, b.group) })
	prediction := page{cluster, losing, "KafkaRetentionLossPredicted", "firing"}
	if len(pages) > 0 && pages[0] == prediction {
		return pages[1:]
	}
	return pages
}
