package statuspage_test

import (
	"encoding/json"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/yuin/goldmark"
	goldmarkextension "github.com/yuin/goldmark/extension"
	goldmarkhtml "github.com/yuin/goldmark/renderer/html"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/web/api"
	"kafka-retention-exporter/web/lag"
	"kafka-retention-exporter/web/statuspage"
)

// historyOutputs serves a group that is gone, and whose history has its name as that of the group, the owner and two topics.
func historyOutputs(t *testing.T, name string) (page, markdown, text string) {
	t.Helper()
	const now = model.Instant(1_800_000_000_000)
	entry := history.Entry{Kind: history.Paged, At: now, Alert: verdict.RecordsLost, Owner: name, Topics: history.Topics{Count: 2, Names: []string{name, name}}}
	result := &engine.Result{
		Snapshot: &model.Snapshot{At: now, Reached: true}, Address: "https://ops.example/kre", LastSuccess: model.ReadAt(struct{}{}, now),
		Report:  reporttest.Draft{At: now, Losses: []losses.Record{{Group: name, Topic: "orders", Lost: 5, Deleted: losses.OffsetRange{To: 5}}}}.Pack(),
		History: history.Record{Histories: []history.History{{Group: name, Entries: []history.Entry{entry}}}},
	}
	current := new(view.Cache).At(view.NewState(0).With(result), view.Freshness{Now: now, MaxAge: 90_000})
	getView, getNow := func() *view.View { return current }, func() model.Instant { return now }
	pages := statuspage.New(statuspage.Config{View: getView, Now: getNow, Lags: func() *lag.History { return lag.NewHistory(30_000) }, PollInterval: 30 * time.Second})
	get := func(serve http.HandlerFunc, query string) string {
		response := httptest.NewRecorder()
		serve(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/?"+query+url.QueryEscape(view.LabelValue(name)), nil))
		if response.Code != http.StatusOK {
			t.Fatalf("%s%q: %d %s", query, name, response.Code, response.Body)
		}
		return response.Body.String()
	}
	server := api.Server{View: getView, Now: getNow}
	var body struct{ Entries []struct{ Text string } }
	if err := json.Unmarshal([]byte(get(server.ServeHistory, "group=")), &body); err != nil {
		t.Fatal(err)
	}
	return get(pages.ServeGroup, "name="), get(server.ServeHistory, "format=markdown&group="), body.Entries[0].Text
}

var (
	codeElement = regexp.MustCompile(`(?s)<code[^>]*>(.*?)</code>`)
	linkTarget  = regexp.MustCompile(`href="([^"]*)"`)
)

// splitNames returns the text of each code element, and the rest without those and the targets of links.
func splitNames(markup string) (names []string, rest string) {
	for _, match := range codeElement.FindAllStringSubmatch(markup, -1) {
		names = append(names, html.UnescapeString(match[1]))
	}
	return names, linkTarget.ReplaceAllString(codeElement.ReplaceAllString(markup, "NAME"), "href")
}

func TestNamesStayTextInAHistory(t *testing.T) {
	// This renderer passes HTML on, and makes links of URLs and mail addresses.
	renderer := goldmark.New(goldmark.WithExtensions(goldmarkextension.GFM), goldmark.WithRendererOptions(goldmarkhtml.WithUnsafe()))
	var plainMarkdown, plainPage string
	for _, name := range []string{
		"billing", "`", "a`b", "``a```", "`a` `b`", " a ", " ", "a\\", "\\`", "a|b|c", "[a](https://example.com)", "![a](b)", "a)>](<b", "*a* _b_ ~~c~~ #",
		"<img src=x onerror=alert(1)>", "</code></section><b>", "<!--", "&lt;&amp;", "a\n\n# b\r\n- c\n|---|", "@everyone #1 :tada:", "https://example.com www.example.com a@example.com",
		"%s %d", "a\xffb", "a\u202eb\x00",
	} {
		page, markdown, text := historyOutputs(t, name)
		shown := human.Escape(view.LabelValue(name))
		if want := "It paged for the owner " + shown + ": RecordsLost, with alerts on 2 topics (" + shown + ", " + shown + ")."; text != want {
			t.Errorf("the JSON has %q, want %q", text, want)
		}

		var rendered strings.Builder
		if err := renderer.Convert([]byte(markdown), &rendered); err != nil {
			t.Fatal(err)
		}
		names, restOfMarkdown := splitNames(rendered.String())
		if want := slices.Repeat([]string{shown}, 4); !slices.Equal(names, want) {
			t.Errorf("the Markdown shows %q, want %q", names, want)
		}
		link, err := url.Parse(html.UnescapeString(linkTarget.FindStringSubmatch(rendered.String()[strings.LastIndex(rendered.String(), "<a "):])[1]))
		if err != nil || link.Host+link.Path != "ops.example/kre/api/v1/losses" || link.Query().Get("group") != name {
			t.Errorf("for %q, the link to the ranges is %v (%v)", name, link, err)
		}

		_, section, _ := strings.Cut(page, `<section id="history"`)
		section, _, _ = strings.Cut(section, "</section>")
		names, restOfPage := splitNames(section)
		if want := []string{shown, shown, shown, markdown}; !slices.Equal(names, want) {
			t.Errorf("the page shows %q, want %q", names, want)
		}

		if name == "billing" {
			plainMarkdown, plainPage = restOfMarkdown, restOfPage
		}
		if restOfMarkdown != plainMarkdown || restOfPage != plainPage {
			t.Errorf("%q changes the markup:\n%s\n%s", name, restOfMarkdown, restOfPage)
		}
	}
}
