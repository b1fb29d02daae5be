package alerts_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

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

// An exporter that can watch nothing keeps serving, with up at 0 and a last poll that does not advance or is absent.
// The times are those of the runbook. Where there is a last good poll, it is at 4m.
func TestAnExporterThatWatchesNothingPages(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const test = `
rule_files: [rules.yml]
evaluation_interval: 1m
group_eval_order: [%[2]s]
tests:
  - name: from the start
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: 0x30}
    promql_expr_test:
      - {eval_time: 4m, expr: &pages 'count by (job, broker) (%[1]s)', exp_samples: []}
      - {eval_time: 5m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
  - name: later
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: &upUntil4m 1x4 0x25}
      - {series: kafka_retention_last_poll_timestamp_seconds, values: &pollsUntil4m 0+60x4 240x25}
    promql_expr_test:
      - {eval_time: 14m, expr: *pages, exp_samples: []}
      - {eval_time: 15m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{}', value: 1}]}
  - name: a rolling restart hides everything three times, for four minutes each
    interval: 1m
    input_series:
      - {series: kafka_retention_up, values: 1x4 0x3 1 0x3 1 0x3 1x11}
      - {series: kafka_retention_last_poll_timestamp_seconds, values: 0+60x4 240x3 540x4 840x4 1140+60x11}
    promql_expr_test:
      - {eval_time: 30m, expr: 'count_over_time(%[1]s[30m])', exp_samples: []}
  - name: a shard pages only in a job of its own
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="shared", instance="a"}', values: 1x30}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="shared", instance="a"}', values: 0+60x30}
      - {series: 'kafka_retention_up{job="shared", instance="b"}', values: *upUntil4m}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="shared", instance="b"}', values: *pollsUntil4m}
      - {series: 'kafka_retention_up{job="own", instance="c"}', values: *upUntil4m}
      - {series: 'kafka_retention_last_poll_timestamp_seconds{job="own", instance="c"}', values: *pollsUntil4m}
    promql_expr_test:
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{job="own"}', value: 1}]}
  - name: a sidecar pages for its broker, unless that broker answers nobody
    interval: 1m
    input_series:
      - {series: 'kafka_retention_up{job="j", instance="a"}', values: 1x30}
      - {series: 'kafka_retention_sidecar_up{job="j", instance="a", broker="1"}', values: 1x30}
      - {series: 'kafka_retention_broker_up{job="j", instance="a", broker="2"}', values: 1x30}
      - {series: 'kafka_retention_broker_up{job="j", instance="a", broker="3"}', values: *upUntil4m}
      - {series: 'kafka_retention_up{job="j", instance="b"}', values: *upUntil4m}
      - {series: 'kafka_retention_sidecar_up{job="j", instance="b", broker="2"}', values: *upUntil4m}
      - {series: 'kafka_retention_up{job="j", instance="c"}', values: *upUntil4m}
      - {series: 'kafka_retention_sidecar_up{job="j", instance="c", broker="3"}', values: *upUntil4m}
    promql_expr_test:
      - {eval_time: 9m, expr: *pages, exp_samples: []}
      - {eval_time: 10m, expr: *pages, exp_samples: [{labels: '{job="j", broker="2"}', value: 1}]}
      - {eval_time: 30m, expr: *pages, exp_samples: [{labels: '{job="j", broker="2"}', value: 1}]}
`
	const page = `ALERTS{alertname="KafkaRetentionPollStale", alertstate="firing", severity="critical"}`
	ruleSets := map[string][]byte{"compact": read(t, "compact.rules.yml"), "full": read(t, "rules.yml")}
	for _, release := range []string{"5834dd39", "30a7e8e0"} {
		dir := "../test/release/compat/testdata/" + release
		ruleSets["compact of "+release], ruleSets["full of "+release] = unzipped(t, dir+"/compact.yml.gz"), unzipped(t, dir+"/rules.yml.gz")
	}
	for name, rules := range ruleSets {
		t.Run(name, func(t *testing.T) {
			var file ruleFile
			if err := yaml.Unmarshal(rules, &file); err != nil {
				t.Fatal(err)
			}
			order := strings.Join(file.groupNames(), ", ") // Otherwise promtool picks one, and a page may come a minute later.
			dir := t.TempDir()
			write(t, dir, "rules.yml", rules)
			ruletest.Run(t, write(t, dir, "test.yml", fmt.Appendf(nil, test, page, order)))
		})
	}
}
