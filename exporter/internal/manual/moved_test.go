package manual_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/exporter/internal/manual"
	"kafka-retention-exporter/internal/app"
)

// releasedPages returns the IDs of the headings of each page that a release had under docs.
func releasedPages(t *testing.T) map[string][]string {
	t.Helper()
	files, err := filepath.Glob("../../../test/release/compat/testdata/*/manual.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has a list of pages: %v", err)
	}
	pages := map[string][]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			if words := strings.Fields(line); words[0] != "#" {
				pages[words[0]] = append(pages[words[0]], words[1:]...)
			}
		}
	}
	return pages
}

func TestEveryReleasedPageLeadsToAPageAndSection(t *testing.T) {
	routes := http.NewServeMux()
	for pattern, handler := range manual.Routes() {
		routes.Handle(pattern, handler)
	}
	for _, prefix := range []string{"", "/ops/retention"} {
		server := httptest.NewServer(app.Mount{RoutePrefix: prefix}.Handler(routes))
		t.Cleanup(server.Close)
		for page, headings := range releasedPages(t) {
			open(t, server.URL+prefix+"/docs/"+page)
			target, body := open(t, server.URL+prefix+"/docs/"+page+".md")
			// A redirect that names a section replaces the fragment of the address. Any other keeps it.
			if target.Fragment != "" {
				continue
			}
			for _, heading := range headings {
				checkHeading(t, target, body, heading)
			}
		}
	}
}

// checkHeading expects a page to have either the heading, or a note with a working link to its new place.
func checkHeading(t *testing.T, page *url.URL, body, id string) {
	t.Helper()
	if count := strings.Count(body, ` id="`+id+`"`); count != 1 {
		t.Errorf("%s has the released heading %s %d times, want once", page, id, count)
	}
	note := regexp.MustCompile(`<p class="moved" id="` + regexp.QuoteMeta(id) + `">[^<]*<a href="([^"]+)"`).FindStringSubmatch(body)
	if note == nil {
		return
	}
	place, err := page.Parse(note[1])
	if err != nil {
		t.Fatal(err)
	}
	open(t, place.String())
}

// open follows redirects and expects a page that has the heading which the last address names. It returns that
// address and the page.
func open(t *testing.T, address string) (target *url.URL, body string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	target, body = response.Request.URL, string(content)
	if response.StatusCode != http.StatusOK {
		t.Errorf("%s leads to %s: status %d", address, target, response.StatusCode)
	}
	heading := regexp.MustCompile(`<h\d id="` + regexp.QuoteMeta(target.Fragment) + `"`)
	if target.Fragment != "" && !heading.MatchString(body) {
		t.Errorf("%s leads to %s, which has no such heading", address, target)
	}
	return target, body
}
