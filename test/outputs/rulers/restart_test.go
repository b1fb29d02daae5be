package rulers

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestARestartWithNewMessagesInterruptsNoAlert(t *testing.T) {
	tier.Full(t)
	scenarios := harness.Scenarios{}
	for name, binary := range map[string]string{"prometheus 2": "prometheus", "prometheus 3": buildPrometheus3(t)} {
		scenarios[name] = func(t *testing.T) { restartWithNewMessages(t, binary, form{}) }
		scenarios[name+" portable"] = func(t *testing.T) { restartWithNewMessages(t, binary, form{portable: true}) }
	}
	scenarios.Run(t)
}

// everyVerdict returns one verdict for each rule that relays a message, each about a group of its own.
func everyVerdict(message string, left time.Duration) []verdict {
	all := []verdict{{"LossPredicted", "page", "critical", message, left}, {"RecordsLost", "lost", "critical", message, left}}
	for _, name := range []string{"LossPredicted", "HalfUsed", "MaxLagExceeded", "NotConsumed", "FailoverExposed", "ForecastMissing", "ProtectFailing", "Raised"} {
		all = append(all, verdict{name, name, "warning", message, left})
	}
	return all
}

func restartWithNewMessages(t *testing.T, binary string, f form) {
	const gracePeriod = "--rules.alert.for-grace-period=1s" // Prometheus restores only the waits that are at least this long.
	exporter, pager := startStubExporter(t), startPager(t)
	dir, address := t.TempDir(), loopback(t)
	api := ruler(address)
	withRules := prometheusConfig(t, exporter.scrapes(), renderAt(t, f, 1.0/60), pager.alertmanager)

	before := everyVerdict("Old.", 3*time.Hour)
	exporter.set(before...)
	server := runPrometheus(t, binary, dir, address, withRules, gracePeriod)
	wait.NoError(t, patience, func() error { return api.fires(t, before) })
	pager.await(t, "page", "firing")
	pager.await(t, "lost", "firing")
	server.Stop()
	stopped := time.Now()

	// Only chance decides whether the first scrape precedes the first evaluation. A run without rules ensures that it does.
	after := everyVerdict("New.", 2*time.Hour)
	exporter.set(after...)
	server = runPrometheus(t, binary, dir, address, exporter.scrapes())
	api.awaitSeries(t, `kafka_retention_verdict_alert{message="New."}`)
	server.Stop()

	runPrometheus(t, binary, dir, address, withRules, gracePeriod)
	api.awaitSeries(t, `kafka_retention:alert:min{message="New."} and ignoring (message) kafka_retention:alert:min{message="Old."}`)
	wait.NoError(t, patience, func() error { return api.fires(t, after) })
	wait.NoError(t, patience, func() error { return api.hasWaitedSince(t, "HalfUsed", stopped) })
	for _, group := range []string{"page", "lost"} {
		if pages := pager.about(group); len(pages) != 1 {
			t.Errorf("the pager got %+v, want one page", pages)
		}
	}
}

// awaitSeries waits until a query has a result.
func (r ruler) awaitSeries(t *testing.T, expr string) {
	t.Helper()
	wait.NoError(t, patience, func() error {
		var data struct{ Result []any }
		must(t, r.get(t, "query?query="+url.QueryEscape(expr), &data))
		if len(data.Result) == 0 {
			return errors.New("no series for " + expr)
		}
		return nil
	})
}

// alerts returns the pending and firing alerts. A rule that has failed ends the test.
func (r ruler) alerts(t *testing.T) (all []alert) {
	t.Helper()
	rules, err := r.rules(t)
	must(t, err)
	for _, rule := range rules {
		if rule.LastError != "" {
			t.Fatalf("%s failed: %s", rule.Name, rule.LastError)
		}
		all = append(all, rule.Alerts...)
	}
	return all
}

// fires returns an error unless each verdict has a firing alert with its message.
func (r ruler) fires(t *testing.T, verdicts []verdict) error {
	t.Helper()
	active := r.alerts(t)
	for _, v := range verdicts {
		relays := func(a alert) bool {
			hasMessage := strings.Contains(a.Annotations["description"], v.message)
			return a.State == "firing" && a.identity().group == v.group && hasMessage
		}
		if !slices.ContainsFunc(active, relays) {
			return fmt.Errorf("no alert fires for %+v; the ruler has %+v", v, active)
		}
	}
	return nil
}

// hasWaitedSince returns an error unless the alert about a group was active at an instant, by the ruler's own account.
func (r ruler) hasWaitedSince(t *testing.T, group string, instant time.Time) error {
	t.Helper()
	for _, a := range r.alerts(t) {
		activeAt, err := time.Parse(time.RFC3339, a.ActiveAt)
		must(t, err)
		if a.identity().group == group && activeAt.Before(instant) {
			return nil
		}
	}
	return fmt.Errorf("the alert about %s has begun its wait again", group)
}
