package segments

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// Bases holds the estimated segment base offsets of a log. Its exported methods only read.
type Bases struct {
	offsets   []model.Offset // ascending; the first is at or below the log start
	rolls     []roll         // ascending; kept because the time curve drops points
	oldest    model.Stamped  // first record of the first segment, which may be deleted
	pendingAt model.Instant  // see Pending
	settled   int32          // how many are final; the rest are interpolated until pendingAt is looked up
	pending   bool
	fromFiles bool // all were read from the leader's files
	exact     bool // the first is certainly a base
	undated   bool // the others were estimated without the first one's timestamp
}

// roll is a lookup result that starts a segment: the first record with a timestamp at or after threshold.
type roll struct {
	threshold model.Instant
	offset    model.Offset
	timestamp model.Instant
}

// All returns the bases in ascending order.
func (b *Bases) All() []model.Offset { return b.offsets }

// Settled returns the leading bases that wait for no lookup.
func (b *Bases) Settled() []model.Offset { return b.offsets[:b.settled] }

// Pending returns the timestamp whose lookup settles the next base.
func (b *Bases) Pending() model.Maybe[model.Instant] { return model.MaybeOf(b.pendingAt, b.pending) }

// Exact returns the first base. ok is false unless a segment certainly begins there.
func (b *Bases) Exact() (base model.Offset, ok bool) {
	if len(b.offsets) == 0 {
		return 0, false
	}
	return b.offsets[0], b.exact
}

// Complete reports whether the last base is that of the active segment.
func (b *Bases) Complete(l *history.Log) bool {
	return (b.fromFiles || len(b.offsets) < MaxBases) && followsRollRules(l.Settings())
}

// followsRollRules is false if the cleaner merges segments or the broker has its own storage layer.
func followsRollRules(s *model.Settings) bool { return !s.Policy.Compacts() && !s.Nominal }

// MostlyFull reports whether most segments rolled by size.
func (b *Bases) MostlyFull() bool { return 2*len(b.rolls) < len(b.offsets)-1 }

// index returns the segment that holds o; -1 below the first base.
func (b *Bases) index(o model.Offset) int {
	return sort.Search(len(b.offsets), func(i int) bool { return b.offsets[i] > o }) - 1
}

// Around returns the base of o's segment and of the next one, which is unknown for the last segment.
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

// Near reports whether o is close to a base, or too few are known to rule that out.
func (b *Bases) Near(o model.Offset) bool {
	all := b.offsets
	near := func(i int) bool {
		return i > 0 && i < len(all) && max(all[i]-o, o-all[i]) <= (all[i]-all[i-1])/nearBaseDivisor
	}
	i, found := slices.BinarySearch(all, o)
	return found || len(all) < 2 || near(i-1) || near(i)
}

// RollAt returns the first record at or after a timestamp, if that lookup settled a base.
func (b *Bases) RollAt(threshold model.Instant) (model.Stamped, bool) {
	if i, found := b.findRoll(threshold); found {
		return model.Stamped{Offset: b.rolls[i].offset, Stamp: b.rolls[i].timestamp, Found: true}, true
	}
	return model.Stamped{}, false
}

func (b *Bases) findRoll(threshold model.Instant) (int, bool) {
	return slices.BinarySearchFunc(b.rolls, threshold, func(r roll, t model.Instant) int { return cmp.Compare(r.threshold, t) })
}

func (b *Bases) addRoll(r roll) {
	for len(b.rolls) > 0 && b.rolls[0].offset < b.offsets[0] {
		b.rolls = slices.Delete(b.rolls, 0, 1)
	}
	if i, found := b.findRoll(r.threshold); !found {
		b.rolls = slices.Insert(b.rolls, i, r)
	}
}

// rollTimestamp returns the timestamp at a base that a lookup settled.
func (b *Bases) rollTimestamp(base model.Offset) (model.Instant, bool) {
	if i, found := slices.BinarySearchFunc(b.rolls, base, func(r roll, o model.Offset) int { return cmp.Compare(r.offset, o) }); found {
		return b.rolls[i].timestamp, true
	}
	return 0, false
}

// FirstTimestamp estimates the timestamp of a segment's first record, assuming ordered timestamps. If that record
// was deleted unseen, the oldest known one stands in.
func (b *Bases) FirstTimestamp(times *model.TimeCurve, base model.Offset) (model.Instant, bool) {
	if r := b.oldest; r.Found && r.Offset == base {
		return r.Stamp, true
	}
	if at, ok := b.rollTimestamp(base); ok {
		return at, true
	}
	r, ok := times.Protector(base)
	if !ok {
		r, ok = times.FirstPoint()
	}
	return r.Stamp, ok
}

// restart discards all bases but the given one. Offset 0 always begins a segment.
func (b *Bases) restart(base model.Offset) {
	b.offsets, b.settled, b.exact, b.undated = append(b.offsets[:0], base), 1, base == 0, true
	b.rolls = slices.DeleteFunc(b.rolls, func(r roll) bool { return r.offset != base })
}

func (b *Bases) truncate(n int) { b.offsets, b.settled = b.offsets[:n], int32(n) }

// advance drops the segments below a new log start. A base that the estimate missed restarts it.
func (b *Bases) advance(start model.Offset, isBase bool) {
	if i := b.index(start); i >= 0 && (!isBase || b.offsets[i] == start) {
		b.offsets, b.settled, b.exact = slices.Delete(b.offsets, 0, i), max(1, b.settled-int32(i)), b.exact && i == 0
	} else {
		b.restart(start)
	}
	b.exact = b.exact || isBase
}

// dateFirst saves the first segment's first timestamp before the time curve loses it.
func (b *Bases) dateFirst(times *model.TimeCurve) {
	if len(b.offsets) == 0 {
		return
	}
	r, ok := times.Protector(b.offsets[0])
	if !ok || r.Offset != b.offsets[0] {
		r = model.Stamped{Offset: b.offsets[0], Found: true}
		if r.Stamp, ok = b.rollTimestamp(r.Offset); !ok {
			return
		}
	}
	if b.undated && !b.fromFiles {
		b.truncate(1)
	}
	b.oldest, b.undated = r, false
}

// dropSizeRolls discards the bases from the first one that was derived from sizes.
func (b *Bases) dropSizeRolls() {
	for i := 1; i < int(b.settled) && !b.fromFiles; i++ {
		if _, byTime := b.rollTimestamp(b.offsets[i]); !byTime {
			b.truncate(i)
		}
	}
}
