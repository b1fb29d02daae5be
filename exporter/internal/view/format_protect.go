package view

import (
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
)

// Routing returns the severity and owner of a problem's alert. Overrides apply only to a problem with a group.
func Routing(p protect.Problem, settings alertconfig.Settings) (severity alertconfig.Severity, owner string) {
	severity = alertconfig.Warning
	if p.Critical {
		severity = alertconfig.Critical
	}
	if p.Group == "" {
		return severity, ""
	}
	match := settings.For(p.Group, p.Topic)
	return severity.AtMost(match.Highest), match.Owner
}
