package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// MaxLossRecords limits the list of losses. The records that changed longest ago are dropped first.
const MaxLossRecords = 2000

// OffsetRange is the offsets [From, To).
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
	// At is when the loss was detected, Updated when it last grew.
	At      model.Instant `json:"a"`
	Updated model.Instant `json:"u"`
	// Inferred is true if the committed offset was never seen below the log start.
	Inferred bool `json:"e,omitempty"`
	// Deleted begins at the last committed offset, so it covers all that must be backfilled. Lost
	// leaves out what the group probably read of it without committing.
	Deleted OffsetRange `json:"d"`
	Lost    int64       `json:"l"`
	// FromTime is the record timestamp at or before Deleted.From, ToTime that at or after Deleted.To; 0 if unknown.
	FromTime model.Instant `json:"df,omitempty"`
	ToTime   model.Instant `json:"dt,omitempty"`
	// Skipped was still in the log when the group jumped over it.
	Skipped OffsetRange `json:"s,omitzero"`
	// MaybeRead is true if the group may as well have read Skipped. Forecast.SkippedOffsets leaves it out then.
	MaybeRead bool `json:"mr,omitempty"`
	// TopicDeleted is true if Deleted went with its topic. Lost is then 0 if the group has probably read it all.
	TopicDeleted bool `json:"td,omitempty"`
	// Expired is true if the group's committed offset had expired.
	Expired bool `json:"ex,omitempty"`
	// Rewound is true once the group has moved back to or below an offset in Skipped.
	Rewound bool `json:"rw,omitempty"`

	// Readable is the part of Skipped that is in the log now, and ReadableUntil when retention is
	// expected to delete its first offset. Both are set in a Report only.
	Readable      OffsetRange                `json:"-"`
	ReadableUntil model.Maybe[model.Instant] `json:"-"`
}

// Key names the record's group and partition.
func (r *LossRecord) Key() model.PairKey {
	return model.PairKey{Group: r.Group, PartitionKey: model.PartitionKey{Topic: r.Topic, Partition: r.Partition}}
}

// Uncertain reports whether the group may have lost nothing: it has probably read Deleted just before the deletion.
func (r *LossRecord) Uncertain() bool { return r.TopicDeleted && r.Lost == 0 }

// lossRecords is the list of losses.
type lossRecords struct {
	all    []*LossRecord
	newest map[model.PairKey]*LossRecord
	lastID int64
}

// add starts a record, or extends the pair's newest one if r continues its deleted range.
func (l *lossRecords) add(r LossRecord) {
	old := l.newest[r.Key()]
	if old == nil || old.TopicID != r.TopicID || old.Deleted.To < r.Deleted.From || old.Deleted.To > r.Deleted.To || old.Skipped.Len() > 0 {
		r.ID = l.lastID + 1
		l.insert(r)
		return
	}
	if r.Deleted.Len() > 0 {
		old.Deleted.To, old.ToTime = r.Deleted.To, 0
	}
	old.Lost += r.Lost
	old.Skipped, old.MaybeRead = r.Skipped, r.MaybeRead
	old.Expired, old.TopicDeleted = old.Expired || r.Expired, r.TopicDeleted
	old.Updated = r.Updated
}

// record adds the losses of a pair.
func (l *lossRecords) record(key model.PairKey, g *model.Group, losses []pairstate.Loss) {
	for _, loss := range losses {
		r := LossRecord{
			Group: key.Group, Topic: key.Topic, Partition: key.Partition, TopicID: loss.Topic, External: g.Kind == model.KindExternal,
			At: loss.At, Updated: loss.At, Inferred: loss.Inferred, Expired: loss.Expired, TopicDeleted: loss.TopicDeleted,
			Deleted: OffsetRange{loss.From, loss.To}, Lost: int64(loss.Lost), FromTime: loss.FromTime,
		}
		if loss.Skipped > 0 {
			r.Skipped, r.MaybeRead = OffsetRange{loss.To, loss.To + loss.Skipped}, loss.MaybeRead
		}
		l.add(r)
	}
}

// hasSkip reports whether a pair has a record of skipped offsets that ends at or after end.
func (l *lossRecords) hasSkip(key model.PairKey, topic model.TopicID, end model.Offset) bool {
	return slices.ContainsFunc(l.all, func(r *LossRecord) bool {
		return r.Key() == key && r.TopicID == topic && r.Skipped.Len() > 0 && r.Skipped.To >= end
	})
}

// addSkipOnce adds a record of skipped offsets, unless one covers them already.
func (l *lossRecords) addSkipOnce(r LossRecord) {
	if !l.hasSkip(r.Key(), r.TopicID, r.Skipped.To) {
		l.adopt(r)
	}
}

// markRewound marks the records whose group has moved back since it skipped.
func (l *lossRecords) markRewound(all *pairs) {
	for _, r := range l.all {
		if r.Rewound || r.Skipped.Len() == 0 {
			continue
		}
		if q := all.get(r.Key()); q != nil && q.HasOffset() {
			o := q.Offset()
			r.observeOffset(o.Topic, o.Value, o.ReadAt)
		}
	}
}

// observeSample sees a rewind that is over by the next poll.
func (l *lossRecords) observeSample(s model.OffsetSample, topic model.TopicID) {
	if l.newest[s.Key] == nil {
		return
	}
	for _, r := range l.all {
		if r.Key() == s.Key {
			r.observeOffset(topic, s.Committed, s.At)
		}
	}
}

// observeOffset takes a committed offset of the record's pair.
func (r *LossRecord) observeOffset(topic model.TopicID, offset model.Offset, readAt model.Instant) {
	r.Rewound = r.Rewound || r.Skipped.Len() > 0 && topic == r.TopicID && readAt > r.Updated && offset < r.Skipped.To
}

// awaitingRewind returns the pairs that can still read records that they skipped in the last day. For a required
// group, older and uncertain records count too, because they keep an extension from ending.
func (p *Predictor) awaitingRewind(reported []LossRecord, now model.Instant) map[model.PairKey]bool {
	keys := map[model.PairKey]bool{}
	for i := range reported {
		r := &reported[i]
		if r.Readable.Len() == 0 || r.Rewound || r.External {
			continue
		}
		recent := now.Sub(r.Updated).Duration() < threshold.UnresolvedLoss
		if recent && !r.MaybeRead || p.required.holds(groupTopicOf(r.Key())) {
			keys[r.Key()] = true
		}
	}
	return keys
}

func (l *lossRecords) insert(r LossRecord) {
	if l.newest == nil {
		l.newest = map[model.PairKey]*LossRecord{}
	}
	if old := l.newest[r.Key()]; old == nil || old.ID < r.ID {
		l.newest[r.Key()] = &r
	}
	l.all, l.lastID = append(l.all, &r), max(l.lastID, r.ID)
}

// renumberFrom orders the IDs of the records just added, all[first:], by group and partition. A poll finds
// them in map order.
func (l *lossRecords) renumberFrom(first int) {
	added := l.all[first:]
	slices.SortStableFunc(added, func(a, b *LossRecord) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), a.Key().Compare(b.Key().PartitionKey))
	})
	for i, r := range added {
		r.ID = l.lastID - int64(len(added)-1-i)
	}
}

// trim applies the limits. It runs before a poll is observed, so that every record is in at least one Report.
func (l *lossRecords) trim(now model.Instant) {
	l.sort()
	for n := len(l.all); n > MaxLossRecords || n > 0 && now.Sub(l.all[n-1].Updated) > maxLossRecordAge; n-- {
		if r := l.all[n-1]; l.newest[r.Key()] == r {
			delete(l.newest, r.Key())
		}
		l.all = slices.Delete(l.all, n-1, n)
	}
}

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

// reportLosses lists the records with what the logs still hold of them.
func (p *Predictor) reportLosses(now model.Instant) []LossRecord {
	out := p.losses.list()
	for i, stored := range p.losses.all {
		r := &out[i]
		part := p.partitions.Get(r.Key().PartitionKey)
		if part == nil || part.state.ID() != r.TopicID {
			continue
		}
		start := part.state.Log().Start()
		_, bound := part.state.Log().Times().Newest(r.Deleted.To)
		if below, ok := bound.Get(); ok && (r.ToTime == 0 || below <= r.ToTime) {
			stored.ToTime, r.ToTime = below-1, below-1
		}
		if r.Skipped.To <= start {
			continue
		}
		r.Readable = OffsetRange{max(start, r.Skipped.From), r.Skipped.To}
		s := p.forecaster.reset(part, now).estimator.Schedule()
		if d, ok := s.Due(r.Readable.From); ok {
			r.ReadableUntil = model.Known(s.CheckAfter(d.At))
		}
	}
	return out
}
