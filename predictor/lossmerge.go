package predictor

import (
	"cmp"
	"slices"
)

// merge adds the loss records of another exporter. If both exporters have recorded the same loss, the record with more
// offsets is kept, under this exporter's ID and detection time.
func (l *lossRecords) merge(records []LossRecord) {
	// A group can lose the same offsets twice, so records are matched one to one, oldest first.
	unmatched := slices.SortedFunc(slices.Values(l.all), func(a, b *LossRecord) int { return cmp.Compare(a.At, b.At) })
	incoming := slices.SortedFunc(slices.Values(records), func(a, b LossRecord) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID))
	})
	for _, other := range incoming {
		i := slices.IndexFunc(unmatched, other.sameLoss)
		if i < 0 {
			l.adopt(other)
			continue
		}
		own := unmatched[i]
		unmatched = slices.Delete(unmatched, i, i+1)
		if other.Deleted.Len()+other.Skipped.Len() > own.Deleted.Len()+own.Skipped.Len() {
			other.ID = own.ID
			other.At = own.At
			*own, other = other, *own
		}
		if other.Rewound && !own.Rewound {
			own.Rewound, own.Rewind, own.DoubtedAt = true, other.Rewind, other.DoubtedAt
		}
	}
}

// adopt inserts a loss record of another exporter. The record keeps its ID, unless this exporter may have used that ID.
func (l *lossRecords) adopt(r LossRecord) {
	r.ID = max(r.ID, l.lastID+1)
	newest := l.newest[r.Key()]
	l.insert(r)
	if newest != nil && newest.Updated > r.Updated {
		// This exporter's record for the group and partition is more recent and may still grow, so it stays the newest.
		l.newest[r.Key()] = newest
	}
}

// sameLoss reports whether two records are of one group and log, and their deleted ranges overlap or begin together.
func (r *LossRecord) sameLoss(other *LossRecord) bool {
	a, b := r.Deleted, other.Deleted
	overlap := a.From < b.To && b.From < a.To
	if !overlap && a.From != b.From {
		return false
	}
	return r.Key() == other.Key() && r.TopicID == other.TopicID
}
