package whatif

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// readersOf returns the topic's readers. The logs have the newest word on who falls behind. A backlog is left out if its
// segments are known, because the logs then show what a change deletes of it.
func (q Question) readersOf(logs []changedLog) readers.Topic {
	fallsBehind, isEstimated, rate := map[string]bool{}, map[string]bool{}, 0.0
	for _, l := range logs {
		rate = max(rate, l.ByteRate.Or(0))
		for _, r := range l.Readers {
			fallsBehind[r.Group] = fallsBehind[r.Group] || r.FallsBehind
			isEstimated[r.Group] = isEstimated[r.Group] || !r.SegmentsKnown
		}
	}
	t := q.Usage.WithGroups(slices.Collect(maps.Keys(fallsBehind)))
	t.Rate = rate
	for i, r := range t.Readers {
		if fallsBehind[r.Group] {
			t.Readers[i].Standing = readers.FallsBehind
		}
		if !isEstimated[r.Group] {
			t.Readers[i].Backlog = topicconfig.Limits{}
		}
	}
	return t
}

// addHabits adds the losses and notes that follow from the groups' past, and marks the groups that are unsafe. It returns the
// remarks that speak against the limits.
func (out *Outcome) addHabits(t readers.Topic, logs []changedLog, limits topicconfig.Limits, unsafe map[string]bool) (against readers.Judgement) {
	first := logs[0]
	question := readers.Suffice()
	if !out.IsHarmless {
		question = readers.Cut()
	}
	if wait, isSooner := first.cleanerWaits().Get(); isSooner && !first.switchesCompactionOn() {
		// A consumer that keeps up has read a record within two retention checks, before the cleaner can reach it.
		limits = limits.Shortest(topicconfig.Limits{Age: max(wait, 2*first.Check), Size: topicconfig.Unlimited})
	}
	losing := map[string]bool{}
	for _, l := range out.Losing {
		losing[l.Group] = losing[l.Group] || l.Reason == unread.InUse
	}
	for _, remark := range t.Judge(limits, question) {
		if remark.LeavesDoubt() {
			unsafe[remark.Group] = true
		}
		hasLoss := losing[remark.Group]
		switch {
		case remark.Outcome == readers.MayLose && hasLoss:
			continue
		case remark.Outcome == readers.MayLose && question == readers.Cut():
			against = append(against, remark)
			continue
		case remark.Outcome == readers.Loses && !hasLoss:
			out.Losing = append(out.Losing, Loss{Group: remark.Group, Key: first.Key, From: first.Marks.End, To: first.Marks.End, Cause: CauseHabit, BytesUnknown: true})
			against, losing[remark.Group] = append(against, remark), true
		}
		out.Notes = append(out.Notes, Caveat{Kind: remark.Kind(), Subject: remark.Group, Text: remark.String()})
	}
	return against
}

// assumptions returns what the answer takes for granted about the groups and the producers.
func (out *Outcome) assumptions(q Question, logs []changedLog) (notes []Caveat) {
	for _, l := range logs {
		for _, r := range l.Readers {
			if r.Status == forecast.StatusActive && r.Rate == model.Known(0.0) {
				notes = append(notes, groupCaveat("rate_unknown", r.Group, "it is behind and its rate is not known yet, so it is assumed to stop for a day"))
			}
		}
	}
	slices.SortFunc(notes, func(a, b Caveat) int { return cmp.Compare(a.Subject, b.Subject) })
	notes = slices.Compact(notes)
	if logs[0].changesTimestamps() {
		notes = append(notes, caveatsOf("timestamp_type", "new records are assumed to be as old by the new timestamp type as by the present one")...)
	}
	if l := logs[0]; l.Settings.Policy == model.PolicyCompact && l.tightened() {
		const text = "the topic would no longer keep the last record of every key, so a consumer that reads it again from the start would miss keys"
		notes = append(notes, caveatsOf("keys_deleted", text)...)
	}
	if out.IsHarmless || !slices.ContainsFunc(logs, changedLog.expiresSooner) {
		return notes
	}
	for _, group := range out.Safe {
		if q.WithoutMembers[group] {
			notes = append(notes, groupCaveat("no_members", group, "it has no members, and must always return within the new limit"))
		}
	}
	return append(notes, caveatsOf("watched", advice.WatchedNote(q.Usage.Watched))...)
}
