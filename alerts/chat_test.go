package alerts_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/monitoring"
)

// withLabels sets some labels of an alert, and returns it.
func withLabels(alert map[string]any, labels map[string]string) map[string]any {
	maps.Copy(alert["labels"].(map[string]string), labels)
	return alert
}

func ownedBy(owner string, alert map[string]any) map[string]any {
	alert["labels"].(map[string]string)["owner"] = owner
	return alert
}

// end resolves alerts at the next postAll.
func end(alerts ...map[string]any) {
	for _, alert := range alerts {
		alert["endsAt"] = time.Now()
	}
}

// noLongerReported is the message of an alert that still fires although its verdict has ended.
const noLongerReported = "The exporter no longer reports this."

// remainLost is what a message with a link says about a loss that has ended.
const remainLost = "The deleted records remain lost. Its status page lists any offsets to backfill."

// mayBeStopped is what a message says about a page that has ended.
const mayBeStopped = "A page also ends after a raise of the retention, so check on the group's page that it reads again.\n"

// endingWarning returns such a warning, as the rules send it.
func endingWarning(name, group string) map[string]any {
	alert := verdictAlert(name, "warning", group, "orders", noLongerReported)
	maps.Copy(alert["annotations"].(map[string]string), map[string]string{"title": group + ": a warning about orders is ending", "text": ""})
	return alert
}

func TestChatCountsAndDescribesOnlyOpenAlerts(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	open := func(group string) map[string]any { return verdictAlert("HalfUsed", "warning", group, "orders", "Why.") }
	for name, c := range map[string]struct {
		alerts      []map[string]any
		title, text string
	}{
		"one group": {
			[]map[string]any{endingWarning("LossPredicted", "a"), endingWarning("HalfUsed", "b"), open("c")},
			"c has HalfUsed on orders in 2h", "Why.\nhttp://exporter/group?name=c\nRunbook: http://exporter/runbooks/HalfUsed",
		},
		"several groups": {
			[]map[string]any{endingWarning("LossPredicted", "a"), open("b"), open("c")},
			"2 consumer groups have alerts", "- b has HalfUsed on orders in 2h\n- c has HalfUsed on orders in 2h\nhttp://exporter/",
		},
		"several groups of one owner": {
			[]map[string]any{ownedBy("a&b", open("b")), ownedBy("a&b", open("c"))},
			"2 consumer groups have alerts", "- b has HalfUsed on orders in 2h\n- c has HalfUsed on orders in 2h\nhttp://exporter/?owner=a%26b",
		},
		"alerts without titles": {
			[]map[string]any{withoutTitle(endingWarning("LossPredicted", "a")), withoutTitle(open("c"))},
			"c: Summary of HalfUsed.", "Group c on topic orders. Time left: 2h.\nWhy.\nhttp://exporter/group?name=c\nRunbook: http://exporter/runbooks/HalfUsed",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			box := newMailbox(t)
			am := startAlertmanager(t, box.port())
			earlier := open("earlier")
			am.alerts = []map[string]any{earlier}
			am.postAll()
			box.await(t, "/chat", "earlier")
			end(earlier)
			am.alerts = append(am.alerts, c.alerts...)
			am.postAll()
			wantMessage(t, decodeNotification(t, box.await(t, "/chat", `"title":"`+c.title)), c.title, c.text)
		})
	}
}

func TestAMessageWithoutAnOpenAlertIsAnAllClear(t *testing.T) {
	t.Parallel()
	const allClear = "The exporter has stopped reporting this. It will resolve within five minutes unless it returns.\n"
	wantMessage(t, chatAbout(t, endingWarning("LossPredicted", "a")), "ending: the warning about a", allClear+"http://exporter/group?name=a")
	wantMessage(t, chatAbout(t, endingWarning("RecordsLost", "a"), endingWarning("HalfUsed", "b")),
		"ending: warnings about b, a", allClear+remainLost+"\nhttp://exporter/")
}

func TestAMessageAboutSeveralGroupsHasALineForEachByTimeLeft(t *testing.T) {
	t.Parallel()
	warning := func(name, group, topic, left string) map[string]any {
		alert := verdictAlert(name, "warning", group, topic, strings.Repeat("Why. ", 60))
		alert["annotations"].(map[string]string)["title"] = group + " has stopped, and will lose records of " + topic + left
		return alert
	}
	m := chatAbout(t,
		warning("HalfUsed", "a", "orders", ""), warning("LossPredicted", "a", "mails", " in 1d"),
		warning("LossPredicted", "b", "orders", " in 9h 10m"), warning("LossPredicted", "b", "mails", " in 10h"),
		warning("LossPredicted", "c", "orders", " in 9h 5m"),
		warning("LossPredicted", "d", "orders", " in 8m"), warning("LossPredicted", "d", "mails", " in 12m"),
		warning("NotConsumed", "e", "orders", " at any time"))
	wantMessage(t, m, "5 consumer groups have alerts", `- e has stopped, and will lose records of orders at any time
- d has stopped, and will lose records of orders in 8m
- c has stopped, and will lose records of orders in 9h 5m
- b has stopped, and will lose records of orders in 9h 10m
- a has stopped, and will lose records of mails in 1d
http://exporter/`)
	if words := len(strings.Fields(m.Title + " " + m.Text)); words > 120 {
		t.Errorf("the message has %d words", words)
	}
}

func TestTheListedGroupsAndTheOthersAddUpToTheTitle(t *testing.T) {
	t.Parallel()
	var warnings []map[string]any
	for i := range 23 {
		group := "(a" + strings.Repeat(".", i) // Each name begins with the one before, and none is a valid regular expression.
		warnings = append(warnings, verdictAlert("HalfUsed", "warning", group, "orders", "Why."), verdictAlert("HalfUsed", "warning", group, "mails", "Why."))
	}
	m := chatAbout(t, append(warnings, endingWarning("HalfUsed", "cured"))...)
	if m.Title != "23 consumer groups have alerts" || strings.Count(m.Text, "- (a") != 20 || !strings.Contains(m.Text, "\nGroups not shown: 3.\n") {
		t.Errorf("want 23 groups, of which 20 are listed:\n%s\n%s", m.Title, m.Text)
	}
}

func TestEqualDeadlinesHaveLossesThenPredictionsThenTheRest(t *testing.T) {
	t.Parallel()
	m := chatAbout(t,
		verdictAlert("HalfUsed", "warning", "app", "a", "Third."),
		verdictAlert("LossPredicted", "warning", "app", "b", "Second."),
		verdictAlert("MaxLagExceeded", "warning", "app", "b", "The prediction replaces this."),
		verdictAlert("RecordsLost", "warning", "app", "c", "First."))
	wantMessage(t, m, "app has RecordsLost on c in 2h +2 more", `First.

- app has LossPredicted on b in 2h
- app has HalfUsed on a in 2h
http://exporter/group?name=app
Runbook: http://exporter/runbooks/RecordsLost`)
}

func TestAVisitorHidesNoOtherGroupInChat(t *testing.T) {
	text := strings.Repeat("Why. ", 199) + "End."
	for _, groups := range []int{3, 20, 1000} {
		t.Run(fmt.Sprint(groups), func(t *testing.T) {
			t.Parallel()
			warnings := []map[string]any{verdictAlert("RecordsLost", "warning", "peek", "orders", text), verdictAlert("HalfUsed", "warning", "peek", "orders", text)}
			for i := 1; i < groups; i++ {
				warnings = append(warnings, verdictAlert("MaxLagExceeded", "warning", fmt.Sprint("service-", i), "orders", text))
			}
			m := chatAbout(t, warnings...)
			if want := fmt.Sprint(groups, " consumer groups have alerts"); m.Title != want {
				t.Errorf("the title is %q, want %q", m.Title, want)
			}
			listsAll := strings.Count("\n"+m.Text, "\n- ") == min(groups, 20)
			countsTheRest := strings.Contains(m.Text, fmt.Sprintf("Groups not shown: %d.", groups-20)) == (groups > 20)
			if !listsAll || !countsTheRest || len(m.Title+m.Text) > slackLimit {
				t.Errorf("want up to 20 titles and the number of the others within the limit:\n%s", m.Text)
			}
		})
	}
}

func TestATextThatIsTooLongIsNotCutWithinItsCommand(t *testing.T) {
	t.Parallel()
	m := chatAbout(t, withoutTitle(verdictAlert("LossPredicted", "warning", strings.Repeat("g", 1900), "orders", "Set retention.ms=172800000")))
	if want := "Summary of LossPredicted.\nRunbook: http://exporter/runbooks/LossPredicted"; m.Text != want {
		t.Errorf("the text is %q, want %q", m.Text, want)
	}
}

func TestAResolvedPageSaysOnceThatItHasEnded(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	for _, topic := range []string{"a", "b"} {
		am.alerts = append(am.alerts, withLabels(verdictAlert("RecordsLost", "critical", "north", topic, "Reset it."), map[string]string{"kafka_cluster": "main"}))
	}
	am.postAll()
	box.await(t, "/page", "north")
	end(am.alerts...)
	am.postAll()
	wantMessage(t, decodeNotification(t, box.await(t, "/page", `"status":"resolved"`)),
		"resolved: the page about north (cluster main)", mayBeStopped+remainLost+"\nhttp://exporter/group?name=north")
}

func TestAPageThatOnlyRepeatsABackfillFirstSaysWhatHasEnded(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	coming := verdictAlert("LossPredicted", "critical", "north", "a", "Start it.")
	past := verdictAlert("RecordsLost", "critical", "north", "b", "Backfill them.")
	past["annotations"].(map[string]string)["title"] = "north has lost records of b"
	am.alerts = []map[string]any{coming, past}
	am.postAll()
	box.await(t, "/page", "north")
	end(coming)
	am.postAll()
	wantMessage(t, decodeNotification(t, box.await(t, "/page", `"status":"resolved"`)),
		"the page for a coming loss has ended; north has lost records of b",
		"Backfill them.\nhttp://exporter/group?name=north\nRunbook: http://exporter/runbooks/RecordsLost")
}

// resolvedMessage returns what a person reads when some alerts have resolved.
func resolvedMessage(t *testing.T, alerts ...map[string]any) monitoring.Message {
	t.Helper()
	common := func(field string) map[string]string {
		shared := maps.Clone(alerts[0][field].(map[string]string))
		for _, alert := range alerts {
			maps.DeleteFunc(shared, func(name, value string) bool { return alert[field].(map[string]string)[name] != value })
		}
		return shared
	}
	for _, alert := range alerts {
		alert["status"] = "resolved"
	}
	body, err := json.Marshal(map[string]any{
		"groupKey": "key", "status": "resolved", "alerts": alerts, "commonLabels": common("labels"), "commonAnnotations": common("annotations"),
	})
	if err != nil {
		t.Fatal(err)
	}
	return decodeNotification(t, string(body))
}

func TestAResolvedTitleNamesItsGroupsAndItsSeverity(t *testing.T) {
	t.Parallel()
	about := func(severity string, groups ...string) (alerts []map[string]any) {
		for i, group := range groups {
			alerts = append(alerts, verdictAlert("HalfUsed", severity, group, fmt.Sprint("topic-", i), "Why."))
		}
		return alerts
	}
	withoutGroup := func(name string) map[string]any {
		return map[string]any{"labels": map[string]string{"alertname": name, "severity": "critical"}, "annotations": map[string]string{}}
	}
	for want, alerts := range map[string][]map[string]any{
		"the page about a":                  about("critical", "a", "a"),
		"the warning about a":               about("warning", "a"),
		"warnings about a, b":               about("warning", "a", "b", "a"),
		"warnings about a, b, c":            about("warning", "a", "b", "c"),
		"warnings about a, b, c and 2 more": about("warning", "a", "a", "b", "c", "d", "e", "d"),
		"info alerts about a, b":            about("info", "a", "b"),
		"alerts about a, b":                 append(about("warning", "a"), about("critical", "b")...),

		"KafkaRetentionPollStale":                             {withoutGroup("KafkaRetentionPollStale"), withoutGroup("KafkaRetentionPollStale")},
		"KafkaRetentionExporterDown, KafkaRetentionPollStale": {withoutGroup("KafkaRetentionExporterDown"), withoutGroup("KafkaRetentionPollStale")},
	} {
		if got := resolvedMessage(t, alerts...).Title; got != "resolved: "+want {
			t.Errorf("the title is %q, want %q", got, "resolved: "+want)
		}
	}
}

func TestAResolvedLossPointsToTheBackfillOnlyWithALink(t *testing.T) {
	t.Parallel()
	page := func(name string) map[string]any {
		return verdictAlert(name, "critical", "north", "orders", "Reset it.")
	}
	const title, link = "resolved: the page about north", "http://exporter/group?name=north"
	wantMessage(t, resolvedMessage(t, page("RecordsLost")), title, mayBeStopped+remainLost+"\n"+link)
	wantMessage(t, resolvedMessage(t, page("LossPredicted")), title, mayBeStopped+link)
	withoutLink := page("RecordsLost")
	withoutLink["annotations"] = map[string]string{"description": "Reset it."}
	wantMessage(t, resolvedMessage(t, withoutLink), title, mayBeStopped+"The deleted records remain lost.")
}

// After a job is renamed, a group has new alerts, and its old ones end at different evaluations. With its default intervals,
// Prometheus then repeats each end every two minutes. A minute lasts two seconds here.
func TestThePagerHearsOfTheEndsAfterARenamedJobOnlyAFewTimes(t *testing.T) {
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	t.Parallel()
	const minute = 2 * time.Second
	box := newMailbox(t)
	config, err := monitoring.AlertmanagerConfig("127.0.0.1:"+box.port(), float64(minute)/float64(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	am := startAlertmanagerWith(t, config)
	old := []map[string]any{verdictAlert("LossPredicted", "critical", "shop", "a", "Why."), verdictAlert("RecordsLost", "critical", "shop", "b", "Why.")}
	am.alerts = append(am.alerts, old[0], old[1], withLabels(verdictAlert("LossPredicted", "critical", "shop", "a", "Why."), map[string]string{"job": "new"}))
	am.postAll()
	box.await(t, "/page", "shop")
	end(old...)
	for i := range 10 {
		am.alerts = old[i%2:][:1]
		am.postAll()
		time.Sleep(minute)
	}
	// One message has the page, and up to three have the ends until one has both.
	if n := len(box.To("/page")); n < 2 || n > 4 {
		t.Errorf("the pager got %d notifications in 10 minutes, want 2 to 4", n)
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

func TestTheReasonsOfABrokenSetupShareOneMessage(t *testing.T) {
	t.Parallel()
	warning := func(reason, description string) map[string]any {
		return map[string]any{
			"labels":      map[string]string{"alertname": "KafkaRetentionSetupBroken", "severity": "warning", "kafka_cluster": "east", "reason": reason},
			"annotations": map[string]string{"summary": "It is broken.", "description": description, "runbook_url": "http://exporter/runbooks/SetupBroken"},
		}
	}
	wantMessage(t, chatAbout(t, warning("overrides_invalid", "Fix the file."), warning("topics_hidden", "Grant Describe.")),
		"It is broken. (cluster east) +1 more", "Fix the file.\n\nGrant Describe.\nRunbook: http://exporter/runbooks/SetupBroken")
}
