package alerts_test

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/monitoring"
)

// shopPage returns a page about a topic of the group shop, whose text is "Steps for" and the topic.
func shopPage(name, topic, title string) map[string]any {
	alert := verdictAlert(name, "critical", "shop", topic, "Steps for "+topic+".")
	alert["annotations"].(map[string]string)["title"] = "shop " + title
	return alert
}

func skipPage(topic, title string) map[string]any {
	return withLabels(shopPage("RecordsLost", topic, title), map[string]string{"reason": "skipped"})
}

// pageAbout returns the message that a real Alertmanager sends to the pager for some pages.
func pageAbout(t *testing.T, pages ...map[string]any) monitoring.Message {
	t.Helper()
	requireTool(t, "prometheus-alertmanager", "prometheus-alertmanager")
	box := newMailbox(t)
	am := startAlertmanager(t, box.port())
	am.alerts = pages
	am.postAll()
	return decodeNotification(t, box.await(t, "/page", ""))
}

func TestASkipThatCanBeUndoneComesFirstAndThenTheEarliestDeadline(t *testing.T) {
	t.Parallel()
	pages := []map[string]any{
		shopPage("RecordsLost", "a", "has lost records of a"),
		skipPage("b", "has lost records of b, and will lose more in 2h"),
		shopPage("LossPredicted", "c", "will lose records of c in 1h 5m"),
		shopPage("LossPredicted", "d", "will lose records of d in 9m"),
	}
	const rest = `- shop will lose records of c in 1h 5m
- shop has lost records of b, and will lose more in 2h
- shop has lost records of a
http://exporter/group?name=shop
Runbook: http://exporter/runbooks/`
	wantMessage(t, pageAbout(t, pages...), "shop will lose records of d in 9m +3 more", "Steps for d.\n\n"+rest+"LossPredicted")

	const skip = "may have skipped records of e, and retention deletes them in 3d"
	wantMessage(t, pageAbout(t, append(pages, skipPage("e", skip))...), "shop "+skip+" +4 more",
		"Steps for e.\n\n- shop will lose records of d in 9m\n"+rest+"RecordsLost")
}

func TestSkipsAreNotHiddenByTopicsThatAreCured(t *testing.T) {
	t.Parallel()
	var pages []map[string]any
	for i := range 7 {
		pages = append(pages, verdictAlert("RecordsLost", "critical", "shop", fmt.Sprint("cured-", i), noLongerReported))
	}
	title := func(i int) string {
		minutes := 97 - i
		return fmt.Sprintf("may have skipped records of t%02d, and retention deletes them in %dh %dm", i, 1+minutes/60, minutes%60)
	}
	for i := range 96 {
		pages = append(pages, skipPage(fmt.Sprintf("t%02d", i), title(i)))
	}
	var want strings.Builder
	want.WriteString("Steps for t95.\n\n")
	for i := 94; i > 74; i-- {
		want.WriteString("- shop " + title(i) + "\n")
	}
	want.WriteString("Alerts not shown: 75.\nhttp://exporter/group?name=shop\nRunbook: http://exporter/runbooks/RecordsLost")
	wantMessage(t, pageAbout(t, pages...), "shop "+title(95)+" +95 more", want.String())
}

func TestAPageThatHasEndedHasNoSteps(t *testing.T) {
	t.Parallel()
	wantMessage(t, pageAbout(t, verdictAlert("LossPredicted", "critical", "shop", "a", noLongerReported)), "ending: the page about shop",
		"The exporter has stopped reporting this. It will resolve within five minutes unless it returns.\n"+mayBeStopped+"http://exporter/group?name=shop")
}
