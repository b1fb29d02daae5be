package stories

import (
	"slices"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// phone has what Alertmanager has sent about the group billing: a message when an alert with new labels begins, and a
// repeat of a page each hour. A change of the text alone is not sent.
type phone struct {
	// last is the last notification that had a text. present is what the group's page has shown last.
	last, present *notification
	hasPaged      bool
	// seenAt has, by its labels, when each alert was last reported.
	seenAt map[alertLabels]model.Millis
}

type alertLabels struct {
	name     verdict.AlertName
	severity verdict.Severity
	reason   string
}

type notification struct {
	at   model.Millis
	text string
	// recordsRead has, by partition, how many records the group had read by then.
	recordsRead []model.Offset
}

func newNotification(s *story, text string) notification {
	n := notification{at: s.Elapsed(), text: text}
	billing := s.Consumer("billing", "orders")
	for partition := range billing.Topic.Partitions {
		n.recordsRead = append(n.recordsRead, billing.RecordsRead(partition))
	}
	return n
}

func (p *phone) watch(s *story, result *engine.Result) {
	i := slices.IndexFunc(result.Verdicts, func(v verdict.Verdict) bool { return v.Group == "billing" })
	if i < 0 || len(result.Verdicts[i].Alerts) == 0 {
		return
	}
	a := result.Verdicts[i].Alerts[0]
	p.present = new(newNotification(s, wording.Message(a.Decision, wording.NoLogin)))
	if a.Severity == alertconfig.Info || a.Name == verdict.ForecastMissing {
		return
	}
	isPage := a.Severity == alertconfig.Critical
	p.hasPaged = p.hasPaged || isPage
	if p.seenAt == nil {
		p.seenAt = map[alertLabels]model.Millis{}
	}
	labels := alertLabels{a.Name, a.Severity, a.Reason}
	seenAt, seen := p.seenAt[labels]
	isFiring := seen && (s.Elapsed()-seenAt).Duration() <= threshold.Hold
	if !isFiring || isPage && s.Elapsed()-p.last.at >= sim.Hour {
		p.last = p.present
		s.out.addf("the phone rings")
	}
	p.seenAt[labels] = s.Elapsed()
}
