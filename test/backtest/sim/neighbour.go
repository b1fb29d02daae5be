package sim

import (
	"math/rand"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// neighbour is a second partition on a broker. The predictor learns the timing of retention checks
// from all partitions of a leader, so a broker with only one would be unrealistically hard. A
// neighbour gains and loses one batch per check.
type neighbour struct {
	key     model.PartitionKey
	leader  model.BrokerID
	log     *kafkalog.Log
	records records
	random  *rand.Rand
}

// neighbourTopic is the topic of the neighbours, with a partition for each broker. neighbourBatch is the size of each
// batch in it.
const (
	neighbourTopic = "neighbours"
	neighbourBatch = model.Bytes(1000)
)

// addNeighbours gives each broker a neighbour, unless the topic is tiered or compacted.
func (w *world) addNeighbours() {
	if w.plan.Settings.Tiered || w.plan.Settings.Policy.Compacts() {
		return
	}
	for id := range w.nextCheck {
		w.neighbours = append(w.neighbours, &neighbour{
			key: model.PartitionKey{Topic: neighbourTopic, Partition: int32(id)}, leader: id,
			log: kafkalog.NewLog(w.neighbourSettings(), w.now), random: rand.New(rand.NewSource(w.plan.seed(10 + int(id)))),
		})
	}
}

// neighbourSettings returns settings that roll a segment at every batch.
func (w *world) neighbourSettings() model.Settings {
	s := w.plan.Settings
	s.RetentionBytes, s.RetentionMs = -1, 4*w.plan.Check
	s.SegmentBytes = neighbourBatch
	s.SegmentMs = 1000 * w.plan.Check
	s.SegmentJitterMs = 0
	return s
}

func (w *world) neighbourMetadata(now model.Instant) model.Topic {
	t := model.Topic{Name: neighbourTopic, ID: model.TopicID{2}, Partitions: int32(followerID) + 1, Settings: map[model.BrokerID]model.Read[model.Settings]{}}
	for _, n := range w.neighbours {
		t.Settings[n.leader] = model.ReadAt(w.neighbourSettings(), now)
	}
	return t
}

// checkNeighbours runs a broker's retention check on its neighbour.
func (w *world) checkNeighbours(broker model.BrokerID) {
	for _, n := range w.neighbours {
		if n.leader == broker {
			n.check(w.now, w.plan.Check)
		}
	}
}

// check appends one record, whose timestamp is up to since before now, and then runs a retention check.
func (n *neighbour) check(now model.Instant, since model.Millis) {
	o := n.log.End()
	timestamp := now.Add(-model.Millis(n.random.Int63n(int64(since))))
	write(n.log, now, kafkalog.Batch{Base: o, Last: o, Size: neighbourBatch, MaxTimestamp: timestamp, HasTimestamp: true})
	n.records.add(batch{base: o, last: o, first: timestamp, newest: timestamp, arrived: now}, neighbourBatch)
	n.log.CheckRetention(now)
	n.records.trim(n.log.Start())
}

// readNeighbours adds the neighbours to a snapshot, deferring log starts as the collector does.
func (e *exporter) readNeighbours(w *world, to model.Partitions) {
	now := e.clock(w)
	for _, n := range w.neighbours {
		deferred := e.readSchedule.DefersLogStart(n.key, now)
		to.Put(n.key, n.read(e.lastPartitions.Get(n.key), now, e.sized.IsKnown(), deferred))
	}
	e.lastPartitions = to
}

// read returns part, the neighbour as the previous poll saw it, with new readings. It reads the size only if sizing is
// set, and keeps a known log start if deferred is set.
func (n *neighbour) read(part model.Partition, now model.Instant, sizing, deferred bool) model.Partition {
	part.Key = n.key
	part.TopicID = model.TopicID{2}
	part.Leader, part.LeaderKnown = n.leader, true
	part.Replicas, part.ISR = []model.BrokerID{n.leader}, []model.BrokerID{n.leader}
	start, end := n.log.Start(), n.log.End()
	if _, read := part.LogStart.Get(); !read || !deferred {
		part.LogStart, part.Oldest = model.ReadAt(start, now), model.ReadAt(n.records.firstSince(0, start), now)
	}
	part.End, part.LogStartHolds = model.ReadAt(end, now), model.Known(now)
	if sizing {
		part.Size = model.ReadAt(model.SizeRead{Bytes: n.log.Size(), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, now)
	}
	return part
}

// recordsOf returns a partition's records and log start. All partitions of the group's topic share one log.
func (w *world) recordsOf(key model.PartitionKey) (records *records, start model.Offset) {
	for _, n := range w.neighbours {
		if n.key == key {
			return &n.records, n.log.Start()
		}
	}
	return &w.records, w.log.Start()
}
