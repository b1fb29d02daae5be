package predictor

import (
	"cmp"
	"slices"
)

// merge adds the records of another exporter. Of two records of one loss, that with more offsets is kept, under the ID
// that it has here.
func (l *lossRecords) merge(records []LossRecord) {
	// A group can lose the same offsets twice, so records are matched one to one, oldest first.
	unmatched := slices.SortedFunc(slices.Values(l.all), func(a, b *LossRecord) int { return cmp.Compare(a.At, b.At) })
	for _, r := range slices.SortedFunc(slices.Values(records), func(a, b LossRecord) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.ID, b.ID)) }) {
		i := slices.IndexFunc(unmatched, r.sameLoss)
		if i < 0 {
			l.adopt(r)
			continue
		}
		own := unmatched[i]
		unmatched = slices.Delete(unmatched, i, i+1)
		r.Rewound = r.Rewound || own.Rewound
		own.Rewound = r.Rewound
		if r.Deleted.Len()+r.Skipped.Len() > own.Deleted.Len()+own.Skipped.Len() {
			r.ID, r.At = own.ID, own.At
			*own = r
		}
	}
}

// adopt inserts a record of another exporter. It keeps its ID unless that may have been used here.
func (l *lossRecords) adopt(r LossRecord) {
	r.ID = max(r.ID, l.lastID+1)
	newest := l.newest[r.Key()]
	l.insert(r)
	if newest != nil && newest.Updated > r.Updated { // it may still be growing
		l.newest[r.Key()] = newest
	}
}

// sameLoss reports whether two records share deleted offsets of one group and log.
func (r *LossRecord) sameLoss(other *LossRecord) bool {
	a, b := r.Deleted, other.Deleted
	return (a.From == b.From || a.From < b.To && b.From < a.To) && r.Key() == other.Key() && r.TopicID == other.TopicID
}
