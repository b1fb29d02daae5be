package forecast

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// Calm sums up a group on a topic that keeps up on every partition, and has lost nothing. Most groups are calm, and a poll
// then need not unpack all their forecasts.
type Calm struct {
	Lag   model.Offset               // Lag is the sum over the partitions.
	Used  float64                    // Used is the largest Backlog.Used.
	Floor model.Maybe[model.Instant] // Floor is the earliest. It is unknown if some partition has none.
	// Age is that of the oldest unread record, by its arrival or by its timestamp.
	Age model.Millis

	pairs int32 // pairs counts the forecasts that were added.
	// These pairs have the oldest unread record, the most unread bytes, the oldest inputs and the earliest known expiry.
	oldest, largest, stalest, firstToExpire extreme
}

// extreme is the first pair with the highest value.
type extreme struct {
	position int32
	value    int64
}

func (e *extreme) add(other extreme) {
	if cmp.Or(cmp.Compare(other.value, e.value), cmp.Compare(e.position, other.position)) > 0 {
		*e = other
	}
}

// isCalm reports whether a forecast shows nothing but a running consumer that keeps up.
func (f *Pair) isCalm() bool {
	keepsUp := f.Status == StatusActive && f.State == model.Known(CaughtUp) && f.Pace == Pace{Rate: f.Pace.Rate}
	if !keepsUp {
		return false
	}
	hasOrdinaryOffset := f.Position.IsCommitted() && !f.Position.BeforeOvershoot.IsKnown() && !f.Standing.Unsubscribed
	mayOnlyVisit := f.Standing.UsedFor.IsKnown() && f.Standing.GroupState != "Stable"
	if !hasOrdinaryOffset || mayOnlyVisit || f.Standing.GroupKind == model.KindExternal {
		return false
	}
	b := &f.Backlog
	isMeasured := b.Offsets.IsKnown() && b.Used.IsKnown() && (b.Bytes.IsKnown() || b.Offsets.Or(0) == 0)
	isDated := b.Age.IsKnown() && b.AgeMargin == 0
	expectsNoLoss := f.AtItsRate.At == Never() && !f.SurgeHastensLoss() && !f.Unconsumed.AtRisk()
	hasOtherRisk := b.FailoverExposed.Or(0) > 0 || b.TombstonesExpire.IsKnown() || b.Waited.IsKnown()
	return !f.Quality.Incomplete && isMeasured && isDated && expectsNoLoss && !hasOtherRisk && f.Losses == LossCounts{}
}

// add takes a calm forecast at a position of its report. It returns the sum, which is new if c is nil.
func (c *Calm) add(position int32, f *Pair, now model.Instant) *Calm {
	oldest := extreme{position, int64(f.Backlog.Age.Or(0))}
	largest := extreme{position, int64(f.Backlog.Bytes.Or(0))}
	stalest := extreme{position, int64(now.Sub(f.InputsAt(now)))}
	firstToExpire := extreme{position, -int64(f.Expiry.At.Or(model.Forever))}
	if c == nil {
		c = &Calm{Floor: Never(), oldest: oldest, largest: largest, stalest: stalest, firstToExpire: firstToExpire}
	}
	c.pairs++
	c.oldest.add(oldest)
	c.largest.add(largest)
	c.stalest.add(stalest)
	c.firstToExpire.add(firstToExpire)

	age, _ := f.RetentionNeededForBacklog(now)
	c.Age = max(c.Age, age)
	c.Lag += f.Backlog.Offsets.Or(0)
	c.Used = max(c.Used, f.Backlog.Used.Or(0))
	floor, hasFloor := f.IfStopped.Floor.Get()
	c.Floor = model.MaybeOf(min(c.Floor.Or(0), floor), c.Floor.IsKnown() && hasFloor)
	return c
}

// InputsAge returns how old the oldest input of the forecasts was at the time of the report.
func (c *Calm) InputsAge() model.Millis { return model.Millis(c.stalest.value) }

// Expiry returns the earliest known expiry of an offset, or model.Forever.
func (c *Calm) Expiry() model.Instant { return model.Instant(-c.firstToExpire.value) }

// Calm returns the sum of the reader with the forecasts at [from, to), or nil if it is not calm. It is always nil in a copy of
// the report that has other forecasts.
func (r *Report) Calm(from, to int) *Calm {
	if r.packed.calm == nil || from == to {
		return nil
	}
	c := r.packed.calm[r.packed.pairs[from].reader]
	if c == nil || int(c.pairs) < to-from {
		return nil
	}
	return c
}

// AppendWorstPairs appends those forecasts of a calm reader that have its oldest unread record, its most unread bytes, its
// oldest inputs and its earliest expiry, in the order of their partitions.
func (r *Report) AppendWorstPairs(pairs []Pair, c *Calm) []Pair {
	positions := []int{int(c.oldest.position), int(c.largest.position), int(c.stalest.position), int(c.firstToExpire.position)}
	slices.Sort(positions)
	for _, i := range slices.Compact(positions) {
		pairs = r.AppendPairs(pairs, i, i+1)
	}
	return pairs
}
