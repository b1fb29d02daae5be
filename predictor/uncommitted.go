package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// This file finds where a group stands on a partition on which it has no offset. Many clients commit only where they
// have read a record.

// assumeOffsets gives each required group an offset on the partitions where it has none, if it has or had offsets on
// the topic. That offset stays until the group commits.
func (p *Predictor) assumeOffsets() {
	for _, on := range p.partlyCommitted {
		if g := p.groups.Get(on.group); usesConsumerOffsets(g) && p.required.holds(on) && offsetsAreKnown(p.snapshot, on.group) {
			p.assumeOffsetsOn(on, g)
		}
	}
	if p.pairs.anyWithoutOffset() {
		p.observeAssumed()
	}
}

// usesConsumerOffsets is false for share groups, and for offsets that are stored outside Kafka.
func usesConsumerOffsets(g *model.Group) bool {
	return g.Kind != model.KindShare && g.Kind != model.KindExternal
}

func (p *Predictor) assumeOffsetsOn(on groupTopic, g *model.Group) {
	for _, part := range p.partitions.Topic(on.topic) {
		key, l := on.pairKey(part), part.state.Log()
		if has(g.Offsets, part.key) || !l.HasOffsets() || p.siblingReads(key) {
			continue
		}
		switch q := p.pairWithoutOffset(key, part); {
		case q.Assumed(), q.Expired():
		case q.Offset().Deleted: // the operator has given up its records
			q.Assume(&part.state, l.End())
		default:
			q.Assume(&part.state, p.firstOffsetToRead(g, part))
		}
	}
}

// firstOffsetToRead returns where a group should begin to read a partition. It may have started at the log end, so
// older records do not count if polls saw it appear, or first saw it with a member on the partition.
func (p *Predictor) firstOffsetToRead(g *model.Group, part *partition) model.Offset {
	l := part.state.Log()
	began, _ := p.groups.Lifetime(g.Name)
	if end, known := logEndAt(l, began); known {
		return end
	}
	hasMember := g.HasMembers() && (g.Assigned == nil || g.Assigned[part.key])
	if end, known := logEndAt(l, model.Known(p.firstPoll)); known && hasMember {
		return end
	}
	return l.Start()
}

// logEndAt returns the log end at a time, if that is known and polls watched the log by then.
func logEndAt(l *history.Log, t model.Maybe[model.Instant]) (_ model.Offset, known bool) {
	at, known := t.Get()
	if first, _, _ := l.Ends().First(); !known || first > at.Add(l.Poll()) {
		return 0, false
	}
	if rose, grew := l.Ends().Rose(); !grew || rose <= at {
		return l.End(), true
	}
	return model.Offset(l.Ends().At(at)), true
}

// observeAssumed counts what the pairs with an assumed offset have lost, and forgets the offsets that no longer apply.
func (p *Predictor) observeAssumed() {
	inUse, forgotten := map[groupTopic]bool{}, map[*pairstate.Pair]bool{}
	for key, q := range p.pairs.all {
		if !q.Assumed() {
			continue
		}
		part, g, on := p.partitions.Get(key.PartitionKey), p.groups.Get(key.Group), groupTopicOf(key)
		if part == nil || g == nil || !offsetsAreKnown(p.snapshot, key.Group) {
			continue
		}
		if !has(inUse, on) {
			inUse[on] = p.hasOrHadOffsets(on)
		}
		if inUse[on] && part.state.ID() == q.Offset().Topic && !p.siblingReads(key) {
			p.losses.record(key, g, q.ObserveStillUncommitted(part.state.Log(), p.snapshot.At))
			continue
		}
		q.ForgetAssumed()
		forgotten[q] = true
	}
	if len(forgotten) > 0 {
		p.pairs.deleteFunc(func(_ model.PairKey, q *pairstate.Pair) bool { return forgotten[q] && q.Losses().Last == 0 })
	}
}

// hasOrHadOffsets reports whether a group has a committed or an expired offset on any partition of a topic.
func (p *Predictor) hasOrHadOffsets(on groupTopic) bool {
	for partition := range p.snapshot.Topics[on.topic].Partitions {
		if p.hasOrHadOffset(on, partition) {
			return true
		}
	}
	return false
}

func (p *Predictor) hasOrHadOffset(on groupTopic, partition int32) bool {
	key := model.PartitionKey{Topic: on.topic, Partition: partition}
	if has(p.snapshot.Groups[on.group].Offsets, key) {
		return true
	}
	q := p.pairs.get(model.PairKey{Group: on.group, PartitionKey: key})
	return q != nil && q.Expired() && !p.groups.Deleted(on.group)
}

// measureUncommitted fills in what a required group stands to lose on a partition where it has no offset.
func (fc *forecaster) measureUncommitted(f *Forecast, q *pairstate.Pair, position model.Offset) {
	from := max(position, fc.log.Start())
	fc.measure(f, from)
	f.InputsAt = model.Known(min(f.InputsAt.Or(fc.now), q.Offset().ReadAt))
	stopped := fc.stoppedAt(from)
	f.Floor, f.Stopped, f.Rule = stopped.Floor, stopped.Stopped, stopped.Rule
}
