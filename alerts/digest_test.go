package alerts_test

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/test/outputs/stack"
)

// A real Prometheus evaluates the rules, and the rollback becomes safe shortly before the first digest. The alerts
// outlast their verdicts by four minutes, which is longer than this test.
func TestAQuickCureLeadsToADigestWithItsRollback(t *testing.T) {
	requireTool(t, "prometheus", "prometheus")
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const (
		unsafe   = "A rollback would lose records."
		rollback = "The old retention is safe again. Run this:\nkafka-retention-exporter rollback --topic=orders"
	)
	for form, o := range forms() {
		t.Run(form, func(t *testing.T) {
			if o.Portable {
				tier.Full(t)
			}
			t.Parallel()
			var metrics atomic.Value
			report := func(reason, message string) {
				const format = "kafka_retention_up 1\n" + `kafka_retention_verdict_alert{alert="Raised",topic="orders",severity="info",reason=%q,message=%q} +Inf` + "\n"
				metrics.Store(fmt.Sprintf(format, reason, message))
			}
			report("unsafe", unsafe)
			exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, metrics.Load().(string)) }))
			t.Cleanup(exporter.Close)
			rules, err := alerts.Render(o)
			if err != nil {
				t.Fatal(err)
			}
			box := newMailbox(t)
			config, err := monitoring.AlertmanagerConfig(box.Address, 1.0/60) // The first digest waits 10 s.
			if err != nil {
				t.Fatal(err)
			}
			am := startAlertmanagerWith(t, strings.Replace(config, "group_interval: 60000ms", "group_interval: 1s", 1))
			stack.Start(t, exporter.Listener.Addr().String(), rules, strings.TrimPrefix(am.base, "http://"))
			wait.Until(t, time.Minute, "Alertmanager has the raise", func() bool {
				body, _ := am.get("/api/v2/alerts")
				return strings.Contains(string(body), unsafe)
			})

			const title = "A topic's retention was raised. (cluster main)"
			const links = "\nhttp://localhost:10059/#restore\nRunbook: http://localhost:10059/runbooks/KafkaRetentionRaised.md"
			report("safe", rollback)
			wantMessage(t, decodeNotification(t, box.await(t, "/digest", "")), title, "Topic orders. "+rollback+links)
			report("unsafe", unsafe)
			wantMessage(t, decodeNotification(t, box.await(t, "/digest", unsafe)), title, "Topic orders. "+unsafe+links)
		})
	}
}

func TestTheDigestLeavesOutARaiseThatIsEnding(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for topic, message := range map[string]string{"a": noLongerReported, "b": "Keep it."} {
		am.alerts = append(am.alerts, map[string]any{
			"labels":      map[string]string{"alertname": "KafkaRetentionRaised", "severity": "info", "reason": "unsafe", "topic": topic},
			"annotations": map[string]string{"summary": "It was raised.", "description": "Topic " + topic + ". " + message},
		})
	}
	am.postAll()
	wantMessage(t, decodeNotification(t, box.await(t, "/digest", "")), "It was raised.", "Topic b. Keep it.")
}

// digestOf returns the message that a real Alertmanager sends for some info alerts.
func digestOf(t *testing.T, all []map[string]any) monitoring.Message {
	t.Helper()
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	am.alerts = all
	am.postAll()
	return decodeNotification(t, box.await(t, "/digest", ""))
}

// numbered returns names of 40 bytes, in the order in which Alertmanager sorts them.
func numbered(prefix string, count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprintf("%s%039d", prefix, i))
	}
	return names
}

func TestTheDigestNamesTheRaisesThatCanBeUndone(t *testing.T) {
	t.Parallel()
	raises := func(reason, message string, topics ...string) (all []map[string]any) {
		for _, topic := range topics {
			all = append(all, map[string]any{
				"labels": map[string]string{"alertname": "KafkaRetentionRaised", "severity": "info", "reason": reason, "topic": topic},
				"annotations": map[string]string{
					"summary": "It was raised.", "description": "Topic " + topic + ". " + message, "link": "http://exporter/#restore", "runbook_url": "http://exporter/Raised",
				},
			})
		}
		return all
	}
	const settling, commands = "A rollback would lose no records now.", ". The status page has the commands."
	for name, c := range map[string]struct {
		alerts      []map[string]any
		count, text string
	}{
		"none": {raises("unsafe", settling, numbered("u", 30)...), "30", "None of these 30 raises can be undone yet. The status page says why."},
		"all":  {raises("safe", "Undo it.", "a", "b"), "2", "The raise can be undone now on a, b" + commands},
		"some": {
			slices.Concat(raises("safe", "Undo it.", "a", "b"), raises("unsafe", settling, "c"), raises("safe", noLongerReported, "ended")),
			"3", "The raise can be undone now on a, b" + commands + "\nKeep it for now on 1 other topic.",
		},
		"many": {
			slices.Concat(raises("safe", "Undo it.", numbered("s", 39)...), raises("unsafe", "Keep it.", numbered("u", 111)...)),
			"150", "The raise can be undone now on " + strings.Join(numbered("s", 12), ", ") + " and 27 more" + commands + "\nKeep it for now on 111 other topics.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			wantMessage(t, digestOf(t, c.alerts), c.count+" topics have a raised retention", c.text+"\nhttp://exporter/#restore\nRunbook: http://exporter/Raised")
		})
	}
}

func TestTheDigestHasOneSentenceForEachKindOfFinding(t *testing.T) {
	t.Parallel()
	var all []map[string]any
	add := func(kind, text string, topics ...string) {
		for _, topic := range topics {
			labels := map[string]string{"alertname": "KafkaRetentionTopicFinding", "severity": "info", "finding": kind, "topic": topic}
			maps.DeleteFunc(labels, func(_, value string) bool { return value == "" })
			all = append(all, map[string]any{"labels": labels, "annotations": map[string]string{
				"text": text, "description": "It has " + kind + ".", "link": "http://exporter/#findings", "runbook_url": "http://exporter/TopicFinding",
			}})
		}
	}
	add("inert_retention", "Nothing is deleted.", "a", "b")
	add("old_stamps", "", "c") // Earlier rules have no text.
	add("outlives_retention", "Records stay longer.", numbered("t", 100)...)
	add("retention_short", "The retention is short.", "")
	m := digestOf(t, all)
	lines := strings.Split(m.Text, "\n")
	want := []string{
		"- Nothing is deleted. Topics: a, b.",
		"- Records stay longer. Topics: " + strings.Join(numbered("t", 3), ", ") + " and 97 more.",
		"- The finding is old_stamps. Topics: c.",
		"- The retention is short. That concerns many topics.",
		"Runbook: http://exporter/TopicFinding",
		"http://exporter/#findings",
	}
	if slices.Sort(lines); m.Title != "The retention of some topics may not work as intended" || !slices.Equal(lines, want) {
		t.Errorf("the digest is:\n%s\n%s", m.Title, m.Text)
	}
}

func TestAFindingHasTheAnnotationsForTheDigest(t *testing.T) {
	const test = `
tests:
  - interval: 5m
    input_series: [{series: 'kafka_retention_topic_finding{topic="orders", finding="outlives_retention"}', values: 1+0x3}]
    alert_rule_test:
      - eval_time: 15m
        alertname: KafkaRetentionTopicFinding
        exp_alerts:
          - exp_labels: {severity: info, topic: orders, finding: outlives_retention}
            exp_annotations:
              text: Records stay several times longer than the retention, because segments roll rarely.
              link: http://localhost:10059/#findings
`
	runRuleTest(t, withoutAnnotations(t, alerts.Default(), "summary", "description", "runbook_url"), []byte(test))
}

func TestEachFindingThatAlertsHasASentence(t *testing.T) {
	rules := string(read(t, "rules.yml"))
	for _, kind := range findings.Kinds() {
		if hasSentence := strings.Contains(rules, fmt.Sprintf("eq $labels.finding %q", kind)); hasSentence == kind.Harmless() {
			t.Errorf("the rules have a sentence for %s: %t", kind, hasSentence)
		}
	}
}

func TestTheDigestLeavesOutTheGroupsThatPage(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, group := range []string{"a", "b"} {
		am.alerts = append(am.alerts, verdictAlert("LossPredicted", "critical", group, "orders", "Raise it."), verdictAlert("HalfUsed", "info", group, "orders", "It lags."))
	}
	am.alerts = append(am.alerts, verdictAlert("HalfUsed", "info", "recovering", "orders", "It lags."))
	am.postAll()
	wantMessage(t, decodeNotification(t, box.await(t, "/digest", "")),
		"recovering has HalfUsed on orders in 2h", "It lags.\nhttp://exporter/group?name=recovering\nRunbook: http://exporter/runbooks/HalfUsed")
}
