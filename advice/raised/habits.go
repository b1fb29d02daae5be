package raised

// This file says why the past lags of a group hold up a rollback.

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// recurrence is the lower of a group's two highest lags, in the unit of the limit that does not fit, and the times of both.
type recurrence struct {
	lag            int64
	earlier, later model.Instant
}

func recurrenceOf(r readers.Remark) recurrence {
	if r.Key == topicconfig.RetentionBytes && r.Bytes.SecondAt != 0 {
		return recurrenceIn(r.Bytes)
	}
	byTime := recurrenceIn(r.Time)
	if r.Key == topicconfig.RetentionBytes {
		byTime.lag = 0 // Its size is only an estimate.
	}
	return byTime
}

func recurrenceIn[T ~int64](p readers.Peaks[T]) recurrence {
	return recurrence{int64(p.Second), min(p.At, p.SecondAt), max(p.At, p.SecondAt)}
}

// splitHabits divides the remarks on groups that would lose records. byOutages has those whose lags may have been accidents.
func splitHabits(losing readers.Judgement) (bySchedule, byOutages readers.Judgement) {
	for _, r := range losing {
		if r.Period > 0 || recurrenceOf(r).earlier == 0 {
			bySchedule = append(bySchedule, r)
		} else {
			byOutages = append(byOutages, r)
		}
	}
	return bySchedule, byOutages
}

func groupsOf(remarks readers.Judgement) (groups []string) {
	for _, r := range remarks {
		groups = append(groups, r.Group)
	}
	return groups
}

// withoutGroupsOf returns the groups that no remark is about.
func withoutGroupsOf(groups []string, remarks readers.Judgement) []string {
	remarked := groupsOf(remarks)
	return slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return slices.Contains(remarked, group) })
}

// scheduleText says that the old limits are too short for the way in which some groups read.
func scheduleText(losing readers.Judgement, old topicconfig.Limits) string {
	staysWithin := func(r readers.Remark) bool { return !old.KeepsLess(r.Usual()) }
	relation := "exceeds"
	if slices.ContainsFunc(losing, staysWithin) {
		relation = "is too long for"
	}
	return fmt.Sprintf("A rollback would lose records of %s, whose period or repeated lag %s the old retention.", groupNames(groupsOf(losing)), relation)
}

// outagesText gives the dates of two large lags, because two outages look like the pauses of two weekends.
func outagesText(losing readers.Judgement, old topicconfig.Limits) string {
	stayedWithin := func(r readers.Remark) bool { return !r.Key.KeepsLess(old.Get(r.Key), recurrenceOf(r).lag) }
	relation := "exceeded"
	if slices.ContainsFunc(losing, stayedWithin) {
		relation = "used most of"
	}
	first := recurrenceOf(losing[0])
	return fmt.Sprintf("The lag of %s has %s the old retention more than once, as on %s and on %s. Going back is safe only if those were accidents.",
		groupNames(groupsOf(losing)), relation, readers.Day(first.earlier), readers.Day(first.later))
}
