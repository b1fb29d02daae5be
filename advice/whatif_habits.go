package advice

import (
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// readersOf returns the topic's readers. The logs have the newest word on who falls behind.
func (q Question) readersOf(logs []changedLog) readers.Topic {
	fallsBehind, rate := map[string]bool{}, 0.0
	for _, l := range logs {
		rate = max(rate, l.ByteRate.Or(0))
		for _, r := range l.Readers {
			fallsBehind[r.Group] = fallsBehind[r.Group] || r.FallsBehind
		}
	}
	t := q.Usage.topic(slices.Collect(maps.Keys(fallsBehind)), rate)
	for i, r := range t.Readers {
		if fallsBehind[r.Group] {
			t.Readers[i].Standing = readers.FallsBehind
		}
	}
	return t
}

func (q Question) leavesOut(r predictor.Reader) bool {
	return readers.Standing(q.Usage.HabitOf(r.Group).Standing).IsLeftOut()
}

// addJudgement adds what the judgement of the proposed limits says, and marks the groups that are unsafe. It leaves out
// their backlogs, which the logs show segment by segment.
func (out *Outcome) addJudgement(t readers.Topic, logs []changedLog, unsafe map[string]bool) {
	if len(logs) == 0 {
		return
	}
	first := logs[0]
	limits := activeLimits(first.proposed)
	for _, l := range logs {
		limits = limits.Shortest(activeLimits(l.proposed))
	}
	keepsLess := slices.ContainsFunc(logs, changedLog.keepsLess)
	losing := map[string]bool{}
	for _, l := range out.Losing {
		losing[l.Group] = true
	}
	for _, remark := range t.Judge(limits, 0) {
		hasLoss := losing[remark.Group]
		loses := remark.Reason == readers.Recurs && (keepsLess || remark.Standing.IsExpected())
		mayLose := remark.Reason == readers.SeenOnce || remark.Reason == readers.InDoubt
		switch {
		case remark.Reason == readers.Backlog, mayLose && hasLoss:
			continue
		case mayLose && keepsLess:
			out.Unsure = append(out.Unsure, remark.String())
			unsafe[remark.Group] = true
			continue
		case loses && !hasLoss:
			out.Losing = append(out.Losing, Loss{Group: remark.Group, Key: first.Key, From: first.Marks.End, To: first.Marks.End, Cause: CauseHabit, BytesUnknown: true})
			losing[remark.Group], unsafe[remark.Group] = true, true
		}
		out.Notes = append(out.Notes, remark.String())
	}
}

// assumptions returns what the answer takes for granted about the groups.
func (q Question) assumptions(logs []changedLog, safe []string) (notes []string) {
	for _, l := range logs {
		for _, r := range l.Readers {
			if r.Status == predictor.StatusActive && r.Rate == model.Known(0.0) {
				notes = append(notes, "group "+r.Group+": it is behind and its rate is not known yet, so it is assumed to stop for a day")
			}
		}
	}
	slices.Sort(notes)
	notes = slices.Compact(notes)
	if !slices.ContainsFunc(logs, changedLog.tightened) {
		return notes
	}
	for _, group := range safe {
		if q.WithoutMembers[group] {
			notes = append(notes, "group "+group+": it has no members, and must always return within the new limit")
		}
	}
	return append(notes, watchedNote(q.Usage.Watched))
}

func watchedNote(watched model.Millis) string {
	if watched < aMinute {
		return "the readers were watched for less than a minute, so their habits are unknown: use --from with an exporter that has run for longer"
	}
	return "the readers were watched for " + human.Duration(watched) + ", so rarer runs and peaks are unknown"
}
