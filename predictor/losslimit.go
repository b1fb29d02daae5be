package predictor

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
)

// This file bounds the list of losses. Closed records age out, and are merged if there are many. Only the hard limit drops
// an open record.

// MergedLosses has the exact counts of a record that spans several losses. The JSON tags are those of the state file.
type MergedLosses struct {
	Certain int64 `json:"c"`
	InDoubt int64 `json:"d,omitempty"`
	// InDoubtFrom is the first offset that is in doubt, or 0 if none is.
	InDoubtFrom model.Offset `json:"f,omitempty"`
}

// DroppedLosses says that the hard limit has dropped loss records of a partition. The JSON tags are those of the state file.
type DroppedLosses struct {
	Topic     string        `json:"t"`
	Partition int32         `json:"p"`
	TopicID   model.TopicID `json:"i,omitzero"`
	// At is when a record was last dropped, or last had offsets in the log.
	At model.Instant `json:"a"`
	// UnreadTo is the end of the offsets in the log that a group may have skipped, or 0 if retention has passed them all.
	UnreadTo model.Offset `json:"u,omitempty"`
}

func (d DroppedLosses) key() model.PartitionKey {
	return model.PartitionKey{Topic: d.Topic, Partition: d.Partition}
}

func droppedOf(r *LossRecord, now model.Instant) DroppedLosses {
	return DroppedLosses{Topic: r.Topic, Partition: r.Partition, TopicID: r.TopicID, At: now}
}

func (l *lossRecords) noteDropped(d DroppedLosses) {
	old := l.dropped[d.key()]
	if old.UnreadTo > 0 && (d.UnreadTo == 0 || old.TopicID == d.TopicID) {
		d.TopicID, d.UnreadTo = old.TopicID, max(d.UnreadTo, old.UnreadTo)
	}
	l.dropped[d.key()] = d
}

func (l *lossRecords) listDropped() []DroppedLosses {
	return slices.SortedFunc(maps.Values(l.dropped), func(a, b DroppedLosses) int { return a.key().Compare(b.key()) })
}

// followDropped notes when retention has passed the offsets of dropped records, and forgets those as it does a closed record.
func (p *Predictor) followDropped(now model.Instant) {
	for key, d := range p.losses.dropped {
		if part := p.partitions.Get(key); part != nil && d.UnreadTo > 0 {
			d.At = now
			if part.state.ID() != d.TopicID || part.state.Log().Start() >= d.UnreadTo {
				d.UnreadTo = 0
			}
			p.losses.dropped[key] = d
		}
		if now.Sub(d.At) > maxLossRecordAge {
			delete(p.losses.dropped, key)
		}
	}
}

// excess returns by how many records the list is above its hard limit.
func (l *lossRecords) excess() int { return len(l.all) - hardLimitFactor*l.mergeAbove }

// trim bounds the list. It runs before a poll is observed, so that every record is in at least one Report.
func (l *lossRecords) trim(now model.Instant, isExempt func(groupTopic) bool) {
	l.deleteFunc(func(r *LossRecord) bool {
		isOld := r.ClosedAt != 0 && now.Sub(r.ClosedAt) > maxLossRecordAge
		return isOld || r.isOnlyAfterExpiry() && isExempt(groupTopicOf(r.Key()))
	})
	if len(l.all) > max(l.mergeAbove, len(l.byPair)) {
		l.mergeClosed()
	}
	if l.excess() <= 0 {
		return
	}
	needNotRead := func(r *LossRecord) bool { return isExempt(groupTopicOf(r.Key())) }
	isClosed := func(r *LossRecord) bool { return r.ClosedAt != 0 }
	anyRecord := func(*LossRecord) bool { return true }
	slices.SortFunc(l.all, oldestFirst)
	excess := l.excess()
	for _, mayDrop := range []func(*LossRecord) bool{needNotRead, (*LossRecord).isOnlyAfterExpiry, isClosed, anyRecord} {
		l.deleteFunc(func(r *LossRecord) bool {
			if excess == 0 || !mayDrop(r) {
				return false
			}
			excess--
			dropped := droppedOf(r, now)
			if !isClosed(r) && !needNotRead(r) {
				dropped.UnreadTo = r.unreadTo()
			}
			l.noteDropped(dropped)
			return true
		})
	}
}

func (r *LossRecord) isOnlyAfterExpiry() bool { return r.Uncounted > 0 && r.OnlyListed() }

// mergeClass is what the closed records of a pair must have in common to be merged.
type mergeClass struct {
	topic                 model.TopicID
	doubt                 LossDoubt
	uncertain, onlyListed bool
}

func (r *LossRecord) mergeClass() mergeClass {
	return mergeClass{r.TopicID, r.Account().Doubt, r.Uncertain(), r.OnlyListed()}
}

// mergeClosed merges each pair's closed records into the newest of their class.
func (l *lossRecords) mergeClosed() {
	absorbed := map[*LossRecord]bool{}
	previous := map[mergeClass]*LossRecord{}
	for _, list := range l.byPair {
		clear(previous)
		for _, r := range list {
			if r.ClosedAt == 0 || len(list) == 1 {
				continue
			}
			class := r.mergeClass()
			if earlier := previous[class]; earlier != nil && r.absorb(earlier) {
				absorbed[earlier] = true
			}
			previous[class] = r
		}
	}
	l.deleteFunc(func(r *LossRecord) bool { return absorbed[r] })
}

// absorb makes a closed record also span an earlier one. It refuses if their offsets overlap, because the count would be wrong.
func (r *LossRecord) absorb(earlier *LossRecord) bool {
	first, second := earlier.Account(), r.Account()
	if first.Gone.To > second.Gone.From {
		return false
	}
	r.Merged = &MergedLosses{
		Certain:     first.CertainRecords + second.CertainRecords,
		InDoubt:     first.InDoubtRecords + second.InDoubtRecords,
		InDoubtFrom: first.InDoubt.From,
	}
	r.Deleted.From, r.FromTime, r.Presumed = first.Gone.From, first.FromTime, 0
	r.Lost += earlier.Lost
	r.Uncounted += earlier.Uncounted
	r.Inferred = r.Inferred || earlier.Inferred
	return true
}
