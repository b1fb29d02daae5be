package logs

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
)

// lookupQueue decides which partitions get a timestamp lookup (ListOffsets by time). In one round, each queued
// partition may make one lookup; a round may span several batches of requests.
//
// After each poll, call startPoll, and then plan for each partition. A queued partition is done once it has no lookup
// to make, and may make lookups again when a result arrives for it.
//
// In a large cluster, the lookups that only find a log's segment boundaries and past traffic are deferred unless
// records are at risk. A limited number of logs on which a group lags (mappingSlots) are exempt. The other logs share a
// budget of such lookups (deferredBudget).
//
// Invariant: once the poll is planned, order holds exactly the partitions whose lookupStatus is queued, each once.
type lookupQueue struct {
	all   []*Partition // all holds every partition, in key order.
	order []*Partition // order holds the partitions that may need a lookup in this poll.
	// next is the position in order of the partition whose turn is next. It carries over to the next poll, so that a
	// limit on lookups starves no partition.
	next     int
	round    int
	now      model.Instant
	sorted   bool // sorted is set once sort has run in this poll.
	planned  bool // planned is set once the queue has been filled for the last poll.
	scratch  bounds.Iterator
	searches Searches
	// askedBySearch has the partitions whose next lookup result belongs to a search.
	askedBySearch map[*Partition]bool

	// deferring is set if lookups that are not urgent must wait, because Config.BackgroundLookups is positive and the
	// cluster has more partitions than that.
	deferring bool
	polls     int
	// mappingSlots is how many more logs on which a group lags can be exempted from deferral in this poll. Such a log
	// need not wait with any of its timestamp lookups.
	mappingSlots   int
	deferredBudget int // deferredBudget is how many low-priority lookups may still be made until the next refill.
	// nextDeferred is the position in q.all of the partition that is next in line for a low-priority lookup.
	nextDeferred int
}

// lookupStatus is a partition's state in the lookupQueue. All fields but atRisk are reset at each poll.
type lookupStatus struct {
	// urgency is the share of retention taken up by the largest lag of any group. It is set only if that lag is large.
	urgency float32
	queued  bool // queued is set if the partition is in lookupQueue.order.
	done    bool // done is set if the partition needs no urgent lookup until the next poll or lookup result.
	// hasSlot is set if the partition took one of lookupQueue.mappingSlots, which lets it make even its low-priority
	// lookups in this poll.
	hasSlot bool
	// atRisk is set if the last report found an overdue deletion, or records that retention will delete and that a group
	// is not expected to read. The partition then makes even its low-priority timestamp lookups without waiting.
	atRisk bool
}

// forgetPlan must be called at each poll, even one without lookups.
func (q *lookupQueue) forgetPlan() {
	q.planned, q.askedBySearch = false, map[*Partition]bool{}
}

// startPoll empties the queue for a new poll. The caller must then pass each partition to plan.
//
// It also renews the limits on low-priority timestamp lookups, from background (Config.BackgroundLookups). That many
// logs on which a group lags may make all their lookups in this poll. The other logs share that many lookups per poll,
// on average, and leave the rest for later polls.
func (q *lookupQueue) startPoll(all []*Partition, now model.Instant, background int) {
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

// plan resets a partition's status for this poll, and queues the partition for timestamp lookups unless a quick test
// shows that it needs no urgent one. The partition's lookup planner must already have the committed offsets.
func (q *lookupQueue) plan(part *Partition) {
	part.lookups = lookupStatus{done: true, atRisk: part.lookups.atRisk}
	state := &part.State
	mayDefer := q.deferring && !part.lookups.atRisk && !q.searches.SearchesOn(part)
	if mayDefer {
		state.Lookups().DateByPolls(state.Log(), q.now)
	}
	if mayDefer && state.Lookups().CanSkipNextUrgent(state.Log(), state.Bases(), q.now) {
		return
	}
	q.add(part)
}

// add queues a partition if it is not queued yet, and makes it eligible for further lookups in this poll.
func (q *lookupQueue) add(part *Partition) {
	if !part.lookups.queued {
		q.order = append(q.order, part)
	}
	part.lookups.queued = true
	part.lookups.done = false
}

// take returns at most limit timestamp lookups that cannot wait, one for each queued partition that include accepts. If
// it stops at the limit, the next call continues with the following partition.
func (q *lookupQueue) take(limit int, include func(*Partition) bool) (out []model.TimestampLookup) {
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
			// Double the capacity, up to limit. append would grow a large slice in smaller steps, and allocate more in total.
			out = slices.Grow(out, min(len(out)+1, limit-len(out)))
		}
		out = append(out, model.TimestampLookup{Key: part.Key, At: at})
	}
	q.next = 0
	return out
}

// nextUrgent returns the timestamp to look up next on a partition, or false if all its lookups can wait. The lookup of a
// search comes first if it is urgent, and otherwise last.
func (q *lookupQueue) nextUrgent(part *Partition) (model.Instant, bool) {
	forSearch, searchIsUrgent, searches := q.searches.NextLookup(part)
	delete(q.askedBySearch, part)
	if !searchIsUrgent {
		if at, ok := q.nextForRetention(part); ok {
			return at, true
		}
	}
	if searches {
		q.askedBySearch[part] = true
	}
	return forSearch, searches
}

// nextForRetention returns the timestamp to look up next in order to forecast a partition's deletions, or false if all
// such lookups can wait.
//
// Lookups of segment boundaries and past traffic can wait unless mapNow is set. In each poll, up to q.mappingSlots logs
// on which a group lags (SlowestLags) get a slot, which sets mapNow for them.
func (q *lookupQueue) nextForRetention(part *Partition) (model.Instant, bool) {
	state, status := &part.State, &part.lookups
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

// sort moves the partitions on which a group lags to the front of the queue, ordered by the share of retention that the
// largest lag takes up, highest first. It skips the sorting if every partition is served at once anyway: no lookups are
// deferred, and one batch of limit lookups covers the queue.
func (q *lookupQueue) sort(limit int) {
	q.sorted = true
	if len(q.order) <= limit && !q.deferring {
		return
	}
	lagging := 0
	for i, part := range q.order {
		if used, lags := part.State.Lookups().SlowestUsedRatio(part.State.Log(), q.now); lags {
			part.lookups.urgency = float32(used)
			q.order[i], q.order[lagging] = q.order[lagging], part
			lagging++
		}
	}
	slices.SortFunc(q.order[:lagging], func(a, b *Partition) int {
		return cmp.Or(cmp.Compare(b.lookups.urgency, a.lookups.urgency), a.Rank-b.Rank)
	})
}

// appendDeferred fills the batch out, up to limit, with low-priority timestamp lookups that were put off earlier, while
// their budget lasts. The partitions take turns, and a partition gets such a lookup only if it needs no urgent one.
func (q *lookupQueue) appendDeferred(out []model.TimestampLookup, limit int) []model.TimestampLookup {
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
		state := &part.State
		if !part.lookups.done || !state.Lookups().Deferred() {
			continue
		}
		if at, ok := state.Lookups().Next(state.Log(), state.Bases(), q.now, 0); ok {
			out = append(out, model.TimestampLookup{Key: part.Key, At: at})
			q.deferredBudget--
		}
	}
	return out
}
