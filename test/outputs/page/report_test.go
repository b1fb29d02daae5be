package page

import (
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

// The subtests share one exporter and do not change it.
func TestATeamServesItself(t *testing.T) {
	t.Parallel()
	c := teams()
	c.name = "prod <eu>"
	c.topics["exports"] = topic{partitions: 1, perSecond: 1, recordSize: 500, settings: settings(day, -1, hour)}
	c.overrides += "- {topic: exports, owner: search}\n"
	s := serve(t, c, 40)
	for name, test := range map[string]func(*tab, *testServer){
		"a filter means the same everywhere": checkOneFilter,
		"each page names the cluster":        checkClusterName,
		"the report":                         checkReport,
		"a retention can be tried":           checkTrial,
		"an invalid retention":               checkInvalidTrial,
		"the totals of the topics":           checkTopicTotals,
		"since when a group lags":            checkBehindSince,
		"the card follows the search":        checkCardFollowsSearch,
		"the controls of the pages":          checkControls,
	} {
		t.Run(name, func(t *testing.T) { test(openTab(t), s) })
	}
	checkLooks(t, s, map[string]string{"report": "/report?owner=payments", "whatif": "/whatif?topic=payments&retention.ms=30d"})
}

func checkOneFilter(b *tab, s *testServer) {
	for params, want := range map[string][]string{
		"owner=search":             {"exports", "orders"},
		"owner=payments":           {"orders", "payments", "refunds"},
		"q=ORD":                    {"orders"},
		"group=fraud-report":       {"payments"},
		"owner=payments&q=archive": {"payments", "refunds"},
	} {
		b.open(s.url + "/topics?" + params)
		listed := map[string][]string{"the page": b.texts("#fits tbody th > a")}
		for _, need := range getJSON[answers.Plan](s, "plan?"+params).Topics {
			listed["plan"] = append(listed["plan"], need.Topic)
		}
		for _, fit := range getJSON[answers.OutagePlan](s, "plan?outage=3d&"+params).Topics {
			listed["plan --outage"] = append(listed["plan --outage"], fit.Topic)
			if fit.Topic == "orders" && len(fit.Readers) != 3 {
				b.t.Errorf("%s: orders is judged with the readers %q", params, fit.Readers)
			}
		}
		for _, source := range []string{"the page", "plan", "plan --outage"} {
			if got := slices.Sorted(slices.Values(listed[source])); !slices.Equal(got, want) {
				b.t.Errorf("%s: %s has %q, want %q", params, source, got, want)
			}
		}
	}
	if exit := getJSON[answers.OutagePlan](s, "plan?outage=3d&owner=paymnets").Exit; exit != answers.ExitUnsure {
		b.t.Errorf("a misspelt owner gives the exit code %d", exit)
	}
	if exit := getJSON[answers.OutagePlan](s, "plan?outage=1h&topic=shipments").Exit; exit != answers.ExitSafe {
		b.t.Errorf("the exit code %d counts other topics", exit)
	}
}

func checkClusterName(b *tab, s *testServer) {
	for _, path := range append([]string{"/", "/report", "/whatif"}, refreshingPages...) {
		b.open(s.url + path)
		b.wantTexts("header .cluster", "prod <eu>")
		if title := eval[string](b, "document.title"); !strings.Contains(title, "prod <eu>") {
			b.t.Errorf("%s has the title %q", path, title)
		}
	}
	for _, path := range []string{"/api/v1/report?format=markdown", "/api/v1/history?group=billing&format=markdown"} {
		if heading, _, _ := strings.Cut(getText(b.t, s.url+path), "\n"); !strings.Contains(heading, "`prod <eu>`") {
			b.t.Errorf("%s has the heading %q", path, heading)
		}
	}
	if strings.Contains(getText(b.t, s.url+"/metrics"), "prod <eu>") {
		b.t.Error("the name is in a label")
	}
}

func getText(t *testing.T, url string) string {
	t.Helper()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

func checkReport(b *tab, s *testServer) {
	b.open(s.url + "/?owner=payments")
	b.follow(`#endpoints a[href^="report"]`)
	b.wantTexts("#report h2", "Open alerts", "Incidents", "Groups", "Topics")
	b.wantTexts("#report-groups th > a", "billing", "archive", "fraud-report")
	if bottom := eval[float64](b, `document.querySelector("#report").getBoundingClientRect().bottom - innerHeight`); bottom > 0 {
		b.t.Errorf("the report ends %.0f below the first screen", bottom)
	}
	b.wantTexts("button.copy", "Copy as Markdown")
	b.copyBy(`document.querySelector("button.copy")`)
	if got, want := b.paste(), getText(b.t, s.url+"/api/v1/report?owner=payments&format=markdown"); got != want {
		b.t.Errorf("the button copies\n%s\nand the API has\n%s", got, want)
	}
	expectText(b, s.url+"/report?owner=search", "#report-topics", "exports\thas no known reader")
	b.try("exports", "2d")
	b.wantTexts(`#endpoints a[href="report?owner=search"]`, "Report")
	b.checkClean(s.url)
	expectText(b, s.url+"/report?owner=paymnets", "#report", "no group or topic matches")
	expectText(b, s.url+"/report?since=31d", "#report", "must be at most 30d")
}

// try fills in retention.ms, and submits the form.
func (b *tab) try(topic, age string) {
	b.t.Helper()
	b.do(chromedp.SetValue(chromedp.CSS("#trial-topic"), topic), chromedp.SetValue(chromedp.CSS("#age"), age))
	b.follow("#trial button")
}

func checkTrial(b *tab, s *testServer) {
	b.size(phoneWidth, phoneHeight)
	b.script(false)
	b.open(s.url + "/topics?topic=payments")
	b.follow(`#fits a[href^="whatif"]`)
	b.try("payments", "30d")
	// Three partitions get 31 records of 900 bytes each second.
	expectText(b, eval[string](b, "location.href"), "#answer", "No group would lose records by the change", "Disk space now, read ", "At the present limits", "After the change", "202 GiB",
		"Outage that its readers survive: 1d now, and 6d 23h after the change.", "Their committed offsets then expire", "--add-config 'retention.ms=2592000000'")
	if refresh := eval[string](b, `document.body.dataset.refresh ?? ""`); refresh != "" && refresh != "0" {
		b.t.Errorf("the page refreshes itself every %s seconds", refresh)
	}
	b.try("orders", "1h")
	if answer := b.text("#answer"); !strings.Contains(answer, "would lose records on 1 topic") || strings.Contains(answer, "kafka-configs.sh") {
		b.t.Errorf("a change that loses records has the answer:\n%s", answer)
	}
}

func checkInvalidTrial(b *tab, s *testServer) {
	expectText(b, s.url+"/whatif?topic=orders&retention.ms=soon", "[role=alert]", `"soon"`)
	expectText(b, s.url+"/whatif?retention.ms=1d", "[role=alert]", "the topic is missing")
	const markup = `"><img src=x>`
	expectText(b, s.url+"/whatif?retention.ms=1d&topic="+url.QueryEscape(markup), "#answer", "Cannot tell", markup)
	if typed := eval[string](b, `document.querySelector("#trial-topic").value`); typed != markup || len(b.texts("main img, .command")) > 0 {
		b.t.Errorf("the field has %q, and the page:\n%s", typed, b.text("main"))
	}
}

func checkTopicTotals(b *tab, s *testServer) {
	plan := getJSON[answers.OutagePlan](s, "plan?outage=3d")
	expectText(b, s.url+"/topics", "main", plan.Totals(), "7 topics: 6 too short")
}

func checkBehindSince(b *tab, s *testServer) {
	// The exporter began at 08:53 UTC, when the group was 22 hours and 20 minutes behind.
	expectText(b, s.url+"/group?name=search-index", ".since", "It has lagged since about 2025-10-08 10:4")
	expectText(b, s.url+"/report?group=search-index", "#report-groups", "has lagged since 2025-10-08 10:4")
	b.open(s.url + "/group?name=fraud-report")
	b.wantTexts(".since")
}

func checkCardFollowsSearch(b *tab, s *testServer) {
	if card := expectText(b, s.url+"/?q=fraud", "#next", "in this search"); strings.Contains(card, "billing") {
		b.t.Errorf("the card is about another group:\n%s", card)
	}
	b.wantTexts("#hidden-critical", "The search hides 2 critical groups.")
	b.follow("#hidden-critical a")
	b.wantTexts("#rows tbody th.c-group", "billing", "search-index")
}

func checkControls(b *tab, s *testServer) {
	b.open(s.url + "/?cause=lagging")
	if groups := b.texts("#rows tbody th.c-group"); !slices.Contains(groups, connector) {
		b.t.Errorf("the cause that the page shows as lagging lists %q", groups)
	}

	b.open(s.url + "/topics?owner=search")
	b.do(chromedp.SetValue(chromedp.CSS("#outage"), "1h"))
	if _, err := chromedp.RunResponse(b.ctx, chromedp.SendKeys(chromedp.CSS("#outage"), kb.Enter)); err != nil {
		b.t.Fatal(err)
	}
	b.wantTexts(`#endpoints a[href="api/v1/plan?outage=1h&owner=search"]`, "JSON")
	b.run("history.back()")
	b.await(`location.search === "?owner=search" && document.querySelector("#outage")?.value === "3d"`)

	b.open(s.url + "/group?name=billing")
	if height := eval[float64](b, `document.querySelector("button.copy").offsetHeight`); height < 24 {
		b.t.Errorf("Copy is %.0f px high", height)
	}
}

func TestNamesStayTextInTheReport(t *testing.T) {
	t.Parallel()
	c := unusualNames()
	c.groups["`a`\n# @here [x](y)"] = []consumer{{topic: "orders", behind: hour, speed: 1, state: "Stable"}}
	b, s := openTab(t), serve(t, c, 10)
	expectText(b, s.url+"/report", "#report-groups", "<img src=x onerror=alert(1)>\tis 20h", "`a`\\n# @here [x](y)\tis 1h")
	b.wantTexts("main img")
	b.checkClean(s.url)
	markdown := getText(t, s.url+"/api/v1/report?format=markdown")
	for _, want := range []string{"\n- `<img src=x onerror=alert(1)>` is 20h", "\n- `` `a`\\n# @here [x](y) `` is 1h"} {
		if !strings.Contains(markdown, want) {
			t.Errorf("the Markdown lacks %q:\n%s", want, markdown)
		}
	}
}

func TestRowsThatLookAlikeKeepTheirPlaces(t *testing.T) {
	t.Parallel()
	c := shop()
	want := []string{"a", "b", "c", "d"}
	for i, name := range want {
		behind := 12*hour + 10*minute + []model.Millis{2000, 0, 3000, 1000}[i]
		c.groups[name] = []consumer{{topic: "orders", behind: behind, speed: 0.5, state: "Stable"}}
	}
	b, s := openTab(t), serve(t, c, 20)
	for range 3 {
		b.open(s.url + "/")
		if got := b.texts("#rows tbody th.c-group")[:len(want)]; !slices.Equal(got, want) {
			t.Errorf("the list begins with %q", got)
		}
		if used := b.text(cellOf("archive", "used")); used != "0%" {
			t.Errorf("a group that keeps up uses %q of the retention", used)
		}
		s.poll(1)
	}
}

func TestThePageShowsWhatProtectDoesNotCover(t *testing.T) {
	t.Parallel()
	c := shopWith(stopped(hour), "orders")
	c.policy = `
state_topic: _retention_protect
rules:
  - {topic: orders, group: billing, max_retention_ms: 7d, max_duration: 3d}
  - {topic: ordres, group: archive, max_retention_ms: 7d, max_duration: 3d}
  - {topic: payments, group: fraud, max_retention_ms: 7d, max_duration: 3d}
`
	b, s := openTab(t), serve(t, c, 4)
	b.open(s.url + "/")
	b.wantTexts("#protection .gap strong", "rule 2", "rule 2, group archive", "rule 2, topic ordres", "rule 3", "rule 3, group fraud", "rule 3, topic payments")
}

func TestAWarningComesBeforeItsAlternative(t *testing.T) {
	t.Parallel()
	c := shop()
	compacted := settings(day, -1, hour)
	compacted.Policy = model.PolicyCompact
	c.topics["users"] = topic{partitions: 1, perSecond: 1, recordSize: 100, settings: compacted}
	b, s := openTab(t), serve(t, c, 4)
	b.open(s.url + "/?topic=users")
	b.run(`for (const details of document.querySelectorAll("details")) details.open = true`)
	var kinds []string
	for _, text := range b.texts(`#findings li[data-key="users"] :is(.command, .caution, p.dim)`) {
		kinds = append(kinds, strings.Fields(text)[0])
	}
	if got, want := strings.Join(kinds, " "), "kafka-configs.sh or Note: kafka-configs.sh kubectl or Note: kubectl"; got != want {
		t.Errorf("the finding has %q, want %q", got, want)
	}
}

func TestTheServedManualShowsWholeCommandsAndNoCaptions(t *testing.T) {
	t.Parallel()
	b, s := openPhone(t), serve(t, shop(), 2)
	const scrollingJS = `[...document.querySelectorAll("table, .language-sh, .language-console")].filter((e) => e.scrollWidth > e.clientWidth + 1).map((e) => e.textContent.slice(0, 60))`
	for _, path := range manualPages(t) {
		b.open(s.url + path)
		if got := eval[[]string](b, scrollingJS); len(got) > 0 {
			t.Errorf("%s: these scroll sideways: %q", path, got)
		}
	}
	expectText(b, s.url+"/docs/guide/groups.md", "main", "Alertmanager example (alerts/alertmanager.example.yml in the source)")
}
