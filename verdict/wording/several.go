package wording

// This file has the sentences of an alert about a whole group.

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// maxNamedTopics is how many topics a message names, including the most urgent one.
const maxNamedTopics = 3

// draftOfSeveral returns the draft for a whole group: its topics and totals, then its most urgent topic, then the steps.
func draftOfSeveral(d *verdict.Decision, refer *references) draft {
	s := d.Several
	expired := sentence{loss, totalExpiredText(d)}
	if d.Risk != verdict.OffsetsExpired {
		expired.importance = cause // If the message is too long, the totals of what is lost already come first.
	}
	m := draft{refer: refer, why: []sentence{
		{essential, "This concerns " + human.Count(len(s.Topics), "topic") + "."}, // The rules take this count for their title.
		{essential, atMostText(d)}, {figure, namedTopicsText(s)}, {loss, totalLostText(d)}, {loss, totalSkippedText(d)}, expired,
	}}
	if s.OnSidecar {
		m.why = append(m.why, sentence{essential, "All figures are only for the partitions that one sidecar watches."})
	}
	if s.IsRestored {
		m.what = []sentence{{cause, urgentTopicText(d)}}
		m.adviseWithoutFigures(d)
		return m
	}
	m.what = slices.Concat([]sentence{{cause, urgentTopicText(d)}}, aboutUrgentTopic(*d))
	if s.CausesDiffer {
		m.what = append(m.what, sentence{cause, "Other topics have another cause, which " + refer.page + " shows."})
	}
	if s.HoldsExtension {
		m.what = append(m.what, sentence{loss, "protect keeps their retention raised until a rewind, or until you release them."})
	}
	if s.Undone > 0 {
		m.advice = []sentence{{caution, undoneText("The last raise of "+human.Count(s.Undone, "topic"), s.UndoneAt)}}
	}
	m.advise(d)
	return m
}

// adviseWithoutFigures sets the steps of an alert from the state file, whose own text is about one topic.
func (m *draft) adviseWithoutFigures(d *verdict.Decision) {
	if !needsRecover(&d.Plan) {
		m.advice = []sentence{{essential, StepsAreOnPage}}
		return
	}
	m.prohibition, m.commands = sentence{essential, "Do " + m.notBeforePlan()}, Steps{m.recoverStep(d)}
}

// namedTopicsText names the first topics. It returns "" if the most urgent one is the only one.
func namedTopicsText(s *verdict.Several) string {
	var names []string
	others := 0
	for _, topic := range s.Topics {
		if topic != s.Urgent {
			others++
		}
		if topic == s.Urgent || others < maxNamedTopics {
			names = append(names, human.Escape(topic))
		}
	}
	last := len(names) - 1
	switch {
	case others == 0:
		return ""
	case last == 0:
		return "That is " + names[0] + "."
	}
	list := strings.Join(names[:last], ", ") + " and " + names[last] + "."
	if len(names) < len(s.Topics) {
		return "Among them are " + list
	}
	return "They are " + list
}

func totalLostText(d *verdict.Decision) string {
	if d.Several.PartlyEstimated {
		return "About " + lostText(d.Threat.Lost)
	}
	return lostText(d.Threat.Lost)
}

func totalSkippedText(d *verdict.Decision) string {
	switch skipped := d.Several.Skipped; {
	case d.Threat.Jump != nil:
		return jumpText(d)
	case skipped == 0:
		return ""
	default:
		rough := roughCount(skipped)
		return "It may have skipped about " + rough + singularIfOne(rough, " record.", " records.")
	}
}

func totalExpiredText(d *verdict.Decision) string {
	s := d.Several
	if s.Expired == 0 {
		return ""
	}
	expired := "Its committed offsets on " + human.Count(s.Expired, "topic") + " have expired, so "
	if d.Evidence.StartsAtEarliest {
		return expired + "it will read the whole log again."
	}
	unread := unreadText(d.Threat.Expiry)
	if s.UnreadIsPartial && d.Threat.Expiry.Unread > 0 {
		unread += " or more"
	}
	return expired + "a start now skips " + unread + unlessEarliest
}

// urgentTopicText names the topic that the next sentences are about. After a loss, it also says how many topics are still at risk.
func urgentTopicText(d *verdict.Decision) string {
	s := d.Several
	if isOver := d.Risk == verdict.Lost && s.AtRisk == 0 && len(d.Threat.Uncommitted) == 0; isOver {
		return ""
	}
	text := "most urgent topic is " + human.Escape(s.Urgent) + "."
	if d.HasDeadline {
		text = "earliest deadline is on " + human.Escape(s.Urgent) + "."
	}
	if d.Alert == verdict.RecordsLost && s.AtRisk > 0 {
		return "It may lose more on " + human.Count(s.AtRisk, "topic") + ", and the " + text
	}
	return "The " + text
}

// aboutUrgentTopic returns the cause and the risk on the most urgent topic. They have no count of records, which would be taken
// for a total.
func aboutUrgentTopic(d verdict.Decision) []sentence {
	d.Threat.Lost = nil
	switch d.Risk {
	case verdict.Skipped:
		return append(why(&d), sentence{background, endOfPageText(&d)})
	case verdict.OffsetsExpired:
		return why(&d) // totalExpiredText says the rest.
	default:
		return slices.Concat(why(&d), what(&d))
	}
}
