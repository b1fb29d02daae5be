package statuspage

import (
	"net/url"
	"slices"
	"strings"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/query/historytext"
	"kafka-retention-exporter/query/sentence"
)

// historyText is the data of history.html.
type historyText struct {
	Entries []historyEntry
	Summary string
	// RangesURL is empty if the group has no loss records.
	RangesURL, MarkdownURL string
	Markdown               string
}

type historyEntry struct {
	Kind history.Kind
	At   displayTime
	Text sentence.Text
}

// historyOf returns nil if the group has no entries, unless it has alerts and its history had no room.
func (s scene) historyOf(group string, hasAlerts bool) *historyText {
	if s.Report == nil {
		return nil
	}
	report := historytext.ReportOf(s.View, group)
	if len(report.Entries) == 0 && !(report.Incomplete && hasAlerts) {
		return nil
	}
	text := &historyText{
		Summary: strings.Join(report.Summary(), " "), Markdown: report.Markdown(),
		MarkdownURL: "api/v1/history?format=markdown&group=" + url.QueryEscape(report.Group),
	}
	if report.HasRanges {
		text.RangesURL = historytext.RangesPath(report.Group)
	}
	for i := range report.Entries {
		e := &report.Entries[i]
		text.Entries = append(text.Entries, historyEntry{e.Kind, formatTime(e.At), report.Text(i)})
	}
	return text
}

func anyHasAlerts(topics []*row) bool {
	return slices.ContainsFunc(topics, func(t *row) bool { return len(t.Alerts) > 0 })
}
