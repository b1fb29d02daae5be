package statuspage

import (
	"cmp"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// pairText is a pair formatted for pair.html.
type pairText struct {
	Group, Topic     string
	Partition        int32
	GroupURL         string
	TopicURL         string
	RowURL           string // the list of this group's partitions of this topic
	Deadlines        []deadlineText
	Rule             string // the retention limit that deletes its next record
	Why              string
	Lag, Used        string
	Behind           lagText
	AwaitsDeletion   bool        // as in amounts
	OriginalUsed     string      // empty unless the topic is extended
	Earliest, Latest displayTime // of that deletion; zero if none is forecast
	SafeUntil        displayTime
	ExpiryUnknown    bool // its offset can expire, at a time that SafeUntil leaves out
	Note             wording.StatusNote
}

type deadlineText struct {
	Risk, TimeLeft string
	At             displayTime // zero if there is no time
}

// pairText formats a pair of the given group and topic.
func (s scene) pairText(f forecast.Pair, topic *row) pairText {
	amounts := amountsOf(f, topic.Requirement)
	t := pairText{
		Group: nameText(f.Key.Group), Topic: nameText(f.Key.Topic), Partition: f.Key.Partition,
		GroupURL: s.groupURL(f.Key.Group), TopicURL: s.topicURL(f.Key.Topic),
		RowURL: s.readerURL(f.Key.Group, f.Key.Topic),
		Note:   advice.NoteOn(f), Rule: ruleText(f), Why: explain(f, s.Report.At),
		Lag: orUnknown(advice.Unread(f), human.Int), Used: amounts.usedText(), AwaitsDeletion: amounts.awaitsDeletion(),
		Behind: ageOf(amounts.lag), ExpiryUnknown: !f.Expiry.At.IsKnown() && f.Standing.GroupState == model.EmptyState,
	}
	if s.extensions[f.Key.Topic] != nil {
		t.OriginalUsed = orUnknown(s.original(f).Backlog.Used, percentText)
	}
	deadlines := topic.Deadlines(s.Report, f)[0]
	for _, d := range deadlines {
		atMost := f.MayLoseSooner() && d.Risk != verdict.OffsetsExpire
		text := deadlineText{Risk: wording.Risk(d.Risk), TimeLeft: wording.TimeUntil(d.Risk, d.At, atMost, s.now)}
		if at := d.At.Or(model.Forever); at != model.Forever {
			text.At = formatTime(at)
		}
		t.Deadlines = append(t.Deadlines, text)
	}
	if f.AtItsRate.At.Or(model.Forever) != model.Forever && f.AtItsRate.At.Or(0) > s.Report.At {
		t.Earliest, t.Latest = formatMaybeTime(f.AtItsRate.Earliest), formatMaybeTime(f.AtItsRate.Latest)
	}
	t.SafeUntil = s.safeUntil(f, append(deadlines, verdict.Deadline{Risk: topic.Risk, At: topic.Deadline}))
	return t
}

// safeUntil formats the time before which the pair loses nothing, even if its group stops now: the floor, or an
// earlier deadline of another kind.
func (s scene) safeUntil(f forecast.Pair, deadlines []verdict.Deadline) displayTime {
	until, known := f.IfStopped.Floor.Get()
	if !known {
		return displayTime{Text: "unknown"}
	}
	if e := s.extensions[f.Key.Topic]; e != nil { // the original limits return
		until = min(until, max(e.End, s.original(f).IfStopped.Floor.Or(e.End)))
	}
	for _, d := range deadlines {
		if d.Risk == verdict.OffsetsExpire && !d.At.IsKnown() {
			until = s.now // The offsets may expire at any time.
		}
		if d.Risk != verdict.Retention && d.Risk != verdict.RetentionUsed {
			until = min(until, d.At.Or(model.Forever))
		}
	}
	until = min(until, cmp.Or(f.Expiry.At, f.Expiry.Estimate).Or(model.Forever), f.Backlog.TombstonesExpire.Or(model.Forever))
	if group := s.Report.Groups[f.Key.Group]; f.Standing.GroupKind != model.KindExternal {
		until = min(until, group.OffsetsExpire.Or(model.Forever))
		if group.OffsetsRetention > 0 {
			until = min(until, s.Report.At.Add(group.OffsetsRetention))
		}
	}
	if until <= s.now || f.ExpiredUnread().Or(0) > 0 || f.Backlog.FailoverExposed.Or(0) > 0 {
		return displayTime{Text: "not safe now"}
	}
	if until == model.Forever {
		return displayTime{Text: "no limit"}
	}
	return formatTime(until)
}
