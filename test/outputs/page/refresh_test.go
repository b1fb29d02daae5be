package page

import (
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

// run runs statements in the page.
func (b *tab) run(statements string) {
	b.t.Helper()
	eval[bool](b, "{"+statements+"}; true")
}

// pollAndAwait runs polls, and waits until the page shows the last one.
func (b *tab) pollAndAwait(s *testServer, polls int) {
	b.t.Helper()
	s.poll(polls)
	b.awaitLastPoll(s)
}

func (b *tab) awaitLastPoll(s *testServer) {
	b.t.Helper()
	b.await(fmt.Sprintf(`Date.parse(document.querySelector("#status time").dateTime) === %d`, s.cluster.clock().UnixMilli()))
}

// refreshingPages has one page of each kind, for the cluster teams.
var refreshingPages = []string{"/?group=billing", "/group?name=billing", "/pair?group=billing&topic=orders&partition=0", "/topics"}

// isCurrentJS reports whether the page has the text and the links that a reload would give it.
const isCurrentJS = `(() => {
	const request = new XMLHttpRequest();
	request.open("GET", location.href, false);
	request.send();
	const summary = (body) => {
		body.querySelectorAll("button.copy").forEach((button) => button.remove());
		return body.textContent + [...body.querySelectorAll("a")].map((link) => link.getAttribute("href"));
	};
	return summary(document.body.cloneNode(true)) === summary(new DOMParser().parseFromString(request.response, "text/html").body);
})()`

func TestASelectionNeverMakesTheTimeWrong(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 20)
	for _, path := range refreshingPages {
		b.open(s.url + path)
		b.run(`getSelection().selectAllChildren(document.querySelector(".command"))`)
		selected := eval[string](b, "getSelection().toString()")
		b.pollAndAwait(s, 2)
		if !eval[bool](b, isCurrentJS) {
			t.Errorf("%s: the time went on without the rest of the page", path)
		}
		if got := eval[string](b, "getSelection().toString()"); got != selected || got == "" {
			t.Errorf("%s: the selection went from %q to %q", path, selected, got)
		}

		// Each poll changes some of this text.
		b.run(`getSelection().selectAllChildren(document.body)`)
		before := b.texts("#status, main")
		s.poll(2)
		b.await(`document.querySelector("#connection").innerText === "This page is out of date. It updates when you clear the selection."`)
		if !slices.Equal(b.texts("#status, main"), before) {
			t.Errorf("%s changed under the selection", path)
		}
		b.save("held-by-a-selection", false)
		b.run(`getSelection().removeAllRanges()`)
		b.awaitLastPoll(s)
		if !eval[bool](b, isCurrentJS) {
			t.Errorf("%s is out of date without a selection", path)
		}
	}
	b.checkClean(s.url)
}

func TestRecentLossesOpenUnlessTheReaderClosedThem(t *testing.T) {
	t.Parallel()
	const isOpen = `document.querySelector("#losses").open`
	b, s := openTab(t), serve(t, shopWith(stopped(23*hour+50*minute), "orders"), 12)
	b.open(s.url + "/")
	b.wantTexts("#losses")
	for polls := 0; len(getJSON[struct{ Losses []pair }](s, "losses").Losses) == 0; polls++ {
		if polls == 200 {
			t.Fatal("no loss")
		}
		s.poll(1)
	}
	b.awaitLastPoll(s)
	if !eval[bool](b, isOpen) {
		t.Fatal("the first loss arrived collapsed")
	}
	b.do(chromedp.Click(chromedp.CSS("#losses summary")))
	b.pollAndAwait(s, 1)
	if eval[bool](b, isOpen) {
		t.Error("the refresh opened what the reader had closed")
	}

	// A filter for another owner takes the list of losses off the page for a while.
	b.run(`history.replaceState(null, "", "?owner=nobody")`)
	b.await(`!document.querySelector("#losses")`)
	b.run(`history.replaceState(null, "", "./")`)
	b.await(`document.querySelector("#losses") !== null`)
	if eval[bool](b, isOpen) {
		t.Error("the list of losses came back open")
	}
	b.checkClean(s.url)
}

func TestARefreshKeepsEveryControl(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 20)
	b.size(phoneWidth, 400)
	const state = `JSON.stringify([
		[...document.querySelectorAll("details")].map((details) => [details.id, details.open]),
		[...document.querySelectorAll(".wide")].map((box) => box.scrollLeft), scrollY,
	])`
	for _, path := range append([]string{"/"}, refreshingPages...) {
		b.open(s.url + path)
		b.run(`for (const details of document.querySelectorAll("details")) details.open = !details.open`)
		b.run(`for (const box of document.querySelectorAll(".wide")) box.scrollLeft = 30`)
		for _, control := range []string{"tbody a", "button.copy", "summary", "input", ".wide[tabindex]"} {
			b.run(fmt.Sprintf(`window.control = [...document.querySelectorAll(%q)].findLast((e) => e.checkVisibility())`, "main "+control))
			if eval[bool](b, "control === undefined") {
				continue
			}
			b.run(`control.focus()`)
			before := eval[string](b, state)
			b.pollAndAwait(s, 1)
			if !eval[bool](b, "document.activeElement === control") {
				t.Errorf("%s: %s lost the focus", path, control)
			}
			if got := eval[string](b, state); got != before {
				t.Errorf("%s, with the focus on %s: the details and scroll positions went from %s to %s", path, control, before, got)
			}
		}
	}
	b.checkClean(s.url)
}

func TestTheFocusFollowsARowThatMoves(t *testing.T) {
	t.Parallel()
	c := shop()
	for i := range 40 {
		c.groups[fmt.Sprint("service-", i)] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	}
	c.groups["tracking"] = []consumer{stopped(0).on("orders")}
	c.overrides = "overrides: [{group: '.*', owner: shop}]"
	b, s := openTab(t), serve(t, c, 8)
	b.open(s.url + "/")
	if first := b.text("#rows tbody th"); first == "tracking" {
		t.Fatal("the row is at the top already")
	}
	// Every row has this link.
	link := cellOf("tracking", "owner") + " a"
	b.do(chromedp.Focus(chromedp.CSS(link)))
	b.pollAndAwait(s, 12)
	if first := b.text("#rows tbody th"); first != "tracking" {
		t.Fatalf("the first row is %s", first)
	}
	if !eval[bool](b, fmt.Sprintf("document.activeElement.matches(%q)", link)) {
		t.Errorf("the focus is on %.200s", eval[string](b, "(document.activeElement.closest('tr') ?? document.activeElement).innerText"))
	}
	if !eval[bool](b, isCurrentJS+" && scrollY > 0") {
		t.Error("the page is out of date, or has jumped to the top")
	}
	b.checkClean(s.url)
}
