package clients

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/outputs/stack"
)

// Factors for the durations in the rules.
const (
	shippedRules   = 1
	shortenedRules = 0.05 // 10 minutes become 30 s
)

// alert is one that fired for a group, with the first and last evaluation at which it did.
type alert struct {
	Name, Severity, Topic string
	First, Last           time.Time
}

func (a alert) String() string {
	return fmt.Sprintf("%s (%s) on %s from %s to %s", a.Name, a.Severity, a.Topic, a.First.Format(time.TimeOnly), a.Last.Format(time.TimeOnly))
}

func isPage(a alert) bool     { return a.Severity == "critical" }
func isWarning(a alert) bool  { return a.Severity == "warning" }
func isLossPage(a alert) bool { return isPage(a) && a.Name == "KafkaRetentionRecordsLost" }

// firedAlerts are the alerts by group.
type firedAlerts map[string][]alert

func (f firedAlerts) forbid(t *testing.T, group string, matches func(alert) bool) {
	t.Helper()
	for _, a := range f[group] {
		if matches(a) {
			t.Errorf("%s: unexpected %v", group, a)
		}
	}
}

func (f firedAlerts) require(t *testing.T, group, what string, matches func(alert) bool) {
	t.Helper()
	if !slices.ContainsFunc(f[group], matches) {
		t.Errorf("%s: no %s among %v", group, what, f[group])
	}
}

// prometheus scrapes one exporter.
type prometheus struct {
	suite    *harness.Suite
	server   *stack.Prometheus
	artifact string
}

// evaluated is recorded in each evaluation of the alerts' rule group.
const evaluated = "test:evaluated"

func startPrometheus(e *harness.Exporter, scale float64, interval time.Duration) *prometheus {
	t := e.Suite.T
	options := alerts.Default()
	options.Scale = scale
	rules, err := alerts.Render(options)
	harness.Must(t, err)
	lossAlert := regexp.MustCompile(`(?m)^( *)- alert: KafkaRetentionRecordsLost$`)
	if n := len(lossAlert.FindAll(rules, -1)); n != 1 {
		t.Fatalf("the rules have %d alerts for lost records", n)
	}
	rules = lossAlert.ReplaceAll(rules, []byte("$1- {record: '"+evaluated+"', expr: vector(1)}\n$0"))
	return &prometheus{
		suite:    e.Suite,
		server:   stack.StartEvery(t, interval, e.Address, rules, stack.DiscardAlerts(t)),
		artifact: fmt.Sprintf("%s-alerts-%g.json", e.Name, scale),
	}
}

func (p *prometheus) query(t *testing.T, expr string) []stack.Series {
	series, err := p.server.Instant(t.Context(), expr, time.Now())
	harness.Must(t, err)
	return series
}

// fired waits until the rules have seen the exporter's present metrics and returns all alerts so far.
func (p *prometheus) fired(t *testing.T) firedAlerts {
	// A scrape, the start of an evaluation, and the start of the next, which shows that the first has ended.
	for _, metric := range []string{"kafka_retention_up", evaluated, evaluated} {
		newer := fmt.Sprintf("max(timestamp(%s)) * 1000 > %d", metric, time.Now().UnixMilli())
		harness.Await(t, "Prometheus has a new sample of "+metric, func() bool { return len(p.query(t, newer)) > 0 })
	}
	all := firedAlerts{}
	for _, s := range p.query(t, `ALERTS{alertstate="firing"}[1h]`) {
		group := s.Labels["consumergroup"]
		all[group] = append(all[group], alert{
			Name: s.Labels["alertname"], Severity: s.Labels["severity"], Topic: s.Labels["topic"],
			First: s.Points[0].At, Last: s.Points[len(s.Points)-1].At,
		})
	}
	p.suite.SaveJSON(p.artifact, all)
	return all
}
