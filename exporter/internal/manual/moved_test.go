package manual_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kafka-retention-exporter/exporter/internal/manual"
	"kafka-retention-exporter/internal/app"
)

// releasedPages lists the pages under docs, by release.
var releasedPages = map[string]string{
	"7998167": "faults groups rights versions",
	"df1c88b": `accuracy alerts api architecture commands configuration connecting contributing demo deployment doctor
		external-offsets faults forecast-basis forecast-cases forecast groups inputs losses metrics migrating pairs
		performance permissions platforms sidecar state-file testing tiered-storage`,
	"239ecb5": "first-day protect troubleshooting verdict",
}

func TestEveryReleasedPageLeadsToAPageAndSection(t *testing.T) {
	routes := http.NewServeMux()
	for pattern, handler := range manual.Routes() {
		routes.Handle(pattern, handler)
	}
	for _, prefix := range []string{"", "/ops/retention"} {
		server := httptest.NewServer(app.Mount{RoutePrefix: prefix}.Handler(routes))
		t.Cleanup(server.Close)
		for _, pages := range releasedPages {
			for page := range strings.FieldsSeq(pages) {
				checkAddress(t, server.URL+prefix+"/docs/"+page)
				checkAddress(t, server.URL+prefix+"/docs/"+page+".md")
			}
		}
	}
}

// checkAddress follows redirects and expects a page that has the section which the last one names.
func checkAddress(t *testing.T, address string) {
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
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	target := response.Request.URL
	if response.StatusCode != http.StatusOK {
		t.Errorf("%s leads to %s: status %d", address, target, response.StatusCode)
	}
	if target.Fragment != "" && !strings.Contains(string(body), `id="`+target.Fragment+`"`) {
		t.Errorf("%s leads to %s, which has no such heading", address, target)
	}
}
