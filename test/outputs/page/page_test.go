package page

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// pair is an entry of /api/v1/forecasts.
type pair struct {
	Group     string `json:"consumergroup"`
	Topic     string `json:"topic"`
	Partition int    `json:"partition"`
	State     string `json:"state"`
}

func getJSON[T any](s *testServer, route string) (body T) {
	s.t.Helper()
	resp, err := http.Get(s.url + "/api/v1/" + route)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&body); err != nil {
		s.t.Fatal(err)
	}
	return body
}

func (s *testServer) pairs() []pair { return getJSON[struct{ Pairs []pair }](s, "forecasts").Pairs }

// mostUrgent returns the first verdict of check.
func (s *testServer) mostUrgent() answers.Verdict {
	s.t.Helper()
	verdicts := getJSON[answers.Check](s, "check").Verdicts
	if len(verdicts) == 0 || verdicts[0].Command == "" {
		s.t.Fatalf("no verdict with a command: %+v", verdicts)
	}
	return verdicts[0]
}

// visibleTextJS returns the text that is visible without scrolling.
const visibleTextJS = `(() => {
	const out = [];
	const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
	while (walk.nextNode()) {
		const range = document.createRange();
		range.selectNodeContents(walk.currentNode);
		const box = range.getBoundingClientRect();
		if (box.width > 1 && box.height > 1 && box.top >= 0 && box.left >= 0 && box.bottom <= innerHeight && box.right <= innerWidth)
			out.push(walk.currentNode.data.trim());
	}
	return out.filter(Boolean).join(" ");
})()`

// The subtests share one exporter and do not change it.
func TestTenThousandPairs(t *testing.T) {
	t.Parallel()
	s := serve(t, manyPairs(), 96) // long enough to classify stopped groups with little lag
	for name, test := range map[string]func(*testing.T, *testServer){
		"the first screen shows the most urgent verdict": checkFirstScreen,
		"filtering while typing":                         checkFiltering,
		"works without JavaScript":                       checkWithoutScript,
		"pages stay small":                               checkPageSize,
		"accessible names":                               func(t *testing.T, s *testServer) { checkAccessibleNames(t, s, samplePages(t, s)) },
		"contrast":                                       func(t *testing.T, s *testServer) { checkContrast(t, s, samplePages(t, s)) },
		"pictures":                                       func(t *testing.T, s *testServer) { takeScreenshots(t, "list-10000", s.url+"/", false) },
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
}

func TestThreePairs(t *testing.T) {
	t.Parallel()
	s := serve(t, threePairs(), 40)
	for name, test := range map[string]func(*testing.T, *testServer){
		"the first screen shows the most urgent verdict": checkFirstScreen,
		"charts agree with the forecast":                 checkCharts,
		"light and dark differ":                          checkColourSchemes,
		"the keyboard reaches everything":                checkKeyboard,
		"pictures of a pair": func(t *testing.T, s *testServer) {
			takeScreenshots(t, "pair", s.url+"/pair?group=search-index&topic=orders&partition=0", true)
		},
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
}

func checkFirstScreen(t *testing.T, s *testServer) {
	b := openTab(t)
	next := s.mostUrgent()
	b.open(s.url + "/")
	screen := eval[string](b, visibleTextJS)
	words := wording.TimeUntil(verdict.Risk(next.Risk), model.Known(model.Instant(next.TimeLeft.Or(0)*1000)), false, 0)
	wanted := []string{"Most urgent", next.Severity, next.Group, next.Topic, words, next.Why, next.What}
	if len(next.Steps) == 0 {
		wanted = append(wanted, next.Advice, next.Command)
	}
	for _, step := range next.Steps {
		wanted = append(wanted, step.Command)
		for note := range strings.SplitSeq(onStatusPage.Replace(step.Note), "Afterwards: ") {
			wanted = append(wanted, strings.TrimSpace(note))
		}
	}
	for _, want := range wanted {
		if !strings.Contains(screen, want) {
			t.Errorf("the first screen lacks %q; it has:\n%s", want, screen)
		}
	}
	b.checkClean(s.url)
}

// onStatusPage has the words with which the page refers to itself.
var onStatusPage = strings.NewReplacer(
	", which its status page lists", " in the list of recent losses",
	"its status page", "the group's page",
)

const rowCountJS = `document.querySelectorAll(".pairs tbody tr").length`

func checkFiltering(t *testing.T, s *testServer) {
	b := openTab(t)
	b.open(s.url + "/")
	b.do(chromedp.KeyEvent("/"), chromedp.KeyEvent("writ fraud"))
	b.await(`document.querySelector("#count").innerText === "1 group, 10 topics"`)
	if at := eval[string](b, "location.search"); at != "?q=writ+fraud" {
		t.Errorf("the address ends in %q", at)
	}
	b.do(chromedp.SetValue(chromedp.CSS("#cause"), "stalled"))
	eval[bool](b, `document.querySelector("#cause").dispatchEvent(new Event("input", {bubbles: true}))`)
	b.await(`document.querySelector("#count").innerText === "1 group, 1 topic"`)
	if got := eval[[]string](b, `[...new Set([...document.querySelectorAll(".pairs tbody th a")].map((a) => a.firstChild.data))]`); len(got) != 1 || got[0] != "fraud-writer" {
		t.Errorf("groups in the rows: %v", got)
	}
	b.open(eval[string](b, "location.href")) // the URL alone must restore the filter
	if got := b.text("#count"); got != "1 group, 1 topic" {
		t.Errorf("after reload: %s", got)
	}
	b.follow("#all a")
	b.await(`document.querySelector("#count").innerText === "100 groups, 10 topics"`)
	b.follow(".tile.level-critical")
	b.await(rowCountJS + ` === document.querySelectorAll(".pairs tr.level-critical").length`)
	b.follow(".chip")
	b.await(rowCountJS + " === 100")
	b.checkClean(s.url)
}

func checkWithoutScript(t *testing.T, s *testServer) {
	b := openTab(t)
	b.script(false)
	b.open(s.url + "/")
	b.do(chromedp.SendKeys(chromedp.CSS("#q"), "ments"))
	b.follow("#filter button")
	if got := b.text("#count"); got != "100 groups, 2 topics" {
		t.Errorf("filtered: %s", got)
	}
	b.follow("#list-by-topic")
	b.follow(".c-topic .toggle")
	b.follow(".c-partitions .toggle")
	b.follow(".partition a")
	if got := b.text("h1"); !strings.Contains(got, "ments, partition") {
		t.Errorf("the pair's page is headed %q", got)
	}
	b.checkClean(s.url)
}

func TestRefreshInPlace(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, threePairs(), 12)
	b.open(s.url + "/")
	eval[bool](b, `window.stayed = true`)
	b.do(chromedp.Focus(chromedp.CSS(".pairs tbody:nth-of-type(2) th a")))
	before, focused := b.text("#status time"), eval[string](b, "document.activeElement.href")
	s.poll(2)
	b.await(fmt.Sprintf(`document.querySelector("#status time").innerText !== %q`, before))
	if !eval[bool](b, "window.stayed === true") {
		t.Error("the page was reloaded")
	}
	if got := eval[string](b, "document.activeElement.href || ''"); got != focused {
		t.Errorf("the focus went from %s to %q", focused, got)
	}
	b.open(s.url + "/pair?group=search-index&topic=orders&partition=0")
	b.do(chromedp.Click(chromedp.CSS("#segments summary")))
	before = b.text("#status time")
	s.poll(2)
	b.await(fmt.Sprintf(`document.querySelector("#status time").innerText !== %q`, before))
	if !eval[bool](b, `document.querySelector("#segments").open`) {
		t.Error("the refresh closed the segment table")
	}
	b.checkClean(s.url)
}

func TestConnectionWarning(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, threePairs(), 12)
	b.open(s.url + "/")
	if got := b.text("#connection"); got != "" {
		t.Errorf("warning while the exporter is up: %q", got)
	}
	s.isBusy.Store(true)
	b.await(`document.querySelector("#connection").innerText.startsWith("The exporter is busy.")`)
	s.server.Close()
	b.await(`document.querySelector("#connection").innerText.startsWith("The exporter is not responding.")`)
	if got := eval[int](b, rowCountJS); got != 3 {
		t.Errorf("%d rows are left", got)
	}
}

// checkPageSize limits the page's bytes and DOM elements. Timings are only logged.
func checkPageSize(t *testing.T, s *testServer) {
	b := openTab(t)
	if n := len(s.pairs()); n != 10_000 {
		t.Fatalf("%d pairs", n)
	}
	b.open(s.url + "/")
	if n := eval[int](b, `document.getElementsByTagName("*").length`); n > 4000 {
		t.Errorf("%d elements", n)
	}
	bytes := eval[int](b, `performance.getEntriesByType("navigation")[0].decodedBodySize`)
	if bytes > 250_000 {
		t.Errorf("%d bytes", bytes)
	}
	started := time.Now()
	b.do(chromedp.KeyEvent("/"), chromedp.KeyEvent("price"))
	b.await(`document.querySelector("#count").innerText === "100 groups, 1 topic"`)
	t.Logf("%d bytes, loaded in %.0f ms; filtered within %v of the first key", bytes,
		eval[float64](b, `performance.getEntriesByType("navigation")[0].duration`), time.Since(started).Round(time.Millisecond))
	b.checkClean(s.url)
}

func TestUnusualNames(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, unusualNames(), 12)
	for _, width := range []int64{1280, 400} {
		b.size(width, 800)
		b.open(s.url + "/")
		if over := eval[int](b, "document.documentElement.scrollWidth - innerWidth"); over > 0 {
			t.Errorf("at %d the list is %d too wide", width, over)
		}
		for _, link := range eval[[]string](b, `[...document.querySelectorAll("tbody .c-group a")].map((a) => a.href)`) {
			b.open(link)
			if over := eval[int](b, "document.documentElement.scrollWidth - innerWidth"); over > 0 {
				t.Errorf("at %d %s is %d too wide", width, link, over)
			}
			if !eval[bool](b, `document.querySelector("h1").innerText.startsWith("Group ") && document.querySelector("#topics") !== null && document.querySelectorAll("main img").length === 0`) {
				t.Errorf("%s is not a valid group page", link)
			}
		}
	}
	b.checkClean(s.url)
}
