package verdict

// No page starts for a visitor while it has no members. A visitor is a new group that has been in use for less than its
// page threshold and has never paged, such as that of a person who has looked at a few records.

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/predictor"
)

// isVisitor reports whether the group is a visitor without members. s.alertSettings must be set.
func (s *subject) isVisitor() bool {
	operatorNeedsIt := s.required || s.cover.Matched
	if operatorNeedsIt || s.pagedGroups[s.group] || s.snapshot.Groups[s.group].HasMembers() {
		return false
	}
	if len(s.pairs) == 0 { // Its offsets cannot be read, so it stays what it was.
		return slices.ContainsFunc(s.previous, func(a Alert) bool { return a.state.Visitor })
	}
	return !slices.ContainsFunc(s.pairs, s.isPastVisit)
}

// isPastVisit reports whether a group is not new, or has been in use for as long as its page threshold on a partition.
func (s *subject) isPastVisit(f *predictor.Forecast) bool {
	usedFor, isNew := f.UsedFor.Get()
	var deletion condition
	deletion.allowPage(usualRetention(f))
	return !isNew || usedFor >= deletion.pageHorizon(s.alertSettings.Thresholds)
}

// hasPagedWhileNew reports whether a new group pages with the verdict v, or has paged before.
func (s *subject) hasPagedWhileNew(v *Verdict) bool {
	isNew := len(s.pairs) > 0 && s.pairs[0].UsedFor.IsKnown()
	return s.pagedGroups[s.group] || isNew && v.Severity == alertconfig.Critical
}

// pagedGroups returns the names of the new groups that have paged on any topic.
func pagedGroups(verdicts []Verdict) map[string]bool {
	groups := map[string]bool{}
	for i := range verdicts {
		if v := &verdicts[i]; v.pagedWhileNew {
			groups[v.Group] = true
		}
	}
	return groups
}
