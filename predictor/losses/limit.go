package losses

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Merged has the exact counts of a record that spans several losses. The JSON tags are those of the state file.
type Merged struct {
	Certain int64 `json:"c"`
	InDoubt int64 `json:"d,omitempty"`
	// InDoubtFrom is the first offset that is in doubt, or 0 if none is.
	InDoubtFrom model.Offset `json:"f,omitempty"`
}

// Dropped says that the hard limit has dropped loss records of a partition. The JSON tags are those of the state file.
type Dropped struct {
	Topic     string        `json:"t"`
	Partition int32         `json:"p"`
	TopicID   model.TopicID `json:"i,omitzero"`
	// At is when a record was last dropped, or last had offsets in the log.
	At model.Instant `json:"a"`
	// UnreadTo is the end of the offsets in the log that a group may have skipped, or 0 if retention has passed them all.
	UnreadTo model.Offset `json:"u,omitempty"`
}

func (d Dropped) key() model.PartitionKey {
	return model.PartitionKey{Topic: d.Topic, Partition: d.Partition}
}

func droppedOf(r *Record, now model.Instant) Dropped {
	return Dropped{Topic: r.Topic, Partition: r.Partition, TopicID: r.TopicID, At: now}
}

// NoteDropped adds d to what is known of the dropped records of its partition.
func (l *List) NoteDropped(d Dropped) {
	old := l.dropped[d.key()]
	if old.UnreadTo > 0 && (d.UnreadTo == 0 || old.TopicID == d.TopicID) {
		d.TopicID, d.UnreadTo = old.TopicID, max(d.UnreadTo, old.UnreadTo)
	}
	l.dropped[d.key()] = d
}

// ListDropped returns an entry for each partition of which records were dropped, in key order.
func (l *List) ListDropped() []Dropped {
	return slices.SortedFunc(maps.Values(l.dropped), func(a, b Dropped) int { return a.key().Compare(b.key()) })
}

// excess returns by how many records the list is above its hard limit.
func (l *List) excess() int { return len(l.all) - hardLimitFactor*l.mergeAbove }

// Trim bounds the list. It runs before a poll is observed, so that every record is in at least one Report.
func (l *List) Trim(now model.Instant, isExempt func(model.PairKey) bool) {
	l.deleteFunc(func(r *Record) bool {
		isOld := r.ClosedAt != 0 && now.Sub(r.ClosedAt) > MaxAge
		return isOld || r.isOnlyAfterExpiry() && isExempt(r.Key())
	})
	if len(l.all) > max(l.mergeAbove, len(l.byPair)) {
		l.mergeClosed()
	}
	if l.excess() <= 0 {
		return
	}
	needNotRead := func(r *Record) bool { return isExempt(r.Key()) }
	isClosed := func(r *Record) bool { return r.ClosedAt != 0 }
	anyRecord := func(*Record) bool { return true }
	slices.SortFunc(l.all, oldestFirst)
	excess := l.excess()
	for _, mayDrop := range []func(*Record) bool{needNotRead, (*Record).isOnlyAfterExpiry, isClosed, anyRecord} {
		l.deleteFunc(func(r *Record) bool {
			if excess == 0 || !mayDrop(r) {
				return false
			}
			excess--
			dropped := droppedOf(r, now)
			if !isClosed(r) && !needNotRead(r) {
				dropped.UnreadTo = r.UnreadTo()
			}
			l.NoteDropped(dropped)
			return true
		})
	}
}

func (r *Record) isOnlyAfterExpiry() bool { return r.Uncounted > 0 && r.OnlyListed() }

// mergeClass is what the closed records of a pair must have in common to be merged.
type mergeClass struct {
	topic                 model.TopicID
	doubt                 Doubt
	uncertain, onlyListed bool
}

func (r *Record) mergeClass() mergeClass {
	return mergeClass{r.TopicID, r.Account().Doubt(), r.Uncertain(), r.OnlyListed()}
}

// mergeClosed merges each pair's closed records into the newest of their class.
func (l *List) mergeClosed() {
	absorbed := map[*Record]bool{}
	previous := map[mergeClass]*Record{}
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
	l.deleteFunc(func(r *Record) bool { return absorbed[r] })
}

// absorb makes a closed record also span an earlier one. It refuses if their offsets overlap, because the count would be wrong.
func (r *Record) absorb(earlier *Record) bool {
	first, second := earlier.Account(), r.Account()
	if first.Gone.To > second.Gone.From {
		return false
	}
	r.Merged = &Merged{
		Certain:     first.CertainRecords + second.CertainRecords,
		InDoubt:     first.InDoubtRecords + second.InDoubtRecords,
		InDoubtFrom: first.InDoubt.From,
	}
	r.Deleted.From, r.FromTime, r.Presumed = first.Gone.From, first.FromTime, 0
	r.Lost += earlier.Lost
	r.Uncounted += earlier.Uncounted
	r.Inferred, r.AfterGap = r.Inferred || earlier.Inferred, r.AfterGap || earlier.AfterGap
	return true
}

// FollowDropped notes when retention has passed the offsets of dropped records, and forgets those as it does a closed record.
// logStart returns the topic ID and the log start of a partition, and false if it is not watched.
func (l *List) FollowDropped(now model.Instant, logStart func(model.PartitionKey) (model.TopicID, model.Offset, bool)) {
	for key, d := range l.dropped {
		if id, start, watched := logStart(key); watched && d.UnreadTo > 0 {
			d.At = now
			if id != d.TopicID || start >= d.UnreadTo {
				d.UnreadTo = 0
			}
			l.dropped[key] = d
		}
		if now.Sub(d.At) > MaxAge {
			delete(l.dropped, key)
		}
	}
}

// MaxAge is how long a loss record is kept once it is closed, which leaves time for a backfill. A group that
// is not required is followed for as long after its offsets have expired.
const MaxAge = model.Millis(30 * retention.Day)

// Loss records are dropped above hardLimitFactor times MaxRecords. That allows two for each of 100,000 pairs.
const hardLimitFactor = 100
