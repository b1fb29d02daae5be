package page

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdppage "github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// enterJS returns statements that put a value in a field of the filter, as a reader would.
func enterJS(id, value string) string {
	return fmt.Sprintf(`{
		const field = document.getElementById(%q);
		field.focus({preventScroll: true});
		field.value = %q;
		field.dispatchEvent(new Event("input", {bubbles: true}));
	};`, id, value)
}

func clickJS(selector string) string {
	return fmt.Sprintf(`document.querySelector(%q).click();`, selector)
}

// awaitAddress waits until the page has the links that a reload would give it.
func (b *tab) awaitAddress() {
	b.t.Helper()
	b.await(isCurrentJS)
}

func TestTheAddressAndTheFormAgreeOnASlowNetwork(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 40)
	heading, typing := clickJS("#list-by-unread"), enterJS("q", "arch")
	wantSearch := func(want string) {
		t.Helper()
		if got := eval[string](b, `document.querySelector("#q").value`); got != want {
			t.Errorf("the box has %q, want %q", got, want)
		}
	}

	b.open(s.url + "/")
	s.withoutResponses(func() {
		b.run(typing)
		b.await(`location.search === "?q=arch"`)
		b.run(heading)
	})
	b.awaitAddress()
	b.wantQuery("q=arch&sort=-unread")
	wantSearch("arch")

	// No response comes between the steps of a case.
	const submit = `document.querySelector("#filter").requestSubmit();`
	for _, c := range []struct{ from, steps, want, search string }{
		{"", typing + heading, "q=arch&sort=-unread", "arch"},
		{"", heading + typing + submit, "q=arch&sort=-unread", "arch"},
		{"q=+a++r&page=2", typing + heading, "q=arch&sort=-unread", "arch"},
		{"q=bill", enterJS("q", "") + heading, "sort=-unread", ""},
		{"", enterJS("owner", "search") + heading, "owner=search&sort=-unread", ""},
	} {
		b.open(s.url + "/?" + c.from)
		b.run(c.steps)
		b.wantQuery(c.want)
		b.awaitAddress()
		b.wantQuery(c.want)
		wantSearch(c.search)
	}

	// These links load a new page.
	for _, c := range []struct{ from, link, want, search string }{
		{"", ".tile.level-none", "q=arch&severity=none", "arch"},
		{"", cellOf("fraud-report", "owner") + " a", "q=arch&owner=payments", "arch"},
		{"topic=orders&q=b", ".chip", "q=arch", "arch"},
		{"group=archive", `tr.topic th a[href*="topic=refunds"]`, "q=arch&group=archive&topic=refunds", "arch"},
		{"topic=orders", "#all a", "", ""},
	} {
		b.open(s.url + "/?" + c.from)
		b.leave(typing + clickJS(c.link))
		b.wantQuery(c.want)
		wantSearch(c.search)
	}

	// The history keeps what was typed just before a link led away.
	b.open(s.url + "/")
	b.leave(typing + clickJS(cellOf("archive", "group")+" a"))
	history := command(b, cdppage.GetNavigationHistory, cdp.Empty{})
	if from := history.Entries[history.CurrentIndex-1].URL; from != s.url+"/?q=arch" {
		t.Errorf("the way back leads to %s", from)
	}
	b.checkClean(s.url)
}

const (
	boxTopJS = `document.querySelector("#q").getBoundingClientRect().top`
	// likeSafariJS switches scroll anchoring off.
	likeSafariJS = `for (const element of [document.documentElement, document.body]) element.style.overflowAnchor = "none";`
)

func TestTheSearchBoxStaysWhileTheCardChanges(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 40)
	const heightJS = `document.querySelector("#next").offsetHeight`
	wantStill := func(place string, change func()) {
		t.Helper()
		top, height := eval[float64](b, boxTopJS), eval[int](b, heightJS)
		change()
		if eval[int](b, heightJS) == height {
			t.Errorf("%s: the card has not changed", place)
		}
		if moved := eval[float64](b, boxTopJS) - top; math.Abs(moved) > 1 {
			t.Errorf("%s: the box has moved by %.0f px", place, moved)
		}
	}
	for name, setUp := range map[string]string{"anchoring": "", "no anchoring": likeSafariJS} {
		for _, width := range []int64{phoneWidth, 1280} {
			for _, scroll := range []int{0, 150} {
				b.size(width, phoneHeight)
				b.open(s.url + "/")
				b.run(setUp + fmt.Sprintf("scrollTo(0, %d)", scroll))
				for _, entry := range [][2]string{{"owner", "data-platform"}, {"owner", "search"}, {"owner", ""}} {
					wantStill(fmt.Sprintf("%s, %d px wide, scrolled by %d, %s", name, width, scroll, entry), func() {
						b.run(enterJS(entry[0], entry[1]) + `document.querySelector("#filter").requestSubmit()`)
						b.awaitAddress()
					})
					if entry[1] == "data-platform" && scroll == 0 {
						b.save(fmt.Sprint("held-box-", width), false)
					}
				}
			}
		}
	}
	b.checkClean(s.url)
}

func TestANewCardMovesThePageOnlyFromItsTop(t *testing.T) {
	t.Parallel()
	const moves, stays = true, false
	b := openTab(t)
	b.size(phoneWidth, phoneHeight)
	for place, c := range map[string]struct {
		goThere string
		want    bool
	}{
		"the top":         {"", moves},
		"the box, typing": {enterJS("q", "i"), stays},
		"the box":         {"scrollTo(0, 100)", stays},
		"the rows":        {"scrollTo(0, 900)", stays},
	} {
		busy := shopWith(stopped(23*hour), "orders")
		for i := range 40 {
			busy.groups[fmt.Sprint("service-", i)] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
		}
		s := serve(t, busy, 4)
		b.open(s.url + "/")
		b.run(likeSafariJS + c.goThere)
		b.wantTexts("#next h2")
		box := eval[float64](b, boxTopJS)
		b.pollAndAwait(s, 30)
		if headings := b.texts("#next h2"); len(headings) != 1 || !strings.HasPrefix(headings[0], "Most urgent") {
			t.Errorf("with the reader at %s, the card has the headings %q", place, headings)
		}
		if moved := eval[float64](b, boxTopJS) - box; math.Abs(moved) > 1 != c.want {
			t.Errorf("with the reader at %s, the box has moved by %.0f px", place, moved)
		}
	}
}

// leave runs statements in the page, and waits until another page has loaded. A change of the address alone does not end the wait.
func (b *tab) leave(statements string) {
	b.t.Helper()
	if _, err := chromedp.Run(b.ctx, chromedp.WaitEvent(cdppage.LoadEventFired, nil, chromedp.Evaluate[chromedp.Void](statements))); err != nil {
		b.t.Fatalf("leave by %s: %v", statements, err)
	}
}
