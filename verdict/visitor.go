package verdict

// No page starts for a visitor while it has no members. A visitor is a new group that has been in use for less than its
// page threshold and has never paged, such as that of a person who has looked at a few records.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/unread"
)

// IsOfVisitor reports whether a verdict has alerts that do not page, because its group is a visitor.
func IsOfVisitor(v *Verdict) bool { return len(v.Alerts) > 0 && v.Alerts[0].state.Visitor }

// GroupOf returns what package unread must know of a verdict's group.
func GroupOf(v *Verdict) unread.Group {
	return unread.Group{Requirement: v.Requirement, IsVisitor: v.visitor}
}

// IsVisitor reports whether the last verdict on a group and topic was that of a visitor, or of one of Kafka's tools.
func (j *Judge) IsVisitor(group, topic string) bool { return IsVisitor(j.last, group, topic) }

// IsVisitor is [Judge.IsVisitor] for some sorted verdicts.
func IsVisitor(verdicts []Verdict, group, topic string) bool {
	v := find(verdicts, model.ReaderKey{Group: group, Topic: topic})
	return v != nil && (v.visitor || IsOfVisitor(v) || v.Requirement == unread.ExemptByName)
}

// isVisitor reports whether the group is a visitor without members. s.thresholds must be set.
func (s *situation) isVisitor() bool {
	if s.cover.Matched || s.past.established[s.Group] || s.snapshot.Groups[s.Group].HasMembers() {
		return false
	}
	if len(s.pairs) == 0 { // Its offsets cannot be read, so it stays what it was.
		return slices.ContainsFunc(s.previous, func(a Alert) bool { return a.state.Visitor })
	}
	return !slices.ContainsFunc(s.pairs, s.thresholds.isPastVisit)
}

// isPastVisit reports whether a group is not new, or has been in use for as long as its page threshold on a partition.
func (t *thresholds) isPastVisit(f *forecast.Pair) bool {
	usedFor, isNew := f.Standing.UsedFor.Get()
	// The longer thresholds of a short retention and of an entry do not count, or a new service would lose its page.
	var c condition
	c.alertBy(usualRetention(f))
	return !isNew || usedFor >= t.grace(&c)
}

// isEstablished reports whether a new group is no visitor for good, because it has paged or has run past its page threshold.
// The threshold alone would not show that later, since it grows when someone raises the retention.
func (s *situation) isEstablished(v *Verdict) bool {
	if s.past.established[s.Group] || len(v.Alerts) == 0 || len(s.pairs) == 0 {
		return s.past.established[s.Group]
	}
	usedFor, isNew := s.pairs[0].Standing.UsedFor.Get()
	dependsOnRetention := usedFor.Duration() < s.thresholds.Page && slices.ContainsFunc(s.pairs, s.thresholds.isPastVisit)
	return isNew && (v.Severity == alertconfig.Critical || dependsOnRetention)
}
