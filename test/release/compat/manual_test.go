package compat

import (
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"testing"

	"kafka-retention-exporter/docs"
	"kafka-retention-exporter/internal/app"
)

// TestManualHasHeadings lists each page of the manual with the IDs of its headings. The tests of
// exporter/internal/manual follow the list of each release.
func TestManualHasHeadings(t *testing.T) {
	config := app.Default()
	config.Cluster.Brokers = laggingCluster(t)
	a, err := app.New(config)
	must(t, err)
	defer a.Close()
	handler, err := a.Handler("/metrics")
	must(t, err)

	var list []byte
	must(t, fs.WalkDir(docs.Files, ".", func(path string, _ fs.DirEntry, err error) error {
		page, isPage := strings.CutSuffix(path, ".md")
		if err != nil || !isPage {
			return err
		}
		response := get(handler, "/docs/"+path)
		headings := matches(`<h\d id="([^"]+)"`, response.Body.String())
		if response.Code != http.StatusOK || len(headings) == 0 {
			t.Errorf("%s has the status %d and %d headings", path, response.Code, len(headings))
		}
		list = fmt.Appendln(list, page, strings.Join(headings, " "))
		return nil
	}))
	record(t, "manual.txt", list)
}
