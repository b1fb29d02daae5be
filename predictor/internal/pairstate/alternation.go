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
	// slowest is the offset of the slowest of the consumers that overwrite each other's commits.
	slowest model.Offset
	// Of the consumers that overwrite each other's commits, the second slowest is at least lead offsets ahead of the
	// slowest.
	lead        model.Offset
	largestMove model.Offset // largestMove is the largest backward move of the committed offset.
	// returnedAt is when the slowest of the consumers last overwrote a faster one's commit, so that the committed
	// offset moved back.
	returnedAt model.Instant
	// The committed offset has moved back at least twice, so several consumers are taken to overwrite each other's
	// commits.
	confirmed bool
	// More than two consumers overwrite each other's commits, so the offset after a backward move need not be the
	// slowest consumer's.
	moreThanTwo bool
}

// observeAlternation handles consumers that share a group id and overwrite each other's commits on one partition, so
// that the committed offset alternates between them. It reports whether offset was committed by any but the slowest.
// The first backward move starts the tracking, except for a share group. It must be called while q.offset is still the
// previous offset.
func (q *Pair) observeAlternation(offset model.Offset, at model.Instant) (byFasterConsumer bool) {
	if a := q.rare().alternation; a != nil {
		return a.observe(q.offset, offset, at)
	}
	if back := q.offset - offset; q.hasOrHadOffset() && back > 0 && q.share == nil {
		q.editRare().alternation = &alternation{slowest: offset, lead: back, largestMove: back, returnedAt: at}
	}
	return false
}

// isConfirmed reports whether several consumers are known to overwrite each other's commits. a may be nil.
func (a *alternation) isConfirmed() bool { return a != nil && a.confirmed }

// ended reports whether several consumers no longer seem to overwrite each other's commits, because the committed
// offset last moved back to the slowest one's too long ago. It is also true if the clock has moved back, and false if a
// is nil.
func (a *alternation) ended(now model.Instant, pollInterval model.Millis) bool {
	if a == nil {
		return false
	}
	return now < a.returnedAt || now.Sub(a.returnedAt) > max(alternationPolls*pollInterval, alternationTime)
}

// observe takes the previous and the new committed offset of a partition on which several consumers overwrite each
// other's commits, and updates a.slowest, the offset of the one that is furthest behind. It returns true if the new
// offset is from a consumer that is at least a.lead further ahead; a.slowest then stays as it is.
func (a *alternation) observe(previous, offset model.Offset, at model.Instant) (byFasterConsumer bool) {
	if offset < previous {
		a.movedBack(offset, previous-offset, at)
	}
	if !a.confirmed || offset < a.slowest+a.lead {
		a.slowest = offset
		return false
	}
	// Of the consumers that overwrite each other's commits, the slowest cannot trail by much more than the largest
	// backward move of the committed offset.
	lowestPlausible := offset - maxLeadFactor*a.largestMove
	if lowestPlausible > a.slowest {
		a.slowest = lowestPlausible
		return false
	}
	return true
}

// movedBack records that the committed offset has moved back by distance, to offset. That confirms that several
// consumers overwrite each other's commits. It updates a.slowest, the offset of the one that is furthest behind, and
// a.lead, a lower bound on how far the next one is ahead of it.
func (a *alternation) movedBack(offset, distance model.Offset, at model.Instant) {
	// An offset well below the lowest known one shows a third consumer that overwrites the commits of the others.
	if a.confirmed && offset < a.slowest-a.largestMove/slowerDivisor {
		a.moreThanTwo = true
		a.lead = max(1, min(a.lead, a.slowest-offset)/2)
	}
	a.confirmed = true
	a.largestMove = max(a.largestMove, distance)
	// If only two consumers overwrite each other's commits, each backward move is the faster one's lead over the
	// slower. With more consumers, the smallest such move is kept.
	if !a.moreThanTwo || distance < a.lead {
		a.lead = distance
	}
	if !a.moreThanTwo || offset < a.slowest+a.lead {
		a.slowest, a.returnedAt = offset, at
	}
}
