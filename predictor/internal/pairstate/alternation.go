package pairstate

import "kafka-retention-exporter/model"

// alternation follows the slowest of several consumers that commit to one partition under one group id, as with
// assign(). Their commits overwrite each other, so that the committed offset jumps back and forth.
//
// A backward move of the committed offset creates an unconfirmed alternation, which simply follows that offset, because
// the move may be a rewind. A second backward move soon after confirms it. From then on, a commit that is at least lead
// above slowest counts as a faster consumer's. The alternation ends when the offset no longer returns to the slowest
// consumer's; see ended.
//
// Invariant: slowest is never above the committed offset.
type alternation struct {
	slowest     model.Offset  // slowest is the offset of the slowest consumer.
	lead        model.Offset  // The second slowest consumer is at least lead offsets ahead of the slowest.
	largestMove model.Offset  // largestMove is the largest backward move of the committed offset.
	returnedAt  model.Instant // returnedAt is when the committed offset last moved back to the slowest consumer's.
	confirmed   bool          // The committed offset has moved back at least twice.
	moreThanTwo bool          // More than two consumers commit, so a backward move need not end at the slowest.
}

// observeAlternation reports whether an offset was committed by one of the faster of several consumers. If the offset
// has moved back, it starts an alternation, which follows the slowest of those consumers. It must be called while
// q.offset is still the previous offset.
func (q *Pair) observeAlternation(offset model.Offset, at model.Instant) (byFasterConsumer bool) {
	if a := q.rare().alternation; a != nil {
		return a.observe(q.offset, offset, at)
	}
	if back := q.offset - offset; q.offsetKnown && back > 0 && q.share == nil {
		q.editRare().alternation = &alternation{slowest: offset, lead: back, largestMove: back, returnedAt: at}
	}
	return false
}

// isConfirmed reports whether several consumers are known to overwrite each other's commits. a may be nil.
func (a *alternation) isConfirmed() bool { return a != nil && a.confirmed }

// ended reports whether the committed offset has not returned to the slowest consumer's for too long, or the clock has
// moved back. It is false if a is nil.
func (a *alternation) ended(now model.Instant, pollInterval model.Millis) bool {
	if a == nil {
		return false
	}
	return now < a.returnedAt || now.Sub(a.returnedAt) > max(alternationPolls*pollInterval, alternationTime)
}

// observe updates the slowest consumer's offset, given the previous and the new committed offset. It reports whether
// the new offset is a faster consumer's and says nothing about the slowest.
func (a *alternation) observe(previous, offset model.Offset, at model.Instant) (byFasterConsumer bool) {
	if offset < previous {
		a.movedBack(offset, previous-offset, at)
	}
	if !a.confirmed || offset < a.slowest+a.lead {
		a.slowest = offset
		return false
	}
	// The slowest consumer cannot trail by much more than the offset has ever moved back.
	lowestPlausible := offset - maxLeadFactor*a.largestMove
	if lowestPlausible > a.slowest {
		a.slowest = lowestPlausible
		return false
	}
	return true
}

// movedBack records that the committed offset has moved back by distance, to offset. That confirms that several
// consumers overwrite each other's commits, and shows how far apart they are.
func (a *alternation) movedBack(offset, distance model.Offset, at model.Instant) {
	// An offset well below that of the supposedly slowest consumer belongs to yet another consumer.
	if a.confirmed && offset < a.slowest-a.largestMove/slowerDivisor {
		a.moreThanTwo = true
		a.lead = max(1, min(a.lead, a.slowest-offset)/2)
	}
	a.confirmed = true
	a.largestMove = max(a.largestMove, distance)
	// With two consumers, each backward move leads from the faster to the slower.
	if !a.moreThanTwo || distance < a.lead {
		a.lead = distance
	}
	if !a.moreThanTwo || offset < a.slowest+a.lead {
		a.slowest, a.returnedAt = offset, at
	}
}
