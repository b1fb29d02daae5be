package advice

import (
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// judgeHabits adds a loss for each group whose usual lag exceeds a proposed limit, unless it has one already. unsafe has an
// entry for each group. The notes name the lags, also those that were seen only once.
func (q Question) judgeHabits(logs []changedLog, unsafe map[string]bool, out *Outcome) {
	hasLoss := map[string]bool{}
	for _, loss := range out.Losing {
		hasLoss[loss.Group] = true
	}
	notes := map[string]bool{}
	for _, l := range logs {
		limits := activeLimits(l.proposed)
		for _, r := range l.Readers {
			habit := q.habitOn(l, r.Group)
			if once := habit.onceExceeded(limits.Age, limits.Size); once != "" {
				notes[fmt.Sprintf("group %s: it %s, which is more than the topic would keep", r.Group, once)] = true
			}
			usually := habit.Exceeds(limits.Age, limits.Size)
			if usually == "" || r.Status.Retired() {
				continue
			}
			notes[fmt.Sprintf("group %s: it %s, so it would lose records", r.Group, usually)] = true
			if !hasLoss[r.Group] {
				out.Losing = append(out.Losing, Loss{Group: r.Group, Key: l.Key, From: l.Marks.End, To: l.Marks.End, Cause: CauseHabit, BytesUnknown: true})
			}
			hasLoss[r.Group], unsafe[r.Group] = true, true
		}
	}
	out.Notes = append(out.Notes, slices.Sorted(maps.Keys(notes))...)
}

// habitOn returns a group's habit. If sizes were unknown during its lags, it estimates them from the log's rate.
func (q Question) habitOn(l changedLog, group string) Habit {
	h := q.Usage.HabitOf(group)
	if h.Bytes.Usual == 0 {
		h.Bytes.Usual = q.Usage.mostWritten(h.Time.Usual-q.Usage.Delay, l.ByteRate.Or(0))
	}
	return h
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
	if watched < anHour/60 {
		return "the readers were watched for less than a minute, so their habits are unknown: use --from with an exporter that has run for longer"
	}
	return "the readers were watched for " + human.Duration(watched) + ", so rarer runs and peaks are unknown"
}
