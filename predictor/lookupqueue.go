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
	order   []*partition // the partitions that may need a lookup in this poll
	next    int          // in order; a poll resumes an unfinished round, so that a limit starves none
	round   int
	now     model.Instant
	sorted  bool // order begins with those that lag, by urgency
	planned bool // the partitions know the committed offsets of the last poll
	scratch bounds.Iterator

	deferring    bool
	polls        int
	places       int // lagging logs that may still be mapped in this poll
	allowance    int // deferred lookups that may still be made
	nextDeferred int // in all
}

// lookupStatus is a partition's state in the queue.
type lookupStatus struct {
	urgency float32
	queued  bool // it is in order
	done    bool // it needs no lookup until the next poll or result
	placed  bool // it took one of this poll's places
	atRisk  bool // see reviewDeferred
}

// startPoll takes Config.BackgroundLookups. Each partition must then be passed to plan.
func (q *lookupQueue) startPoll(all []*partition, now model.Instant, background int) {
	clear(q.order)
	q.all, q.order, q.now, q.planned, q.sorted = all, q.order[:0], now, true, false
	q.deferring, q.places = background > 0 && len(all) > background, background
	if q.polls%backgroundPolls == 0 {
		q.allowance = background * backgroundPolls
	}
	q.polls++
}

// plan queues a partition that knows its committed offsets, unless it needs no lookup.
func (q *lookupQueue) plan(part *partition) {
	part.lookups = lookupStatus{done: true, atRisk: part.lookups.atRisk}
	if s := &part.state; !q.deferring || part.lookups.atRisk || !s.Lookups().Rests(s.Log(), s.Bases(), q.now) {
		q.add(part)
	}
}

// add offers a partition further lookups.
func (q *lookupQueue) add(part *partition) {
	if !part.lookups.queued {
		q.order = append(q.order, part)
	}
	part.lookups.queued, part.lookups.done = true, false
}

// take returns at most limit lookups that cannot wait, on the partitions that include accepts.
func (q *lookupQueue) take(limit int, include func(*partition) bool) (out []model.TimeQuestion) {
	if !q.sorted {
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
		if at, ok := q.nextUrgent(part); ok {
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

// nextUrgent returns a partition's next lookup that cannot wait. A lagging log that needs one takes a free place, and
// is then mapped as in a small cluster.
func (q *lookupQueue) nextUrgent(part *partition) (model.Instant, bool) {
	s, status := &part.state, &part.lookups
	takesPlace := q.deferring && q.places > 0 && !status.placed && s.Lookups().Lags(s.Log(), q.now)
	at, ok := s.Lookups().NextUrgent(s.Log(), s.Bases(), q.now, q.round, !q.deferring || status.atRisk || status.placed || takesPlace)
	if ok && takesPlace {
		status.placed = true
		q.places--
	}
	return at, ok
}

func (q *lookupQueue) sort(limit int) {
	q.sorted = true
	if len(q.order) <= limit && !q.deferring {
		return
	}
	lagging := 0
	for i, part := range q.order {
		if used, lags := part.state.Lookups().Urgency(part.state.Log(), q.now); lags {
			part.lookups.urgency = float32(used)
			q.order[i], q.order[lagging] = q.order[lagging], part
			lagging++
		}
	}
	slices.SortFunc(q.order[:lagging], func(a, b *partition) int {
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
