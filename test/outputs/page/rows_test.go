package page

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func TestOpenAndSortRows(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, wideTopic(), 40)
	const partitions = `document.querySelectorAll(".partition").length`
	b.open(s.url + "/")
	eval[bool](b, `window.stayed = true`)
	b.do(chromedp.Focus(chromedp.CSS(".toggle")), chromedp.KeyEvent(kb.Enter))
	b.await(partitions + ` === 3 && document.activeElement.ariaExpanded === "true"`)
	takeScreenshots(t, "list-open", eval[string](b, "location.href")+"#list", false)

	b.do(chromedp.Click(chromedp.CSS("#list-by-unread")))
	b.await(`document.querySelector(".toggle").innerText.includes("clickstream")`)
	b.do(chromedp.Click(chromedp.CSS(".toggle")))
	b.await(partitions + " === 15")
	before := b.text("#status time")
	s.poll(1)
	b.await(fmt.Sprintf(`document.querySelector("#status time").innerText !== %q`, before))
	if !eval[bool](b, partitions+" === 15 && window.stayed === true") {
		t.Error("the refresh closed a row or reloaded the page")
	}
	if got := b.text("#abandoned tbody th a"); got != "console-consumer-48213" {
		t.Errorf("the abandoned group is %q", got)
	}

	const overflowing = `[...document.querySelectorAll("html, #rows .wide, .pairs td, .pairs th")].filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.className)`
	for _, width := range []int64{360, 800, 1160, 1220, 1920} {
		b.size(width, 800)
		if got := eval[[]string](b, overflowing); len(got) > 0 {
			t.Errorf("too wide at %d: %q", width, got)
		}
	}

	b.size(1280, 800)
	if n := eval[int](b, linesJS+`(document.querySelector("#rows td.c-unread"))`); n != 1 {
		t.Errorf("a number above a billion takes %d lines", n)
	}

	b.follow(".more a")
	if got := b.text("#count"); got != "1 to 100 of 2,000 partitions" {
		t.Errorf("all partitions: %s", got)
	}
	b.do(chromedp.KeyEvent("/"), chromedp.KeyEvent("sink"))
	b.await(`location.search.includes("q=sink") && location.search.includes("sort=-unread")`)
	b.checkClean(s.url)
}
