package sim

import (
	"math"
	"math/rand"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// world is a discrete event simulation of one partition with its brokers, producer and group.
//
// Only advance moves its time. It runs the events in time order: the producer's writes, each broker's retention
// checks, the group's commits and the plan's incidents. While the leader is down, writes and commits wait for it.
// The world also records each advance of the log start and each loss, from which the polls are labelled afterwards.
// Both lists are in time order, and only the last loss can still be open.
type world struct {
	plan      *Plan
	now       model.Instant
	log       *kafkalog.Log // The leader's log.
	follower  *kafkalog.Log // The follower's log, or nil if the plan has no replica.
	records   records
	producer  *producerState
	group     *consumerState
	incidents []Incident // The incidents that are still to come, in time order.
	random    *rand.Rand // The random sequence of the brokers.
	cleaner   cleaner
	unfetched kafkalog.Batch // The records that the follower lacks.

	topic      int // How often the topic has been deleted and created again.
	leader     model.BrokerID
	epoch      int32
	nextCheck  map[model.BrokerID]model.Instant // When each broker's next retention check starts.
	checkDelay model.Millis                     // The time from the start of a check until it reaches this log.
	upAt       model.Instant                    // The leader is down until this time.

	neighbours []*neighbour

	starts  []startAdvance
	lost    int64      // The number of offsets deleted unread since the exporter started.
	losses  []interval // The periods in which the committed offset was below the log start.
	polling bool       // The exporter has started, so lost offsets count.
}

// startAdvance is an advance of the log start. A topic deletion advances it to maxOffset.
type startAdvance struct {
	at    model.Instant
	topic int
	start model.Offset
}

const maxOffset = model.Offset(math.MaxInt64)

const (
	leaderID   model.BrokerID = 1
	followerID model.BrokerID = 2
)

func newWorld(p *Plan) *world {
	begin := p.Begin
	w := &world{
		plan: p, now: begin, leader: leaderID,
		random:    rand.New(rand.NewSource(p.seed(1))),
		producer:  p.Producer.begin(begin, p.seed(2)),
		group:     p.Reader.begin(begin, p.seed(3)),
		incidents: p.Incidents,
		nextCheck: map[model.BrokerID]model.Instant{},
	}
	w.log = w.newLog(p.seed(4))
	w.nextCheck[leaderID] = begin.Add(p.CheckTiming)
	if p.Replicated {
		w.follower = w.newLog(p.seed(5))
		w.nextCheck[followerID] = begin.Add(p.FollowerCheckTiming)
	}
	w.addNeighbours()
	return w
}

func (w *world) newLog(seed int64) *kafkalog.Log {
	l := kafkalog.NewLog(w.plan.Settings, w.now)
	jitter := rand.New(rand.NewSource(seed))
	l.SetJitter(func(bound model.Millis) model.Millis { return model.Millis(jitter.Int63n(int64(bound))) })
	return l
}

// advance runs all events up to and including a time.
func (w *world) advance(to model.Instant) {
	for {
		at, do := w.nextEvent()
		if at > to {
			w.now = to
			return
		}
		w.now = max(w.now, at)
		do()
	}
}

// nextEvent returns the time of the earliest event, and the function that runs it. Events at the same time run in
// this order: a write, the leader's retention check, the follower's check, a commit, an incident.
func (w *world) nextEvent() (at model.Instant, do func()) {
	at, do = w.producer.next(), w.produce
	if at != model.Forever {
		at = max(at, w.upAt)
	}
	if t := w.nextCheck[w.leader].Add(w.checkDelay); t < at {
		at, do = t, w.check
	}
	if w.follower != nil {
		if t := w.nextCheck[w.other()].Add(w.checkDelay); t < at {
			at, do = t, w.checkFollower
		}
	}
	if t := max(w.group.next(), w.upAt); w.group.due != model.Forever && t < at {
		at, do = t, w.commit
	}
	if len(w.incidents) > 0 && w.incidents[0].At < at {
		at, do = w.incidents[0].At, w.applyIncident
	}
	return at, do
}

// other returns the broker that is not the leader at present.
func (w *world) other() model.BrokerID { return leaderID + followerID - w.leader }

// produce appends the records that are due now, and a transaction marker after them if the plan has markers.
func (w *world) produce() {
	written := w.producer.write(w.now)
	if written.records == 0 {
		return
	}
	for _, b := range w.producer.batches(written) {
		w.append(model.Offset(b.records), b.bytes, b.first, b.newest)
	}
	if w.plan.Producer.Markers {
		w.append(1, markerBytes, written.newest, written.newest)
	}
}

// append writes one batch, whose timestamps run from first to newest, to the leader and passes it to the follower.
func (w *world) append(records model.Offset, bytes model.Bytes, first, newest model.Instant) {
	base := w.log.End()
	b := kafkalog.Batch{Base: base, Last: base + records - 1, Size: bytes, MaxTimestamp: newest, HasTimestamp: true}
	write(w.log, w.now, b)
	if w.follower != nil {
		w.fetch(b)
	}
	w.records.add(batch{base: b.Base, last: b.Last, first: min(first, newest), newest: newest, arrived: w.now}, bytes)
}

// write appends a batch to a log and moves the high watermark past it.
func write(l *kafkalog.Log, now model.Instant, b kafkalog.Batch) {
	if err := l.Append(now, b); err != nil {
		panic(err) // The offsets come from the log itself and no batch is empty, so an error is a bug.
	}
	l.SetHighWatermark(l.End())
}

// fetch adds a batch to the records that the follower lacks, and lets the follower catch up one time in three. The
// follower thus appends several batches at once, so its segments' base offsets differ from the leader's.
func (w *world) fetch(b kafkalog.Batch) {
	if w.unfetched.Size > 0 {
		b = kafkalog.Batch{
			Base: w.unfetched.Base, Last: b.Last, Size: w.unfetched.Size + b.Size,
			MaxTimestamp: max(w.unfetched.MaxTimestamp, b.MaxTimestamp), HasTimestamp: true,
		}
	}
	w.unfetched = b
	if w.random.Intn(3) == 0 {
		w.catchUp()
	}
}

// catchUp replicates all outstanding records.
func (w *world) catchUp() {
	if w.unfetched.Size > 0 {
		write(w.follower, w.now, w.unfetched)
		w.unfetched = kafkalog.Batch{}
	}
}

// checkInterval returns the period of the task that applies retention to the leader's log.
func (w *world) checkInterval() model.Millis {
	switch {
	case w.plan.Settings.Tiered:
		return remoteTask
	case w.plan.Settings.Policy.Compacts():
		return w.plan.Backoff
	}
	return w.plan.Check
}

// check runs a retention check on the leader and schedules the next.
func (w *world) check() {
	w.nextCheck[w.leader] = w.nextCheck[w.leader].Add(w.checkInterval())
	switch {
	case w.plan.Settings.Tiered:
		expireRemote(w.log, w.now)
	case w.plan.Settings.Policy.Compacts():
		w.cleaner.clean(w.log, w.now)
	default:
		w.log.CheckRetention(w.now)
		w.checkNeighbours(w.leader)
	}
	w.recordAdvance()
	w.drawCheckDelay()
}

// drawCheckDelay draws when the next check reaches this log. Brokers visit logs in no fixed order,
// and each deletion takes time.
func (w *world) drawCheckDelay() {
	if w.plan.CheckTakes > 0 {
		w.checkDelay = model.Millis(w.random.Int63n(int64(w.plan.CheckTakes)))
	}
}

// checkFollower runs a retention check on the follower and schedules the next.
func (w *world) checkFollower() {
	w.nextCheck[w.other()] = w.nextCheck[w.other()].Add(w.plan.Check)
	w.follower.CheckRetention(w.now)
	w.checkNeighbours(w.other())
}

// recordAdvance notes if the leader's log start has advanced. It then moves the follower's log start too, and counts
// the unread records that were deleted.
func (w *world) recordAdvance() {
	start := w.log.Start()
	var before model.Offset
	if n := len(w.starts); n > 0 && w.starts[n-1].topic == w.topic {
		before = w.starts[n-1].start
	}
	if start <= before {
		return
	}
	w.starts = append(w.starts, startAdvance{w.now, w.topic, start})
	w.records.trim(start)
	if w.follower != nil && w.follower.Start() < start {
		w.catchUp()
		_ = w.follower.RaiseStart(start) // This cannot fail: the follower has all records after catchUp.
	}
	w.recordLoss(before, start)
}

// recordLoss counts the unread offsets in the deleted range [before, start), and opens a loss unless one is open.
func (w *world) recordLoss(before, start model.Offset) {
	if !w.group.exists || w.group.committed >= start {
		return
	}
	if w.polling {
		w.lost += int64(start - max(before, w.group.committed))
	}
	if n := len(w.losses); n == 0 || w.losses[n-1].to != model.Forever {
		w.losses = append(w.losses, interval{w.now, model.Forever})
	}
}

// commit lets the group read and commit. An open loss ends once the committed offset is back in the log.
func (w *world) commit() {
	w.group.commit(w.now, w.log.Start(), w.log.End())
	n := len(w.losses)
	lossIsOpen := n > 0 && w.losses[n-1].to == model.Forever
	if lossIsOpen && w.group.committed >= w.log.Start() {
		w.losses[n-1].to = w.now
	}
}

func (w *world) down() bool { return w.now < w.upAt }
