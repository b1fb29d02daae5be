package rulers

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/recorder"
	"kafka-retention-exporter/test/helpers/wait"
)

// verdict is one series of kafka_retention_verdict_alert.
type verdict struct {
	alert, group, severity, message string
	left                            time.Duration // The deadline moves with the clock, so this stays the time left.
}

// stubExporter serves the verdicts that a test sets.
type stubExporter struct {
	address, filterHash string

	mu       sync.Mutex
	verdicts []verdict
	down     bool
}

func startStubExporter(t *testing.T) *stubExporter {
	e := &stubExporter{filterHash: "all"}
	server := httptest.NewServer(e)
	t.Cleanup(server.Close)
	e.address = server.Listener.Addr().String()
	return e
}

// set replaces the verdicts. An exporter that was stopped reports again.
func (e *stubExporter) set(verdicts ...verdict) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.verdicts, e.down = slices.Clone(verdicts), false
}

// stop makes every scrape fail.
func (e *stubExporter) stop() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.down = true
}

func (e *stubExporter) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.down {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	page := fmt.Appendf(nil, `kafka_retention_up 1
kafka_retention_cluster_info{cluster_id="A"} 1
kafka_retention_exporter_info{external_url="http://%s",filter_hash=%q} 1
kafka_retention_last_poll_timestamp_seconds %d
kafka_retention_verdict_threshold_seconds{severity="critical"} 14400
`, e.address, e.filterHash, time.Now().Unix())
	for _, v := range e.verdicts {
		page = fmt.Appendf(page, "kafka_retention_verdict_alert{alert=%q,consumergroup=%q,topic=\"orders\",severity=%q,message=%q} %d\n",
			v.alert, v.group, v.severity, v.message, time.Now().Add(v.left).Unix())
	}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4")
	_, _ = w.Write(page)
}

// scrapes returns the scrape_configs for the exporter.
func (e *stubExporter) scrapes() string { return scrapesOf(e.target("")) }

// target returns the exporter as an entry of static_configs, with labels in YAML.
func (e *stubExporter) target(labels string) string {
	return fmt.Sprintf("{targets: [%q], labels: {%s}}", e.address, labels)
}

// scrapesOf returns the scrape_configs for some targets.
func scrapesOf(targets ...string) string {
	return "scrape_configs: [{job_name: kafka-retention, scrape_interval: 1s, static_configs: [" + strings.Join(targets, ", ") + "]}]\n"
}

// pager records what an Alertmanager with the example configuration sends to its receiver of pages.
type pager struct {
	*recorder.Recorder
	alertmanager string
}

// page is one alert in one notification.
type page struct {
	monitoring.Alert
	at time.Time
}

// startPager starts an Alertmanager that reports each change within a second, so that it hides no short interruption.
func startPager(t *testing.T) *pager {
	p := &pager{recorder.Start(t), loopback(t)}
	p.StartAlertmanager(t, p.alertmanager, 1.0/30)
	return p
}

// about returns the pages about a consumer group, oldest first.
func (p *pager) about(group string) (pages []page) {
	for _, n := range p.To("/page") {
		for _, a := range n.Alerts {
			if a.Labels["consumergroup"] == group {
				pages = append(pages, page{a, n.At})
			}
		}
	}
	return pages
}

// expect compares the statuses of the pages about a consumer group. The pages about the exporter have no group.
func (p *pager) expect(t *testing.T, group string, want ...string) {
	t.Helper()
	var have []string
	for _, one := range p.about(group) {
		have = append(have, one.Status)
	}
	if !slices.Equal(have, want) {
		t.Errorf("about %q, the pager got %+v, want %v", group, p.about(group), want)
	}
}

// chatTexts returns what the other receivers got, oldest first.
func (p *pager) chatTexts() (texts []string) {
	for _, n := range p.All() {
		if n.Path != "/page" {
			texts = append(texts, n.Text)
		}
	}
	return texts
}

// await returns when the pager first heard that an alert about a group has a status.
func (p *pager) await(t *testing.T, group, status string) (at time.Time) {
	t.Helper()
	wait.NoError(t, patience, func() error {
		for _, one := range p.about(group) {
			if one.Status == status {
				at = one.at
				return nil
			}
		}
		return fmt.Errorf("the pager has not heard %q about %s", status, group)
	})
	return at
}

// patience bounds a wait for an alert or a notification.
const patience = 3 * time.Minute

// renderAt returns one form of the rules at a scale.
func renderAt(t *testing.T, f form, scale float64) string {
	t.Helper()
	o := alerts.Default()
	o.Scale, o.Portable = scale, f.portable
	text, err := alerts.Render(o)
	must(t, err)
	return string(text)
}
