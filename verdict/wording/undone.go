package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// UndoneText says that the raises of some topics were undone, the last of them at some time, and what to do about it.
func UndoneText(topics []string, at model.Instant) string {
	return undoneText("The raise of "+topicList(topics), at)
}

func undoneText(subject string, at model.Instant) string {
	return subject + " was undone at " + minuteOf(at) + ", so make it where the topic is defined, as in Strimzi or Terraform."
}

// undoneInMessage returns the sentence for raises that repeat some which were undone, and otherwise "".
func undoneInMessage(d *verdict.Decision) string {
	if s := d.Several; s != nil && s.Undone > 0 {
		return undoneText("The last raise of "+human.Count(s.Undone, "topic"), s.UndoneAt)
	}
	if raise := d.Plan.Raise; raise != nil && raise.UndoneAt != 0 {
		return undoneText("The last raise", raise.UndoneAt)
	}
	return ""
}

// undoneInPlan returns a caution if a plan repeats raises that were undone.
func undoneInPlan(p *verdict.GroupPlan) []string {
	var topics []string
	var last model.Instant
	for _, r := range p.Raises {
		if r.UndoneAt != 0 {
			topics = append(topics, r.Topic())
			last = max(last, r.UndoneAt)
		}
	}
	if len(topics) == 0 {
		return nil
	}
	return []string{UndoneText(topics, last)}
}
