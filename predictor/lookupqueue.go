package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
)

// lookupQueue decides which partitions get a timestamp lookup. A round offers one to each, and may take several batches.
type lookupQueue struct {
	all     []*partition // by key
	order   []*partition // by urgency if a round takes several batches; empty until the poll's first batch
	next    int          // in order; a poll resumes an unfinished round, so that a limit starves none
	round   int
	now     model.Instant
	planned bool // the partitions know the committed offsets of the last poll
	scratch bounds.Iterator

	deferring    bool
	polls        int
	allowance    int // deferred lookups that may still be made
	nextDeferred int // in all
}

// lookupStatus is a partition's state in the queue.
type lookupStatus struct {
	urgency float32
	done    bool // it needs no lookup until the next poll or result
	atRisk  bool // see reviewDeferred
}

// startPoll takes Config.BackgroundLookups.
func (q *lookupQueue) startPoll(all []*partition, now model.Instant, background int) {
	clear(q.order)
	q.all, q.order, q.now, q.planned = all, q.order[:0], now, true
	q.deferring = background > 0 && len(all) > background
	if q.polls%backgroundPolls == 0 {
		q.allowance = background * backgroundPolls
	}
	q.polls++
	for _, part := range all {
		part.lookups.done = false
	}
}

// take returns at most limit lookups that cannot wait, on the partitions that include accepts.
func (q *lookupQueue) take(limit int, include func(*partition) bool) (out []model.TimeQuestion) {
	if len(q.order) == 0 {
		q.sort(limit)
	}
	for range q.order {
		if len(out) == limit {
			return out
		}
		if q.next %= len(q.order); q.next == 0 {
			q.round++
		}
		part := q.order[q.next]
		if q.next++; part.lookups.done || !include(part) {
			continue
		}
		s := &part.state
		if at, ok := s.Lookups().NextUrgent(s.Log(), s.Bases(), q.now, q.round, !q.deferring || part.lookups.atRisk); ok {
			if len(out) == cap(out) { // append grows a large slice by a quarter, which allocates five times its size
				out = slices.Grow(out, min(len(out)+1, limit-len(out)))
			}
			out = append(out, model.TimeQuestion{Key: part.key, At: at})
		} else {
			part.lookups.done = true
		}
	}
	q.next = 0
	return out
}

func (q *lookupQueue) sort(limit int) {
	if q.order = append(q.order, q.all...); len(q.order) <= limit {
		return
	}
	for _, part := range q.order {
		part.lookups.urgency = float32(part.state.Lookups().Urgency(part.state.Log(), q.now))
	}
	slices.SortFunc(q.order, func(a, b *partition) int {
		return cmp.Or(cmp.Compare(b.lookups.urgency, a.lookups.urgency), a.rank-b.rank)
	})
}

// appendDeferred fills a batch with deferred lookups, as far as the allowance goes. The partitions take turns.
func (q *lookupQueue) appendDeferred(out []model.TimeQuestion, limit int) []model.TimeQuestion {
	for range q.all {
		if !q.deferring || q.allowance <= 0 || len(out) == limit {
			break
		}
		q.nextDeferred %= len(q.all)
		part := q.all[q.nextDeferred]
		q.nextDeferred++
		if s := &part.state; part.lookups.done && s.Lookups().Deferred() {
			if at, ok := s.Lookups().Next(s.Log(), s.Bases(), q.now, 0); ok {
				out = append(out, model.TimeQuestion{Key: part.key, At: at})
				q.allowance--
			}
		}
	}
	return out
}
