package losses

import (
	"cmp"
	"slices"
)

// Merge adds the loss records of another exporter. If both exporters have recorded the same loss, the record with more
// offsets is kept, under this exporter's ID and detection time.
func (l *List) Merge(records []Record) {
	// A group can lose the same offsets twice, so records are matched one to one, oldest first.
	matched := map[*Record]bool{}
	lastOwnID := l.lastID
	incoming := slices.SortedFunc(slices.Values(records), func(a, b Record) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID))
	})
	for _, other := range incoming {
		list := l.byPair[other.Key()]
		if slices.ContainsFunc(list, other.isPartOf) {
			continue
		}
		i := slices.IndexFunc(list, func(own *Record) bool { return own.ID <= lastOwnID && !matched[own] && other.sameLoss(own) })
		if i < 0 {
			l.adopt(other)
			continue
		}
		own := list[i]
		matched[own] = true
		if other.Deleted.Len()+other.Skipped.Len() > own.Deleted.Len()+own.Skipped.Len() {
			other.ID = own.ID
			other.At = own.At
			*own, other = other, *own
		}
		if other.Rewound && !own.Rewound {
			own.Rewound, own.Rewind, own.DoubtedAt = true, other.Rewind, other.DoubtedAt
		}
	}
	l.deleteFunc(func(r *Record) bool { return slices.ContainsFunc(l.byPair[r.Key()], r.isPartOf) })
}

// isPartOf reports whether another record of the same pair has r among its merged losses.
func (r *Record) isPartOf(other *Record) bool {
	if other.Merged == nil || other == r || r.mergeClass() != other.mergeClass() {
		return false
	}
	return other.Deleted.From <= r.Deleted.From && r.Deleted.To <= other.Deleted.To
}

// adopt inserts a loss record of another exporter. The record keeps its ID, unless this exporter may have used that ID.
func (l *List) adopt(r Record) {
	r.ID = max(r.ID, l.lastID+1)
	l.Insert(r)
}

// sameLoss reports whether two records are of one group and log, and their deleted ranges overlap or begin together.
func (r *Record) sameLoss(other *Record) bool {
	a, b := r.Deleted, other.Deleted
	overlap := a.From < b.To && b.From < a.To
	if !overlap && a.From != b.From {
		return false
	}
	return r.Key() == other.Key() && r.TopicID == other.TopicID
}
