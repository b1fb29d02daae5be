package exportertest

import "regexp"

// SummaryLine matches the line that every exporter logs once connected.
var SummaryLine = regexp.MustCompile(`.*level=INFO msg="Connected to Kafka".*\n`)

// WithoutSummary returns log without [SummaryLine].
func WithoutSummary(log string) string {
	return SummaryLine.ReplaceAllString(log, "")
}
