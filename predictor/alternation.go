package predictor

import (
	"maps"

	"kafka-retention-exporter/model"
)

// An alternation ends when the committed offset has not returned to the slowest consumer's for
// this many polls and this long. The time covers consumers that commit once a minute.
const (
	alternationPolls = 20
	alternationTime  = model.Millis(180_000)
)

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

// alternations holds those of one partition's pairs. They are rare, so pair has no field for them.
type alternations map[*pair]*alternation

func (all alternations) expire(now model.Instant, poll model.Millis) {
	maps.DeleteFunc(all, func(_ *pair, a *alternation) bool {
		return now < a.returned || now.Sub(a.returned) > max(alternationPolls*poll, alternationTime)
	})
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
	// Small backward moves, as in a rebalance, must not hold back the offset of a healthy consumer.
	bound := offset - 2*a.widest
	hidden = bound <= a.lowest
	a.lowest = max(a.lowest, bound)
	return hidden
}

func (a *alternation) movedBack(offset, by model.Offset, at model.Instant) {
	if a.confirmed && offset < a.lowest-a.widest/8 { // well below what was taken for the slowest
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

// slowest returns the offset to forecast from. Only a committed offset proves a loss, so a
// remembered one is not taken below the log start.
func (q *pair) slowest(committed model.Offset, part *partition) model.Offset {
	a := part.alternations[q]
	if a == nil {
		return committed
	}
	start, _ := part.start.Get()
	return min(committed, max(a.lowest, start))
}

// noteAlternation compares a committed offset with the previous one, and reports whether it is a
// faster consumer's.
func (q *pair) noteAlternation(part *partition, offset model.Offset, at model.Instant) (hidden bool) {
	previous, known := q.position.Get()
	if a := part.alternations[q]; a != nil {
		hidden = a.observe(previous, offset, at)
	} else if back := previous - offset; known && back > 0 && q.sharing == nil {
		if part.alternations == nil {
			part.alternations = alternations{}
		}
		part.alternations[q] = &alternation{lowest: offset, lead: back, widest: back, returned: at}
	}
	q.pace.resumed = q.pace.resumed || hidden // this poll is no pause of the slowest consumer
	return hidden
}
