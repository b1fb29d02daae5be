package losses

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// List lists the gaps in what groups have read, as one Record per gap.
//
// A loss starts a new entry, or extends the newest entry for the same group and partition. An entry stops growing once
// the group has skipped offsets, and is marked as rewound if the group later moves back to them.
//
// Invariant: all and byPair have the same entries, and no entry has an ID above lastID.
type List struct {
	all []*Record
	// byPair has the entries of each group and partition. The last is the one that a further loss may extend.
	byPair map[model.PairKey][]*Record
	lastID int64
	// mergeAbove is Config.LossRecords.
	mergeAbove int
	dropped    map[model.PartitionKey]Dropped
}

// NewList returns an empty list that merges closed records once it has more than mergeAbove.
func NewList(mergeAbove int) List {
	return List{mergeAbove: mergeAbove, byPair: map[model.PairKey][]*Record{}, dropped: map[model.PartitionKey]Dropped{}}
}

// All returns the stored records. The caller may change their fields, but not the slice.
func (l *List) All() []*Record { return l.all }

// OfPair returns the stored records of a pair, oldest first.
func (l *List) OfPair(key model.PairKey) []*Record { return l.byPair[key] }

// Newest returns the entry of a group and partition that a further loss may extend, or nil.
func (l *List) Newest(key model.PairKey) *Record {
	if list := l.byPair[key]; len(list) > 0 {
		return list[len(list)-1]
	}
	return nil
}

// Add stores loss r. If r continues the newest loss of the same group and partition, it extends that entry. Otherwise
// it inserts r under a new ID.
func (l *List) Add(r Record) {
	old := l.Newest(r.Key())
	if old != nil && old.MayBeMarkers && old.TopicID == r.TopicID && r.Deleted.From <= old.Deleted.From {
		r.ID = old.ID // The new loss includes the offsets that were in doubt.
		*old = r
		return
	}
	hasOnlyCommit := r.Deleted.Len() == 0 && r.Skipped.Len() == 0
	isContinued := old != nil && old.continuedBy(&r)
	isKnownSkip := old != nil && old.hasSkipped(&r)
	switch {
	case r.AutoReset && isKnownSkip:
		old.AutoReset = true
		old.DoubtedAt = max(old.DoubtedAt, r.DoubtedAt)
		old.Skipped.From = min(old.Skipped.From, r.Skipped.From) // The record may have left out presumed markers.
	case hasOnlyCommit && (isKnownSkip || r.JumpedTo <= r.Deleted.To):
		return // The commit puts no further offset in doubt.
	case hasOnlyCommit && isContinued:
		old.JumpedTo = r.JumpedTo
	case isContinued:
		old.extend(&r)
	case r.Uncounted > 0 && l.excess() >= 0:
		l.NoteDropped(droppedOf(&r, r.At)) // The next poll would drop it, and then find it again.
	default:
		r.ID = l.lastID + 1
		l.insertAt(len(l.byPair[r.Key()]), r) // It is the newest, even if the clock was set back.
	}
}

// extend adds a later loss that continues r.
func (r *Record) extend(later *Record) {
	nowCounted := min(r.Uncounted, later.Lost, int64(r.Deleted.To-later.Deleted.From))
	r.Lost += later.Lost - nowCounted
	r.Uncounted += later.Uncounted - nowCounted
	if later.Deleted.Len() > 0 {
		r.Deleted.To = later.Deleted.To
		r.ToTime = 0 // The timestamp at the range's end is now unknown, until reportLosses looks it up.
	}
	r.Skipped, r.JumpedTo, r.DoubtedAt = later.Skipped, later.JumpedTo, later.DoubtedAt
	r.MaybeRead, r.Unwatched = later.MaybeRead, later.Unwatched
	r.AutoReset, r.Unsuspected, r.BeyondEnd = later.AutoReset, later.Unsuspected, later.BeyondEnd
	r.StartUnseen, r.Overshot, r.AddedAt = later.StartUnseen, later.Overshot, later.AddedAt
	r.Expired = r.Expired || later.Expired
	r.Early, r.AfterGap = r.Early || later.Early, r.AfterGap || later.AfterGap
	r.TopicDeleted = later.TopicDeleted
	r.Updated, r.ClosedAt = later.Updated, 0
}

// hasSkipped reports whether r already has a skip of the offsets that a later loss of the same group and partition skips.
func (r *Record) hasSkipped(later *Record) bool {
	return r.TopicID == later.TopicID && !r.Rewound && r.Skipped.To > later.JumpStart()
}

// continuedBy reports whether a later loss of the same group and partition extends the gap that r describes. The later
// deleted range must start no later than r's end and finish no earlier, and the group must not have jumped since r.
func (r *Record) continuedBy(later *Record) bool {
	adjoins := later.Deleted.From <= r.Deleted.To && r.Deleted.To <= later.Deleted.To
	addsDeletedInDoubt := later.Unwatched && later.Deleted.To > r.Deleted.To
	return r.TopicID == later.TopicID && adjoins && r.JumpEnd() == 0 && r.Merged == nil && !addsDeletedInDoubt &&
		r.NeverCommitted == later.NeverCommitted && r.MayBeMarkers == later.MayBeMarkers
}

// RecordedUpTo returns the end of the deleted range in the newest Record of a group and partition. It returns 0 if
// there is no such entry with this topic ID.
func (l *List) RecordedUpTo(key model.PairKey, topic model.TopicID) model.Offset {
	newest := l.Newest(key)
	if newest == nil || newest.TopicID != topic {
		return 0
	}
	return newest.Deleted.To
}

// HasSkip reports whether a Record of the group and partition has a skipped range that ends at or after end.
func (l *List) HasSkip(key model.PairKey, topic model.TopicID, end model.Offset) bool {
	return slices.ContainsFunc(l.byPair[key], func(r *Record) bool {
		return r.TopicID == topic && r.Skipped.Len() > 0 && r.JumpEnd() >= end
	})
}

// AddSavedSkip adds a skip of which only the range and a doubt were saved, unless one that reaches as far is listed. It
// counts as uncertain, or as only possible once its doubt has passed.
func (l *List) AddSavedSkip(r Record) {
	if l.HasSkip(r.Key(), r.TopicID, r.Skipped.To) {
		return
	}
	if isWholeRecord := r.Updated != 0; !isWholeRecord {
		r.Updated, r.JumpedTo, r.Deleted = r.At, r.Skipped.To, OffsetRange{r.Skipped.From, r.Skipped.From}
		r.Inferred, r.MaybeRead, r.Unsuspected = true, true, r.DoubtedAt != 0
	}
	l.adopt(r)
}

// Insert adds a Record that already has its ID, in the order of its last update.
func (l *List) Insert(r Record) {
	i, _ := slices.BinarySearchFunc(l.byPair[r.Key()], &r, oldestFirst)
	l.insertAt(i, r)
}

// insertAt adds a Record at index i among those of its group and partition.
func (l *List) insertAt(i int, r Record) {
	l.byPair[r.Key()] = slices.Insert(l.byPair[r.Key()], i, &r)
	l.all = append(l.all, &r)
	l.lastID = max(l.lastID, r.ID)
}

// deleteFunc calls del once for each record, and removes the record if del returns true.
func (l *List) deleteFunc(del func(*Record) bool) {
	l.all = slices.DeleteFunc(l.all, func(r *Record) bool {
		if !del(r) {
			return false
		}
		key := r.Key()
		l.byPair[key] = slices.DeleteFunc(l.byPair[key], func(other *Record) bool { return other == r })
		if len(l.byPair[key]) == 0 {
			delete(l.byPair, key)
		}
		return true
	})
}

// RenumberFrom sorts the records just added, l.all[first:], by group and partition, and reassigns their IDs in that
// order. A poll finds some losses in map order, which would make the IDs differ from run to run.
func (l *List) RenumberFrom(first int) {
	added := l.all[first:]
	slices.SortStableFunc(added, func(a, b *Record) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), a.Key().Compare(b.Key().PartitionKey))
	})
	for i, r := range added {
		r.ID = l.lastID - int64(len(added)-1-i)
	}
}

// oldestFirst orders records by their last update, and then by ID.
func oldestFirst(a, b *Record) int {
	return cmp.Or(cmp.Compare(a.Updated, b.Updated), cmp.Compare(a.ID, b.ID))
}

// Sort puts the most recently updated record first.
func (l *List) Sort() {
	slices.SortFunc(l.all, func(a, b *Record) int { return oldestFirst(b, a) })
}

// Copy returns copies of the records, the most recently updated first.
func (l *List) Copy() []Record {
	l.Sort()
	out := slices.Grow([]Record(nil), len(l.all))
	for _, r := range l.all {
		out = append(out, *r)
	}
	return out
}
