package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// MaxLossRecords is the most loss records that are kept. The records that changed longest ago are dropped first.
const MaxLossRecords = 2000

// OffsetRange is the half-open range of offsets [From, To).
type OffsetRange struct {
	From model.Offset `json:"f"`
	To   model.Offset `json:"t"`
}

// Len is the number of offsets in the range.
func (r OffsetRange) Len() int64 { return int64(max(0, r.To-r.From)) }

// LossRecord is one gap in what a group read from a partition. It grows with each deletion for as
// long as the group stays below the log start. The JSON tags are those of the state file.
type LossRecord struct {
	// ID rises with each new record, also across restarts with a state file.
	ID        int64         `json:"n"`
	Group     string        `json:"g"`
	Topic     string        `json:"t"`
	Partition int32         `json:"p"`
	TopicID   model.TopicID `json:"i,omitzero"`
	// External is true if the offsets are stored outside Kafka, where Kafka's tools cannot reset them.
	External bool `json:"x,omitempty"`
	// At is when the loss was detected, and Updated is when the loss last grew.
	At      model.Instant `json:"a"`
	Updated model.Instant `json:"u"`
	// Inferred is true if the loss was deduced, for example from a jump of the committed offset, and no poll saw that
	// offset below the log start.
	Inferred bool `json:"e,omitempty"`
	// Deleted is the range of offsets that were deleted before the group committed past them. It begins at the last
	// committed offset, so it covers every record that the group may have missed.
	Deleted OffsetRange `json:"d"`
	// Presumed is how many offsets just before Deleted were taken for transaction markers, but may have been records.
	Presumed model.Offset `json:"pm,omitempty"`
	// Lost counts the offsets in Deleted, except for offsets that the group probably read without committing.
	Lost int64 `json:"l"`
	// FromTime and ToTime bracket the timestamps of the deleted records. FromTime is no later than the timestamp at
	// offset Deleted.From, and ToTime no earlier than the one at offset Deleted.To. Each is 0 if it is unknown.
	FromTime model.Instant `json:"df,omitempty"`
	ToTime   model.Instant `json:"dt,omitempty"`
	// Skipped is the range of offsets that were still in the log when the group jumped over them.
	Skipped OffsetRange `json:"s,omitzero"`
	// MaybeRead is true if the group may have read the Skipped range rather than jumped over it.
	// Forecast.SkippedOffsets does not count such a range.
	MaybeRead bool `json:"mr,omitempty"`
	// Unwatched is true if the group reached the log end while no exporter watched it, and has kept up since. It may
	// then have read both ranges, so Lost is 0 and MaybeRead is true.
	Unwatched bool `json:"uw,omitempty"`
	// AutoReset is true if polls saw the group's offset expired or below the log start, and a consumer then committed at
	// the log end. Its auto.offset.reset has decided whether it skipped or read the Skipped range.
	AutoReset bool `json:"ar,omitempty"`
	// Unsuspected is true if nothing but AutoReset points to a skip, as when the backlog was small enough to have been
	// read. MaybeRead is then true too.
	Unsuspected bool `json:"us,omitempty"`
	// TopicDeleted is true if the offsets were deleted together with their topic. Lost is then 0 if the group has
	// probably read them all.
	TopicDeleted bool `json:"td,omitempty"`
	// Early is true if some of the offsets were not due under the topic's retention, as after DeleteRecords.
	Early bool `json:"ea,omitempty"`
	// Expired is true if the group's committed offset had expired.
	Expired bool `json:"ex,omitempty"`
	// Rewound is true once the group has moved its committed offset back far enough to read offsets that it had skipped.
	Rewound bool `json:"rw,omitempty"`
	// JumpedTo is the first commit after the jump. Skipped.To is only an estimate, but no skip reaches beyond JumpedTo.
	// It is 0 in older state files.
	JumpedTo model.Offset   `json:"j,omitempty"`
	Rewind   RewindProgress `json:"rp,omitzero"`
	// DoubtedAt is when a group that never joined committed beyond Skipped, straight after a tool's reset or rewind. Its
	// consumer may have ignored the tool. It is 0 if there is no such doubt.
	DoubtedAt model.Instant `json:"da,omitempty"`
	// UnreadToTime is no earlier than the timestamps of the skipped records that were not read again, or 0 if unknown.
	UnreadToTime model.Instant `json:"ut,omitempty"`

	// Readable is the part of Skipped that is still in the log. ReadableUntil is when retention is expected to delete
	// the first offset of Readable. These and the following fields are set only in a Report.
	Readable      OffsetRange                `json:"-"`
	ReadableUntil model.Maybe[model.Instant] `json:"-"`
	// ReadableFromTime is no earlier than the timestamp at the first offset of Readable, or 0 if unknown.
	ReadableFromTime model.Instant `json:"-"`
	// AtGap is true while the group is not known to have read past Deleted, so that the loss can grow.
	AtGap bool `json:"-"`
	// RecentDoubt is true for a day from DoubtedAt, while some of the offsets in doubt are still in the log.
	RecentDoubt bool `json:"-"`
}

// Key names the record's group and partition.
func (r *LossRecord) Key() model.PairKey {
	return model.PairKey{Group: r.Group, PartitionKey: model.PartitionKey{Topic: r.Topic, Partition: r.Partition}}
}

// Uncertain reports whether the group may have lost nothing, because it probably read the deleted offsets just before
// their topic was deleted, or may have read them while no exporter watched it.
func (r *LossRecord) Uncertain() bool { return (r.TopicDeleted || r.Unwatched) && r.Lost == 0 }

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

// reportLosses returns copies of the loss records for a Report. Each copy says which skipped offsets are still in the
// log, and until when. It also tightens the stored timestamps at the ends of the ranges.
func (p *Predictor) reportLosses(now model.Instant) []LossRecord {
	out := p.losses.list()
	for i, stored := range p.losses.all {
		part := p.partitions.Get(stored.Key().PartitionKey)
		if part == nil || part.state.ID() != stored.TopicID {
			continue
		}
		log := part.state.Log()
		stored.ToTime = latestTimestamp(log, stored.Deleted.To, stored.ToTime)
		if stored.Skipped.Len() > 0 {
			stored.UnreadToTime = latestTimestamp(log, stored.unreadTo(), stored.UnreadToTime)
		}
		out[i] = *stored
		r := &out[i]
		r.AtGap = p.isAtGap(stored, log)
		if r.Skipped.To <= log.Start() {
			continue
		}
		r.Readable = OffsetRange{max(log.Start(), r.Skipped.From), r.Skipped.To}
		r.ReadableFromTime = latestTimestamp(log, r.Readable.From, r.UnreadToTime)
		r.RecentDoubt = r.DoubtedAt != 0 && isUnresolved(r.DoubtedAt, now) && r.Readable.From < r.unreadTo()
		schedule := p.forecaster.reset(part, now).estimator.Schedule()
		if due, ok := schedule.Due(r.Readable.From); ok {
			r.ReadableUntil = model.Known(schedule.CheckAfter(due.At))
		}
	}
	return out
}

// isAtGap reports whether the next deletion would extend a stored record, because its group is not known to have read past it.
func (p *Predictor) isAtGap(r *LossRecord, log *history.Log) bool {
	pair := p.pairs.get(r.Key())
	if pair == nil || p.losses.newest[r.Key()] != r || r.Skipped.Len() > 0 {
		return false
	}
	next := pair.Offset().Value
	hasNotReadPast := next <= r.Deleted.To && next < log.End()
	return hasNotReadPast || pair.JumpUnconfirmed()
}

// latestTimestamp returns a bound on the timestamps up to and including an offset: the lower of an earlier bound and
// that which the log gives now. An unknown bound is 0.
func latestTimestamp(log *history.Log, offset model.Offset, earlier model.Instant) model.Instant {
	_, exclusive := log.Times().Newest(offset)
	if below, known := exclusive.Get(); known && (earlier == 0 || below <= earlier) {
		return below - 1
	}
	return earlier
}
