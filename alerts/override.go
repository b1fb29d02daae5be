package alerts

import (
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/alertconfig"
)

type (
	// Override changes the alerts of matching groups and topics. Unset thresholds are inherited from Options.
	Override = alertconfig.Override
	// Severity is the value of the severity label: critical pages, warning can wait for working hours,
	// and info needs no action.
	Severity = alertconfig.Severity
)

// Severities. In an Override, the empty value keeps each rule's severity.
const (
	Info     = alertconfig.Info
	Warning  = alertconfig.Warning
	Critical = alertconfig.Critical
)

// ReadOverrides decodes an overrides file of up to 1 MiB, and joins the lists of its YAML documents.
// It rejects unknown keys.
func ReadOverrides(text []byte) ([]Override, error) {
	file, err := alertconfig.Decode(text)
	return file.Overrides, err
}

// matchers returns the override's label matchers. Prometheus anchors them at both ends. An
// override with a topic never matches a group-wide alert.
func matchers(v Override) string {
	var m []string
	if v.Group != "" {
		m = append(m, "consumergroup=~"+strconv.Quote(v.Group))
	}
	if v.Topic != "" {
		m = append(m, "topic=~"+strconv.Quote(v.Topic), `topic!=""`)
	}
	return "{" + strings.Join(m, ", ") + "}"
}

// orLower returns a regular expression for s and all lower severities.
func orLower(s Severity) string {
	return strings.Join([]string{string(Info), string(Warning), string(Critical)}[:s.Rank()], "|")
}
