package brokers

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/monitoring"
)

// scale turns each minute of the rules into a second.
const scale = 1.0 / 60

// alert is one period in which an alert fired.
type alert struct {
	Labels, Annotations map[string]string
	StartsAt, EndsAt    time.Time
	resolved            bool
	text                string // all descriptions that were sent while it fired
}

func (a alert) String() string {
	return strings.Join(strings.Fields(fmt.Sprintln(a.Labels["alertname"], a.Labels["severity"], a.Labels["consumergroup"], a.Labels["topic"], a.Labels["reason"], a.Labels["risk"])), " ")
}

// alertLog takes the place of Alertmanager.
type alertLog struct {
	t   *testing.T
	mu  sync.Mutex
	all []alert
}

// startPrometheus scrapes the addresses of each scenario, whose ID is their kafka_cluster label.
func startPrometheus(t *testing.T, targets map[string][]string) *alertLog {
	log := &alertLog{t: t}
	receiver := httptest.NewServer(log)
	t.Cleanup(receiver.Close)
	var static []string
	for id, addresses := range targets {
		static = append(static, fmt.Sprintf(`{targets: ["%s"], labels: {kafka_cluster: %s}}`, strings.Join(addresses, `", "`), id))
	}
	dir := t.TempDir()
	options := alerts.Default()
	options.Scale = scale
	rules, err := alerts.Render(options)
	harness.Must(t, err)
	harness.Must(t, os.WriteFile(filepath.Join(dir, "rules.yml"), rules, 0o600))
	server, err := monitoring.StartPrometheus(t.Context(), dir, freeAddress(t), fmt.Sprintf(`global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [rules.yml]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}
scrape_configs: [{job_name: kafka-retention, static_configs: [%s]}]
`, receiver.Listener.Addr(), strings.Join(static, ", ")))
	harness.Must(t, err)
	t.Cleanup(func() {
		server.Stop()
		if console := server.Console(); strings.Contains(console, "Evaluating rule failed") || strings.Contains(console, "Expanding alert template failed") {
			t.Errorf("Prometheus logged:\n%s", console)
		}
	})
	time.Sleep(5 * time.Second) // Prometheus applies its targets that late
	return log
}

func (l *alertLog) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var sent []alert
	if err := json.NewDecoder(r.Body).Decode(&sent); err != nil {
		l.t.Errorf("decode alerts: %v", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range sent {
		i := slices.IndexFunc(l.all, func(known alert) bool { return known.StartsAt.Equal(a.StartsAt) && maps.Equal(known.Labels, a.Labels) })
		if i < 0 {
			i, l.all = len(l.all), append(l.all, a)
		}
		known := &l.all[i]
		known.EndsAt, known.resolved = a.EndsAt, a.EndsAt.Before(time.Now())
		if text := a.Annotations["description"]; !known.resolved && !strings.Contains(known.text, text) {
			known.text = strings.TrimSpace(known.text + "\n" + text)
		}
	}
}

// of returns a scenario's alerts by their start.
func (l *alertLog) of(id string) []alert {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := slices.DeleteFunc(slices.Clone(l.all), func(a alert) bool { return a.Labels["kafka_cluster"] != id })
	slices.SortStableFunc(own, func(a, b alert) int { return a.StartsAt.Compare(b.StartsAt) })
	return own
}

// match selects alerts. An empty field matches all.
type match struct{ name, severity, topic, reason, saying string }

var anyPage = match{severity: "critical"}

// lossPage is the page that a group gets without protect.
func (l *topic) lossPage() match {
	return match{name: "LossPredicted", severity: "critical", topic: l.name}
}

// failingPage is the page that says why protect cannot help.
func (l *topic) failingPage(reason, saying string) match {
	return match{name: "ProtectFailing", severity: "critical", topic: l.name, reason: reason, saying: saying}
}

func (s *stage) fired(m match) []alert {
	is := func(got, want string) bool { return want == "" || got == want }
	return slices.DeleteFunc(s.alerts.of(s.id), func(a alert) bool {
		name := strings.TrimPrefix(a.Labels["alertname"], "KafkaRetention")
		return !is(name, m.name) || !is(a.Labels["severity"], m.severity) || !is(a.Labels["topic"], m.topic) ||
			!is(a.Labels["reason"], m.reason) || !strings.Contains(a.text, m.saying)
	})
}

func (s *stage) awaitAlert(m match) {
	s.t.Helper()
	s.await(fmt.Sprintf("the rules fire %+v", m), func() bool { return len(s.fired(m)) > 0 })
}

// wantAlertBy checks that an alert fired by a time that has passed.
func (s *stage) wantAlertBy(deadline second, m match) {
	s.t.Helper()
	if fired := s.fired(m); len(fired) == 0 || s.secondOf(fired[0].StartsAt) > deadline {
		s.t.Errorf("the rules did not fire %+v by %.0f s", m, deadline)
	}
}

// wantFiring checks that an alert fired without a gap between two times. One alert may take over from another.
func (s *stage) wantFiring(from, to second, m match) {
	s.t.Helper()
	covered := from
	for _, a := range s.fired(m) {
		if s.secondOf(a.StartsAt) <= covered {
			covered = max(covered, s.secondOf(a.EndsAt))
		}
	}
	if covered < to {
		s.t.Errorf("the rules did not fire %+v at %.0f s, want it from %.0f to %.0f s", m, covered, from, to)
	}
}

func (s *stage) wantNoAlert(m match) {
	s.t.Helper()
	if fired := s.fired(m); len(fired) > 0 {
		s.t.Errorf("the rules fired %v", fired)
	}
}

// awaitNoPage waits until every page is resolved.
func (s *stage) awaitNoPage() {
	s.t.Helper()
	s.await("the pages are resolved", func() bool {
		return !slices.ContainsFunc(s.fired(anyPage), func(a alert) bool { return !a.resolved })
	})
}
