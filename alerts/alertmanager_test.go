package alerts_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/kafka"
	"kafka-retention-exporter/test/monitoring"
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
		{[]string{"alertname=KafkaRetentionLossPredicted", "severity=critical", "consumergroup=billing-eu"}, "payments-pager"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=warning", "consumergroup=billing-eu"}, "chat"},
		{[]string{"alertname=KafkaRetentionRecordsLost", "severity=critical", "owner=payments"}, "payments-pager"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=warning", "owner=payments"}, "payments-chat"},
		{[]string{"alertname=KafkaRetentionTopicFinding", "severity=info", "topic=orders"}, "digest"},
		{[]string{"alertname=KafkaRetentionExporterTooOld", "severity=critical"}, "pager"},
		{[]string{"alertname=KafkaRetentionDiskFilling", "severity=warning", "broker=1"}, "chat"},
		{[]string{"alertname=KafkaRetentionProtectFailing", "severity=critical", "consumergroup=audit", "owner=payments"}, "payments-pager"},
		{[]string{"alertname=KafkaRetentionProtectFailing", "severity=warning", "reason=state_topic"}, "chat"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=info", "reason=paged", "owner=payments"}, "nobody"},
		{[]string{"alertname=KafkaRetentionHalfUsed", "severity=info"}, "digest"},
		{[]string{"alertname=ConsumerGroupStopped", "severity=warning", "consumergroup=audit", "owner=payments"}, "payments-chat"},
		{[]string{"alertname=SomethingElse", "severity=critical"}, "chat"},
	} {
		args := append([]string{"config", "routes", "test", "--config.file=" + exampleConfig, "--verify.receivers=" + c.want}, c.labels...)
		run(t, amtool, args...)
	}
}

// TestExampleInhibitionAndMessages posts alerts to a real Alertmanager that runs the example
// configuration.
func TestExampleInhibitionAndMessages(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	pair := func(alert, severity, group, partition, cluster string) map[string]string {
		return map[string]string{"alertname": alert, "severity": severity, "job": "kre", "consumergroup": group, "topic": "orders", "partition": partition, "kafka_cluster": cluster}
	}
	with := func(name, value string, labels map[string]string) map[string]string {
		labels[name] = value
		return labels
	}
	volume := func(severity, broker string) map[string]string {
		return map[string]string{"alertname": "KafkaRetentionDiskFilling", "severity": severity, "job": "kre", "broker": broker, "dir": "/data"}
	}
	for _, c := range []struct {
		labels map[string]string
		muted  bool
	}{
		{pair("KafkaRetentionLossPredicted", "critical", "billing", "3", "east"), false},
		{pair("KafkaRetentionLossPredicted", "warning", "billing", "3", "east"), true},
		{pair("KafkaRetentionHalfUsed", "warning", "billing", "3", "east"), true},
		{pair("KafkaRetentionHalfUsed", "warning", "billing", "4", "east"), true},
		{with("topic", "refunds", pair("KafkaRetentionNotConsumed", "warning", "billing", "", "east")), true},
		{with("owner", "payments", pair("KafkaRetentionHalfUsed", "warning", "billing", "5", "east")), false},
		{pair("KafkaRetentionHalfUsed", "warning", "billing", "3", "west"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "audit", "3", "east"), false},
		{pair("KafkaRetentionLossCertain", "critical", "certain", "0", "east"), false},
		{pair("KafkaRetentionLossPredicted", "critical", "certain", "0", "east"), true},
		{pair("KafkaRetentionGroupStopped", "warning", "stopped", "0", "east"), false},
		{pair("KafkaRetentionLossPredicted", "warning", "stopped", "0", "east"), true},
		{pair("KafkaRetentionHalfUsed", "warning", "stopped", "0", "east"), false},
		{pair("KafkaRetentionRecordsLost", "critical", "by-topic", "", "east"), false},
		{pair("KafkaRetentionHalfUsed", "warning", "by-topic", "", "east"), true},
		{pair("KafkaRetentionRecordsLost", "critical", "again", "0", "east"), false},
		{pair("KafkaRetentionLossPredicted", "critical", "again", "0", "east"), true},
		{pair("KafkaRetentionLossPredicted", "warning", "again", "0", "east"), true},
		{pair("KafkaRetentionLossCertain", "critical", "again", "0", "east"), true},
		{pair("KafkaRetentionLossCertain", "critical", "again", "1", "east"), false},
		{pair("KafkaRetentionLossPredicted", "critical", "again", "0", "west"), false},
		{with("env", "prod", pair("KafkaRetentionRecordsLost", "critical", "staged", "0", "")), false},
		{with("env", "prod", pair("KafkaRetentionLossCertain", "critical", "staged", "0", "")), true},
		{with("env", "test", pair("KafkaRetentionLossCertain", "critical", "staged", "0", "")), false},
		{pair("KafkaRetentionOffsetsExpired", "warning", "weekly", "", "east"), false},
		{pair("KafkaRetentionForecastUnknown", "info", "weekly", "", "east"), true},
		{with("reason", "no_controller", pair("KafkaRetentionProtectFailing", "critical", "", "", "east")), false},
		{with("reason", "no_controller", pair("KafkaRetentionProtectFailing", "warning", "", "", "east")), true},
		{with("reason", "state_topic", pair("KafkaRetentionProtectFailing", "warning", "", "", "east")), false},
		{with("reason", "unsafe", pair("KafkaRetentionRaised", "info", "", "", "east")), false},
		{with("reason", "safe", pair("KafkaRetentionRaised", "info", "", "", "east")), true},
		{with("reason", "safe", pair("KafkaRetentionRaised", "info", "", "", "west")), false},
		{volume("critical", "1"), false},
		{map[string]string{"alertname": "KafkaRetentionNothingWatched", "severity": "warning", "job": "kre"}, false},
		{volume("warning", "1"), true},
		{volume("warning", "2"), false},
		{map[string]string{"alertname": "KafkaRetentionExporterDown", "severity": "critical", "job": "kre", "kafka_cluster": "west"}, false},
		{map[string]string{"alertname": "KafkaRetentionForecastUnknown", "severity": "info", "job": "kre", "kafka_cluster": "west", "consumergroup": "a", "topic": "b"}, true},
		{map[string]string{"alertname": "KafkaRetentionForecastUnknown", "severity": "info", "job": "kre", "kafka_cluster": "east", "consumergroup": "a", "topic": "b"}, false},
	} {
		maps.DeleteFunc(c.labels, func(_, v string) bool { return v == "" })
		am.expect(c.labels, c.muted)
	}
	am.postAll()
	am.awaitInhibition()

	page := box.await(t, "/page", "KafkaRetentionLossCertain")
	if !strings.Contains(page, "what to do about KafkaRetentionLossCertain critical") {
		t.Errorf("webhook payload lacks the description: %s", page)
	}
	chat := box.await(t, "/chat", "GroupStopped")
	for _, want := range []string{"warning: ", "groups, topic orders, cluster east.", "what to do about KafkaRetention", "Runbook: https://wiki.example/KafkaRetention"} {
		if !strings.Contains(chat, want) {
			t.Errorf("the message has no %q: %s", want, chat)
		}
	}
}

// verdictAlert returns an alert as the compact rules send it.
func verdictAlert(name, severity, group, topic, message string) map[string]any {
	return map[string]any{
		"labels": map[string]string{"alertname": "KafkaRetention" + name, "severity": severity, "job": "kre", "consumergroup": group, "topic": topic},
		"annotations": map[string]string{
			"summary": "Summary of " + name + ".", "runbook_url": "http://exporter/runbooks/" + name,
			"description": fmt.Sprintf("Group %s on topic %s. Time left: 2h.\n%s\nhttp://exporter/group?name=%[1]s", group, topic, message),
		},
	}
}

func TestOneIncidentIsOneNotification(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const (
		raise  = "It has no members. retention.ms (6h) will delete its unread records. To buy time: kafka-configs.sh --entity-name "
		rewind = "\n2. printf a,0,1 b,0,2 >reset.csv # Why.\n3. kafka-consumer-groups.sh --group shop --from-file # Why."
	)
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, topic := range []string{"a", "b", "c", "d"} {
		am.alerts = append(am.alerts,
			verdictAlert("LossPredicted", "critical", "shop", topic, raise+topic), verdictAlert("HalfUsed", "warning", "shop", topic, raise+topic))
	}
	for i := range 40 {
		group := fmt.Sprintf("lagging-%02d", i)
		am.alerts = append(am.alerts, verdictAlert("HalfUsed", "warning", group, "a", raise+"a"), verdictAlert("LossPredicted", "warning", group, "a", raise+"a"))
	}
	am.postAll()
	first, chat := decodeNotification(t, box.await(t, "/page", "shop")), decodeNotification(t, box.await(t, "/chat", "lagging"))
	if len(first.Alerts) != 4 || strings.Count(first.Text, "It has no members.") != 1 || strings.Count(first.Text, "kafka-configs.sh") != 4 ||
		first.Title != "critical: Summary of LossPredicted. Group shop." {
		t.Errorf("want four topics with one cause and four commands:\n%s\n%s", first.Title, first.Text)
	}
	if !strings.Contains(chat.Title, "40 groups") || strings.Contains(chat.Text, "shop") || !strings.HasSuffix(chat.Text, "runbooks/HalfUsed") {
		t.Errorf("want forty groups, without the one that pages:\n%s\n%s", chat.Title, chat.Text)
	}
	for i := range 40 {
		if group := fmt.Sprintf("lagging-%02d", i); !strings.Contains(chat.Text, group) {
			t.Errorf("the chat message lacks %s:\n%s", group, chat.Text)
		}
	}

	am.alerts = []map[string]any{
		verdictAlert("RecordsLost", "critical", "shop", "a", "It skipped 5 records. To read them:\n1. kafka-configs.sh a --add-config 'retention.ms=1' # Why."+rewind),
		verdictAlert("RecordsLost", "critical", "shop", "b", "It skipped 7 records. To read them:\n1. kafka-configs.sh b --add-config 'retention.ms=1' # Why."+rewind),
	}
	am.postAll()
	body := box.await(t, "/page", "RecordsLost")
	second := decodeNotification(t, body)
	if strings.Count(second.Text, rewind) != 1 || !strings.Contains(second.Text, "It skipped 7 records.") || strings.Count(second.Text, "/group?name=shop") != 1 {
		t.Errorf("want both counts, the steps of the rewind once and one link:\n%s", second.Text)
	}
	if groupKey := regexp.MustCompile(`"groupKey":"(\\.|[^"])*"`); groupKey.FindString(body) != groupKey.FindString(box.await(t, "/page", "shop")) {
		t.Errorf("the loss opened another incident: %s", groupKey.FindString(body))
	}
	if n := box.count("/chat"); n != 1 {
		t.Errorf("%d chat messages, want 1", n)
	}
}

func TestAlertsAboutProtectJoinTheirIncidents(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	add := func(name, severity, group, topic, reason, description string) map[string]any {
		alert := verdictAlert(name, severity, group, topic, "")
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
	expect("/page", "critical: Summary of LossPredicted. Group shop, topic a.", "It is at its cap.", "It is protected until noon.", "runbooks/ProtectFailing")
	expect("/page", "critical: Summary of ProtectFailing. Topic b.", "No instance is active.")
	expect("/page", "critical: Summary of ExporterDown.", "Run protect release.", "Restart it.")
	expect("/digest", "info: Summary of Raised. Topic c.", "A rollback would lose records.")

	unsafe["endsAt"] = time.Now()
	add("Raised", "info", "", "c", "safe", "It is safe again.")
	am.postAll()
	expect("/digest", "info: Summary of Raised. Topic c.", "It is safe again.")
	if n := box.count("/page"); n != 3 {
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
	add("info", "search", group)
	for i := range 20 { // more than are described in full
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
	check("/chat", "Also: ")
	check("/payments-chat", "channel")
	check("/digest", "channel")
	for _, path := range []string{"/page", "/payments-chat", "/digest"} {
		m := decodeNotification(t, box.await(t, path, "channel"))
		if !strings.Contains(m.Title, "Group "+group+", topic <@U1>, cluster "+cluster) || !strings.Contains(m.Text, group) || !strings.Contains(m.Text, command) {
			t.Errorf("%s shows other names or another command:\n%s\n%s", path, m.Title, m.Text)
		}
	}

	am.alerts = nil
	add("warning", "billing", group+"0")["endsAt"] = time.Now()
	am.postAll()
	check("/chat", "Resolved, group ")
	if warnings := am.console(); warnings != "" {
		t.Errorf("Alertmanager logs:\n%s", warnings)
	}
}

func TestMessagesFitAChatAtAnySize(t *testing.T) {
	const slackLimit = 4000
	for name, c := range map[string]struct {
		status, want string
		labels       func(i int) (group, topic string)
	}{
		"groups":   {"firing", " more.", func(i int) (string, string) { return fmt.Sprintf("a-service-with-a-long-name-%d", i), "orders" }},
		"topics":   {"firing", "Also: topic-", func(i int) (string, string) { return "shop", fmt.Sprint("topic-", i) }},
		"resolved": {"resolved", "Resolved, group g0: Summary", func(i int) (string, string) { return fmt.Sprint("g", i), "orders" }},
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
		body, err := json.Marshal(map[string]any{"status": c.status, "alerts": all, "commonLabels": common})
		if err != nil {
			t.Fatal(err)
		}
		if m := decodeNotification(t, string(body)); len(m.Title)+len(m.Text) > slackLimit || !strings.Contains(m.Text, c.want) {
			t.Errorf("%s: %d bytes, want at most %d with %q:\n%s", name, len(m.Title)+len(m.Text), slackLimit, c.want, m.Text)
		}
	}
}

func TestTheMostUrgentGroupsGetTheText(t *testing.T) {
	var all []map[string]any
	add := func(name, group, timeLeft string) {
		alert := verdictAlert(name, "warning", group, "orders", strings.Repeat("Why. ", 60)+group)
		annotations := alert["annotations"].(map[string]string)
		annotations["description"], alert["status"] = strings.Replace(annotations["description"], " Time left: 2h.", timeLeft, 1), "firing"
		all = append(all, alert)
	}
	add("HalfUsed", "a-lagging", " Time left: 5h 0m 0s.")
	add("NotConsumed", "b-abandoned", " Time left: 2h 0m 0s.")
	add("ForecastMissing", "c-unknown", "")
	add("LossPredicted", "d-tomorrow", " Time left: 1d 2h 0m 0s.")
	add("LossPredicted", "e-tonight", " Time left: 22h 10m 3s.")
	add("LossPredicted", "f-slow", " Time left: 14h 1m 0s.")
	add("LossPredicted", "g-soon", " Time left: 5h 0m 0s.")
	add("LossPredicted", "h-now", " Time left: 45.7s.")
	body, err := json.Marshal(map[string]any{"status": "firing", "alerts": all})
	if err != nil {
		t.Fatal(err)
	}
	want := regexp.MustCompile(`(?s)^Group h-now .*Group g-soon .*Group f-slow .*Also: e-tonight, d-tomorrow, c-unknown, b-abandoned, a-lagging\.`)
	if text := decodeNotification(t, string(body)).Text; !want.MatchString(text) {
		t.Errorf("the order is wrong:\n%s", text)
	}
}

// warningWith returns a firing warning about the topic orders. Its message is long, so a chat message has room for only a few.
func warningWith(name, group, timeLeft string) map[string]any {
	alert := verdictAlert(name, "warning", group, "orders", strings.Repeat("Why. ", 60)+group+" has stopped. Start its consumers.")
	annotations := alert["annotations"].(map[string]string)
	annotations["description"] = strings.Replace(annotations["description"], "Time left: 2h.", "Time left: "+timeLeft+".", 1)
	return alert
}

// chatAbout returns the message that a real Alertmanager sends to chat for some warnings.
func chatAbout(t *testing.T, warnings ...map[string]any) monitoring.Message {
	t.Helper()
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	am.alerts = warnings
	am.postAll()
	return decodeNotification(t, box.await(t, "/chat", "orders"))
}

func TestTheLeastTimeLeftComesFirst(t *testing.T) {
	rising := []string{"500ms", "9.5s", "45.7s", "4m 50s", "59m 0s", "2h 0m 0s", "2h 0m 1s", "3h 5m 0s", "22h 10m 3s", "2d 1h 0m 0s", "10d 0h 0m 0s"}
	for _, name := range []string{"HalfUsed", "NotConsumed", "LossPredicted"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var warnings []map[string]any
			var want []string
			for i, timeLeft := range rising {
				group := fmt.Sprint("g", 99-i) // Alertmanager's own order is the opposite.
				warnings, want = append(warnings, warningWith(name, group, timeLeft)), append(want, group)
			}
			text := chatAbout(t, warnings...).Text
			if have := slices.Compact(regexp.MustCompile(`g\d\d`).FindAllString(text, -1)); !slices.Equal(have, want) {
				t.Errorf("the order is %v, want %v:\n%s", have, want, text)
			}
		})
	}
}

func TestTheLeastTimeLeftComesFirstAmongManyGroups(t *testing.T) {
	t.Parallel()
	const groups = 100
	var warnings []map[string]any
	for i := range groups {
		warnings = append(warnings, warningWith("HalfUsed", fmt.Sprintf("g%02d", i), fmt.Sprintf("%dd 0h 0m 0s", groups-i)))
	}
	text := chatAbout(t, warnings...).Text
	named := slices.Compact(regexp.MustCompile(`g\d\d`).FindAllString(text, -1))
	if len(named) != groups || !slices.Equal(named[:4], []string{"g99", "g98", "g97", "g96"}) {
		t.Errorf("want each of %d groups once, beginning with g99:\n%s", groups, text)
	}
}

// endedWarning returns a warning that still fires although its verdict has ended.
func endedWarning(t *testing.T, name, group string) map[string]any {
	t.Helper()
	sentence := regexp.MustCompile(`\$labels.message "(.+)"`).FindSubmatch(read(t, "compact.rules.yml"))
	if sentence == nil {
		t.Fatal("the rules have no text for a verdict that has ended")
	}
	alert := verdictAlert(name, "warning", group, "orders", string(sentence[1]))
	annotations := alert["annotations"].(map[string]string)
	annotations["description"] = strings.Replace(annotations["description"], " Time left: 2h.", "", 1)
	return alert
}

func TestAGroupThatStillWarnsIsNotListedAsEnded(t *testing.T) {
	t.Parallel()
	var warnings []map[string]any
	for i := range 60 { // The template sorts only the first 40.
		group := fmt.Sprintf("g%02d", i)
		warnings = append(warnings, endedWarning(t, "FailoverExposed", group), warningWith("HalfUsed", group, "2h 0m 0s"))
	}
	if text := chatAbout(t, warnings...).Text; strings.Contains(text, "No longer reported") || !strings.Contains(text, "g59") {
		t.Errorf("want every group among those that warn:\n%s", text)
	}
}

func TestChatDescribesTheGroupThatWarnsAndNamesThoseThatRecovered(t *testing.T) {
	t.Parallel()
	warnings := []map[string]any{warningWith("HalfUsed", "ninth", "22h 0m 0s")}
	for group := range strings.FieldsSeq("a b c d e f g h") {
		warnings = append(warnings, endedWarning(t, "LossPredicted", group))
	}
	m := chatAbout(t, warnings...)
	want := regexp.MustCompile(`^Group ninth .*\n.*Start its consumers.\n.*\nNo longer reported: a, b, c, d, e, f, g, h.\nRunbook: \S+HalfUsed$`)
	if m.Title != "warning: Summary of HalfUsed. Group ninth, topic orders." || !want.MatchString(m.Text) {
		t.Errorf("want the ninth group in full, and only the names of the others:\n%s\n%s", m.Title, m.Text)
	}
}

// decodeNotification renders a webhook or Slack request as a person would read it.
func decodeNotification(t *testing.T, body string) (m monitoring.Message) {
	t.Helper()
	receiver, err := monitoring.Receiver(func(received monitoring.Message) { m = received })
	if err != nil {
		t.Fatal(err)
	}
	response := httptest.NewRecorder()
	receiver.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(body)))
	if response.Code != http.StatusOK {
		t.Fatal(response.Body)
	}
	return m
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
	var wrong []string
	defer func() {
		for _, w := range wrong {
			am.t.Errorf("muted is not %t: %s", am.muted[w], w)
		}
	}()
	for range 40 {
		wrong = am.differing()
		if len(wrong) == 0 {
			return
		}
		time.Sleep(250 * time.Millisecond)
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
	ctx, cancel := context.WithTimeout(am.t.Context(), 5*time.Second)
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

// eventually polls ok for up to ten seconds.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for range 100 {
		if ok() {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatalf("timed out waiting until %s", what)
}

// mailbox records notifications by URL path.
type mailbox struct {
	server *httptest.Server
	mu     sync.Mutex
	bodies map[string][]string
}

func newMailbox(t *testing.T) *mailbox {
	b := &mailbox{bodies: map[string][]string{}}
	b.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		b.mu.Lock()
		defer b.mu.Unlock()
		b.bodies[r.URL.Path] = append(b.bodies[r.URL.Path], string(body))
		fmt.Fprint(w, "ok")
	}))
	t.Cleanup(b.server.Close)
	return b
}

func (b *mailbox) port() string { return b.server.URL[strings.LastIndex(b.server.URL, ":")+1:] }

func (b *mailbox) count(path string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.bodies[path])
}

// await returns the first notification to path that contains text.
func (b *mailbox) await(t testing.TB, path, text string) (body string) {
	t.Helper()
	eventually(t, path+" gets a message with "+text, func() bool {
		b.mu.Lock()
		defer b.mu.Unlock()
		i := slices.IndexFunc(b.bodies[path], func(m string) bool { return strings.Contains(m, text) })
		if i >= 0 {
			body = b.bodies[path][i]
		}
		return i >= 0
	})
	return body
}
