package player

import (
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/web/lag"
	"kafka-retention-exporter/web/statuspage"
)

// Pages returns the status page as it is now, without segments and without a history of the lags.
func (s *Story) Pages() *statuspage.Pages {
	current := s.View()
	return statuspage.New(statuspage.Config{
		View: func() *view.View { return current }, Now: func() model.Instant { return s.Now }, PollInterval: s.Poll.Duration(),
		Logs: func(string, model.Instant) []forecast.Log { return nil }, Lags: func() *lag.History { return new(lag.History) },
	})
}

// Get returns the HTML of a page.
func Get(serve http.HandlerFunc, target string) string {
	response := httptest.NewRecorder()
	serve(response, httptest.NewRequest(http.MethodGet, target, nil))
	return response.Body.String()
}

var (
	tableRow  = regexp.MustCompile(`(?s)<tr\b.*?</tr>`)
	rowHeader = regexp.MustCompile(`(?s)<th scope="row"[^>]*><a [^>]*>(.*?)</a>`)
	tableCell = regexp.MustCompile(`(?s)<td [^>]*?(?:data-label|class)="([^"]*)">(.*?)</td>`)
	tag       = regexp.MustCompile(`<[^>]*>`)
)

// rowsIn returns the rows of the table in a section of a page, by the name in their header. A row has the text of each cell,
// by its label or else its class.
func rowsIn(page, section string) map[string]map[string]string {
	_, page, _ = strings.Cut(page, `<section id="`+section+`"`)
	page, _, _ = strings.Cut(page, "</table>")
	rows := map[string]map[string]string{}
	for _, row := range tableRow.FindAllString(page, -1) {
		header := rowHeader.FindStringSubmatch(row)
		if header == nil {
			continue
		}
		cells := map[string]string{}
		for _, cell := range tableCell.FindAllStringSubmatch(row, -1) {
			cells[cell[1]] = plainText(cell[2])
		}
		rows[plainText(header[1])] = cells
	}
	return rows
}

func plainText(markup string) string {
	return strings.TrimSpace(html.UnescapeString(tag.ReplaceAllString(markup, "")))
}
