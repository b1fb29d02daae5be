package page

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/docs"
	"kafka-retention-exporter/model"
)

// largeTeam gives the owner payments 30 groups, of which seven have lost records and two are behind. The owner search has
// three groups, and the owner web only a topic.
func largeTeam() *cluster {
	c := shop()
	c.topics["clicks"] = topic{partitions: 1, perSecond: 1, recordSize: 500, settings: settings(day, -1, hour)}
	for i := range 30 {
		reader := consumer{topic: []string{"orders", "payments", "refunds"}[i%3], behind: 2000, speed: 1, state: "Stable"}
		switch {
		case i < 7:
			reader.behind, reader.speed = 24*hour+30*minute, 0.1
		case i == 7:
			reader.behind, reader.speed = 5*hour, 0.5
		case i == 8:
			reader.behind, reader.speed = 2*hour, 1.5
		}
		c.groups[fmt.Sprintf("pay-%s-%02d", reader.topic, i)] = []consumer{reader}
	}
	c.overrides = "overrides: [{topic: clicks, owner: web}, {group: 'pay-.*', owner: payments}, {group: '.*', owner: search}]"
	return c
}

var pagesOfTheTeam = map[string]string{
	"list": "/?owner=payments", "report": "/report?owner=payments", "topics": "/topics?owner=payments&q=orders",
	"whatif": "/whatif?owner=payments&topic=orders&retention.ms=1h", "group": "/group?name=pay-orders-00&owner=payments",
	"pair": "/pair?group=pay-orders-00&topic=orders&partition=0&owner=payments",
}

// The subtests share one exporter and do not change it.
func TestALargeTeam(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, largeTeam(), 40)
	for name, test := range map[string]func(*tab, *testServer){
		"the report has all rows":  checkWholeReport,
		"links keep the owner":     checkLinksKeepOwner,
		"topics shows its filter":  checkTopicsFilter,
		"the answer of the form":   checkAnswerOfForm,
		"the pages fit on a phone": checkTeamOnPhone,
		"the list of runbooks":     checkListOfRunbooks,
		"the manual's flags":       checkFlagsStayWhole,
	} {
		t.Run(name, func(sub *testing.T) {
			b.t = sub
			defer func() { b.t = t }()
			b.size(1280, 800)
			test(b, s)
		})
	}
	b.checkClean(s.url)
}

func checkWholeReport(b *tab, s *testServer) {
	page := expectText(b, s.url+"/report?owner=payments", "#report", "and falling further behind", "survives no outage", "survives an outage of 1 day")
	for id, want := range map[string]int{"alerts": 7, "incidents": 7, "groups": 30} {
		if got := len(b.texts("#report-" + id + " tbody tr")); got != want {
			b.t.Errorf("%d rows of %s, want %d", got, id, want)
		}
	}
	markdown := getText(b.t, s.url+"/api/v1/report?owner=payments&format=markdown")
	if lines := strings.Count(markdown, "\n- `pay-"); lines != 44 {
		b.t.Errorf("the Markdown has %d lines about groups:\n%s", lines, markdown)
	}
	if code := regexp.MustCompile(`RecordsLost|LossPredicted|HalfUsed|the cause|JSON`).FindString(page + markdown); code != "" {
		b.t.Errorf("the report says %q", code)
	}
}

func checkLinksKeepOwner(b *tab, s *testServer) {
	const strayJS = `[...document.querySelectorAll("a:not(.chip, #all a, #clear)")]
		.filter((a) => /retention\/(|report|topics|whatif|group|pair)$/.test(a.pathname) && new URLSearchParams(a.search).get("owner") !== "payments")
		.map((a) => a.outerHTML)`
	for _, path := range pagesOfTheTeam {
		b.open(s.url + path)
		if stray := eval[[]string](b, strayJS); len(stray) > 0 {
			b.t.Errorf("%s has links without the owner: %q", path, stray)
		}
	}
}

func checkTopicsFilter(b *tab, s *testServer) {
	b.open(s.url + "/topics?owner=payments&q=orders&outage=1h")
	b.wantTexts("form .chip", "search orders")
	b.wantTexts("#owner option", "any", "payments", "search", "web")
	b.follow("#clear")
	b.wantTexts("form .chip, h1", "The retention that each topic of the owner payments needs")
	if topics := b.texts("#fits tbody th > a"); len(topics) != 3 || eval[string](b, `document.querySelector("#outage").value`) != "1h" {
		b.t.Errorf("the cleared page has the topics %q, or another outage", topics)
	}
	b.follow("#clear")
	if topics := b.texts("#fits tbody th > a"); !slices.Contains(topics, "clicks") {
		b.t.Errorf("all owners have the topics %q", topics)
	}
}

func checkAnswerOfForm(b *tab, s *testServer) {
	expectText(b, s.url+"/whatif", "#needs", "Choose a topic, and enter a new retention.ms")
	expectText(b, s.url+"/whatif?topic=orders&retention.ms=", "#needs", "Enter a new retention.ms")
	// Three partitions get 40 records of 900 bytes each second.
	expectText(b, s.url+"/whatif?topic=orders&retention.ms=-1", "#disk", "Disk space now, read ", "grows without limit, by 8.69 GiB a day")
	expectText(b, s.url+pagesOfTheTeam["whatif"], "#answer", "add --accept-loss", "are for the command whatif, and not for this form")
	b.wantTexts("#answer pre")
	if groups := b.texts("#answer tbody th"); !slices.Contains(groups, "pay-orders-00") {
		b.t.Errorf("the table of losses has %q", groups)
	}
}

func checkTeamOnPhone(b *tab, s *testServer) {
	const faultsJS = `[
		...[...document.querySelectorAll("header a, button.copy")].filter((e) => 0 < e.offsetHeight && e.offsetHeight < 30).map((e) => "low: " + e.outerHTML),
		...[...document.querySelectorAll("html, #report .wide, #answer .wide")].filter((e) => e.scrollWidth > e.clientWidth).map((e) => "wide: " + e.tagName),
		...[...document.querySelectorAll("main :is(p, th, dd) > a + a")].filter((a) => a.previousSibling.matches?.("a") || !a.previousSibling.textContent.trim()).map((a) => "no gap: " + a.outerHTML),
		...(document.body.innerText.match(/\blost\s+lost\b/) ?? []),
	]`
	for name, path := range pagesOfTheTeam {
		b.size(1280, 1500)
		b.open(s.url + path)
		b.save("team-"+name+"-desktop", false)
		b.size(phoneWidth, 1700)
		b.save("team-"+name+"-phone", false)
		if faults := eval[[]string](b, faultsJS); len(faults) > 0 {
			b.t.Errorf("%s: %q", path, faults)
		}
	}
}

func checkListOfRunbooks(b *tab, s *testServer) {
	if text := expectText(b, s.url+"/runbooks/", "main", "KafkaRetentionRecordsLost", "Set these variables"); strings.Contains(text, "README") {
		b.t.Errorf("the list has:\n%s", text)
	}
}

func checkFlagsStayWhole(b *tab, s *testServer) {
	// It returns each flag name that lies on two lines, and each kubectl command that scrolls.
	const brokenJS = `[...document.querySelectorAll("main code")].flatMap((code) => {
		const broken = code.textContent.startsWith("kubectl") && code.scrollWidth > code.clientWidth + 1 ? [code.textContent] : [];
		const texts = document.createTreeWalker(code, NodeFilter.SHOW_TEXT);
		while (texts.nextNode()) {
			for (const flag of texts.currentNode.data.matchAll(/(?<=^|\s)--[a-z.-]+/g)) {
				const range = new Range();
				range.setStart(texts.currentNode, flag.index);
				range.setEnd(texts.currentNode, flag.index + flag[0].length);
				if (range.getClientRects().length > 1) broken.push(flag[0]);
			}
		}
		return broken;
	})`
	b.size(phoneWidth, phoneHeight)
	for _, path := range []string{"/docs/guide/team", "/docs/guide/first-day", "/docs/guide/on-call", "/docs/reference/commands", "/runbooks/KafkaRetentionLossPredicted"} {
		b.open(s.url + path)
		if broken := eval[[]string](b, brokenJS); len(broken) > 0 {
			b.t.Errorf("%s breaks %q", path, broken)
		}
	}
}

func TestTheReportHasPages(t *testing.T) {
	t.Parallel()
	c := shop()
	for i := range 130 {
		c.groups[fmt.Sprintf("pay-%03d", i)] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	}
	c.overrides = "overrides: [{group: 'pay-.*', owner: payments}]"
	b, s := openTab(t), serve(t, c, 3)
	b.open(s.url + "/report?owner=payments&since=2d")
	groups := b.texts("#report-groups tbody th")
	b.follow("#report-groups a[rel=next]")
	b.wantTexts("#report-groups h2", "Groups 101 to 130 of 130 rows")
	groups = append(groups, b.texts("#report-groups tbody th")...)
	if slices.Sort(groups); len(slices.Compact(groups)) != 130 || eval[string](b, `document.querySelector("#since").value`) != "2d" {
		t.Errorf("the pages have the groups %q, or another period", groups)
	}
}

func TestWithoutAForecastFollowsTheFilter(t *testing.T) {
	t.Parallel()
	c := threePairs()
	c.groups["fraud-report"][0].speed = 0.5
	b, s := openTab(t), serve(t, c, 1)
	const groups = `[aria-labelledby="unknown-title"] a`
	for owner, want := range map[string]string{"search": "search-index", "payments": "fraud-report"} {
		b.open(s.url + "/?q=" + want + "&owner=" + owner)
		b.wantTexts(groups, want)
	}
	b.open(s.url + "/?owner=nobody")
	b.wantTexts(groups)
}

func TestTheHeaderIsNotGreenWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, shop(), 2)
	b.open(s.url + "/")
	b.wantTexts("header .good", "The cluster is reachable.")
	s.isBusy.Store(true)
	b.await(`document.querySelector("header .good") === null`)
	b.wantTexts("#status .bad", "The exporter is busy.")
	s.isBusy.Store(false)
	b.await(`document.querySelector("header .good") !== null && document.querySelector("#status .bad") === null`)
}

func TestTheGuidePostsAReportWithLongNames(t *testing.T) {
	t.Parallel()
	c := shop()
	for i := range 3 {
		c.groups[fmt.Sprint("<!here>", strings.Repeat("x", 32_000), i)] = []consumer{{topic: "orders", behind: model.Millis(i) * hour, speed: 1, state: "Stable"}}
	}
	c.overrides = "overrides: [{group: '.*', owner: payments}]"
	s, posted := serve(t, c, 3), make(chan []byte, 1)
	slack := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body)
		posted <- body
	}))
	defer slack.Close()
	guide, err := fs.ReadFile(docs.Files, "guide/team.md")
	if err != nil {
		t.Fatal(err)
	}
	recipe := regexp.MustCompile(`(?m)^0 9 \* \* 1 (.*)http://localhost:10059(.*)https://slack.example.com/YOUR-HOOK$`).FindStringSubmatch(string(guide))
	if recipe == nil {
		t.Fatal("the guide has no recipe with these addresses")
	}
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", recipe[1]+s.url+recipe[2]+slack.URL).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var message struct{ Text string }
	if err := json.Unmarshal(<-posted, &message); err != nil || strings.Count(message.Text, "- `&lt;!here>xxx") < 3 || len(message.Text) >= 30_000 {
		t.Errorf("the message has the error %v and the text:\n%.3000s", err, message.Text)
	}
}
