package sim

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

// Consumer reads all partitions of one topic for a group, and commits what it has read. A group may have several.
type Consumer struct {
	Group string
	Topic *Topic
	// Latest is auto.offset.reset=latest; otherwise it is earliest.
	Latest bool
	// ByDuration, if positive, is auto.offset.reset=by_duration.
	ByDuration model.Millis
	// ClearsOffset is set if it commits -1 when it is out of range, as KafkaJS does.
	ClearsOffset bool
	// SilentReset is set if a Lazy consumer does not commit the offset to which it was reset.
	SilentReset bool
	// Fails is auto.offset.reset=none, with which it stops when its offset is out of range.
	Fails bool
	// Checkpoints is set if it starts from offsets of its own, as a Flink job does, and so ignores those in Kafka.
	Checkpoints bool
	// Running is set while it is a member of its group.
	Running bool
	Speed   float64 // records per second and partition
	// Members is how many members it has while it runs. With 0, each partition has its own.
	Members int
	// Assigns is set if it reads without joining its group.
	Assigns bool
	// Turn, if positive, makes it read one partition at a time for that long, at the speed of all together.
	Turn model.Millis
	// CommitEvery, if positive, is the time between its commits. It then reads all at once.
	CommitEvery model.Millis
	// Lazy is set if it commits only where it has read a record, and so never past a trailing transaction marker.
	Lazy bool
	// ByCommit is set for the group protocol of KIP-848, under which each offset expires by the time of its own commit.
	ByCommit bool
	// NoEpoch is set if its commits have no leader epoch, like those of Kafka's tools.
	NoEpoch bool
	// ForgetsEpoch is set if its commits after a reset have no leader epoch until it has read a record, as with the Java client.
	ForgetsEpoch bool
	// Paused has the partitions that it does not read for now, and Ignored those that are not its own.
	Paused, Ignored map[int]bool
	// Unnoticed has the added partitions that it does not know of.
	Unnoticed []int

	// Offsets are where it stands. They are nil before it first runs and after their deletion, and stay when they expire.
	Offsets []model.Offset
	// Missed counts the records that it has passed without reading them.
	Missed model.Offset
	// PassedDeleted counts the records that Kafka had deleted when it passed them.
	PassedDeleted model.Offset
	// LostWithTopic counts those of them that were on earlier topics of the same name.
	LostWithTopic model.Offset
	// Skipped has, by partition, the missed records that were still in the log, until it is rewound to all of them.
	Skipped map[int]Skip
	// Repeated counts the records that it had read, and to which CommitOffsets has moved it back.
	Repeated model.Offset

	partitions []partitionState // as many as Offsets
	// recommitted is set while its group has no protocol type, because a tool has created it.
	recommitted bool
	stoppedAt   model.Instant
	owed        float64 // a fraction of a record
}

// Skip is the offsets [From, To), of which a consumer skipped the last at an instant.
type Skip struct {
	From, To model.Offset
	Jumped   model.Offset // Jumped is where the last of these skips began.
	At       model.Instant
	// FirstCommit is the first offset that it has committed since, or 0.
	FirstCommit model.Offset
}

// partitionState is what a consumer and its coordinator know of one partition.
type partitionState struct {
	committed, expired bool // at most one is set
	committedAt        model.Instant
	byTool             bool         // that commit has no leader epoch
	readTo             model.Offset // after the last record that it has read
	recordsRead        model.Offset
	// pastMarker is set if it has fetched a transaction marker that its committed offset is still at.
	pastMarker bool
	// resets is set if it has started without an offset, and has yet to apply auto.offset.reset.
	resets bool
	// ignoredCommit is the committed offset while the consumer is elsewhere: after a tool's commit with Checkpoints, or a SilentReset.
	ignoredCommit model.Maybe[model.Offset]
	// foreign is set while ignoredCommit is an offset that was beyond the log end, such as that of another cluster.
	foreign bool
	gaps    []Gap
	read    []span
}

// Unread returns how many records it has yet to read, and how many of those Kafka has deleted.
func (c *Consumer) Unread() (unread, deleted model.Offset) {
	for i, offset := range c.Offsets {
		if log := c.Topic.Partitions[i].Log; !c.Ignored[i] {
			unread, deleted = unread+log.End()-offset, deleted+max(0, log.Start()-offset)
		}
	}
	return unread, deleted
}

// IsOutOfRange reports whether Kafka has deleted the next offset that it would read on some partition.
func (c *Consumer) IsOutOfRange() bool {
	_, deleted := c.Unread()
	return deleted > 0
}

// AddConsumer adds one that starts at the log start and keeps up.
func (c *Cluster) AddConsumer(group string, t *Topic) *Consumer {
	consumer := &Consumer{Group: group, Topic: t, Paused: map[int]bool{}, Ignored: map[int]bool{}}
	c.Consumers = append(c.Consumers, consumer)
	c.Read(consumer, 10)
	return consumer
}

// Read makes a consumer read at a multiple of the cluster's Rate. With 0 it stays a member and commits nothing.
func (c *Cluster) Read(consumer *Consumer, factor float64) {
	c.Logf("%s reads %s at %g times the rate", consumer.Group, consumer.Topic.Name, factor)
	if !consumer.Running {
		consumer.resume()
	}
	consumer.Running, consumer.Speed = true, factor*c.Rate
	if !consumer.Assigns {
		c.setRecommitted(consumer.Group, false)
	}
}

// resume puts a consumer that starts at its committed offsets, unless it has its own.
func (c *Consumer) resume() {
	if c.Checkpoints {
		return
	}
	for i := range c.partitions {
		state := &c.partitions[i]
		if !state.foreign {
			c.Offsets[i] = c.CommittedOffset(i)
		}
		state.resets, state.pastMarker = !state.committed, false
	}
}

// Stop makes a consumer leave its group.
func (c *Cluster) Stop(consumer *Consumer) {
	if consumer.Running {
		c.Logf("%s stops reading %s", consumer.Group, consumer.Topic.Name)
		consumer.Running, consumer.stoppedAt = false, c.Now
		for i := range consumer.partitions {
			if p := &consumer.partitions[i]; p.committed && !consumer.Lazy {
				p.committedAt = c.Now
			}
		}
	}
}

// share returns how many times its speed it reads a partition at.
func (c *Consumer) share(partition int, now model.Instant) model.Offset {
	n := len(c.Topic.Partitions)
	switch {
	case c.Paused[partition], c.Ignored[partition]:
		return 0
	case c.Turn <= 0:
		return 1
	case int(model.Millis(now)/c.Turn)%n == partition:
		return model.Offset(n)
	}
	return 0
}

func (c *Consumer) consume(now model.Instant, tick model.Millis) {
	c.owed += c.Speed * tick.Duration().Seconds()
	if c.CommitEvery > 0 && model.Millis(now)%c.CommitEvery >= tick {
		return
	}
	if c.Fails && c.IsOutOfRange() {
		c.Running = false
		return
	}
	n, joins := model.Offset(c.owed), c.Offsets == nil
	c.owed -= float64(n)
	if joins {
		c.Offsets, c.partitions = make([]model.Offset, len(c.Topic.Partitions)), make([]partitionState, len(c.Topic.Partitions))
	}
	for i := range c.Topic.Partitions {
		if joins {
			c.Offsets[i] = c.resetOffset(i, now)
		}
		if !c.Ignored[i] && !slices.Contains(c.Unnoticed, i) {
			c.consumePartition(i, n*c.share(i, now), now)
		}
	}
}

// resetOffset returns where auto.offset.reset puts it.
func (c *Consumer) resetOffset(partition int, now model.Instant) model.Offset {
	p := c.Topic.Partitions[partition]
	switch {
	case c.Latest:
		return p.Log.End()
	case c.ByDuration > 0:
		isRecent := func(i int) bool { return p.Timestamp(p.Log.Start()+model.Offset(i)) >= now.Add(-c.ByDuration) }
		return p.Log.Start() + model.Offset(sort.Search(int(p.Log.End()-p.Log.Start()), isRecent))
	}
	return p.Log.Start()
}

// consumePartition reads up to n records, and commits.
func (c *Consumer) consumePartition(i int, n model.Offset, now model.Instant) {
	partition, state := c.Topic.Partitions[i], &c.partitions[i]
	log := partition.Log
	if state.foreign {
		to := c.CommittedOffset(i)
		if to > log.End() {
			to = c.resetOffset(i, now)
		}
		c.moveTo(i, to, now)
		if skip, skipped := c.Skipped[i]; skipped && to == c.CommittedOffset(i) {
			skip.FirstCommit = to
			c.Skipped[i] = skip
		}
		state.foreign = false
	}
	outOfRange := n > 0 && c.Offsets[i] < log.Start()
	if outOfRange && c.SilentReset {
		state.ignoredCommit = model.Known(c.CommittedOffset(i))
	}
	if state.resets && !state.committed || outOfRange {
		c.moveTo(i, c.resetOffset(i, now), now)
		state.byTool = state.byTool || c.ForgetsEpoch
	}
	if outOfRange && c.ClearsOffset {
		state.committed = false
	}
	state.resets = false
	read := min(n, log.End()-c.Offsets[i])
	records := partition.Records(c.Offsets[i], c.Offsets[i]+read)
	if read > 0 {
		state.noteRead(c.Offsets[i], c.Offsets[i]+read)
		c.Offsets[i] += read
		state.pastMarker = c.Lazy && partition.Records(c.Offsets[i]-1, c.Offsets[i]) == 0
	}
	if records > 0 {
		state.recordsRead += records
		state.readTo, state.byTool = c.CommittedOffset(i), false
	}
	if records > 0 || !c.Lazy || outOfRange && state.committed && !c.SilentReset {
		state.committed, state.expired, state.committedAt = true, false, now
		state.ignoredCommit = model.Maybe[model.Offset]{}
		if skip, skipped := c.Skipped[i]; skipped && skip.FirstCommit == 0 {
			skip.FirstCommit = c.Offsets[i]
			c.Skipped[i] = skip
		}
	}
}

// moveTo puts it at an offset. The records up to there count as missed, and skipped ones from there on no longer do.
func (c *Consumer) moveTo(partition int, to model.Offset, now model.Instant) {
	c.pass(partition, to, now)
	c.noteGap(partition, to, now)
	if skipped := c.Skipped[partition]; to < skipped.To {
		c.Missed -= skipped.To - max(to, skipped.From)
		skipped.To = to
		c.Skipped[partition] = skipped
		if to <= max(skipped.From, c.Topic.Partitions[partition].Log.Start()) {
			delete(c.Skipped, partition)
		}
	}
	c.Offsets[partition] = to
	c.partitions[partition].pastMarker = false
}

// CommittedOffset returns the offset that it last committed on a partition, even if that has expired.
func (c *Consumer) CommittedOffset(partition int) model.Offset {
	if offset, ignored := c.partitions[partition].ignoredCommit.Get(); ignored {
		return offset
	}
	if c.partitions[partition].pastMarker {
		return c.Offsets[partition] - 1
	}
	return c.Offsets[partition]
}

// pass counts the records up to an offset as missed.
func (c *Consumer) pass(partition int, to model.Offset, now model.Instant) {
	c.Missed += max(0, to-c.Offsets[partition])
	from := max(c.Offsets[partition], c.Topic.Partitions[partition].Log.Start())
	c.PassedDeleted += max(0, min(from, to)-c.Offsets[partition])
	if from >= to {
		return
	}
	if c.Skipped == nil {
		c.Skipped = map[int]Skip{}
	}
	jumped := from
	if earlier, skipped := c.Skipped[partition]; skipped && earlier.To > c.Topic.Partitions[partition].Log.Start() {
		from = earlier.From
	}
	c.Skipped[partition] = Skip{From: from, To: to, Jumped: jumped, At: now}
}

// FirstUnread returns the first offset of a partition that it has not read and that Kafka still has.
func (c *Consumer) FirstUnread(partition int) model.Offset {
	start := c.Topic.Partitions[partition].Log.Start()
	if skipped := c.Skipped[partition]; skipped.To > start {
		return max(start, min(skipped.From, c.Offsets[partition]))
	}
	return max(start, c.Offsets[partition])
}

// LastRead returns the timestamp of the record before its offset on a partition. ok is false if Kafka has deleted it.
func (c *Consumer) LastRead(partition int) (timestamp model.Instant, ok bool) {
	p, offset := c.Topic.Partitions[partition], c.Offsets[partition]
	if offset <= p.Log.Start() {
		return 0, false
	}
	return p.Timestamp(offset - 1), true
}

// RecordsRead returns how many records it has read on a partition, including those that it has read twice.
func (c *Consumer) RecordsRead(partition int) model.Offset {
	if c.partitions == nil {
		return 0
	}
	return c.partitions[partition].recordsRead
}

// RetentionUsed returns the shares of retention.ms and of retention.bytes that a consumer's unread records take up on a
// partition. The limits are those that the topic would have without protect.
func (c *Cluster) RetentionUsed(consumer *Consumer, partition int) (age, size float64) {
	p := consumer.Topic.Partitions[partition]
	next := p.Log.Start()
	if consumer.HasOffset(partition) {
		next = max(next, consumer.Offsets[partition])
	}
	return c.RetentionUsedFrom(p, next)
}

// RetentionUsedFrom is RetentionUsed for the records from an offset on, which must not be below the log start.
func (c *Cluster) RetentionUsedFrom(p *Partition, next model.Offset) (age, size float64) {
	if next >= p.Log.End() {
		return 0, 0
	}
	settings := p.Plain.Settings()
	first := p.batches[sort.Search(len(p.batches), func(i int) bool { return p.batches[i].Offset > next })-1]
	if limit, timed := settings.TimeLimit(); timed {
		age = float64(c.Now.Sub(first.Timestamp)) / float64(limit)
	}
	if limit, sized := settings.SizeLimit(); sized {
		last := p.batches[len(p.batches)-1]
		read := first.before + first.size*model.Bytes(next-first.Offset)/model.Bytes(first.records)
		size = float64(last.before+last.size-read) / float64(limit)
	}
	return age, size
}

// Consumer returns that of a group on a topic, or nil.
func (c *Cluster) Consumer(group, topic string) *Consumer {
	if i := slices.IndexFunc(c.Consumers, func(one *Consumer) bool { return one.Group == group && one.Topic.Name == topic }); i >= 0 {
		return c.Consumers[i]
	}
	return nil
}
