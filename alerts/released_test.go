package alerts_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/internal/ruletest"
)

func unzipped(t *testing.T, path string) []byte {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(read(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// The offsets expire after 10 minutes. The rules are evaluated 29 times from the end of the first wait.
func TestAPageHasNoGapWhenItGetsAReason(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const test = `
rule_files: [compact.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: kafka_retention_up, values: 1x30}
      - {series: 'kafka_retention_verdict_alert{%[1]s, message="Start it."}', values: 9000x9 stale}
      - {series: 'kafka_retention_verdict_alert{%[1]s, message="Reset it.", reason="offsets_expired"}', values: _x10 9000x20}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(group(%[2]s)[30m:1m])', exp_samples: [{labels: '{}', value: 29}]}
      - {eval_time: 12m, expr: 'count(%[2]s)', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 16m, expr: 'count by (reason) (%[2]s)', exp_samples: [{labels: '{reason="offsets_expired"}', value: 1}]}
`
	for name, rules := range map[string][]byte{
		"current": read(t, "compact.rules.yml"), "released": unzipped(t, "../test/release/compat/testdata/e804471d/compact.yml.gz"),
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir, "compact.yml", rules)
			ruletest.Run(t, write(t, dir, "test.yml", fmt.Appendf(nil, test,
				`alert="LossPredicted", consumergroup="g", topic="t", severity="critical"`, `ALERTS{alert="LossPredicted", alertstate="firing"}`)))
		})
	}
}

// startReleased runs the released example with a template and with waits of a second. It sends the pages of the owner
// checkout to PagerDuty.
func startReleased(t *testing.T, box *mailbox, template []byte) *alertmanager {
	t.Helper()
	config := strings.NewReplacer(
		"127.0.0.1:9099", "127.0.0.1:"+box.port(),
		"- alertmanager.example.tmpl", "- "+write(t, t.TempDir(), "copy.tmpl", template),
	).Replace(string(unzipped(t, "testdata/e804471d/alertmanager.example.yml.gz")))
	return startAlertmanagerWith(t, regexp.MustCompile(`(group_wait|group_interval): \w+`).ReplaceAllString(config, "$1: 1s"))
}

// The alerts begin and end in the order that TestAPageHasNoGapWhenItGetsAReason shows.
func TestNewAdviceIsSentWithinTheOpenIncident(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	for name, c := range map[string]struct {
		template  []byte // This is nil for the current example.
		oldRules  bool
		showsBoth bool
	}{
		"current files":              {},
		"released rules":             {oldRules: true},
		"released Alertmanager file": {template: []byte(alerts.ExampleTemplate), showsBoth: true},
		"released file and template": {template: unzipped(t, "testdata/e804471d/alertmanager.example.tmpl.gz"), showsBoth: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			box, owner := newMailbox(t), pagerDutyOwner
			var am *alertmanager
			if c.template == nil {
				am = startWithPagers(t, box)
			} else {
				am, owner = startReleased(t, box, c.template), "checkout"
			}
			start := ownedPage(owner, "LossPredicted", "shop", "a", "Start it.")
			reset := withLabels(ownedPage(owner, "LossPredicted", "shop", "a", "Reset it."), map[string]string{"reason": "offsets_expired"})
			if c.oldRules {
				start, reset = withoutTitle(start), withoutTitle(reset)
			}
			am.alerts = []map[string]any{start}
			am.postAll()
			box.await(t, "/pagerduty", "Start it.")
			am.alerts = append(am.alerts, reset)
			am.postAll()
			if body := box.await(t, "/pagerduty", "Reset it."); strings.Contains(body, "Start it.") != c.showsBoth {
				t.Errorf("want the earlier advice %t: %s", c.showsBoth, body)
			}
			end(start)
			am.alerts = append(am.alerts, ownedPage(owner, "LossPredicted", "shop", "b", "This forces a message."))
			am.postAll()
			if body := box.await(t, "/pagerduty", "This forces"); strings.Contains(body, "Start it.") || !strings.Contains(body, "Reset it.") {
				t.Errorf("want the new advice alone: %s", body)
			}
			type event struct {
				Key    string `json:"dedup_key"`
				Action string `json:"event_action"`
			}
			events := box.all("/pagerduty")
			for _, body := range events {
				if decodeJSON[event](t, body) != (event{decodeJSON[event](t, events[0]).Key, "trigger"}) {
					t.Errorf("the incident has ended, or another has begun: %s", body)
				}
			}
		})
	}
}

// An exporter whose polls time out keeps serving, with up at 0 and a last poll that does not advance or is absent.
func TestAnExporterThatTimesOutPages(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const test = `
rule_files: [rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="later"}', values: 1x4 0x15}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="later"}', values: 0+60x4 240x15}
      - {series: 'kafka_retention_up{job="from-the-start"}', values: 0x20}
    promql_expr_test:
      - eval_time: 16m
        expr: count by (job) (ALERTS{alertname="KafkaRetentionPollStale", alertstate="firing", severity="critical"})
        exp_samples: [{labels: '{job="later"}', value: 1}, {labels: '{job="from-the-start"}', value: 1}]
`
	const released = "../test/release/compat/testdata/5834dd39/"
	for name, rules := range map[string][]byte{
		"compact": read(t, "compact.rules.yml"), "released compact": unzipped(t, released+"compact.yml.gz"),
		"full": read(t, "rules.yml"), "released full": unzipped(t, released+"rules.yml.gz"),
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write(t, dir, "rules.yml", rules)
			ruletest.Run(t, write(t, dir, "test.yml", []byte(test)))
		})
	}
}
