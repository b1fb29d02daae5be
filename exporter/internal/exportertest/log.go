package exportertest

import "regexp"

// SummaryLine matches the line that every exporter logs once connected.
var SummaryLine = regexp.MustCompile(`.*level=INFO msg="Connected to Kafka".*\n`)

var noStateFile = regexp.MustCompile(`.*level=INFO .*no --state.file.*\n`)

// WithoutSummary returns log without [SummaryLine] and the note that there is no state file.
func WithoutSummary(log string) string {
	return noStateFile.ReplaceAllString(SummaryLine.ReplaceAllString(log, ""), "")
}
