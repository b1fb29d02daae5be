package pairstate

import "kafka-retention-exporter/model"

// alternation follows the slowest of several consumers that commit to one partition under one
// group id, as with assign(). One backward move of the committed offset is a rewind; a second one
// soon after confirms an alternation.
type alternation struct {
	lowest    model.Offset  // the slowest consumer's offset; never above the committed offset
	lead      model.Offset  // how far the next consumer is ahead of it, at least
	widest    model.Offset  // the largest backward move
	returned  model.Instant // when the committed offset last moved back to lowest
	confirmed bool
	many      bool // more than two consumers: a backward move need not end at the slowest
}

// observeAlternation takes an offset that the pair has not taken yet, and reports whether a faster consumer committed it.
func (q *Pair) observeAlternation(offset model.Offset, at model.Instant) (faster bool) {
	if a := q.rare().alternation; a != nil {
		return a.observe(q.offset, offset, at)
	}
	if back := q.offset - offset; q.known && back > 0 && q.share == nil {
		q.editRare().alternation = &alternation{lowest: offset, lead: back, widest: back, returned: at}
	}
	return false
}

// isConfirmed is false for nil.
func (a *alternation) isConfirmed() bool { return a != nil && a.confirmed }

func (a *alternation) ended(now model.Instant, poll model.Millis) bool {
	return a != nil && (now < a.returned || now.Sub(a.returned) > max(alternationPolls*poll, alternationTime))
}

// observe takes a committed offset and the one before it. hidden reports that the commit is a
// faster consumer's and says nothing about the slowest.
func (a *alternation) observe(previous, offset model.Offset, at model.Instant) (hidden bool) {
	if offset < previous {
		a.movedBack(offset, previous-offset, at)
	}
	if !a.confirmed || offset < a.lowest+a.lead {
		a.lowest = offset
		return false
	}
	bound := offset - maxLeadFactor*a.widest
	hidden = bound <= a.lowest
	a.lowest = max(a.lowest, bound)
	return hidden
}

func (a *alternation) movedBack(offset, by model.Offset, at model.Instant) {
	if a.confirmed && offset < a.lowest-a.widest/slowerDivisor { // well below what was taken for the slowest
		a.many, a.lead = true, max(1, min(a.lead, a.lowest-offset)/2)
	}
	a.confirmed, a.widest = true, max(a.widest, by)
	if !a.many || by < a.lead {
		a.lead = by
	}
	if !a.many || offset < a.lowest+a.lead {
		a.lowest, a.returned = offset, at
	}
}
