package page

import (
	"bytes"
	"fmt"
	"image/color"
	"image/png"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts/runbooks"
	"kafka-retention-exporter/docs"
)

// manualPages returns the path of every page of the manual and of every runbook.
func manualPages(t *testing.T) []string {
	paths := []string{"/runbooks/"}
	for route, files := range map[string]fs.FS{"/docs/": docs.Files, "/runbooks/": runbooks.Files} {
		err := fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(name, ".md") {
				paths = append(paths, route+name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return paths
}

// tooWideJS returns what reaches beyond the screen, or has more content than fits and does not scroll.
const tooWideJS = `[...document.querySelectorAll("html, main, main > *, table, pre")].filter((e) => {
	const scrolls = getComputedStyle(e).overflowX === "auto";
	return e.getBoundingClientRect().right > innerWidth || e.scrollWidth > e.clientWidth && !scrolls;
}).map((e) => e.tagName + " " + e.textContent.slice(0, 60))`

func TestTheManualFitsAPhone(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, shop(), 2)
	b.size(320, phoneHeight)
	for _, path := range manualPages(t) {
		b.open(s.url + path)
		if got := eval[[]string](b, tooWideJS); len(got) > 0 {
			t.Errorf("%s: too wide: %q", path, got)
		}
	}
	b.size(phoneWidth, 2000)
	for name, path := range map[string]string{"manual-api": "/docs/reference/api", "manual-first-day": "/docs/guide/first-day"} {
		b.open(s.url + path)
		b.save(name+"-phone", false)
	}
	b.checkClean(s.url)
}

// edgeHasShadow reports whether a box is shaded at its left or right edge. It looks at the topmost row of pixels, which has no text.
func (b *tab) edgeHasShadow(box, edge string) bool {
	b.t.Helper()
	at := eval[struct{ Left, Right, Top float64 }](b, fmt.Sprintf(`%[1]s.scrollIntoView(), %[1]s.getBoundingClientRect().toJSON()`, box))
	shot, err := png.Decode(bytes.NewReader(b.screenshot(false)))
	if err != nil {
		b.t.Fatal(err)
	}
	x := map[string]float64{"left": at.Left + 3, "right": at.Right - 4}[edge]
	grayAt := func(x float64) int {
		return int(color.GrayModel.Convert(shot.At(int(x), int(at.Top)+4)).(color.Gray).Y)
	}
	const visibleDifference = 30 // of 255
	difference := grayAt(x) - grayAt((at.Left+at.Right)/2)
	return max(difference, -difference) >= visibleDifference
}

func TestATableThatScrollsShowsThat(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, threePairs(), 40)
	b.size(phoneWidth, phoneHeight)
	const pair = "/pair?group=search-index&topic=orders&partition=0"
	const boxesJS = `window.boxes = [...document.querySelectorAll(".manual table, .wide")];
		window.hiding = boxes.find((box) => box.scrollWidth > box.clientWidth + 40)`
	checked := 0
	for _, path := range append(manualPages(t), pair) {
		b.open(s.url + path)
		b.run(`for (const details of document.querySelectorAll("details")) details.open = true;` + boxesJS)
		if eval[bool](b, "hiding === undefined") {
			continue
		}
		checked++
		if !b.edgeHasShadow("hiding", "right") {
			t.Errorf("%s: a table hides columns without a sign", path)
		}
	}
	t.Logf("%d pages have a table that scrolls", checked)

	for _, scheme := range []string{"light", "dark"} {
		b.scheme(scheme)
		b.size(phoneWidth, phoneHeight)
		b.open(s.url + pair)
		b.run(`for (const details of document.querySelectorAll("details")) details.open = true;` + boxesJS)
		wantShadows := func(state string, left, right bool) {
			t.Helper()
			if b.edgeHasShadow("hiding", "left") != left || b.edgeHasShadow("hiding", "right") != right {
				t.Errorf("%s, %s: want a shadow on the left: %t, and on the right: %t", scheme, state, left, right)
			}
		}
		wantShadows("at the start", false, true)
		b.save("scrolls-segments-"+scheme, false)
		b.run(`hiding.scrollLeft = hiding.scrollWidth`)
		wantShadows("at the end", true, false)
		b.size(1280, phoneHeight)
		wantShadows("on a desktop", false, false)
	}
	b.checkClean(s.url)
}

func TestTheManualShowsNoDiagramAsSource(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, shop(), 2)
	for _, path := range manualPages(t) {
		b.open(s.url + path)
		if got := b.texts("code.language-mermaid"); len(got) > 0 {
			t.Errorf("%s: %q", path, got)
		}
	}
}

// unknownAddresses are below the exporter's own address, and have no page.
var unknownAddresses = []string{"/nothing", "/group/billing", "/docs/nothing", "/docs/guide/", "/docs/a/b/c", "/docs/a%2Fb", "/runbooks/%3Cb%3Ebold"}

func TestAnUnknownAddressLinksBack(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, shop(), 2)
	for _, path := range unknownAddresses {
		b.open(s.url + path)
		if status := eval[int](b, `performance.getEntriesByType("navigation")[0].responseStatus`); status != http.StatusNotFound {
			t.Errorf("%s has the status %d", path, status)
		}
		b.wantTexts("h1, main b", "Page not found")
		links := eval[[]string](b, `[...document.querySelectorAll("main a")].map((link) => link.href)`)
		if want := []string{s.url + "/", s.url + "/docs/", s.url + "/runbooks/"}; !slices.Equal(links, want) {
			t.Errorf("%s links to %q, want %q", path, links, want)
		}
		if !eval[bool](b, `document.styleSheets[0]?.cssRules.length > 0`) {
			t.Errorf("%s has no style", path)
		}
	}
}

func TestEveryStatusPageLinksToTheManual(t *testing.T) {
	t.Parallel()
	b, s := openTab(t), serve(t, teams(), 2)
	b.size(phoneWidth, phoneHeight)
	for _, path := range refreshingPages {
		b.open(s.url + path)
		b.follow(`header a[href="docs/"]`)
		if at := eval[string](b, `document.querySelector(".manual h1") && location.href`); at != s.url+"/docs/" {
			t.Errorf("%s leads to %q", path, at)
		}
	}
	b.checkClean(s.url)
}
