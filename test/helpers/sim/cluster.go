package sim

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/kafkalog"
	"kafka-retention-exporter/verdict/topicconfig"
)

// RecordBytes is the size of a record, unless its topic has another.
const RecordBytes = 500

const brokerCount = 3

// Scale is the timing of a run.
type Scale struct {
	Retention model.Millis // the default of retention.ms
	Poll      model.Millis
	Tick      model.Millis // between two batches, and between two commits
	Check     model.Millis // between two retention checks; also file.delete.delay.ms
	Segment   model.Millis // the default of segment.ms
	Configs   model.Millis // between two reads of the configs by the collector
	Rate      float64      // records per second and partition of a new topic
}

// Cluster is three brokers with their topics and clients.
type Cluster struct {
	Scale
	Clock

	Brokers          []*Broker
	Topics           []*Topic
	Consumers        []*Consumer
	OffsetsRetention model.Millis
	// SegmentBytes and Policy are the brokers' defaults. Call Reload for each topic after a change to them or to Segment.
	SegmentBytes model.Bytes
	Policy       model.Policy
	// Configured, if set, is called after each config change of a topic.
	Configured func(*Topic)

	defaults Overrides
	created  byte // topics so far
}

// Broker is one with a single log dir.
type Broker struct {
	ID   model.BrokerID
	Down bool
	// Other is the disk space that something other than the topics takes.
	Total, Other model.Bytes
	// Lag is how long it takes to show a config change.
	Lag model.Millis

	deleting model.Bytes // awaits file.delete.delay.ms
}

// Topic has the configs that it has had, the latest last.
type Topic struct {
	Name string
	Rate float64 // records per second and partition
	// Segment, SegmentBytes, Policy and DeleteRetention override segment.ms, segment.bytes, cleanup.policy and
	// delete.retention.ms, unless they are 0. Nothing is ever compacted.
	Segment         model.Millis
	SegmentBytes    model.Bytes
	Policy          model.Policy
	DeleteRetention model.Millis
	// RecordSize, if positive, replaces RecordBytes for new records.
	RecordSize model.Bytes
	Jitter     model.Millis // Jitter is segment.jitter.ms.
	// Delay is how old a record's timestamp is on arrival. It is negative if the producer's clock is fast.
	Delay model.Millis
	// Transactional is set if a transaction marker follows each batch.
	Transactional bool
	// Producers is how many transactional producers write each batch together, each with its own marker. 0 means one.
	Producers  int
	Partitions []*Partition
	Versions   []*Version
}

// Partition has one log, which its replicas share until they roll at different offsets.
type Partition struct {
	Key      model.PartitionKey
	Replicas []model.BrokerID
	// Plain is the log as it would be without protect.
	Log, Plain *kafkalog.Log
	// Quiet is set while it gets no records.
	Quiet bool
	// ExtraRate is the records per second that it gets on top of the topic's rate.
	ExtraRate float64
	// Written counts its records, including those of a deleted topic of the same name.
	Written model.Offset

	batches []batch
	markers []model.Offset // ascending
	owed    float64        // a fraction of a record
	leader  model.BrokerID
	epoch   int32

	smallestRecord, largestRecord model.Bytes

	follower *kafkalog.Log // nil while it has the segments of the leader
	random   *rand.Rand
}

// batch is the base offset and the timestamp of some records, or of a transaction marker.
type batch struct {
	model.OffsetAndTimestamp
	newest  model.Instant // This is the largest timestamp up to and including this batch.
	arrived model.Instant
	records model.Offset
	size    model.Bytes
	before  model.Bytes // This is the size of all earlier batches.
}

// New returns a cluster without topics, one and a half retentions before Epoch.
func New(s Scale) *Cluster {
	c := &Cluster{
		Scale: s, Now: Epoch.Add(-s.Retention * 3 / 2), OffsetsRetention: 100 * Day,
		SegmentBytes: model.DefaultSettings().SegmentBytes, Policy: model.PolicyDelete,
		defaults: Overrides{topicconfig.RetentionMs: int64(s.Retention), topicconfig.RetentionBytes: topicconfig.Unlimited},
	}
	for id := range model.BrokerID(brokerCount) {
		c.Brokers = append(c.Brokers, &Broker{ID: id, Total: 100 << 30, Lag: 20 * model.Millis(id+1)})
	}
	c.Every(c.Tick, c.work)
	c.After(c.Tick/3, func() { c.Every(c.Check, c.deleteSegments) })
	return c
}

// Topic returns the topic of that name, or nil.
func (c *Cluster) Topic(name string) *Topic {
	if i := slices.IndexFunc(c.Topics, func(t *Topic) bool { return t.Name == name }); i >= 0 {
		return c.Topics[i]
	}
	return nil
}

// AddTopic creates a topic with two replicas of each partition, and the Rate of the cluster.
func (c *Cluster) AddTopic(name string, partitions int, overrides Overrides) *Topic {
	t := &Topic{Name: name, Rate: c.Rate}
	for i := range partitions {
		first := len(c.Topics) + i
		t.Partitions = append(t.Partitions, &Partition{
			Key:      model.PartitionKey{Topic: name, Partition: int32(i)},
			Replicas: []model.BrokerID{model.BrokerID(first % brokerCount), model.BrokerID((first + 1) % brokerCount)},
		})
	}
	c.Topics = append(c.Topics, t)
	c.Create(t, overrides)
	return t
}

// AddPartition adds an empty partition to a topic. Its consumers do not notice it while it is in their Unnoticed.
func (c *Cluster) AddPartition(t *Topic) {
	first, n := t.Partitions[0], len(t.Partitions)
	t.Partitions = append(t.Partitions, &Partition{
		Key: model.PartitionKey{Topic: t.Name, Partition: int32(n)}, Replicas: first.Replicas, leader: first.leader,
		Log: kafkalog.NewLog(first.Log.Settings(), c.Now), Plain: kafkalog.NewLog(first.Plain.Settings(), c.Now),
	})
	for _, consumer := range c.Consumers {
		if consumer.Topic == t && consumer.Offsets != nil {
			consumer.Offsets = append(consumer.Offsets, 0)
			consumer.partitions = append(consumer.partitions, partitionState{resets: true})
			consumer.Unnoticed = append(consumer.Unnoticed, n)
		}
	}
}

// Create gives a topic a new ID and empty logs, and removes its committed offsets.
func (c *Cluster) Create(t *Topic, overrides Overrides) {
	c.created++
	c.Logf("%s is created with %v", t.Name, overrides)
	for _, consumer := range c.Consumers {
		if consumer.Topic == t {
			unread, _ := consumer.Unread()
			consumer.PassedDeleted += unread
			consumer.LostWithTopic = consumer.PassedDeleted
			consumer.loseTopic()
		}
	}
	for _, p := range t.Partitions {
		p.Log, p.Plain = kafkalog.NewLog(model.Settings{}, c.Now), kafkalog.NewLog(model.Settings{}, c.Now)
		p.batches, p.markers, p.follower = nil, nil, nil
	}
	c.configure(t, Version{ID: model.TopicID{1, c.created}, Overrides: overrides, Original: overrides, Foreign: true})
}

// DeleteTopic removes a topic with its records, its consumers and their offsets. Those still say what they had read.
func (c *Cluster) DeleteTopic(t *Topic) error {
	c.Logf("%s is deleted", t.Name)
	c.Topics = slices.DeleteFunc(slices.Clone(c.Topics), func(other *Topic) bool { return other == t })
	c.Consumers = slices.DeleteFunc(slices.Clone(c.Consumers), func(consumer *Consumer) bool { return consumer.Topic == t })
	for _, p := range t.Partitions {
		if err := p.Log.RaiseStart(p.Log.End()); err != nil {
			return err
		}
	}
	return nil
}

// work produces and consumes for one tick.
func (c *Cluster) work() {
	seconds := c.Tick.Duration().Seconds()
	for _, t := range c.Topics {
		for _, p := range t.Partitions {
			c.elect(p)
			p.owed += (t.Rate + p.ExtraRate) * seconds
			if n := model.Offset(p.owed); n > 0 && !p.Quiet {
				c.produce(t, p, n)
			}
			p.owed -= math.Floor(p.owed)
		}
	}
	for _, consumer := range c.Consumers {
		if consumer.Running {
			consumer.consume(c.Now, c.Tick)
		}
		c.expire(consumer)
	}
}

func (c *Cluster) elect(p *Partition) {
	first := p.Replicas[slices.IndexFunc(p.Replicas, func(id model.BrokerID) bool { return !c.Brokers[id].Down })]
	if p.leader != first {
		p.leader = first
		p.epoch++
	}
}

// Produce appends one batch of records to a partition, even a quiet one.
func (c *Cluster) Produce(p *Partition, records model.Offset) {
	c.Logf("%d records arrive on %v", records, p.Key)
	c.produce(c.Topic(p.Key.Topic), p, records)
}

func (c *Cluster) produce(t *Topic, p *Partition, records model.Offset) {
	p.Written += records
	c.appendBatch(p, records, cmp.Or(t.RecordSize, RecordBytes), c.Now.Add(-t.Delay))
	if !t.Transactional {
		return
	}
	for range max(1, t.Producers) {
		p.markers = append(p.markers, p.Log.End())
		c.appendBatch(p, 1, RecordBytes, c.Now) // The broker's clock dates a marker.
	}
}

// Waited returns how long the first record from an offset on has been in the log, or 0 if there is none.
func (c *Cluster) Waited(p *Partition, from model.Offset) model.Millis {
	from = max(from, p.Log.Start())
	for from < p.Log.End() && p.Records(from, from+1) == 0 {
		from++
	}
	if from >= p.Log.End() {
		return 0
	}
	next := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset > from })
	return c.Now.Sub(p.batches[next-1].arrived)
}

// Records counts the offsets in [from, to) that are not transaction markers.
func (p *Partition) Records(from, to model.Offset) model.Offset {
	first, _ := slices.BinarySearch(p.markers, from)
	last, _ := slices.BinarySearch(p.markers, to)
	return max(0, to-from-model.Offset(last-first))
}

func (c *Cluster) appendBatch(p *Partition, n model.Offset, recordSize model.Bytes, timestamp model.Instant) {
	base := p.Log.End()
	newest, before := timestamp, model.Bytes(0)
	if len(p.batches) > 0 {
		last := p.batches[len(p.batches)-1]
		newest, before = max(newest, last.newest), last.before+last.size
	}
	b := batch{model.OffsetAndTimestamp{Offset: base, Timestamp: timestamp, Found: true}, newest, c.Now, n, model.Bytes(n) * recordSize, before}
	p.batches = append(p.batches, b)
	p.smallestRecord = min(cmp.Or(p.smallestRecord, recordSize), recordSize)
	p.largestRecord = max(p.largestRecord, recordSize)
	for _, log := range []*kafkalog.Log{p.Log, p.Plain, p.follower} {
		if log != nil {
			b.appendTo(log, c.Now)
		}
	}
}

// firstSince is a timestamp lookup.
func (p *Partition) firstSince(log *kafkalog.Log, at model.Instant) model.OffsetAndTimestamp {
	first := sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset >= log.Start() })
	inLog := p.batches[first:]
	i := sort.Search(len(inLog), func(i int) bool { return inLog[i].newest >= at })
	// A deleted batch may have had a later timestamp than those that follow it.
	for i < len(inLog) && inLog[i].Timestamp < at {
		i++
	}
	if i == len(inLog) {
		return model.OffsetAndTimestamp{}
	}
	return inLog[i].OffsetAndTimestamp
}

// deleteSegments is a retention check of all brokers.
func (c *Cluster) deleteSegments() {
	for _, b := range c.Brokers {
		b.deleting = 0
	}
	for _, t := range c.Topics {
		for _, p := range t.Partitions {
			p.Plain.CheckRetention(c.Now)
			freed := p.Log.CheckRetention(c.Now).Freed
			if p.follower != nil {
				p.checkRetentionOf(p.follower, c.Now)
			}
			for _, id := range p.Replicas {
				c.Brokers[id].deleting += freed
			}
		}
	}
}

// LogDir describes a broker's log dir, with the sizes of all its replicas.
func (c *Cluster) LogDir(b *Broker) protect.LogDir {
	dir := protect.LogDir{
		Broker: b.ID, Host: string(rune('a' + b.ID)), Path: "/data", Total: b.Total, Usable: b.Total - b.Other - b.deleting,
		Sizes: map[model.PartitionKey]model.Bytes{},
	}
	for _, t := range c.Topics {
		for _, p := range t.Partitions {
			if slices.Contains(p.Replicas, b.ID) {
				dir.Sizes[p.Key] = p.Log.Size()
				dir.Usable -= p.Log.Size()
			}
		}
	}
	dir.Usable = max(0, dir.Usable)
	return dir
}

// LeaveFree fills or empties a broker's disk.
func (c *Cluster) LeaveFree(b *Broker, share float64) {
	c.Logf("broker %d has %.0f %% free", b.ID, 100*share)
	b.Other = 0
	b.Other = max(0, c.LogDir(b).Usable-model.Bytes(share*float64(b.Total)))
}

// RecordSizes returns the smallest and the largest size of the records that a partition has had.
func (p *Partition) RecordSizes() (smallest, largest model.Bytes) {
	return p.smallestRecord, p.largestRecord
}
