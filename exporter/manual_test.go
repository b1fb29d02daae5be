package exporter_test

import (
	"html"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestRunbooksAreServedAsHTML(t *testing.T) {
	r := exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	for _, path := range []string{"/runbooks/KafkaRetentionLossPredicted", "/runbooks/KafkaRetentionLossPredicted.md"} {
		page := r.Get(path)
		if got := page.Header().Get("Content-Type"); got != "text/html; charset=utf-8" {
			t.Errorf("%s has the type %q", path, got)
		}
		for _, want := range []string{"<title>KafkaRetentionLossPredicted</title>", `<h2 id="fix">`, "<table>", "<pre><code", `href="../docs/reference/verdict.md`} {
			if !strings.Contains(page.Body.String(), want) {
				t.Errorf("%s lacks %s", path, want)
			}
		}
	}
	for _, path := range []string{"/runbooks/Unknown", "/runbooks/embed.go", "/runbooks/README.md/"} {
		if got := r.Get(path).Code; got != http.StatusNotFound {
			t.Errorf("%s: status %d", path, got)
		}
	}
	if got := r.Get("/runbooks").Header().Get("Location"); got != "runbooks/" {
		t.Errorf("/runbooks redirects to %q", got)
	}
}

// TestLinksOfTheManualWorkBehindAProxy follows every link as a browser would below /proxy.
func TestLinksOfTheManualWorkBehindAProxy(t *testing.T) {
	r := exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	r.Start()
	wait.Until(t, time.Minute, "the first poll", func() bool { return r.Get("/api/v1/report").Code == http.StatusOK })
	links := regexp.MustCompile(`(?:href|src)="([^"]*)"`)
	pages := map[string]string{}
	var visit func(from string, at *url.URL)
	visit = func(from string, at *url.URL) {
		path, inside := strings.CutPrefix(at.Path, "/proxy")
		if _, seen := pages[path]; !seen || !inside {
			page := r.Get(path + "?" + at.RawQuery)
			if !inside || page.Code != http.StatusOK {
				t.Errorf("%s links to %s: status %d", from, at, page.Code)
				return
			}
			pages[path] = page.Body.String()
			for _, link := range links.FindAllStringSubmatch(pages[path], -1) {
				if next, err := at.Parse(html.UnescapeString(link[1])); err != nil {
					t.Error(err)
				} else if next.Host == "" {
					visit(path, next)
				}
			}
		}
		if at.Fragment != "" && !strings.Contains(pages[path], `id="`+at.Fragment+`"`) {
			t.Errorf("%s links to %s, which has no such heading", from, at)
		}
	}
	visit("the test", &url.URL{Path: "/proxy/"})
	files, err := filepath.Glob("../alerts/runbooks/*.md")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no runbooks: %v", err)
	}
	for _, file := range files {
		if pages["/runbooks/"+filepath.Base(file)] == "" {
			t.Errorf("no link leads to %s", file)
		}
	}
}
