package stack_test

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/input"
)

var (
	rowOfTopic = regexp.MustCompile(`(?s)<section id="topics".*?<tbody>(.*?)</tbody>`)
	markup     = regexp.MustCompile(`<[^>]*>`)
	timeSpan   = regexp.MustCompile(`\d+[dhms]\b( \d+[hms]\b)?`)
)

// checkAgainstStatusPage compares the tables of both dashboards with each group's page at the end of the incident.
func (s *scenes) checkAgainstStatusPage(t *testing.T) {
	for job, pages := range s.incident.groupPages {
		overview := cellsOf(s.queryCells(t, visit{overviewUID, "var-job=" + job, s.incident.now}), "Groups")
		for group, page := range pages {
			checkAgainstPage(t, job, slices.DeleteFunc(slices.Clone(overview), func(c cell) bool { return c.Row["Group"] != group }), page)
			checkAgainstPage(t, job, cellsOf(s.queryCells(t, visit{groupUID, "var-job=" + job + "&var-group=" + group, s.incident.now}), "Topics"), page)
		}
	}
}

// checkAgainstPage takes the cells and the page of a group that reads one topic.
func checkAgainstPage(t *testing.T, job string, cells []cell, page string) {
	row, compared := rowOfTopic.FindStringSubmatch(page)[1], 0
	for _, c := range cells {
		class, isOnPage := map[string]string{
			"Severity": "time", "Time left": "time", "Cause": "risk", "Behind by": "behind", "Trend": "behind", "Unread": "unread", "Retention used": "used",
		}[c.Name]
		if !isOnPage {
			continue
		}
		compared++
		html := regexp.MustCompile(`(?s)<td class="c-` + class + `.*?</td>`).FindString(row)
		if shown := strings.TrimSpace(markup.ReplaceAllString(html, " ")); !c.agreesWith(shown) {
			t.Errorf("%s: the table has %v, and the status page %q", job, c, shown)
		}
	}
	if compared < 5 {
		t.Errorf("%s: only %d cells among %v", job, compared, cells)
	}
}

func (c cell) agreesWith(shown string) bool {
	switch c.Name {
	case "Severity":
		return strings.HasPrefix(shown, []string{"no alert", "info", "warning", "critical"}[int(c.value)])
	case "Time left", "Behind by":
		if strings.HasSuffix(shown, "at any time") {
			return c.value == 0
		}
		span, err := input.Millis(strings.ReplaceAll(timeSpan.FindString(shown), " ", ""))
		if err != nil {
			return math.IsInf(c.value, 1)
		}
		return math.Abs(float64(span)/1000-c.value) <= 2+c.value/50 // The page rounds to two units.
	case "Unread":
		return strings.ReplaceAll(strings.Fields(shown)[0], ",", "") == strconv.Itoa(int(c.value))
	case "Retention used":
		figure, _, _ := strings.Cut(shown, "%")
		percent, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimPrefix(figure, "&lt;")), 64)
		if err != nil {
			return c.value >= 1 && strings.HasPrefix(shown, "over the limit")
		}
		return math.Abs(percent-100*c.value) <= 1
	}
	return strings.Contains(shown, strings.ReplaceAll(c.Text, "_", " "))
}
