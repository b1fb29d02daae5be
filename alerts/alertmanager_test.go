package alerts_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/recorder"
	"kafka-retention-exporter/test/helpers/wait"
)

const exampleConfig = "alertmanager.example.yml"

func TestAmtoolAcceptsTheExample(t *testing.T) {
	run(t, requireTool(t, "amtool", "prometheus-alertmanager"), "check-config", exampleConfig)
}

func TestExampleRoutes(t *testing.T) {
	amtool := requireTool(t, "amtool", "prometheus-alertmanager")
	for _, c := range []struct {
		labels []string
		want   string
	}{
		{[]string{"alertname=KafkaRetentionLossPredicted", "severity=critical", "consumergroup=audit"}, "pager"},
		{[]string{"alertname=KafkaRetentionLossPredicted", "severity=critical", "consumergroup=billing-eu"}, "pager"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=warning", "consumergroup=billing-eu"}, "chat"},
		{[]string{"alertname=KafkaRetentionRecordsLost", "severity=critical", "owner=payments"}, "payments-pager"},
		{[]string{"alertname=KafkaRetentionRecordsLost", "severity=critical", "kafka_cluster=staging"}, "chat"},
		{[]string{"alertname=KafkaRetentionExporterDown", "severity=critical", "kafka_cluster=staging"}, "chat"},
		{[]string{"alertname=KafkaRetentionRecordsLost", "severity=critical", "owner=payments", "kafka_cluster=staging"}, "chat"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=warning", "owner=payments"}, "payments-chat"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=warning", "consumergroup=index", "owner=search"}, "owner-chat"},
		{[]string{"alertname=KafkaRetentionRecordsLost", "severity=critical", "consumergroup=index", "owner=search"}, "pager"},
		{[]string{"alertname=KafkaRetentionTopicFinding", "severity=info", "topic=orders"}, "digest"},
		{[]string{"alertname=KafkaRetentionSetupBroken", "severity=warning", "reason=topics_hidden"}, "chat"},
		{[]string{"alertname=KafkaRetentionExporterTooOld", "severity=critical"}, "pager"},
		{[]string{"alertname=KafkaRetentionDiskFilling", "severity=warning", "broker=1"}, "chat"},
		{[]string{"alertname=KafkaRetentionProtectFailing", "severity=critical", "consumergroup=audit", "owner=payments"}, "payments-pager"},
		{[]string{"alertname=KafkaRetentionProtectFailing", "severity=warning", "reason=state_topic"}, "chat"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=info"}, "digest"},
		{[]string{"alertname=SomethingElse", "severity=critical"}, "chat"},
	} {
		args := append([]string{"config", "routes", "test", "--config.file=" + exampleConfig, "--verify.receivers=" + c.want}, c.labels...)
		run(t, amtool, args...)
	}
}

func TestExampleInhibitionAndMessages(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	pair := func(alert, severity, group, topic, cluster string) map[string]string {
		return map[string]string{"alertname": alert, "severity": severity, "job": "kre", "consumergroup": group, "topic": topic, "kafka_cluster": cluster}
	}
	with := func(name, value string, labels map[string]string) map[string]string {
		labels[name] = value
		return labels
	}
	setup := func(reason, cluster string) map[string]string {
		return map[string]string{"alertname": "KafkaRetentionSetupBroken", "severity": "warning", "job": "kre", "reason": reason, "kafka_cluster": cluster}
	}
	volume := func(severity, broker string) map[string]string {
		return map[string]string{"alertname": "KafkaRetentionDiskFilling", "severity": severity, "job": "kre", "broker": broker, "dir": "/data"}
	}
	for _, c := range []struct {
		labels map[string]string
		muted  bool
	}{
		{pair("KafkaRetentionLossPredicted", "critical", "billing", "orders", "east"), false},
		{pair("KafkaRetentionLossPredicted", "warning", "billing", "orders", "east"), true},
		{pair("KafkaRetentionHalfUsed", "warning", "billing", "orders", "east"), true},
		{pair("KafkaRetentionMaxLagExceeded", "warning", "billing", "orders", "east"), true},
		{pair("KafkaRetentionMaxLagExceeded", "warning", "stopped", "orders", "east"), true},
		{pair("KafkaRetentionMaxLagExceeded", "warning", "stopped", "refunds", "east"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "billing", "refunds", "east"), true},
		{pair("KafkaRetentionNotConsumed", "warning", "billing", "refunds", "east"), true},
		{with("owner", "payments", pair("KafkaRetentionHalfUsed", "warning", "billing", "refunds", "east")), false},
		{pair("KafkaRetentionHalfUsed", "warning", "billing", "orders", "west"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "audit", "orders", "east"), false},
		{pair("KafkaRetentionLossPredicted", "warning", "stopped", "orders", "east"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "stopped", "orders", "east"), true},
		{pair("KafkaRetentionHalfUsed", "warning", "stopped", "refunds", "east"), false},
		{with("reason", "offsets_expired", pair("KafkaRetentionLossPredicted", "critical", "expired", "orders", "east")), false},
		{pair("KafkaRetentionLossPredicted", "critical", "expired", "orders", "east"), true},
		{pair("KafkaRetentionLossPredicted", "critical", "expired", "refunds", "east"), false},
		{with("reason", "needs_reset", pair("KafkaRetentionLossPredicted", "critical", "expired", "orders", "west")), false},
		{pair("KafkaRetentionLossPredicted", "critical", "expired", "orders", "west"), true},
		{with("reason", "skipped", pair("KafkaRetentionRecordsLost", "critical", "skipper", "orders", "east")), false},
		{pair("KafkaRetentionRecordsLost", "critical", "skipper", "orders", "east"), true},
		{pair("KafkaRetentionRecordsLost", "critical", "by-topic", "orders", "east"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "by-topic", "orders", "east"), true},
		{pair("KafkaRetentionRecordsLost", "critical", "again", "orders", "east"), false},
		{pair("KafkaRetentionLossPredicted", "critical", "again", "orders", "east"), true},
		{pair("KafkaRetentionLossPredicted", "warning", "again", "orders", "east"), true},
		{pair("KafkaRetentionLossPredicted", "critical", "again", "refunds", "east"), false},
		{pair("KafkaRetentionLossPredicted", "critical", "again", "orders", "west"), false},
		{pair("KafkaRetentionLossPredicted", "warning", "wide", "(several: LossPredicted, warning)", "east"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "wide", "(several: HalfUsed, warning)", "east"), true},
		{with("owner", "search", pair("KafkaRetentionHalfUsed", "warning", "wide", "(several: HalfUsed, warning, search)", "east")), false},
		{pair("KafkaRetentionRecordsLost", "critical", "wide", "(several: RecordsLost, critical)", "west"), false},
		{pair("KafkaRetentionLossPredicted", "critical", "wide", "(several: LossPredicted, critical)", "west"), true},
		{with("reason", "needs_reset", pair("KafkaRetentionLossPredicted", "critical", "wide", "(several: LossPredicted, critical)", "west")), false},
		{with("env", "prod", pair("KafkaRetentionRecordsLost", "critical", "staged", "orders", "")), false},
		{with("env", "prod", pair("KafkaRetentionLossPredicted", "critical", "staged", "orders", "")), true},
		{with("env", "test", pair("KafkaRetentionLossPredicted", "critical", "staged", "orders", "")), false},
		{with("reason", "no_controller", pair("KafkaRetentionProtectFailing", "critical", "", "orders", "east")), false},
		{with("reason", "state_topic", pair("KafkaRetentionProtectFailing", "warning", "", "orders", "east")), false},
		{with("reason", "unsafe", pair("KafkaRetentionRaised", "info", "", "orders", "east")), false},
		{with("reason", "safe", pair("KafkaRetentionRaised", "info", "", "orders", "east")), true},
		{with("reason", "safe", pair("KafkaRetentionRaised", "info", "", "orders", "west")), false},
		{volume("critical", "1"), false},
		{map[string]string{"alertname": "KafkaRetentionNothingWatched", "severity": "warning", "job": "kre"}, false},
		{setup("topics_hidden", ""), true},
		{setup("topics_hidden", "east"), false},
		{setup("overrides_invalid", ""), false},
		{volume("warning", "1"), true},
		{volume("warning", "2"), false},
		{map[string]string{"alertname": "KafkaRetentionExporterDown", "severity": "critical", "job": "kre", "kafka_cluster": "west"}, false},
	} {
		maps.DeleteFunc(c.labels, func(_, v string) bool { return v == "" })
		am.expect(c.labels, c.muted)
	}
	am.postAll()
	am.awaitInhibition()

	page := box.await(t, "/page", "by-topic")
	if !strings.Contains(page, "what to do about KafkaRetentionRecordsLost critical") {
		t.Errorf("webhook payload lacks the description: %s", page)
	}
	chat := box.await(t, "/chat", "stopped")
	for _, want := range []string{"headline of KafkaRetention", "(cluster east)", "what to do about KafkaRetention", "Runbook: https://wiki.example/KafkaRetention"} {
		if !strings.Contains(chat, want) {
			t.Errorf("the message has no %q: %s", want, chat)
		}
	}
}

// verdictAlert returns an alert as the rules send it.
func verdictAlert(name, severity, group, topic, message string) map[string]any {
	link := "http://exporter/group?name=" + url.QueryEscape(group)
	return map[string]any{
		"labels": map[string]string{"alertname": "KafkaRetention" + name, "severity": severity, "job": "kre", "consumergroup": group, "topic": topic},
		"annotations": map[string]string{
			"summary": "Summary of " + name + ".", "runbook_url": "http://exporter/runbooks/" + name,
			"title": fmt.Sprintf("%s has %s on %s in 2h", group, name, topic), "text": message, "link": link, "status_page": "http://exporter/",
			"description": fmt.Sprintf("Group %s on topic %s. Time left: 2h.\n%s\n%s", group, topic, message, link),
		},
	}
}

// withoutTitle leaves an alert the annotations that the alerts without a group have.
func withoutTitle(alert map[string]any) map[string]any {
	for _, name := range []string{"title", "text", "link", "status_page"} {
		delete(alert["annotations"].(map[string]string), name)
	}
	return alert
}

func TestOneIncidentIsOneNotification(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, topic := range []string{"a", "b"} {
		am.alerts = append(am.alerts,
			verdictAlert("LossPredicted", "critical", "shop", topic, "Raise "+topic+"."), verdictAlert("HalfUsed", "warning", "shop", topic, "It lags."))
	}
	for i := range 40 {
		group, message := fmt.Sprintf("lagging-%02d", i), strings.Repeat("Why. ", 100)
		am.alerts = append(am.alerts, verdictAlert("HalfUsed", "warning", group, "a", message), verdictAlert("LossPredicted", "warning", group, "a", message))
	}
	am.postAll()
	first := box.await(t, "/page", "shop")
	wantMessage(t, decodeNotification(t, first), "shop has LossPredicted on a in 2h +1 more", `Raise a.

- shop has LossPredicted on b in 2h
http://exporter/group?name=shop
Runbook: http://exporter/runbooks/LossPredicted`)
	chat := decodeNotification(t, box.await(t, "/chat", "lagging"))
	if chat.Title != "40 consumer groups have alerts" || strings.Contains(chat.Text, "shop") ||
		!strings.HasSuffix(chat.Text, "\nGroups not shown: 20.\nhttp://exporter/") {
		t.Errorf("want forty groups, without the one that pages:\n%s\n%s", chat.Title, chat.Text)
	}

	am.alerts = []map[string]any{verdictAlert("RecordsLost", "critical", "shop", "b", "Reset it.")}
	am.postAll()
	second := box.await(t, "/page", "RecordsLost")
	wantMessage(t, decodeNotification(t, second), "shop has RecordsLost on b in 2h +1 more", `Reset it.

- shop has LossPredicted on a in 2h
http://exporter/group?name=shop
Runbook: http://exporter/runbooks/RecordsLost`)
	if key := decodeJSON[webhook](t, second).GroupKey; key != decodeJSON[webhook](t, first).GroupKey {
		t.Errorf("the loss opened another incident: %s", key)
	}
	if n := len(box.To("/chat")); n != 1 {
		t.Errorf("%d chat messages, want 1", n)
	}
}

// webhook holds what a notification says about its incident.
type webhook struct{ GroupKey, Status string }

func wantMessage(t *testing.T, m monitoring.Message, title, text string) {
	t.Helper()
	if m.Title != title || m.Text != text {
		t.Errorf("the message is:\n%s\n%s\nwant:\n%s\n%s", m.Title, m.Text, title, text)
	}
}

func TestAlertsAboutProtectJoinTheirIncidents(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	add := func(name, severity, group, topic, reason, description string) map[string]any {
		alert := withoutTitle(verdictAlert(name, severity, group, topic, ""))
		labels := alert["labels"].(map[string]string)
		labels["reason"] = reason
		maps.DeleteFunc(labels, func(_, v string) bool { return v == "" })
		alert["annotations"].(map[string]string)["description"] = description
		am.alerts = append(am.alerts, alert)
		return alert
	}
	add("LossPredicted", "critical", "shop", "a", "", "It is protected until noon.")
	add("ProtectFailing", "critical", "shop", "a", "cap", "It is at its cap.")
	add("ProtectFailing", "critical", "", "b", "no_controller", "No instance is active.")
	add("ExporterDown", "critical", "", "", "", "Restart it.")
	add("ProtectDown", "critical", "", "", "", "Run protect release.")
	unsafe := add("Raised", "info", "", "c", "unsafe", "A rollback would lose records.")
	am.postAll()
	expect := func(path, title string, texts ...string) {
		t.Helper()
		m := decodeNotification(t, box.await(t, path, texts[0]))
		if m.Title != title || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(m.Text, text) }) {
			t.Errorf("want %q with %q:\n%s\n%s", title, texts, m.Title, m.Text)
		}
	}
	expect("/page", "shop: Summary of LossPredicted. +1 more", "It is at its cap.", "It is protected until noon.", "runbooks/LossPredicted")
	expect("/page", "Summary of ProtectFailing.", "No instance is active.")
	expect("/page", "Summary of ExporterDown. +1 more", "Run protect release.", "Restart it.")
	expect("/digest", "Summary of Raised.", "A rollback would lose records.")

	unsafe["endsAt"] = time.Now()
	add("Raised", "info", "", "c", "safe", "It is safe again.")
	am.postAll()
	expect("/digest", "Summary of Raised.", "It is safe again.")
	if n := len(box.To("/page")); n != 3 {
		t.Errorf("%d pages, want 3", n)
	}
}

func TestNamesStayTextAndAlertmanagerHasNoWarning(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const group, cluster, command = "<!channel> *a* &lt;", "<https://example.org|east>", "printf a >reset.csv && kafka-consumer-groups.sh"
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	add := func(severity, owner, group string) map[string]any {
		alert := verdictAlert("LossPredicted", severity, group, "<@U1>", command)
		maps.Copy(alert["labels"].(map[string]string), map[string]string{"kafka_cluster": cluster, "owner": owner, "env": "<#C1>", "region": "<!here>"})
		am.alerts = append(am.alerts, alert)
		return alert
	}
	add("critical", "search", group)
	add("warning", "payments", group)
	add("info", "reports", group)
	for i := range 40 { // These are more than a message shows.
		add("warning", "billing", fmt.Sprint(group, i))
	}
	am.postAll()
	check := func(path, text string) {
		body := box.await(t, path, text)
		var message struct{ Attachments []map[string]any }
		if err := json.Unmarshal([]byte(body), &message); err != nil {
			t.Fatal(err)
		}
		if fields := message.Attachments[0]; strings.ContainsAny(fmt.Sprint(fields), "<>") || fmt.Sprint(fields["mrkdwn_in"]) != "[pretext]" {
			t.Errorf("%s gets markup: %v", path, fields)
		}
	}
	check("/chat", "Groups not shown: ")
	check("/payments-chat", "channel")
	check("/digest", "channel")
	for _, path := range []string{"/page", "/payments-chat", "/digest"} {
		m := decodeNotification(t, box.await(t, path, "channel"))
		if m.Title != group+" has LossPredicted on <@U1> in 2h (cluster "+cluster+") (env <#C1>) (region <!here>)" || !strings.Contains(m.Text, command) {
			t.Errorf("%s shows other names or another command:\n%s\n%s", path, m.Title, m.Text)
		}
	}

	am.alerts = nil
	add("warning", "payments", group)["endsAt"] = time.Now()
	am.postAll()
	check("/payments-chat", "resolved: ")
	if warnings := am.console(); warnings != "" {
		t.Errorf("Alertmanager logs:\n%s", warnings)
	}
}

// slackLimit is how many bytes of a message Slack shows.
const slackLimit = 4000

func TestMessagesFitAChatAtAnySize(t *testing.T) {
	for name, c := range map[string]struct {
		status, want string
		labels       func(i int) (group, topic string)
	}{
		"groups":   {"firing", "Groups not shown: 980.", func(i int) (string, string) { return fmt.Sprintf("a-service-with-a-long-name-%d", i), "orders" }},
		"topics":   {"firing", "Alerts not shown: 979.", func(i int) (string, string) { return "shop", fmt.Sprint("topic-", i) }},
		"resolved": {"resolved", "resolved: alerts about g0, g1, g2 and 997 more", func(i int) (string, string) { return fmt.Sprint("g", i), "orders" }},
	} {
		var all []map[string]any
		common := map[string]string{"topic": "orders"}
		for i := range 1000 {
			group, topic := c.labels(i)
			alert := verdictAlert("LossPredicted", "warning", group, topic, strings.Repeat("Why. ", 60)+"Run: kafka-configs.sh "+topic)
			alert["status"] = c.status
			all = append(all, alert)
		}
		if name == "topics" {
			common = map[string]string{"consumergroup": "shop"}
		}
		body, err := json.Marshal(map[string]any{"groupKey": name, "status": c.status, "alerts": all, "commonLabels": common})
		if err != nil {
			t.Fatal(err)
		}
		if m := decodeNotification(t, string(body)); len(m.Title)+len(m.Text) > slackLimit || !strings.Contains(m.Title+m.Text, c.want) {
			t.Errorf("%s: %d bytes, want at most %d with %q:\n%s", name, len(m.Title)+len(m.Text), slackLimit, c.want, m.Text)
		}
	}
}

// chatAbout returns the message that a real Alertmanager sends to chat for some warnings.
func chatAbout(t *testing.T, warnings ...map[string]any) monitoring.Message {
	t.Helper()
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	am.alerts = warnings
	am.postAll()
	return decodeNotification(t, box.await(t, "/chat", ""))
}

// decodeNotification renders a webhook or Slack request as a person would read it.
func decodeNotification(t *testing.T, body string) monitoring.Message {
	t.Helper()
	n, err := recorder.Decode("/", []byte(body))
	if err != nil {
		t.Fatal(err)
	}
	return n.Message
}

// alertmanager is a running server, the alerts to post, and whether each should be inhibited.
type alertmanager struct {
	t       testing.TB
	base    string
	alerts  []map[string]any
	muted   map[string]bool
	console func() string
}

// startAlertmanager runs the example with shortened waits and its receivers on port.
func startAlertmanager(t *testing.T, port string) *alertmanager {
	t.Helper()
	return startAlertmanagerWith(t, shortenedExample(t, port))
}

func shortenedExample(t *testing.T, port string) string {
	t.Helper()
	config, err := monitoring.AlertmanagerConfig("127.0.0.1:"+port, 1.0/600)
	if err != nil {
		t.Fatal(err)
	}
	return config
}

func startAlertmanagerWith(t *testing.T, config string) *alertmanager {
	t.Helper()
	server, err := monitoring.StartAlertmanager(t.Context(), t.TempDir(), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		server.Stop()
		if t.Failed() {
			t.Logf("Alertmanager's console:\n%s", server.Console())
		}
	})
	am := &alertmanager{t: t, base: server.URL, muted: map[string]bool{}, console: server.Console}
	return am
}

// expect queues an alert for postAll.
func (am *alertmanager) expect(labels map[string]string, muted bool) {
	am.alerts = append(am.alerts, map[string]any{"labels": labels, "annotations": map[string]string{
		"summary": "headline of " + labels["alertname"], "description": "what to do about " + labels["alertname"] + " " + labels["severity"],
		"runbook_url": "https://wiki.example/" + labels["alertname"] + ".md",
	}})
	am.muted[identity(labels)] = muted
}

func identity(labels map[string]string) string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		parts = append(parts, name+"="+labels[name])
	}
	return strings.Join(parts, " ")
}

func (am *alertmanager) postAll() {
	am.t.Helper()
	body, err := json.Marshal(am.alerts)
	if err != nil {
		am.t.Fatal(err)
	}
	res, err := http.Post(am.base+"/api/v2/alerts", "application/json", bytes.NewReader(body))
	if err != nil {
		am.t.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		am.t.Fatalf("post alerts: %s", res.Status)
	}
}

// awaitInhibition waits until exactly the expected alerts are inhibited or silenced.
func (am *alertmanager) awaitInhibition() {
	am.t.Helper()
	if wait.Holds(time.Minute, func() bool { return len(am.differing()) == 0 }) {
		return
	}
	for _, w := range am.differing() {
		am.t.Errorf("muted is not %t: %s", am.muted[w], w)
	}
}

func (am *alertmanager) differing() (wrong []string) {
	body, _ := am.get("/api/v2/alerts")
	var have []struct {
		Labels map[string]string
		Status struct{ State string }
	}
	if err := json.Unmarshal(body, &have); err != nil {
		am.t.Fatal(err)
	}
	state := map[string]bool{}
	for _, a := range have {
		state[identity(a.Labels)] = a.Status.State == "suppressed"
	}
	for id, want := range am.muted {
		if got, known := state[id]; !known || got != want {
			wrong = append(wrong, id)
		}
	}
	return wrong
}

func (am *alertmanager) get(path string) ([]byte, bool) {
	ctx, cancel := context.WithTimeout(am.t.Context(), time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, am.base+path, nil)
	if err != nil {
		am.t.Fatal(err)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, false
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	return body, err == nil && res.StatusCode == http.StatusOK
}

// mailbox finds notifications by their receiver's URL path and their body.
type mailbox struct{ *recorder.Recorder }

func newMailbox(t *testing.T) *mailbox { return &mailbox{recorder.Start(t)} }

func (b *mailbox) port() string { return b.Address[strings.LastIndex(b.Address, ":")+1:] }

func (b *mailbox) all(path string) (bodies []string) {
	for _, n := range b.To(path) {
		bodies = append(bodies, n.Body)
	}
	return bodies
}

// await returns the first notification to path that contains text.
func (b *mailbox) await(t testing.TB, path, text string) (body string) {
	t.Helper()
	hasText := func(body string) bool { return strings.Contains(body, text) }
	wait.Until(t, time.Minute, path+" gets a message with "+text, func() bool { return slices.ContainsFunc(b.all(path), hasText) })
	bodies := b.all(path)
	return bodies[slices.IndexFunc(bodies, hasText)]
}
