package page

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

func (b *tab) wantQuery(want string) {
	b.t.Helper()
	got := eval[string](b, "location.search.slice(1)")
	gotValues, _ := url.ParseQuery(got)
	wantValues, _ := url.ParseQuery(want)
	if !maps.EqualFunc(gotValues, wantValues, slices.Equal) {
		b.t.Errorf("the address ends in %q, want %q", got, want)
	}
}

// search types words, and waits for the links to have them.
func (b *tab) search(words string) {
	b.t.Helper()
	b.do(chromedp.SendKeys(chromedp.CSS("#q"), words))
	b.await(`new URL(document.querySelector(".tile").href).searchParams.get("q") === document.querySelector("#q").value`)
}

func TestEachControlKeepsTheOtherFilters(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 40)
	b.open(s.url + "/?sort=-unread")
	b.search("arch")
	b.do(chromedp.Click(chromedp.CSS(cellOf("archive", "topic") + " .toggle")))
	b.await(`document.querySelector("tr.topic") !== null`)
	b.follow(`tr.topic th a[href*="topic=payments"]`)
	b.wantQuery("q=arch&sort=-unread&topic=payments")
	b.wantTexts("#rows tbody th.c-group", "archive")
	b.follow("td.c-owner a")
	b.wantQuery("q=arch&sort=-unread&topic=payments&owner=payments")
	b.follow(".tile.level-none")
	b.wantQuery("q=arch&sort=-unread&topic=payments&owner=payments&severity=none")
	b.save("filters", false)
	b.size(phoneWidth, phoneHeight)
	b.save("filters-phone", false)

	b.run(`q.setSelectionRange(4, 4)`)
	b.search("ive")
	b.follow(".chip")
	b.wantQuery("q=archive&sort=-unread&owner=payments&severity=none")

	// The top of the page ignores the search, so its link keeps only one that has the group.
	for search, want := range map[string]string{"bill": "q=bill&", "archive": ""} {
		b.open(s.url + "/?q=" + search)
		b.follow(`#next a[href*="topic="]`)
		b.wantQuery(want + "group=billing&topic=orders")
	}
	b.checkClean(s.url)
}

func TestTheFormKeepsEveryValueOfAFilter(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 12)
	chooseOwner := func(owner string, chips int) {
		b.run(fmt.Sprintf(`document.querySelector("#owner").value = %q`, owner))
		b.run(`document.querySelector("#owner").dispatchEvent(new Event("input", {bubbles: true}))`)
		b.await(fmt.Sprintf(`(new URL(document.querySelector(".tile").href).searchParams.get("owner") ?? "") === %q`, owner))
		if got := b.texts(".chip"); len(got) != chips {
			t.Errorf("with the owner %q, the chips are %q", owner, got)
		}
	}
	b.open(s.url + "/?owner=data-platform&owner=payments")
	b.search("r")
	b.wantQuery("q=r&owner=data-platform&owner=payments")
	chooseOwner("search", 1)
	b.search("ch")
	b.wantQuery("q=rch&owner=search&owner=payments")
	b.follow(".tile[href*='severity=none']")
	b.wantQuery("q=rch&owner=search&owner=payments&severity=none")
	chooseOwner("", 1)
	b.wantQuery("q=rch&severity=none")
	b.checkClean(s.url)
}
