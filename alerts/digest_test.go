package alerts_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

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
		rollback = "The old retention is safe again: kafka-configs.sh --alter"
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

func TestTheDigestOnlyCountsSeveralRaises(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for i := range 151 {
		topic, reason, message := fmt.Sprint("t", i), "unsafe", "Keep it."
		if i < 40 {
			reason = "safe"
		}
		if i == 0 {
			message = noLongerReported
		}
		am.alerts = append(am.alerts, map[string]any{
			"labels": map[string]string{"alertname": "KafkaRetentionRaised", "severity": "info", "reason": reason, "topic": topic},
			"annotations": map[string]string{
				"summary": "It was raised.", "description": "Topic " + topic + ". " + message, "link": "http://exporter/#restore", "runbook_url": "http://exporter/Raised",
			},
		})
	}
	am.postAll()
	wantMessage(t, decodeNotification(t, box.await(t, "/digest", "")), "150 topics have a raised retention",
		"Going back is safe for 39 of these 150 topics. The status page lists them, with the commands.\nhttp://exporter/#restore\nRunbook: http://exporter/Raised")
}

func TestTheDigestSaysWhatRaisesWaitFor(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	const description = "Topic t. A rollback is not safe: group billing would lose records."
	for i := range 30 {
		am.alerts = append(am.alerts, map[string]any{
			"labels": map[string]string{"alertname": "KafkaRetentionRaised", "severity": "info", "reason": "unsafe", "topic": fmt.Sprint("t", i)},
			"annotations": map[string]string{
				"summary": "It was raised.", "description": description, "link": "http://exporter/#restore", "runbook_url": "http://exporter/Raised",
			},
		})
	}
	am.postAll()
	wantMessage(t, decodeNotification(t, box.await(t, "/digest", "")), "30 topics have a raised retention",
		"The retention of 30 topics is raised. They wait until no group may need the older records. The status page says what stands in the way of each.\n"+
			"For example: "+description+"\nhttp://exporter/#restore\nRunbook: http://exporter/Raised")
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
