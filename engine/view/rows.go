package view

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TopicRow is a group on a topic, as the status page and the dashboards list it.
type TopicRow struct {
	*verdict.Verdict
	// DueSoon is set if the row has no alert yet, although its deadline is within the page threshold.
	DueSoon bool
}

// RowsByGroup yields the rows of each group, sorted by group and topic. Verdicts that are too old to serve keep their rows,
// with an unknown risk. The slice is valid until the next group.
func (v *View) RowsByGroup(yield func([]TopicRow) bool) {
	var rows []TopicRow
	last := v.LastVerdicts()
	for i := range last {
		if v.Verdicts != nil {
			rows = append(rows, TopicRow{&v.Verdicts[i], v.isDueSoon(&v.Verdicts[i])})
		} else {
			rows = append(rows, TopicRow{Verdict: new(verdict.Withdrawn(&last[i]))})
		}
		if i+1 < len(last) && last[i+1].Group == last[i].Group {
			continue
		}
		if !yield(rows) {
			return
		}
		rows = rows[:0]
	}
}

func (v *View) isDueSoon(one *verdict.Verdict) bool {
	deadline := one.Deadline.Or(model.Forever)
	if deadline == model.Forever || one.Severity != "" || !verdict.MayPage(one) {
		return false
	}
	return deadline.Sub(v.Report.At) < model.MillisOf(v.Settings.For(one.Group, one.Topic).Page)
}

// SeverityRank counts a deadline that is due soon as a warning.
func (r TopicRow) SeverityRank() int {
	if r.DueSoon {
		return alertconfig.Warning.Rank()
	}
	return r.Severity.Rank()
}

func (r TopicRow) isCritical() bool { return r.Severity == alertconfig.Critical }

func (r TopicRow) mustRead() bool {
	return r.Requirement.MustRead(verdict.UseOf(r.Verdict).AnyExpected)
}

// IsExpected reports whether the group is expected to read the topic. It is if it pages, or if its partitions are unknown.
func (r TopicRow) IsExpected() bool {
	hasNoPartitions := r.From == r.To
	return r.mustRead() || r.isCritical() || hasNoPartitions && !r.Requirement.Exempt()
}

// IsSetApart reports whether the group with these rows is abandoned or exempt, and not critical. It tolerates partitions
// without a commit.
func IsSetApart(group []TopicRow) bool {
	isAbandoned := func(r TopicRow) bool { return verdict.UseOf(r.Verdict).AnyAbandoned || r.Requirement.Exempt() }
	return slices.ContainsFunc(group, isAbandoned) && !slices.ContainsFunc(group, TopicRow.mustRead) && !slices.ContainsFunc(group, TopicRow.isCritical)
}
