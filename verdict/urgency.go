package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/verdict/alertconfig"
)

// CompareUrgency orders the alerts of different topics, with the most urgent first: by severity, by name, by the reason of
// a page, and by deadline.
func CompareUrgency(a, b *Alert) int {
	return cmp.Or(
		cmp.Compare(b.Severity.Rank(), a.Severity.Rank()),
		cmp.Compare(a.Name.order(), b.Name.order()),
		cmp.Compare(b.reasonRank(), a.reasonRank()),
		compareDeadlines(a.Deadline, b.Deadline),
	)
}

// reasonRank is higher for a page that asks for more than a start of the consumers.
func (a *Alert) reasonRank() int {
	if a.Severity != alertconfig.Critical {
		return -1
	}
	return slices.Index([]string{needsResetReason, expiredReason, skippedReason}, a.Reason)
}

// AboutGroup returns the alert about a whole group that has a name and a reason, or nil if there is none.
func (all Incidents) AboutGroup(group, owner string, severity Severity, name AlertName, reason string) *Alert {
	in := all.find(incidentOf(group, owner, severity, name, reason))
	if in == nil {
		return nil
	}
	i := slices.IndexFunc(in.Alerts, func(a Alert) bool { return a.Name == name && a.Reason == reason })
	if i < 0 {
		return nil
	}
	return &in.Alerts[i]
}
