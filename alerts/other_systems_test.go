package alerts_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/ruletest"
)

// The message changes after 10 minutes, on both replicas. Another cluster's exporter works throughout.
func TestTheRulesForGrafanaStayOneAlertThroughANewMessage(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	t.Parallel()
	const test = `
rule_files: [rules.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'kafka_retention_up{kafka_cluster="other"}', values: 1x30}
      - {series: 'kafka_retention_up{kafka_cluster="main"}', values: 1x20 stale}
      - {series: 'kafka_retention_verdict_alert{%[1]s, instance="a", message="Start it."}', values: 9000x9 stale}
      - {series: 'kafka_retention_verdict_alert{%[1]s, instance="b", node="n2", message="Start it."}', values: 9000x11 stale}
      - {series: 'kafka_retention_verdict_alert{%[1]s, instance="a", message="Reset it."}', values: _x10 9000x10}
    promql_expr_test:
      - {eval_time: 20m, expr: 'count(count_over_time(ALERTS{alertstate="firing"}[20m]))', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 20m, expr: 'sum(count_over_time(ALERTS{alertstate="firing"}[20m]))', exp_samples: [{labels: '{}', value: 19}]}
    alert_rule_test:
      - eval_time: 13m
        alertname: KafkaRetentionPage
        exp_alerts:
          - exp_labels: {kafka_cluster: main, consumergroup: billing, owner: payments, severity: critical, message: "-"}
            exp_annotations: {description: Reset it., link: "https://ops.example.com/group?name=billing"}
      - {eval_time: 30m, alertname: KafkaNotWatched, exp_alerts: [{exp_labels: {kafka_cluster: main}}]}
`
	rules := regexp.MustCompile("(?s)```yaml(\n.*?)```").FindSubmatch(read(t, "../docs/reference/other-systems.md"))[1]
	oneLine := func(text []byte) string { return strings.Join(strings.Fields(string(text)), " ") }
	replicaLabels := oneLine(regexp.MustCompile(`instance, pod, [^)]+`).Find(read(t, "rules.yml")))
	if replicaLabels == "" || !strings.Contains(oneLine(rules), replicaLabels) {
		t.Errorf("want the rule to drop the labels %q", replicaLabels)
	}
	dir := t.TempDir()
	write(t, dir, "rules.yml", []byte("groups:\n- name: manual\n  rules:"+strings.ReplaceAll(string(rules), "\n", "\n  ")))
	ruletest.Run(t, write(t, dir, "test.yml", fmt.Appendf(nil, test,
		`kafka_cluster="main", consumergroup="billing", owner="payments", severity="critical"`)))
}
