package kubernetes

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/internal/harness"
	"kafka-retention-exporter/test/monitoring"
)

// page is an alert in a notification to the pager.
type page struct{ cluster, group, alert, status string }

// pager records what the pager of the example Alertmanager configuration gets.
type pager struct {
	mu    sync.Mutex
	pages []page
}

// startPager runs Alertmanager, and a Prometheus that scrapes the node's pods and has the release's rules.
func startPager(t *testing.T, n *node) *pager {
	p, began := &pager{}, time.Now()
	handler, err := monitoring.Receiver(func(m monitoring.Message) {
		if m.Path != "/page" {
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, a := range m.Alerts {
			got := page{a.Labels["kafka_cluster"], a.Labels["consumergroup"], a.Labels["alertname"], a.Status}
			p.pages = append(p.pages, got)
			t.Logf("after %.0f s, the pager gets %v", time.Since(began).Seconds(), got)
		}
	})
	harness.Must(t, err)
	receiver := httptest.NewServer(handler)
	t.Cleanup(receiver.Close)

	config, err := monitoring.AlertmanagerConfig(receiver.Listener.Addr().String(), 1)
	harness.Must(t, err)
	address := freeAddress(t)
	alertmanager, err := monitoring.StartAlertmanager(t.Context(), t.TempDir(), address, config)
	harness.Must(t, err)
	t.Cleanup(alertmanager.Stop)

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
	p.mu.Lock()
	defer p.mu.Unlock()
	pages := slices.DeleteFunc(slices.Clone(p.pages), func(one page) bool { return one.cluster != cluster })
	slices.SortStableFunc(pages, func(a, b page) int { return strings.Compare(a.group, b.group) })
	prediction := page{cluster, losing, "KafkaRetentionLossPredicted", "firing"}
	if len(pages) > 0 && pages[0] == prediction {
		return pages[1:]
	}
	return pages
}
