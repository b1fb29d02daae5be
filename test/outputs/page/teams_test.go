package page

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"kafka-retention-exporter/query/answers"
)

const phoneWidth, phoneHeight = 390, 844

// The subtests share one exporter and do not change it.
func TestTeams(t *testing.T) {
	t.Parallel()
	s := serve(t, teams(), 40)
	for name, test := range map[string]func(*tab, *testServer){
		"pictures":                        takeTeamPictures,
		"a team sees its own groups":      checkOwnerFilter,
		"the API filters by owner":        checkOwnersInAPI,
		"the loss comes first":            checkLossFirst,
		"words":                           checkWords,
		"rows on a phone":                 checkPhoneRows,
		"commands break between words":    checkCommandsWrap,
		"commands scroll without scripts": checkCommandsScroll,
	} {
		t.Run(name, func(t *testing.T) {
			b := openTab(t)
			test(b, s)
			b.checkClean(s.url)
		})
	}
}

func takeTeamPictures(b *tab, s *testServer) {
	for name, path := range map[string]string{"teams": "/", "teams-group": "/group?name=billing", "teams-open": "/?group=archive"} {
		b.size(1280, 800)
		b.open(s.url + path)
		b.save(name, true)
		b.size(phoneWidth, phoneHeight)
		b.save(name+"-phone", true)
	}
}

// texts returns the text of each element that matches, with single spaces.
func (b *tab) texts(selector string) []string {
	b.t.Helper()
	return eval[[]string](b, fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => e.innerText.replace(/\s+/g, " ").trim())`, selector))
}

// wantTexts checks the texts of all elements that match.
func (b *tab) wantTexts(selector string, want ...string) {
	b.t.Helper()
	if got := b.texts(selector); !slices.Equal(got, want) {
		b.t.Errorf("%s: %q, want %q", selector, got, want)
	}
}

// cellOf returns a selector for a cell in the row of a group.
func cellOf(group, column string) string {
	return fmt.Sprintf(`tr:has(.c-group a:is([href="./group?name=%[1]s"], [href^="./group?name=%[1]s&"])) .c-%[2]s`, group, column)
}

func checkOwnerFilter(b *tab, s *testServer) {
	const groups = "#rows tbody th.c-group"
	b.open(s.url + "/")
	b.wantTexts("#owner option", "any", "data-platform", "payments", "search")
	for group, want := range map[string]string{"billing": "payments", "fraud-report": "payments", "archive": "data-platform, payments", "adhoc-export": ""} {
		b.wantTexts(cellOf(group, "owner"), want)
	}

	b.do(chromedp.SetValue(chromedp.CSS("#owner"), "search"))
	eval[bool](b, `document.querySelector("#owner").dispatchEvent(new Event("input", {bubbles: true}))`)
	b.await(`location.search === "?owner=search" && document.querySelector("#count").innerText === "1 group, 1 topic"`)
	b.wantTexts(groups, "search-index")
	if top := b.text("#next"); !strings.Contains(top, "search-index") || strings.Contains(top, "billing") {
		b.t.Errorf("the top of the page is not about the team's own group:\n%s", top)
	}

	b.script(false)
	b.open(s.url + "/")
	b.follow(cellOf("fraud-report", "owner") + " a")
	b.follow("#list-by-group")
	b.wantTexts(groups, "archive", "billing", "fraud-report")
	b.wantTexts(cellOf("archive", "topic"), "payments and 1 more") // the two topics that the team owns
	b.wantTexts("#owner option:checked", "payments")

	b.open(s.url + "/?owner=paymnets")
	b.wantTexts("#next .left, #owner option:checked, #count", "No group in use", "paymnets", "No groups match.")
}

func checkOwnersInAPI(b *tab, s *testServer) {
	for route, want := range map[string]string{
		"forecasts?owner=payments":                   "archive/payments=payments archive/refunds=payments billing/orders=payments fraud-report/payments=payments",
		"forecasts?owner=payments&severity=critical": "billing/orders=payments",
		"forecasts?owner=&group=adhoc-export":        "adhoc-export/shipments=",
		"forecasts?owner=pay":                        "",
		"check?owner=search":                         "search-index/orders=search",
		"check?owner=search&owner=payments":          "billing/orders=payments search-index/orders=search",
	} {
		var got []string
		for _, v := range getJSON[struct{ Verdicts []answers.Verdict }](s, route).Verdicts {
			got = append(got, v.Group+"/"+v.Topic+"="+v.Owner)
		}
		if strings.Join(got, " ") != want {
			b.t.Errorf("%s: %q, want %s", route, got, want)
		}
	}
	type lists struct{ Pairs, Risks, Losses []pair }
	for route, want := range map[string]int{"forecasts?owner=payments": 12, "check?owner=search": 3, "losses?owner=payments": 3, "losses?owner=search": 0} {
		body := getJSON[lists](s, route)
		if got := slices.Concat(body.Pairs, body.Risks, body.Losses); len(got) != want {
			b.t.Errorf("%s: %+v, want %d pairs", route, got, want)
		}
	}
	if c := getJSON[answers.Check](s, "check?owner=paymnets"); c.Exit != answers.ExitUnsure {
		b.t.Errorf("a misspelt owner gives the exit code %d: %q", c.Exit, c.Problems)
	}
}

// The first readable records are older than retention.ms, and no deletion has confirmed their segment.
func checkLossFirst(b *tab, s *testServer) {
	b.open(s.url + "/group?name=billing")
	if got := b.texts("#cause .headline")[0]; !strings.Contains(got, "critical records lost") {
		b.t.Errorf("the page has the heading %q", got)
	}
	for _, path := range []string{"/", "/group?name=billing", "/pair?group=billing&topic=orders&partition=0"} {
		b.open(s.url + path)
		got := b.texts(".card .headline")[0]
		if !strings.HasPrefix(got, "critical records lost ") || !strings.HasSuffix(got, "retention may delete more unread records") {
			b.t.Errorf("%s has the headline %q", path, got)
		}
	}
	for path, cell := range map[string]string{"/": cellOf("billing", "time"), "/group?name=billing": "td.c-time", "/?group=billing": ".partition .c-time"} {
		b.open(s.url + path)
		if got := strings.TrimPrefix(b.texts(cell)[0], "critical "); !strings.HasPrefix(got, "records lost next loss at any time") {
			b.t.Errorf("the row on %s begins with %q", path, got)
		}
	}
	b.open(s.url + "/group?name=search-index")
	if got := b.text("#group"); strings.Contains(got, "records lost") {
		b.t.Errorf("a group that has lost nothing:\n%s", got)
	}

	var text strings.Builder
	if err := getJSON[answers.Check](s, "check").Summary(&text, 0); err != nil {
		b.t.Fatal(err)
	}
	if got := text.String(); !strings.Contains(got, ".\nRecords lost: billing on orders.\n\nSEVERITY") || strings.Count(got, "records lost, next loss at any time") != 1 {
		b.t.Errorf("check prints:\n%s", got)
	}
}

func checkWords(b *tab, s *testServer) {
	b.open(s.url + "/")
	b.wantTexts(cellOf(connector, "time"), "warning far behind")
	if got := b.text(cellOf(connector, "risk")); strings.Contains(got, "slow") {
		b.t.Errorf("a group that is catching up has the cause %q", got)
	}
	b.wantTexts(cellOf("compliance", "used"), "over the limit not deleted yet")
	b.wantTexts(cellOf("billing", "used"), "over the limit")
	b.open(s.url + "/group?name=fraud-report")
	b.wantTexts("#topics tbody th small", "The group seems to use this topic. It reads 93 offsets/s. Producers write 93 offsets/s.")
}

// linesJS is a function that returns the number of lines that the text of an element takes.
const linesJS = `((e) => {
	const range = document.createRange();
	range.selectNodeContents(e);
	return new Set([...range.getClientRects()].map((box) => Math.round(box.top))).size;
})`

func checkPhoneRows(b *tab, s *testServer) {
	const unlabelled = `[...document.querySelectorAll(".pairs td:is(.c-owner, .c-behind, .c-unread, .c-used)")]
		.filter((cell) => getComputedStyle(cell, "::before").content === "none").map((cell) => cell.className)`
	const tooWide = `[...document.querySelectorAll("html, .wide, .pairs td, .pairs th")].filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.className)`
	for _, width := range []int64{320, phoneWidth} {
		b.size(width, phoneHeight)
		for _, path := range []string{"/", "/?group=archive", "/?group=billing", "/group?name=billing", "/group?name=" + connector} {
			b.open(s.url + path)
			for fault, script := range map[string]string{"have no label": unlabelled, "are too wide": tooWide} {
				if got := eval[[]string](b, script); len(got) > 0 {
					b.t.Errorf("at %d on %s, these %s: %q", width, path, fault, got)
				}
			}
		}
	}
	for _, width := range []int64{phoneWidth, 1280} {
		b.size(width, phoneHeight)
		b.open(s.url + "/group?name=compliance")
		if n := eval[int](b, linesJS+`(document.querySelector(".c-used small"))`); n != 1 {
			b.t.Errorf("at %d, the note on the retention takes %d lines", width, n)
		}
	}
}

// brokenFlagsJS returns the flags, in commands and in sentences, that are on more than one line. It fails if there is no flag.
const brokenFlagsJS = `(() => {
	const flags = [];
	const walk = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
	while (walk.nextNode()) {
		for (const flag of walk.currentNode.data.matchAll(/--[a-z-]+/g)) {
			const range = document.createRange();
			range.setStart(walk.currentNode, flag.index);
			range.setEnd(walk.currentNode, flag.index + flag[0].length);
			flags.push(range);
		}
	}
	if (flags.length === 0) throw new Error("no flag");
	return flags.filter((range) => range.getClientRects().length > 1).map(String);
})()`

func checkCommandsWrap(b *tab, s *testServer) {
	b.open(s.url + "/group?name=billing")
	for width := int64(320); width <= 1280; width += 35 {
		b.size(width, phoneHeight)
		if got := eval[[]string](b, brokenFlagsJS); len(got) > 0 {
			b.t.Errorf("at %d, these flags are broken: %q", width, got)
		}
	}
	b.size(phoneWidth, phoneHeight)
	if n := eval[int](b, linesJS+`(document.querySelector(".command"))`); n < 2 {
		b.t.Error("the command does not wrap")
	}
	selected := eval[string](b, `getSelection().selectAllChildren(document.querySelector(".command")), getSelection().toString()`)
	if want := s.mostUrgent().Steps[1].Command; selected != want {
		b.t.Errorf("selecting the command gives %q, want %q", selected, want)
	}
}

func checkCommandsScroll(b *tab, s *testServer) {
	b.script(false)
	b.size(phoneWidth, phoneHeight)
	b.open(s.url + "/group?name=billing")
	if n := eval[int](b, linesJS+`(document.querySelector(".command"))`); n != 1 {
		b.t.Errorf("the command is broken into %d lines", n)
	}
	if over := eval[int](b, "document.documentElement.scrollWidth - innerWidth"); over > 0 {
		b.t.Errorf("the page is %d too wide", over)
	}
}
