package alerts_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/ruletest"
)

// guideInterval returns an interval of the guide's Prometheus configuration, or else Prometheus' default.
func guideInterval(t *testing.T, name string) time.Duration {
	t.Helper()
	setting := regexp.MustCompile(name + `: (\w+)`).FindSubmatch(read(t, "../docs/guide/first-day.md"))
	if setting == nil {
		return time.Minute
	}
	interval, err := time.ParseDuration(string(setting[1]))
	if err != nil {
		t.Fatal(err)
	}
	return interval
}

// promisedWaits returns the last column of the manual's table of waits, by the first.
func promisedWaits(t *testing.T) map[string]time.Duration {
	t.Helper()
	waits := map[string]time.Duration{}
	for _, row := range regexp.MustCompile(`(?m)^\| ([^|]+) \|[^|]+\| (\d+) minutes[^|]*\|$`).FindAllSubmatch(read(t, manual), -1) {
		wait, err := time.ParseDuration(string(row[2]) + "m")
		if err != nil {
			t.Fatal(err)
		}
		waits[string(row[1])] = wait
	}
	return waits
}

// Each event has its worst timing: it just misses a poll, a scrape and the evaluation of each rule group.
func TestTheTableOfWaitsHoldsForTheSetupOfTheREADME(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const (
		poll                     = 30 * time.Second
		groupWait, groupInterval = 30 * time.Second, 90 * time.Second // Alertmanager waits this long for a new page, and for its end.
		stallWait                = 15 * time.Minute
		seen                     = 10*time.Minute + time.Second // This scrape is the first to show the event.
		end                      = seen + 10*time.Minute
	)
	scrape, evaluation := guideInterval(t, "scrape_interval"), guideInterval(t, "evaluation_interval")
	// scraped returns a series that has one value before the event, and another from then on.
	scraped := func(series, before, after string) map[string]string {
		values := "_"
		for at := time.Second; at < end; at += scrape {
			value := after
			if at < seen {
				value = before
			}
			values += fmt.Sprintf(" %s _x%.0f", value, scrape.Seconds()-1)
		}
		return map[string]string{"series": series, "values": values}
	}
	const absent, far, near = "stale", "9000", "900" // The numbers are deadlines.
	rows := []struct {
		event, alert  string
		before, after string        // These are the values of the verdict.
		exporterWaits time.Duration // The exporter waits this long before it changes the verdict.
	}{
		{"A loss comes within the page threshold", "LossPredicted", absent, far, 0},
		{"A loss is less than 10 minutes away", "LossPredicted", absent, near, 0},
		{"A loss comes within the page threshold, for a group that has members and has not committed since the exporter started", "LossPredicted", absent, far, stallWait},
		{"Records are lost", "RecordsLost", absent, far, 0},
		{"The retention is raised, the group is deleted, or it reads fast enough", "LossPredicted", far, absent, 0},
		{"The group has committed past the records that it lost", "RecordsLost", far, absent, threshold.RecentLoss},
		{"The exporter stops", "ExporterDown", absent, absent, 0},
	}
	promised := promisedWaits(t)
	if len(promised) != len(rows) {
		t.Fatalf("the manual has the waits %v, want %d", promised, len(rows))
	}
	var tests []map[string]any
	for _, row := range rows {
		wait, found := promised[row.event]
		if !found {
			t.Fatalf("the manual has no wait for %q", row.event)
		}
		begins, alertmanager := row.before == absent, groupInterval
		if begins {
			alertmanager = groupWait
		}
		limit, up := seen+wait-row.exporterWaits-poll-scrape-alertmanager, "1"
		if row.alert == "ExporterDown" {
			limit, up = limit+poll, absent
		}
		firesAt := func(at time.Duration, fires bool) map[string]any {
			samples := []map[string]any{}
			if fires {
				samples = append(samples, map[string]any{"labels": "{}", "value": 1})
			}
			expr := fmt.Sprintf(`count(ALERTS{alertname="KafkaRetention%s", alertstate="firing"})`, row.alert)
			return map[string]any{"eval_time": fmt.Sprintf("%.0fs", at.Seconds()), "expr": expr, "exp_samples": samples}
		}
		verdict := fmt.Sprintf(`kafka_retention_verdict_alert{alert=%q, consumergroup="g", topic="t", severity="critical", message="Why."}`, row.alert)
		tests = append(tests, map[string]any{
			"name": row.event, "interval": "1s",
			"input_series": []map[string]string{scraped("kafka_retention_up", "1", up), scraped(verdict, row.before, row.after)},
			// The manual rounds up to a whole minute, and no further.
			"promql_expr_test": []map[string]any{firesAt(limit, begins), firesAt(limit-time.Minute, !begins)},
		})
	}
	rules, err := alerts.Render(alerts.Default())
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, "rules.yml", rules)
	ruletest.Run(t, write(t, dir, "waits.yml", marshal(t, map[string]any{
		"rule_files": []string{"rules.yml"}, "evaluation_interval": fmt.Sprintf("%.0fs", evaluation.Seconds()),
		"group_eval_order": strings.Fields("kafka-retention kafka-retention-exporter-health"), "tests": tests,
	})))
}
