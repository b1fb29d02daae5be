package segments

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
	"kafka-retention-exporter/predictor/internal/history"
)

// Bases holds the estimated segment base offsets of a log. Its exported methods do not change it.
//
// The first bases in the list are settled: they come from the leader's files, or from known timestamps and sizes. The
// later bases are only interpolated, until a ListOffsets lookup of the timestamp pendingAt locates the next one. If the
// list is not empty, its first base is settled and is at or below the log start offset.
type Bases struct {
	offsets             []model.Offset           // offsets are the bases, ascending.
	rolls               []roll                   // rolls are the records that rolled a segment by segment.ms, ascending.
	oldest              model.OffsetAndTimestamp // oldest is the first segment's first record, even if it has been deleted.
	pendingAt           model.Instant            // If pending, looking up this timestamp locates the next segment base.
	settled             int32                    // The first settled bases need no further timestamp lookup.
	pending             bool
	fromFiles           bool // All bases were read from the leader's segment files.
	exact               bool // A segment certainly begins at the first base.
	lacksFirstTimestamp bool // The later bases were estimated without the first segment's first timestamp.
}

// roll is the record that began a new segment because of segment.ms: the first record with a timestamp at or after
// threshold. Bases stores these records itself, because the log's curve.TimeCurve keeps only some looked-up records.
type roll struct {
	threshold model.Instant
	offset    model.Offset
	timestamp model.Instant
}

// All returns the bases in ascending order.
func (b *Bases) All() []model.Offset { return b.offsets }

// Settled returns the leading bases, whose estimate needs no further timestamp lookup.
func (b *Bases) Settled() []model.Offset { return b.offsets[:b.settled] }

// Pending returns the timestamp that must be looked up to locate the next base, if a lookup is needed.
func (b *Bases) Pending() model.Maybe[model.Instant] { return model.MaybeOf(b.pendingAt, b.pending) }

// ExactFirstBase returns the base offset of the first segment. ok is false unless a segment certainly begins there.
func (b *Bases) ExactFirstBase() (base model.Offset, ok bool) {
	if len(b.offsets) == 0 {
		return 0, false
	}
	return b.offsets[0], b.exact
}

// Complete reports whether the bases cover the whole log, so that the last base begins the active segment. An estimate
// stops at MaxBases bases, so one of that length may be cut short. Bases never count as complete for a compacted topic
// or a broker other than Apache Kafka, because segment.ms and segment.bytes do not decide where their segments begin.
func (b *Bases) Complete(l *history.Log) bool {
	return (b.fromFiles || len(b.offsets) < MaxBases) && FollowsRollRules(l.Settings())
}

// FollowsRollRules reports whether segment.ms and segment.bytes decide where a topic's segments begin. They do not if
// the log cleaner merges segments, or if the broker is not known to store segments as Apache Kafka does (Nominal).
func FollowsRollRules(s *model.Settings) bool { return !s.Policy.Compacts() && !s.Nominal }

// MostlyFull reports whether most closed segments rolled by size rather than by time. b.rolls has one entry for each
// segment that rolled by time.
func (b *Bases) MostlyFull() bool { return 2*len(b.rolls) < len(b.offsets)-1 }

// index returns the index of the segment that holds o, or -1 if o is below the first base.
func (b *Bases) index(o model.Offset) int {
	return sort.Search(len(b.offsets), func(i int) bool { return b.offsets[i] > o }) - 1
}

// Around returns the base of o's segment and the base of the next segment. next is unknown for the last segment.
func (b *Bases) Around(o model.Offset) (base, next model.Maybe[model.Offset]) {
	i := b.index(o)
	if i >= 0 {
		base = model.Known(b.offsets[i])
	}
	if i+1 < len(b.offsets) {
		next = model.Known(b.offsets[i+1])
	}
	return base, next
}

// NearBase reports whether o is close to an estimated base. It also returns true if fewer than two bases are known,
// because nothing then rules that out.
func (b *Bases) NearBase(o model.Offset) bool {
	all := b.offsets
	nearBase := func(i int) bool {
		if i <= 0 || i >= len(all) {
			return false
		}
		distance := max(all[i]-o, o-all[i])
		segmentLength := all[i] - all[i-1]
		return distance <= segmentLength/nearBaseDivisor
	}
	above, isBase := slices.BinarySearch(all, o)
	if isBase || len(all) < 2 {
		return true
	}
	return nearBase(above-1) || nearBase(above)
}

// RollAt returns the first record with a timestamp at or after threshold, if a lookup of exactly that timestamp has
// found a record that began a new segment because of segment.ms. Otherwise it returns false.
func (b *Bases) RollAt(threshold model.Instant) (model.OffsetAndTimestamp, bool) {
	if i, found := b.findRoll(threshold); found {
		return model.OffsetAndTimestamp{Offset: b.rolls[i].offset, Timestamp: b.rolls[i].timestamp, Found: true}, true
	}
	return model.OffsetAndTimestamp{}, false
}

// findRoll searches the records that began a segment because of segment.ms for the one that a lookup of the timestamp
// threshold has found. It returns that record's index and true, or else where to insert it and false.
func (b *Bases) findRoll(threshold model.Instant) (int, bool) {
	return slices.BinarySearchFunc(b.rolls, threshold, func(r roll, t model.Instant) int {
		return cmp.Compare(r.threshold, t)
	})
}

// addRoll remembers a record that began a new segment because of segment.ms. It forgets such records below the first
// segment base.
func (b *Bases) addRoll(r roll) {
	for len(b.rolls) > 0 && b.rolls[0].offset < b.offsets[0] {
		b.rolls = slices.Delete(b.rolls, 0, 1)
	}
	if i, found := b.findRoll(r.threshold); !found {
		b.rolls = slices.Insert(b.rolls, i, r)
	}
}

// rollTimestamp returns the timestamp of the record at a segment base. It returns false unless a lookup has shown that
// this record began its segment because of segment.ms.
func (b *Bases) rollTimestamp(base model.Offset) (model.Instant, bool) {
	i, found := slices.BinarySearchFunc(b.rolls, base, func(r roll, o model.Offset) int {
		return cmp.Compare(r.offset, o)
	})
	if !found {
		return 0, false
	}
	return b.rolls[i].timestamp, true
}

// FirstTimestamp estimates the timestamp of the first record in the segment at base, assuming that timestamps are in
// order. If that record was deleted before it was looked up, the timestamp of the oldest known record is returned.
func (b *Bases) FirstTimestamp(times *curve.TimeCurve, base model.Offset) (model.Instant, bool) {
	if b.oldest.Found && b.oldest.Offset == base { // b.oldest stays known even after that record is deleted.
		return b.oldest.Timestamp, true
	}
	if at, ok := b.rollTimestamp(base); ok {
		return at, true
	}
	record, ok := times.Protector(base) // This is the last known record at or before base.
	if !ok {
		record, ok = times.FirstPoint()
	}
	return record.Timestamp, ok
}

// restart replaces all bases with the given base.
func (b *Bases) restart(base model.Offset) {
	b.offsets = append(b.offsets[:0], base)
	b.settled = 1
	b.exact = base == 0 // Offset 0 always begins a segment.
	b.lacksFirstTimestamp = true
	b.rolls = slices.DeleteFunc(b.rolls, func(r roll) bool { return r.offset != base })
}

// truncate keeps only the first n segment bases, and marks all of them as needing no further timestamp lookup.
func (b *Bases) truncate(n int) {
	b.offsets = b.offsets[:n]
	b.settled = int32(n)
}

// advanceTo drops the segments below a new log start offset that may lie inside a segment, as after DeleteRecords.
func (b *Bases) advanceTo(start model.Offset) {
	if i := b.index(start); i >= 0 {
		b.dropFirst(i)
	} else {
		b.restart(start)
	}
}

// advanceToBase drops the segments below a new log start offset that is a true segment base. If the estimate has no
// base at that offset, the later bases are wrong too, and the estimate restarts.
func (b *Bases) advanceToBase(start model.Offset) {
	if i := b.index(start); i >= 0 && b.offsets[i] == start {
		b.dropFirst(i)
	} else {
		b.restart(start)
	}
	b.exact = true
}

// dropFirst removes the first n segment bases. The first remaining base always counts as settled, which means that it
// needs no timestamp lookup. It is only an estimate, so b.exact is cleared if any base was removed.
func (b *Bases) dropFirst(n int) {
	b.offsets = slices.Delete(b.offsets, 0, n)
	b.settled = max(1, b.settled-int32(n))
	b.exact = b.exact && n == 0
}

// rememberFirstRecord copies the first record of the first segment to b.oldest, because the curve times forgets that
// record once the log start offset has passed it. If the later bases were estimated without that record's timestamp,
// they are discarded, so that they are estimated again.
func (b *Bases) rememberFirstRecord(times *curve.TimeCurve) {
	if len(b.offsets) == 0 {
		return
	}
	base := b.offsets[0]
	first, ok := times.Protector(base) // This is the last known record at or before base.
	if !ok || first.Offset != base {
		timestamp, found := b.rollTimestamp(base)
		if !found {
			return
		}
		first = model.OffsetAndTimestamp{Offset: base, Timestamp: timestamp, Found: true}
	}
	if b.lacksFirstTimestamp && !b.fromFiles {
		b.truncate(1)
	}
	b.oldest = first
	b.lacksFirstTimestamp = false
}

// dropSizeRolls discards the estimated segment bases from the first one that was derived from segment.bytes rather than
// segment.ms, so that they are estimated again. Only bases that need no further timestamp lookup are tested.
func (b *Bases) dropSizeRolls() {
	if b.fromFiles {
		return
	}
	for i := 1; i < int(b.settled); i++ {
		if _, byTime := b.rollTimestamp(b.offsets[i]); !byTime {
			b.truncate(i)
			return
		}
	}
}
