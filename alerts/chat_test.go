package alerts_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/monitoring"
)

// chatTurn is longer than chat's group_interval in the shortened example.
const chatTurn = 2500 * time.Millisecond

// withLabels sets some labels of an alert, and returns it.
func withLabels(alert map[string]any, labels map[string]string) map[string]any {
	maps.Copy(alert["labels"].(map[string]string), labels)
	return alert
}

// end resolves alerts at the next postAll.
func end(alerts ...map[string]any) {
	for _, alert := range alerts {
		alert["endsAt"] = time.Now()
	}
}

// all returns the notifications to path, oldest first.
func (b *mailbox) all(path string) []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.bodies[path]
}

// The rule test compact/after_page.yml shows that the rules start and end the alerts in this order.
func TestChatHearsNothingOfTheLagOfAGroupThatHasPaged(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	page, lag := verdictAlert("LossPredicted", "critical", "cured", "a", "Why."), verdictAlert("HalfUsed", "warning", "cured", "b", "Why.")
	paged := withLabels(verdictAlert("HalfUsed", "info", "cured", "", "Why."), map[string]string{"reason": "paged"})
	am.alerts = []map[string]any{page, lag, paged, verdictAlert("HalfUsed", "warning", "bystander", "a", "Why.")}
	am.postAll()
	box.await(t, "/page", "cured")
	box.await(t, "/chat", "bystander")

	for _, alert := range []map[string]any{page, lag, paged} {
		end(alert)
		am.postAll()
		time.Sleep(chatTurn)
		am.postAll() // Prometheus repeats the end of an alert.
		am.alerts = am.alerts[1:]
		time.Sleep(chatTurn)
	}
	if chat, digest := box.all("/chat"), box.all("/digest"); len(chat) != 1 || strings.Contains(chat[0], "cured") || len(digest) > 0 {
		t.Errorf("want one message, about the other group, but chat got %q and the digest %q", chat, digest)
	}

	am.alerts = []map[string]any{verdictAlert("HalfUsed", "warning", "cured", "b", "It lags again.")}
	am.postAll()
	box.await(t, "/chat", "It lags again.")
}

func TestChatHearsOfALossThatIsStillPredictedAfterAPage(t *testing.T) {
	t.Parallel()
	m := chatAbout(t,
		withLabels(verdictAlert("HalfUsed", "info", "shop", "", "Why."), map[string]string{"reason": "paged"}),
		verdictAlert("HalfUsed", "warning", "shop", "orders", "It lags."),
		verdictAlert("LossPredicted", "warning", "shop", "orders", "It is still stopped."))
	if !strings.Contains(m.Text, "It is still stopped.") {
		t.Errorf("chat got:\n%s\n%s", m.Title, m.Text)
	}
}

func TestTheTitleOfOneGroupHasItsGravestAlert(t *testing.T) {
	t.Parallel()
	m := chatAbout(t, warningWith("HalfUsed", "shop", "2h 0m 0s"), warningWith("LossPredicted", "shop", "2h 0m 0s"))
	if want := "warning: Summary of LossPredicted. Group shop, topic orders."; m.Title != want {
		t.Errorf("the title is %q, want %q", m.Title, want)
	}
}

func TestChatCountsAndNamesEachGroupOnce(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, group := range []string{"north", "south"} {
		for _, topic := range []string{"a", "b", "c"} {
			am.alerts = append(am.alerts, verdictAlert("HalfUsed", "warning", group, topic, "Why."), verdictAlert("LossPredicted", "warning", group, topic, "Why."))
		}
	}
	expect := func(title string, lines ...string) {
		t.Helper()
		am.postAll()
		m := decodeNotification(t, box.await(t, "/chat", lines[len(lines)-1]))
		withoutLinks := strings.ReplaceAll(strings.ReplaceAll(m.Text, "name=north", ""), "name=south", "")
		if m.Title != title || strings.Count(withoutLinks, "north") != 1 || strings.Count(withoutLinks, "south") > 1 {
			t.Errorf("want %q, and each group once:\n%s\n%s", title, m.Title, m.Text)
		}
		for _, line := range lines {
			if !strings.Contains(m.Text, line) {
				t.Errorf("no %q in:\n%s", line, m.Text)
			}
		}
	}
	expect("warning: Alerts about Kafka retention. 2 groups.", "Group north on topic a.", "Group south on topic a.", "It also has alerts on: b, c.")

	// All alerts of south end, and one of north.
	end(am.alerts[5:]...)
	expect("warning: Summary of LossPredicted. Group north.", "Group north on topic a.", "Resolved, group south: ")
}

func TestChatCountsAndNamesEachResolvedGroupOnce(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, group := range []string{"north", "south"} {
		am.alerts = append(am.alerts, verdictAlert("HalfUsed", "warning", group, "a", "Why."), verdictAlert("LossPredicted", "warning", group, "b", "Why."))
	}
	am.postAll()
	box.await(t, "/chat", "south")
	end(am.alerts...)
	am.postAll()
	m := decodeNotification(t, box.await(t, "/chat", "resolved: "))
	if m.Title != "resolved: Alerts about Kafka retention. 2 groups." || strings.Count(m.Text, "north") != 1 || strings.Count(m.Text, "south") != 1 {
		t.Errorf("want each of two groups once:\n%s\n%s", m.Title, m.Text)
	}
}

func TestAResolvedPageHasEachLineOnce(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, reason := range []string{"one", "another"} {
		alert := verdictAlert("RecordsLost", "critical", "north", "a", "Why.")
		alert["labels"].(map[string]string)["reason"] = reason
		am.alerts = append(am.alerts, alert)
	}
	am.postAll()
	box.await(t, "/page", "north")
	end(am.alerts...)
	am.postAll()
	if m := decodeNotification(t, box.await(t, "/page", `"status":"resolved"`)); strings.Count(m.Text, "Resolved") != 1 {
		t.Errorf("want one line for two alerts that read the same:\n%s", m.Text)
	}
}

// test/stack.TestExampleRuleForStoppedGroups shows that the example rule sends such alerts.
func TestAStoppedGroupReachesItsTeamOnceForAllPartitions(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const summary, description = "A consumer group has stopped reading.", "Group billing on topic orders.\nStart its consumers."
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, partition := range []string{"0", "1", "2"} {
		am.alerts = append(am.alerts, map[string]any{
			"labels": map[string]string{
				"alertname": "ConsumerGroupStopped", "severity": "warning", "consumergroup": "billing", "topic": "orders", "partition": partition, "owner": "payments",
			},
			"annotations": map[string]string{"summary": summary, "description": description},
		})
	}
	am.postAll()
	want := monitoring.Message{Title: "warning: " + summary + " Group billing, topic orders.", Text: description}
	if m := decodeNotification(t, box.await(t, "/payments-chat", "billing")); m.Title != want.Title || m.Text != want.Text {
		t.Errorf("the team got:\n%s\n%s", m.Title, m.Text)
	}
}

func TestAnAlertWithoutADescriptionShowsItsSummary(t *testing.T) {
	t.Parallel()
	m := chatAbout(t, map[string]any{
		"labels":      map[string]string{"alertname": "OneOfYourOwn", "severity": "warning", "consumergroup": "billing"},
		"annotations": map[string]string{"summary": "It does not read orders."},
	})
	if m.Text != "It does not read orders." {
		t.Errorf("the text is %q", m.Text)
	}
}
