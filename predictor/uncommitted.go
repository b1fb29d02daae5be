package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Many clients commit only on partitions from which they have read a record. This file follows the other partitions, and
// finds where a required group should begin on them. arrivals.go does that for every group.

// assumeOffsets handles the groups that must read a topic but have committed offsets on only some of its partitions. On
// each other partition it assumes an offset from which the group should begin to read. It then counts the records that
// were deleted from the assumed offsets on.
func (p *Predictor) assumeOffsets() {
	for _, gt := range p.partlyCommitted {
		g := p.groups.Get(gt.group)
		if usesConsumerOffsets(g) && p.rules.mustRead(gt) && offsetsAreKnown(p.snapshot, gt.group) {
			p.assumeOffsetsOn(gt, g)
		}
	}
	if p.pairs.anyWithoutOffset() {
		p.observeAssumed()
	}
}

// hasGivenUp reports whether a group that is not required to read a topic seems to be abandoned, or to have left it.
func (p *Predictor) hasGivenUp(gt groupTopic) bool {
	return slices.ContainsFunc(p.partitions.Topic(gt.topic), func(part *partition) bool {
		return isGivenUp(p.pairs.get(gt.pairKey(part)))
	})
}

// isGivenUp reports whether a pair, which may be nil, shows that its group has given up the topic.
func isGivenUp(pair *pairstate.Pair) bool { return pair != nil && retired(pair) }

// usesConsumerOffsets reports whether a group commits to __consumer_offsets. Share groups and external sources do not.
func usesConsumerOffsets(g *model.Group) bool {
	return g.Kind != model.KindShare && g.Kind != model.KindExternal
}

// assumeOffsetsOn sets the offset from which a group should begin to read, on each partition of a topic where the group
// has no position yet. It skips partitions that a sibling reads, which is another instance of the same service with its
// own group ID.
func (p *Predictor) assumeOffsetsOn(gt groupTopic, g *model.Group) {
	for _, part := range p.partitions.Topic(gt.topic) {
		key, log := gt.pairKey(part), part.state.Log()
		if g.Offsets.Has(part.key) || !log.HasOffsets() || p.siblingReads(key) {
			continue
		}
		pair := p.pairWithoutOffset(key, part)
		if pair.AssumedIfRequired() || pair.Expired() {
			continue
		}
		if pair.Offset().Deleted {
			// An operator deleted the committed offset, which counts as giving up the existing records. Start at the log end.
			pair.Assume(&part.state, log.End())
		} else {
			pair.Assume(&part.state, p.firstOffsetToRead(g, part))
		}
	}
}

// firstOffsetToRead returns where a group without a committed offset should begin to read a partition.
//
// A consumer may start at the log end. So if polls saw the group appear, the result is the log end at that time. Failing
// that, it is the log end at the first poll if the group has a member on the partition, and otherwise the log start.
func (p *Predictor) firstOffsetToRead(g *model.Group, part *partition) model.Offset {
	log := part.state.Log()
	began, _ := p.groups.Lifetime(g.Name)
	if end, known := logEndAt(log, began); known {
		return end
	}
	hasMember := g.HasMembers() && (g.Assigned == nil || g.Assigned[part.key])
	if end, known := logEndAt(log, model.Known(p.firstPoll)); known && hasMember {
		return end
	}
	return log.Start()
}

// logEndAt returns the high watermark at time t. known is false if t is unknown, or if polls of the log began more than
// one poll interval after t.
func logEndAt(log *history.Log, t model.Maybe[model.Instant]) (_ model.Offset, known bool) {
	at, known := t.Get()
	firstRead, _, _ := log.HighWatermarks().First()
	if !known || firstRead > at.Add(log.Poll()) {
		return 0, false
	}
	if lastRise, grew := log.HighWatermarks().Rose(); !grew || lastRise <= at {
		return log.End(), true
	}
	return model.Offset(log.HighWatermarks().At(at)), true
}

// observeAssumed counts losses on the partitions where a group has no commit, only an assumed offset from which it
// should begin to read. It forgets that offset if the group no longer uses the topic, the topic was re-created, or
// another instance of the same service (a sibling) reads the partition. The group's state on the partition is then
// dropped too, unless it has had a loss.
func (p *Predictor) observeAssumed() {
	usesTopic, hasGivenUp := map[groupTopic]bool{}, map[groupTopic]bool{}
	forgotten := map[*pairstate.Pair]bool{}
	for key, pair := range p.pairs.all {
		if !pair.NeverCommitted() {
			continue
		}
		part, g := p.partitions.Get(key.PartitionKey), p.groups.Get(key.Group)
		if part == nil || g == nil || !offsetsAreKnown(p.snapshot, key.Group) {
			continue
		}
		gt := groupTopicOf(key)
		if !pair.Assumed() {
			// protect commits expired offsets again, but no assumed ones. It would never end the expiry of this one.
			if p.wasRestoredSince(gt, pair.Offset().ReadAt) {
				pair.AssumeAgain()
			}
			continue
		}
		if !has(usesTopic, gt) {
			usesTopic[gt] = p.hasOrHadOffsets(gt)
			hasGivenUp[gt] = p.hasGivenUp(gt)
		}
		isOwnPartition := !hasGivenUp[gt] && part.state.ID() == pair.Offset().Topic && !p.siblingReads(key)
		switch readAt, dueAt, expired := p.expiredWithTopic(gt, pair); {
		case isOwnPartition && expired:
			pair.ExpireAssumed(part.state.Log(), readAt, dueAt)
		case isOwnPartition && usesTopic[gt]:
			p.recordLosses(key, g, pair.ObserveStillUncommitted(&part.state, p.snapshot.At))
		default:
			pair.ForgetAssumed()
			forgotten[pair] = true
		}
	}
	if len(forgotten) > 0 {
		p.pairs.deleteFunc(func(_ model.PairKey, pair *pairstate.Pair) bool {
			return forgotten[pair] && pair.Losses().Last == 0
		})
	}
}

// expiredWithTopic reports whether an assumed offset shares the expiry of its group's offsets on the topic. It also returns when
// those were last seen, and the earliest time at which the last of them could expire, or 0.
func (p *Predictor) expiredWithTopic(gt groupTopic, assumed *pairstate.Pair) (readAt, dueAt model.Instant, expired bool) {
	if !assumed.SawArrival() || p.snapshot.Groups[gt.group].HasMembers() || p.groups.Deleted(gt.group) || p.hasOffsetOn(gt) {
		return 0, 0, false
	}
	for _, pair := range p.pairsOn(gt) {
		if pair.Expired() {
			readAt, dueAt = max(readAt, pair.Offset().ReadAt), max(dueAt, pair.Expiry())
		}
	}
	// A sidecar may watch none of the partitions that had those offsets.
	if wasDue := assumed.Expiry() != 0 && assumed.Expiry() <= p.snapshot.At; readAt == 0 && wasDue {
		return assumed.Offset().ReadAt, assumed.Expiry(), true
	}
	return readAt, dueAt, readAt != 0
}

// wasRestoredSince reports whether protect has committed expired offsets of a group on a topic again after a time.
func (p *Predictor) wasRestoredSince(gt groupTopic, at model.Instant) bool {
	for _, pair := range p.pairsOn(gt) {
		if pair.HasOffset() && pair.RestoredAt() > at {
			return true
		}
	}
	return false
}

// hasOffsetOn reports whether a group has a committed offset on any partition of a topic.
func (p *Predictor) hasOffsetOn(gt groupTopic) bool {
	return len(p.snapshot.Groups[gt.group].Offsets.Topic(gt.topic)) > 0
}

// hasOrHadOffsets reports whether a group has a committed or an expired offset on any partition of a topic.
func (p *Predictor) hasOrHadOffsets(gt groupTopic) bool {
	for partition := range p.snapshot.Topics[gt.topic].Partitions {
		if p.hasOrHadOffset(gt, partition) {
			return true
		}
	}
	return false
}

// hasOrHadOffset reports whether a group has a committed or an expired offset on one partition of a topic.
func (p *Predictor) hasOrHadOffset(gt groupTopic, partition int32) bool {
	key := model.PartitionKey{Topic: gt.topic, Partition: partition}
	if p.snapshot.Groups[gt.group].Offsets.Has(key) {
		return true
	}
	pair := p.pairs.get(model.PairKey{Group: gt.group, PartitionKey: key})
	return pair != nil && pair.Expired() && !p.groups.Deleted(gt.group)
}

// measureUncommitted fills in the lag and the deletion times for a group that must read a partition but has no
// committed offset there. position is where the group should begin to read. Stopped is the estimated time at which
// retention deletes that offset, Floor a lower bound on that time, and Rule the limit that deletes it.
func (fc *forecaster) measureUncommitted(f *forecast.Pair, pair *pairstate.Pair, position model.Offset) {
	f.Position.Kind, f.Position.Offset = forecast.Assumed, position
	from := max(position, fc.log.Start())
	fc.measure(f, from)
	f.Quality.InputsAt = model.Known(min(f.Quality.InputsAt.Or(fc.now), pair.Offset().ReadAt))
	stopped := fc.stoppedAt(from)
	f.IfStopped.Floor = stopped.IfStopped.Floor
	f.IfStopped.At = stopped.Stopped()
	f.IfStopped.Rule = stopped.IfStopped.Rule
}

// predictUncommitted gives a backlog without a commit the forecast of a consumer that has stalled at its first record.
func (fc *forecaster) predictUncommitted(f *forecast.Pair) {
	f.Status, f.State = forecast.StatusStopped, model.Known(forecast.Stalled)
	if !f.HasOlderRecords() {
		f.Unconsumed = forecast.Unconsumed{}
	}
	f.Quality.Incomplete = !f.Stopped().IsKnown()
	f.Quality.Reason = model.MaybeOf(forecast.NotEnoughHistory, f.Quality.Incomplete)
	f.AtItsRate.At, f.AtItsRate.Earliest, f.AtItsRate.Latest = f.Stopped(), f.Stopped(), f.Stopped()
	if f.Stopped().Or(model.Forever) != model.Forever {
		due, _ := fc.estimator.Schedule().CommittedDeadline(max(f.Position.FirstUnread.Or(0), fc.log.Start()))
		fc.setEstimate(f, fc.estimator.Stopped(due))
	}
}

// countsAssumedOffset reports whether a forecast is made from an assumed offset. For a group that is not required, it is not
// while the first commit is probably on its way.
func (fc *forecaster) countsAssumedOffset(g *model.Group, pair *pairstate.Pair, position model.Offset) bool {
	if pair.Required() || pair.Appeared() || !g.HasMembers() {
		return true
	}
	stopped := fc.stoppedAt(position)
	return !stopped.BarelyBehind(fc.now)
}

// firstCommitIsOverdue reports whether records have waited for so long that a group's members should have committed.
func (fc *forecaster) firstCommitIsOverdue(g *model.Group) bool {
	ends := fc.log.HighWatermarks()
	_, firstSeenEnd, _ := ends.First()
	began, _ := fc.groups.Lifetime(g.Name)
	from, known := logEndAt(fc.log, began)
	if !known {
		from = model.Offset(firstSeenEnd)
	}
	arrivedAt, hasArrived := ends.Passed(int64(from) + 1)
	if arrivedAt <= fc.firstPoll { // The state file has few samples of the log end.
		arrivedAt, _ = ends.Before(int64(from) + 1)
	}
	longestWait := min(model.MillisOf(threshold.FirstCommitWait), history.TimeScale(fc.log, fc.now)/2)
	return hasArrived && fc.now.Sub(arrivedAt) >= longestWait
}
