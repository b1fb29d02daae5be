package alerts_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"kafka-retention-exporter/test/endtoend"
)

// These owners have the receivers of the same names.
const pagerDutyOwner, opsgenieOwner = "pagerduty", "opsgenie"

// startWithPagers runs the example with the manual's receivers for both services, which send to box.
func startWithPagers(t *testing.T, box *mailbox) *alertmanager {
	t.Helper()
	receivers := strings.NewReplacer(
		"- routing_key:", "- url: http://"+box.Address+"/pagerduty\n        routing_key:",
		"- api_key:", "- api_url: http://"+box.Address+"/opsgenie/\n        api_key:",
	).Replace(endtoend.YAMLExample(t, string(read(t, "../docs/reference/notifications.md")), "receivers"))
	const team = "        - matchers: [owner = \"payments\"]\n"
	routes := "        - {matchers: [owner = pagerduty], receiver: pagerduty}\n        - {matchers: [owner = opsgenie], receiver: opsgenie}\n"
	config := strings.Replace(shortenedExample(t, box.port()), team, routes+team, 1)
	return startAlertmanagerWith(t, strings.Replace(config, "\nreceivers:\n", "\n"+strings.TrimSpace(receivers)+"\n", 1))
}

func ownedPage(owner, name, group, topic, message string) map[string]any {
	return withLabels(verdictAlert(name, "critical", group, topic, message), map[string]string{"owner": owner, "kafka_cluster": "main"})
}

func decodeJSON[T any](t *testing.T, body string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(body), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// The example's pagers are webhooks, so the guide has a receiver that shows the text of a page.
func TestTheGuidesPagerShowsThePagesText(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	local := strings.NewReplacer("receivers:\n", "", "https://slack.example.com/YOUR-HOOK", "http://"+box.Address+"/slack")
	receiver := local.Replace(endtoend.YAMLExample(t, string(read(t, "../docs/guide/first-day.md")), "receivers"))
	if !strings.Contains(receiver, box.Address) {
		t.Fatalf("the receiver would not send to this test:\n%s", receiver)
	}
	am := startAlertmanagerWith(t, strings.Replace(shortenedExample(t, box.port()), "- name: pager\n", "- name: unused\n", 1)+receiver)
	am.alerts = []map[string]any{ownedPage("", "LossPredicted", "shop", "a", "Raise a.")}
	am.postAll()
	if body := box.await(t, "/slack", "Raise a."); !strings.Contains(body, "shop has LossPredicted on a in 2h (cluster main)") {
		t.Errorf("want the page's title: %s", body)
	}
}

func TestPagerDutyGetsTheTemplateAndNoAdviceThatHasEnded(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	type event struct {
		Key     string `json:"dedup_key"`
		Payload struct {
			Summary, Severity string
			Details           map[string]string `json:"custom_details"`
		}
	}
	box := newMailbox(t)
	am := startWithPagers(t, box)
	am.alerts = []map[string]any{
		ownedPage(pagerDutyOwner, "LossPredicted", "shop", "a", "Raise a."), ownedPage(pagerDutyOwner, "LossPredicted", "shop", "b", "Raise b."),
	}
	am.postAll()
	first := decodeJSON[event](t, box.await(t, "/pagerduty", "Raise a."))
	if p := first.Payload; p.Summary != "shop has LossPredicted on a in 2h (cluster main) +1 more" || p.Severity != "critical" ||
		!strings.HasPrefix(p.Details["firing"], "http://exporter/group?name=shop has the current steps.") || !strings.Contains(p.Details["firing"], "- shop has LossPredicted on b") {
		t.Errorf("PagerDuty got %+v", p)
	}

	end(am.alerts[0])
	am.postAll()
	if body := box.await(t, "/pagerduty", `"summary":"shop has LossPredicted on b in 2h (cluster main)"`); strings.Contains(body, "Raise a.") || !strings.Contains(body, "Raise b.") {
		t.Errorf("want the advice for b alone: %s", body)
	}
	am.alerts = append(am.alerts, ownedPage(pagerDutyOwner, "RecordsLost", "shop", "b", "Reset it."))
	am.postAll()
	if loss := decodeJSON[event](t, box.await(t, "/pagerduty", "Reset it.")); loss.Key != first.Key {
		t.Errorf("the loss opened another incident: %+v", loss)
	}
	end(am.alerts[1:]...)
	am.postAll()
	if body := box.await(t, "/pagerduty", `"event_action":"resolve"`); strings.Contains(body, "Raise") ||
		strings.Contains(body, "Reset") || decodeJSON[event](t, body).Key != first.Key {
		t.Errorf("want the same incident resolved without advice: %s", body)
	}
}

func TestOpsgenieGetsTheTemplateAndItsUpdates(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startWithPagers(t, box)
	am.alerts = []map[string]any{ownedPage(opsgenieOwner, "LossPredicted", "shop", "a", "Raise a.")}
	am.postAll()
	created := decodeJSON[struct{ Message, Description, Priority, Alias string }](t, box.await(t, "/opsgenie/v2/alerts", "Raise a."))
	if created.Message != "shop has LossPredicted on a in 2h (cluster main)" || created.Priority != "P1" ||
		!strings.HasPrefix(created.Description, "Raise a.") {
		t.Errorf("Opsgenie got %+v", created)
	}

	alert := "/opsgenie/v2/alerts/" + created.Alias
	am.alerts = append(am.alerts, ownedPage(opsgenieOwner, "RecordsLost", "shop", "a", "Reset it."))
	am.postAll()
	box.await(t, alert+"/message", "shop has RecordsLost")
	box.await(t, alert+"/description", "Reset it.")
	end(am.alerts...)
	am.postAll()
	if body := box.await(t, alert+"/close", ""); strings.Contains(body, "Raise") || strings.Contains(body, "Reset") {
		t.Errorf("the closing request has advice: %s", body)
	}
}

func TestPagesWithLongNamesFitTheLimitsOfBothServices(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const (
		opsgenieTitle, opsgenieText, pagerDutyTitle = 130, 15000, 1024

		usual = "com.example.fulfilment.shipment-tracker-v2"
	)
	longest, longTopic := "begin-"+strings.Repeat("ü", 150)+"-end", strings.Repeat("t", 240)
	box := newMailbox(t)
	am := startWithPagers(t, box)
	add := func(owner, group, topic string) {
		page := ownedPage(owner, "LossPredicted", group, topic, strings.Repeat(topic+" ", 3))
		page["annotations"].(map[string]string)["title"] = group + " has stopped, and will lose records of " + topic + " in 3h 59m"
		am.alerts = append(am.alerts, page)
	}
	add(opsgenieOwner, usual, "fulfilment.shipment-events.v1")
	add(opsgenieOwner, longest, longTopic)
	add(pagerDutyOwner, longest, longTopic)
	for i := range 200 {
		add(opsgenieOwner, "wide", fmt.Sprint(i, longTopic))
	}
	am.postAll()

	for group, parts := range map[string][]string{
		usual:    {usual + " has stopped, and will lose records of ", " in 3h 59m (cluster main)"},
		"begin-": {"begin-ü", "ü…t", " in 3h 59m (cluster main)"},
		"wide":   {"wide has stopped, and will lose records of ", " in 3h 59m (cluster main) +199 more"},
	} {
		m := decodeJSON[struct{ Message, Description string }](t, box.await(t, "/opsgenie/v2/alerts", `"message":"`+group))
		lacksPart := slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(m.Message, part) })
		if lacksPart || utf8.RuneCountInString(m.Message) > opsgenieTitle || len(m.Description) > opsgenieText {
			t.Errorf("want %q within the limits, but Opsgenie got %q and a text of %d bytes", parts, m.Message, len(m.Description))
		}
	}
	title := decodeJSON[struct{ Payload struct{ Summary string } }](t, box.await(t, "/pagerduty", "begin-")).Payload.Summary
	if !strings.HasSuffix(title, " in 3h 59m (cluster main)") || utf8.RuneCountInString(title) > pagerDutyTitle {
		t.Errorf("PagerDuty got %q", title)
	}
	if warnings := am.console(); warnings != "" {
		t.Errorf("Alertmanager logs:\n%s", warnings)
	}
}
