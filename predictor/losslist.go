package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// lossRecords lists the gaps in what groups have read, as one LossRecord per gap. The zero value is empty.
//
// A loss starts a new entry, or extends the newest entry for the same group and partition. An entry stops growing once
// the group has skipped offsets, and is marked as rewound if the group later moves back to them.
//
// Invariant: every entry in newest is also in all, and no entry has an ID above lastID.
type lossRecords struct {
	all []*LossRecord
	// newest holds, for each group and partition, the entry that a further loss may extend.
	newest map[model.PairKey]*LossRecord
	lastID int64
}

// add stores loss r. If r continues the newest loss of the same group and partition, it extends that entry. Otherwise
// it inserts r under a new ID.
func (l *lossRecords) add(r LossRecord) {
	old := l.newest[r.Key()]
	if old != nil && r.AutoReset && old.hasSkipped(&r) {
		old.AutoReset = true
		old.DoubtedAt = max(old.DoubtedAt, r.DoubtedAt)
		old.Skipped.From = min(old.Skipped.From, r.Skipped.From) // The record may have left out presumed markers.
		return
	}
	if old == nil || !old.continuedBy(&r) {
		r.ID = l.lastID + 1
		l.insert(r)
		return
	}
	if r.Deleted.Len() > 0 {
		old.Deleted.To = r.Deleted.To
		old.ToTime = 0 // The timestamp at the range's end is now unknown, until reportLosses looks it up.
	}
	old.Lost += r.Lost
	old.Skipped, old.JumpedTo, old.DoubtedAt = r.Skipped, r.JumpedTo, r.DoubtedAt
	old.MaybeRead, old.Unwatched = r.MaybeRead, r.Unwatched
	old.AutoReset, old.Unsuspected = r.AutoReset, r.Unsuspected
	old.Expired = old.Expired || r.Expired
	old.Early = old.Early || r.Early
	old.TopicDeleted = r.TopicDeleted
	old.Updated = r.Updated
}

// hasSkipped reports whether r already has a skip of the offsets that a later loss of the same group and partition skips.
func (r *LossRecord) hasSkipped(later *LossRecord) bool {
	return r.TopicID == later.TopicID && !r.Rewound && r.Skipped.To > later.Skipped.From
}

// continuedBy reports whether a later loss of the same group and partition extends the gap that r describes. The later
// deleted range must start no later than r's end and finish no earlier, and r must have no skipped offsets.
func (r *LossRecord) continuedBy(later *LossRecord) bool {
	adjoins := later.Deleted.From <= r.Deleted.To && r.Deleted.To <= later.Deleted.To
	return r.TopicID == later.TopicID && adjoins && r.Skipped.Len() == 0
}

// record converts the losses just counted for one group on one partition to LossRecords, and adds them to the list.
func (l *lossRecords) record(key model.PairKey, g *model.Group, losses []pairstate.Loss) {
	for _, loss := range losses {
		if loss.Preexisting {
			// These offsets were deleted before the group was first seen here. An earlier run of the exporter may have listed
			// some of them already, so leave those out.
			loss.From = max(loss.From, l.recordedUpTo(key, loss.Topic))
			loss.Lost = loss.To - loss.From
			if loss.Lost <= 0 {
				continue
			}
		}
		r := LossRecord{
			Group:        key.Group,
			Topic:        key.Topic,
			Partition:    key.Partition,
			TopicID:      loss.Topic,
			External:     g.Kind == model.KindExternal,
			At:           loss.At,
			Updated:      loss.At,
			Inferred:     loss.Inferred,
			Expired:      loss.Expired,
			Early:        loss.Early,
			TopicDeleted: loss.TopicDeleted,
			Deleted:      OffsetRange{loss.From, loss.To},
			Lost:         int64(loss.Lost),
			FromTime:     loss.FromTime,
			Presumed:     loss.Presumed,
		}
		if loss.Skipped > 0 {
			r.Skipped = OffsetRange{loss.To, loss.To + loss.Skipped}
			r.JumpedTo = max(r.Skipped.To, loss.JumpedTo)
			r.MaybeRead, r.Unwatched = loss.MaybeRead, loss.Unwatched
			r.AutoReset = loss.AutoReset
			r.Unsuspected = loss.AutoReset // If a detector has found the same skip, add keeps that one instead.
		}
		if loss.AfterToolReset {
			r.DoubtedAt = loss.At
		}
		l.add(r)
	}
}

// recordedUpTo returns the end of the deleted range in the newest LossRecord of a group and partition. It returns 0 if
// there is no such entry with this topic ID.
func (l *lossRecords) recordedUpTo(key model.PairKey, topic model.TopicID) model.Offset {
	newest := l.newest[key]
	if newest == nil || newest.TopicID != topic {
		return 0
	}
	return newest.Deleted.To
}

// hasSkip reports whether a LossRecord of the group and partition has a skipped range that ends at or after end.
func (l *lossRecords) hasSkip(key model.PairKey, topic model.TopicID, end model.Offset) bool {
	return slices.ContainsFunc(l.all, func(r *LossRecord) bool {
		samePair := r.Key() == key && r.TopicID == topic
		return samePair && r.Skipped.Len() > 0 && r.Skipped.To >= end
	})
}

// addSkipOnce adds r, a loss with skipped offsets, unless a skip of the same group and partition that reaches at least
// as far is already listed.
func (l *lossRecords) addSkipOnce(r LossRecord) {
	if !l.hasSkip(r.Key(), r.TopicID, r.Skipped.To) {
		l.adopt(r)
	}
}

// insert appends a LossRecord that already has its ID. It becomes the newest of its group and partition, unless they
// already have one with an ID at least as high.
func (l *lossRecords) insert(r LossRecord) {
	if l.newest == nil {
		l.newest = map[model.PairKey]*LossRecord{}
	}
	if old := l.newest[r.Key()]; old == nil || old.ID < r.ID {
		l.newest[r.Key()] = &r
	}
	l.all = append(l.all, &r)
	l.lastID = max(l.lastID, r.ID)
}

// renumberFrom sorts the records just added, l.all[first:], by group and partition, and reassigns their IDs in that
// order. A poll finds some losses in map order, which would make the IDs differ from run to run.
func (l *lossRecords) renumberFrom(first int) {
	added := l.all[first:]
	slices.SortStableFunc(added, func(a, b *LossRecord) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), a.Key().Compare(b.Key().PartitionKey))
	})
	for i, r := range added {
		r.ID = l.lastID - int64(len(added)-1-i)
	}
}

// trim drops the records beyond MaxLossRecords and the records older than maxLossRecordAge. It runs before a poll is
// observed, so that every record is in at least one Report.
func (l *lossRecords) trim(now model.Instant) {
	l.sort()
	for len(l.all) > 0 {
		last := len(l.all) - 1
		oldest := l.all[last]
		if len(l.all) <= MaxLossRecords && now.Sub(oldest.Updated) <= maxLossRecordAge {
			return
		}
		if l.newest[oldest.Key()] == oldest {
			delete(l.newest, oldest.Key())
		}
		l.all = slices.Delete(l.all, last, last+1)
	}
}

// sort orders the records by their last update, and then by ID, with the newest first.
func (l *lossRecords) sort() {
	slices.SortFunc(l.all, func(a, b *LossRecord) int {
		return cmp.Or(cmp.Compare(b.Updated, a.Updated), cmp.Compare(b.ID, a.ID))
	})
}

// list returns copies of the records, the most recently updated first.
func (l *lossRecords) list() []LossRecord {
	l.sort()
	out := slices.Grow([]LossRecord(nil), len(l.all))
	for _, r := range l.all {
		out = append(out, *r)
	}
	return out
}
