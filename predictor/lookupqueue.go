package predictor

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
)

// lookupQueue decides which partitions get a timestamp lookup. A round offers one lookup to each queued partition, and
// may span several batches of requests.
//
// Observe clears planned. The first request for lookups after that calls startPoll, and then plan for each partition.
// A queued partition is done once it has no lookup to make, and is offered lookups again when a result arrives for it.
//
// In a large cluster the queue is deferring. Lookups that only map a log, which means finding its segment boundaries
// and past traffic, then wait unless records are at risk. Lagging logs share a limited number of mapping slots, and the
// other logs share a budget of deferred lookups.
//
// Invariant: once the poll is planned, a partition is in order, once, exactly if its lookupStatus is queued.
type lookupQueue struct {
	all   []*partition // all holds every partition, in key order.
	order []*partition // order holds the partitions that may need a lookup in this poll.
	// next is the position in order at which the round continues. A poll resumes an unfinished round, so that a limit on
	// lookups starves no partition.
	next    int
	round   int
	now     model.Instant
	sorted  bool // sorted is set once sort has run in this poll.
	planned bool // planned is set once the partitions know the committed offsets of the last poll.
	scratch bounds.Iterator

	deferring      bool // deferring is set if there are more partitions than a positive Config.BackgroundLookups.
	polls          int
	mappingSlots   int // mappingSlots counts how many more lagging logs may have no lookup deferred in this poll.
	deferredBudget int // deferredBudget counts the deferred lookups that may still be made until the next refill.
	nextDeferred   int // nextDeferred is the position in all of the partition that is offered the next deferred lookup.
}

// lookupStatus is a partition's state in the lookupQueue. All fields but atRisk are reset at each poll.
type lookupStatus struct {
	urgency float32 // urgency is the share of retention that the slowest group has used, if that group lags.
	queued  bool    // queued is set if the partition is in lookupQueue.order.
	done    bool    // done is set if the partition needs no urgent lookup until the next poll or lookup result.
	hasSlot bool    // hasSlot is set if the partition is one of the lagging logs with no lookup deferred in this poll.
	// atRisk is set if the last report found unconsumed records at risk or an overdue deletion. The partition's lookups
	// are then not deferred.
	atRisk bool
}

// startPoll empties the queue for a new poll, and refills mappingSlots and deferredBudget from
// background, which is Config.BackgroundLookups. The caller must then pass each partition to plan.
func (q *lookupQueue) startPoll(all []*partition, now model.Instant, background int) {
	clear(q.order)
	q.order = q.order[:0]
	q.all = all
	q.now = now
	q.planned = true
	q.sorted = false
	q.deferring = background > 0 && len(all) > background
	q.mappingSlots = background
	if q.polls%backgroundPolls == 0 {
		q.deferredBudget = background * backgroundPolls
	}
	q.polls++
}

// plan resets a partition's status for this poll, and queues the partition unless a quick test shows that it needs no
// urgent lookup. The partition's lookup planner must already have the committed offsets.
func (q *lookupQueue) plan(part *partition) {
	part.lookups = lookupStatus{done: true, atRisk: part.lookups.atRisk}
	state := &part.state
	mayDefer := q.deferring && !part.lookups.atRisk
	if mayDefer && state.Lookups().CanSkipNextUrgent(state.Log(), state.Bases(), q.now) {
		return
	}
	q.add(part)
}

// add queues a partition if it is not queued yet, and makes it eligible for further lookups in this poll.
func (q *lookupQueue) add(part *partition) {
	if !part.lookups.queued {
		q.order = append(q.order, part)
	}
	part.lookups.queued = true
	part.lookups.done = false
}

// take returns at most limit lookups that cannot wait, one for each queued partition that include accepts. If it stops
// at the limit, the next call continues with the following partition.
func (q *lookupQueue) take(limit int, include func(*partition) bool) (out []model.TimeQuestion) {
	if !q.sorted {
		q.sort(limit)
	}
	for range q.order {
		if len(out) == limit {
			return out
		}
		q.next %= len(q.order)
		if q.next == 0 {
			q.round++
		}
		part := q.order[q.next]
		q.next++
		if part.lookups.done || !include(part) {
			continue
		}
		at, ok := q.nextUrgent(part)
		if !ok {
			part.lookups.done = true
			continue
		}
		if len(out) == cap(out) {
			// Double the capacity. append grows a large slice by only a quarter, and so allocates five times its size.
			out = slices.Grow(out, min(len(out)+1, limit-len(out)))
		}
		out = append(out, model.TimeQuestion{Key: part.key, At: at})
	}
	q.next = 0
	return out
}

// nextUrgent returns the timestamp of a partition's next lookup that cannot wait, or false if there is none. A lagging
// log that needs a lookup takes one of q.mappingSlots if any is left, and then has none of its lookups deferred in this
// poll.
func (q *lookupQueue) nextUrgent(part *partition) (model.Instant, bool) {
	state, status := &part.state, &part.lookups
	slotAvailable := q.deferring && q.mappingSlots > 0 && !status.hasSlot
	takesSlot := slotAvailable && state.Lookups().SlowestLags(state.Log(), q.now)
	hasPriority := status.atRisk || status.hasSlot || takesSlot
	mapNow := !q.deferring || hasPriority
	at, ok := state.Lookups().NextUrgent(state.Log(), state.Bases(), q.now, q.round, mapNow)
	if ok && takesSlot {
		status.hasSlot = true
		q.mappingSlots--
	}
	return at, ok
}

// sort moves the partitions on which a group lags to the front of the queue, beginning with the highest share of
// retention used. It leaves the order alone if no lookups are deferred and all partitions fit in one batch of limit.
func (q *lookupQueue) sort(limit int) {
	q.sorted = true
	if len(q.order) <= limit && !q.deferring {
		return
	}
	lagging := 0
	for i, part := range q.order {
		if used, lags := part.state.Lookups().SlowestUsedRatio(part.state.Log(), q.now); lags {
			part.lookups.urgency = float32(used)
			q.order[i], q.order[lagging] = q.order[lagging], part
			lagging++
		}
	}
	slices.SortFunc(q.order[:lagging], func(a, b *partition) int {
		return cmp.Or(cmp.Compare(b.lookups.urgency, a.lookups.urgency), a.rank-b.rank)
	})
}

// appendDeferred fills a batch up to limit with deferred lookups, while their budget lasts. The partitions take turns,
// and a partition gets a deferred lookup only if it needs no urgent lookup.
func (q *lookupQueue) appendDeferred(out []model.TimeQuestion, limit int) []model.TimeQuestion {
	if !q.deferring {
		return out
	}
	for range q.all {
		if q.deferredBudget <= 0 || len(out) == limit {
			break
		}
		q.nextDeferred %= len(q.all)
		part := q.all[q.nextDeferred]
		q.nextDeferred++
		state := &part.state
		if !part.lookups.done || !state.Lookups().Deferred() {
			continue
		}
		if at, ok := state.Lookups().Next(state.Log(), state.Bases(), q.now, 0); ok {
			out = append(out, model.TimeQuestion{Key: part.key, At: at})
			q.deferredBudget--
		}
	}
	return out
}
