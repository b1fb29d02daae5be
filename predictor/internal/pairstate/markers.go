package pairstate

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Markers is the evidence that all unread offsets of a pair are transaction markers. A [Remainder] holds back alerts on less.
type Markers uint8

// These are the values of Markers.
const (
	NoMarkers Markers = iota
	// PossibleMarkers are one or two offsets that came within a minute of the last record that the group has read.
	PossibleMarkers
	// LikelyMarkers are such offsets of a consumer that runs, or that never joins and is known to stay at markers.
	LikelyMarkers
	// SeenMarkers are markers or aborted records that a sidecar has read in the leader's files.
	SeenMarkers
)

// MarkerStays is what polls have seen a group that never joins do at possible markers. It is saved in the state file.
type MarkerStays struct {
	// Count is how often in a row the group has stayed there, and has gone on only when newer records came.
	Count uint8 `json:"n,omitempty"`
	// End is the log end during the present stay, or 0.
	End model.Offset `json:"e,omitempty"`
}

// Markers returns the evidence for the pair's present offset. hasMember says whether a member has the partition.
func (q *Pair) Markers(part *logstate.Partition, hasMember bool) Markers {
	log := part.Log()
	if !q.HasOffset() || q.offset >= log.End() || !q.canStopBeforeMarkers() {
		return NoMarkers
	}
	endOfRecords, isExact := recordsEnd(part.Leader().Files, log.End())
	switch {
	case isExact && q.SlowestOffset(log) >= endOfRecords:
		return SeenMarkers
	case isExact || q.HasLoneRecord() || !q.standsAtPossibleMarkers(log):
		return NoMarkers
	case hasMember || q.rare().markerStays.Count >= provingStays:
		return LikelyMarkers
	}
	return PossibleMarkers
}

// standsAtPossibleMarkers reports whether one or two offsets are unread, and nothing shows that they came over a minute after
// the last record that the group has read.
func (q *Pair) standsAtPossibleMarkers(log *history.Log) bool {
	if unread := log.End() - q.SlowestOffset(log); unread < 1 || unread > maxMarkers {
		return false
	}
	ends := log.HighWatermarks()
	if grewAt, grew := ends.Rose(); grew {
		lastReadCameBy, sawArrival := ends.Passed(int64(q.offset))
		if !sawArrival {
			lastReadCameBy, _, _ = ends.First()
		}
		// The older history of the log end is coarse. That record had also come by the time of its commit.
		lastReadCameBy = min(lastReadCameBy, q.commitSeenAt().Or(model.Forever))
		return grewAt.Sub(lastReadCameBy) <= markerDelay+log.Poll()
	}
	if q.remainder != nil && q.remainder.NoRecordsBelow < log.End() {
		return false // An earlier process saw them come later.
	}
	newestAtLeast, _ := log.Times().Newest(log.End() - 1)
	_, lastReadBelow := log.Times().Newest(q.offset - 1)
	areDated := newestAtLeast.IsKnown() && lastReadBelow.IsKnown()
	return !areDated || newestAtLeast.Or(0).Sub(lastReadBelow.Or(0)) <= markerDelay
}

// commitSeenAt returns when a poll first showed the present offset. It is unknown until q.consumer has observed that poll.
func (q *Pair) commitSeenAt() model.Maybe[model.Instant] {
	offset, at, hasObserved := q.consumer.OffsetChangesAgo(0)
	return model.MaybeOf(at, hasObserved && offset == q.offset)
}

// HasLoneRecord reports whether one of the pair's few unread offsets is known to be a record, because it came alone.
func (q *Pair) HasLoneRecord() bool { return q.remainder != nil && q.remainder.HasLoneRecord }

// hasLoneRecord reports whether some offset from first on came so long before and after any other that it is a record. Kafka
// ends a transaction only some time after its timeout, so that must be twice the longest timeout.
func hasLoneRecord(poll *Poll, first model.Offset, now model.Instant) bool {
	ends := poll.Partition.Log().HighWatermarks()
	firstPolled, firstEnd, _ := ends.First()
	// It takes three polls to see a pause, an arrival and another pause.
	if lastReadCameBy, _ := ends.Passed(int64(first)); now.Sub(lastReadCameBy) < 2*poll.Partition.Log().Poll() {
		return false
	}
	var longestPause model.Millis
	for offset := max(int64(first), firstEnd); offset < int64(poll.Partition.Log().End()); offset++ {
		previousBy, _ := ends.Passed(offset)
		cameAfter, _ := ends.Before(offset + 1)
		cameBy, sawArrival := ends.Passed(offset + 1)
		nextAfter, hasNext := ends.Before(offset + 2)
		if !hasNext {
			nextAfter, _ = poll.Partition.Log().EndRead().At()
		}
		pause := min(cameAfter.Sub(max(previousBy, firstPolled)), min(now, nextAfter).Sub(cameBy))
		if sawArrival {
			longestPause = max(longestPause, pause)
		}
	}
	return longestPause > 0 && longestPause/2 > longestTransaction(poll.Snapshot)
}

// longestTransaction returns the longest timeout that any broker allows. Each can coordinate transactions, so one that is unknown
// leaves no limit.
func longestTransaction(s *model.Snapshot) (longest model.Millis) {
	for _, broker := range s.Brokers {
		settings, _ := broker.Settings.Get()
		longest = max(longest, cmp.Or(settings.LongestTransaction, model.UnlimitedAge))
	}
	return cmp.Or(longest, model.UnlimitedAge)
}

// deletedInDoubt returns the deleted offsets that count as no loss, because they may have been markers or aborted records. It
// leaves out those that probably or surely were. firstRecord is the first offset that could be a record before this poll,
// and wasLosing says whether the pair was below the log start then.
func (q *Pair) deletedInDoubt(poll *Poll, firstRecord model.Offset, wasLosing bool) []Loss {
	log := poll.Partition.Log()
	if q.offset >= log.Start() || q.share != nil || q.fromEarlierTopic {
		return nil
	}
	areKnown := poll.Partition.Leader().Files != nil
	// Nothing shows whether a consumer that never joins was running when it left the offsets unread. The offsets of a required
	// group count as markers even if no poll saw it run.
	mayHaveStopped := hasOnlyCommitted(poll.Group) && q.rare().markerStays.Count < provingStays || q.Required() && ConsumersLeft(poll.Group)
	to := min(q.remainder.FirstRecord(q.offset), log.Start())
	hasMember := poll.Group.HasMembers() && poll.Group.Assigned.Has(poll.Key)
	isSingleOffset := log.Start()-to == 1 && q.counter.countedUpTo < log.Start()
	if mayHaveStopped && !areKnown && !wasLosing {
		firstRecord = q.offset
	}
	switch {
	case isSingleOffset && q.Markers(poll.Partition, hasMember) < LikelyMarkers:
		to = log.Start()
	case q.remainder == nil || areKnown && q.remainder.DeletedAt < poll.Snapshot.Started:
		return nil
	}
	return q.describe(Loss{At: poll.Snapshot.At, From: firstRecord, To: to, MayBeMarkers: true})
}

// observeMarkerStay updates the MarkerStays of a group that never joins. moved says whether its offset changed in this poll.
func (q *Pair) observeMarkerStay(poll *Poll, moved bool) {
	if poll.Group.HasMembers() || ConsumersLeft(poll.Group) {
		return
	}
	log, stays := poll.Partition.Log(), q.rare().markerStays
	_, committedAt, _ := q.consumer.OffsetChangesAgo(0)
	hasStayed := !moved && q.readAt.Sub(committedAt) >= shortestMarkerStay
	switch {
	case moved && stays.End != 0 && q.offset > stays.End:
		q.editRare().markerStays = MarkerStays{Count: min(stays.Count+1, provingStays)}
	case moved && stays.End != 0: // It went on without a newer record, so it does not stay at markers.
		q.editRare().markerStays = MarkerStays{}
	case hasStayed && q.standsAtPossibleMarkers(log):
		q.editRare().markerStays.End = log.End()
	}
}
