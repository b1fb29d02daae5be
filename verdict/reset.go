package verdict

import (
	"iter"
	"maps"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
)

// Reset says how to move a group's committed offsets, so that it reads every unread record that is still in the log. The
// zero value moves nothing.
type Reset struct {
	Group string
	// Offsets are where the group must resume on partitions without an offset, and where it has skipped records. They are
	// right only until the group reads there. Kafka's tool takes an offset below the log start for the log start.
	Offsets map[model.PartitionKey]model.Offset
	// PassesOlder marks those of Offsets that have no commit, and lie after records that the group has not read either. A consumer with
	// auto.offset.reset=earliest would read those, and so is better off without the reset.
	PassesOlder map[model.PartitionKey]bool
	// IsRewind is set if some of Offsets lead back to skipped records.
	IsRewind bool
	// Shifted lists, by topic, the partitions whose offsets must be moved to the log start if they are below it. That is right
	// at any time. It covers all that have an offset, because more may fall below the log start before someone acts.
	Shifted []TopicPartitions
	// OnlyRenews is set if no offset is below the log start or has expired. The shift then only commits them again, or fails if
	// one has expired by then.
	OnlyRenews bool
	// IsPart is set if the group may need a reset on further partitions, which other sidecars watch.
	IsPart bool

	// outOfRange has the committed offsets that are below the log start.
	outOfRange map[model.PartitionKey]model.Offset
}

// TopicPartitions names some partitions of a topic, in ascending order.
type TopicPartitions struct {
	Topic      string
	Partitions []int32
	AreAll     bool // AreAll is set if the topic has no others.
}

// IsEmpty reports whether the reset moves nothing.
func (r Reset) IsEmpty() bool { return len(r.Offsets) == 0 && len(r.Shifted) == 0 }

// Rewinds returns, by group, the reset that moves it back to the first record that it skipped on each partition, on all
// topics. A group is missing if it has no such record in the log, or stores its offsets outside Kafka.
func Rewinds(verdicts []Verdict, losses []losses.Record) map[string]Reset {
	skips := map[string]lossList{}
	for i := range losses {
		if loss := &losses[i]; loss.Skip().OffersRewind() && !loss.External {
			skips[loss.Group] = append(skips[loss.Group], loss)
		}
	}
	rewinds := map[string]Reset{}
	for i := range verdicts {
		for _, a := range verdicts[i].Alerts {
			// A message also covers the partitions on which the group has yet to commit after its skip.
			if planned := a.Decision.Plan.Reset; planned.IsRewind && skips[planned.Group] != nil {
				rewinds[planned.Group] = planned
			}
		}
	}
	for group, own := range skips {
		rewinds[group] = Reset{Group: group, Offsets: rewinds[group].Offsets}.withRewind(own)
	}
	return rewinds
}

// withRewind returns a copy of r that also moves the group back to the records that it has skipped and can still read.
func (r Reset) withRewind(losses lossList) Reset {
	offsets := map[model.PartitionKey]model.Offset{}
	maps.Copy(offsets, r.Offsets)
	for _, loss := range losses {
		if !loss.Skip().OffersRewind() || loss.External {
			continue
		}
		partition := loss.Key().PartitionKey
		if old, listed := offsets[partition]; !listed || loss.Skipped.From < old {
			offsets[partition] = loss.Skipped.From
		}
		r.IsRewind = true
	}
	// The consumer may have skipped on these partitions too, and commit that before someone acts. A shift would then do nothing.
	for partition, committed := range r.outOfRange {
		if _, listed := offsets[partition]; r.IsRewind && !listed {
			offsets[partition] = committed
		}
	}
	r.Offsets = offsets
	if r.IsRewind {
		r.PassesOlder = nil // A consumer that has skipped records does not start at the earliest.
	}
	return r.withoutNeedlessShifts()
}

// withoutNeedlessShifts returns a copy of r that does not shift a partition whose offset it sets.
func (r Reset) withoutNeedlessShifts() Reset {
	var needed []TopicPartitions
	for _, all := range r.Shifted {
		rest := slices.DeleteFunc(slices.Clone(all.Partitions), func(partition int32) bool {
			_, isSet := r.Offsets[model.PartitionKey{Topic: all.Topic, Partition: partition}]
			return isSet
		})
		if len(rest) > 0 {
			needed = append(needed, TopicPartitions{all.Topic, rest, all.AreAll && len(rest) == len(all.Partitions)})
		}
	}
	r.Shifted = needed
	return r
}

// withShift returns a copy of r that also shifts the offsets of some pairs, which must be all of the group's on the topic.
// partitions is how many the topic has.
func (r Reset) withShift(topic string, pairs iter.Seq[*forecast.Forecast], partitions int32) Reset {
	shifted := TopicPartitions{Topic: topic}
	for f := range pairs {
		if f.Committed.IsKnown() && canReset(f) {
			shifted.Partitions = append(shifted.Partitions, f.Key.Partition)
		}
	}
	isListed := slices.ContainsFunc(r.Shifted, func(other TopicPartitions) bool { return other.Topic == topic })
	if isListed || len(shifted.Partitions) == 0 {
		return r
	}
	shifted.AreAll = len(shifted.Partitions) == int(partitions)
	r.Shifted = append(slices.Clip(r.Shifted), shifted)
	return r
}

// groupResets finds the partitions on which a group has no offset from which a consumer could resume. It looks at all
// topics, because a group starts on all of them at once. The verdicts of a group follow each other, so it remembers only
// the last group's reset.
type groupResets struct {
	*evaluation
	verdicts []Verdict                       // verdicts are those of the report, sorted by group.
	cover    func(group, topic string) Cover // cover is Input.Cover, and may be nil.
	last     *Reset
}

// of returns the reset that a group needs before it starts. The caller must not modify it.
func (g *groupResets) of(group string) Reset {
	if g.last != nil && g.last.Group == group {
		return *g.last
	}
	g.last = &Reset{Group: group}
	for v := range g.verdictsOf(group) {
		g.addTopic(v)
	}
	return *g.last
}

func (g *groupResets) verdictsOf(group string) iter.Seq[*Verdict] {
	return func(yield func(*Verdict) bool) {
		i := sort.Search(len(g.verdicts), func(i int) bool { return g.verdicts[i].Group >= group })
		for i < len(g.verdicts) && g.verdicts[i].Group == group && yield(&g.verdicts[i]) {
			i++
		}
	}
}

// addTopic adds the partitions of a verdict to g.last, if a consumer would apply auto.offset.reset on any of them.
func (g *groupResets) addTopic(v *Verdict) {
	needsShift := false
	for i := v.From; i < v.To; i++ {
		f := g.report.Pair(i)
		isBelow := f.State == model.Known(forecast.Lost) || hasStoppedOutOfRange(&f)
		if !isBelow && !f.ExpiredOffset.IsKnown() && !hasUncommittedBacklog(&f) {
			continue
		}
		g.readers.Apply(g.snapshot, &f)
		if StatusOf(&f).Retired() {
			continue
		}
		switch {
		case f.ExpiredAssumed, hasUncommittedBacklog(&f):
			g.addUncommitted(g.last, &f)
		case f.ExpiredOffset.IsKnown():
			if restoredByProtect := g.cover != nil && g.cover(v.Group, v.Topic).RestoresOffsets; !restoredByProtect {
				put(&g.last.Offsets, f.Key.PartitionKey, f.ExpiredOffset.Or(0))
				// After one offset, the others may expire without a notification. The shift then fails, where a start would skip records.
				needsShift = true
			}
		case isBelow:
			needsShift = true
			if canReset(&f) {
				put(&g.last.outOfRange, f.Key.PartitionKey, f.Committed.Or(0))
			}
		}
	}
	if needsShift {
		*g.last = g.withShiftOf(*g.last, v)
	}
}

// withShiftOf returns a copy of r that also shifts the offsets of a verdict.
func (g *groupResets) withShiftOf(r Reset, v *Verdict) Reset {
	pairs := func(yield func(*forecast.Forecast) bool) {
		var f forecast.Forecast // A forecast is large, so all pairs share this one.
		for i := v.From; i < v.To; i++ {
			f = g.report.Pair(i)
			if !yield(&f) {
				return
			}
		}
	}
	return r.withShift(v.Topic, pairs, g.snapshot.Topics[v.Topic].Partitions)
}

// withRenewal returns a copy of r that shifts all offsets of the group, if it sets some and shifts none.
func (g *groupResets) withRenewal(r Reset) Reset {
	if len(r.Offsets) == 0 || len(r.Shifted) > 0 {
		return r
	}
	for v := range g.verdictsOf(r.Group) {
		r = g.withShiftOf(r, v)
	}
	r.OnlyRenews = true
	return r
}

// withUnconsumed returns the group's reset with some partitions that it is not expected to read. Only their own alert has them,
// because an offset there would page later.
func (g *groupResets) withUnconsumed(pairs []*forecast.Forecast, partitions []int32) Reset {
	r := g.of(pairs[0].Key.Group)
	r.Offsets, r.PassesOlder = maps.Clone(r.Offsets), maps.Clone(r.PassesOlder)
	for _, f := range pairs {
		if f.Unconsumed.Offsets.IsKnown() && slices.Contains(partitions, f.Key.Partition) {
			g.addUncommitted(&r, f)
		}
	}
	return r
}

// addUncommitted makes r move the group to its first unread record on a partition where it has never committed.
func (g *groupResets) addUncommitted(r *Reset, f *forecast.Forecast) {
	if !canReset(f) {
		return
	}
	end := f.Inputs.End.Or(0)
	first := min(end-f.Unconsumed.Offsets.Or(0), f.FirstUnread.Or(end), f.ExpiredOffset.Or(end))
	startsAtEarliest := g.settings.StartsAtEarliest(f.Key.Group, f.Key.Topic) && !f.NeverJoined
	if first <= f.Inputs.LogStart.Or(0) || startsAtEarliest {
		first = 0 // This means the log start, and keeps the message the same after each deletion.
	}
	put(&r.Offsets, f.Key.PartitionKey, first)
	if first > 0 {
		put(&r.PassesOlder, f.Key.PartitionKey, true)
	} else {
		delete(r.PassesOlder, f.Key.PartitionKey)
	}
}

// put sets the value for a partition. It makes the map if need be, because most resets leave most of theirs empty.
func put[V any](m *map[model.PartitionKey]V, partition model.PartitionKey, value V) {
	if *m == nil {
		*m = map[model.PartitionKey]V{}
	}
	(*m)[partition] = value
}
