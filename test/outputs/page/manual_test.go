package page

import (
	"io/fs"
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
