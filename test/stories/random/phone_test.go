package random

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// phone has what Alertmanager has sent about the group billing: a notification when an alert with new labels begins, and a
// repeat of a page each hour. A change of the text alone is not sent. A page inhibits the group's warnings.
type phone struct {
	notifications []*notification
	hasPaged      bool
	// seenAt has, by its labels, when each alert was last reported.
	seenAt map[alertLabels]model.Millis
}

type alertLabels struct {
	name          verdict.AlertName
	severity      verdict.Severity
	topic, reason string
}

// notification has the message of the most urgent alert, which alone is shown in full.
type notification struct {
	at       model.Millis
	topic    string
	text     string
	deadline model.Instant
}

// last returns the latest notification, or nil.
func (p *phone) last() *notification {
	if len(p.notifications) == 0 {
		return nil
	}
	return p.notifications[len(p.notifications)-1]
}

func (p *phone) watch(s *player.Story, result *engine.Result) {
	alerts := notifiedAlerts(result)
	if len(alerts) == 0 {
		return
	}
	if p.seenAt == nil {
		p.seenAt = map[alertLabels]model.Millis{}
	}
	hasNewAlert := false
	for _, a := range alerts {
		labels := alertLabels{a.Name, a.Severity, a.Topic, a.Reason}
		seenAt, seen := p.seenAt[labels]
		hasNewAlert = hasNewAlert || !seen || (s.Elapsed()-seenAt).Duration() > threshold.Hold
		p.seenAt[labels] = s.Elapsed()
	}
	first := slices.MinFunc(alerts, byUrgency)
	isPage := first.Severity == alertconfig.Critical
	p.hasPaged = p.hasPaged || isPage
	if hasNewAlert || isPage && s.Elapsed()-p.last().at >= sim.Hour {
		text := wording.Message(first.Decision, shell.NoLogin)
		p.notifications = append(p.notifications, &notification{s.Elapsed(), first.Topic, text, first.Deadline.Or(model.Forever)})
		s.Out.Addf("the phone rings: %s %s on %s", first.Name, first.Reason, first.Topic)
	}
}

// notifiedAlerts returns the pages about billing, or else its warnings.
func notifiedAlerts(result *engine.Result) []judges.ServedAlert {
	var pages, warnings []judges.ServedAlert
	for _, a := range judges.ServedAlerts(result.Verdicts, result.Incidents) {
		switch {
		case a.Group != "billing", a.Name == verdict.ForecastMissing:
		case a.Severity == alertconfig.Critical:
			pages = append(pages, a)
		case a.Severity == alertconfig.Warning:
			warnings = append(warnings, a)
		}
	}
	if len(pages) > 0 {
		return pages
	}
	return warnings
}

// byUrgency puts a skip that can be undone first, and then the earliest deadline.
func byUrgency(a, b judges.ServedAlert) int {
	rank := func(a judges.ServedAlert) int {
		if a.Reason == "skipped" {
			return 0
		}
		return 1
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Deadline.Or(model.Forever), b.Deadline.Or(model.Forever)))
}
