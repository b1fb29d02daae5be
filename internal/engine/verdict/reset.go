package verdict

import (
	"maps"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Reset says where to move a group's committed offsets. The zero value moves nothing.
type Reset struct {
	Group   string
	Offsets map[model.PartitionKey]model.Offset
	// ToLogStart is set if the log start can stand for each of the offsets.
	ToLogStart bool
}

// RewindOf returns the reset that moves a group back to the first record that it skipped on each partition, on all
// topics. It ignores the losses of other groups, skipped records that cannot be read any more, and offsets that are
// stored outside Kafka.
func RewindOf(group string, records []predictor.LossRecord) Reset {
	return reset{}.withSkips(group, records).of(group)
}

// reset has the offsets to which a group must be moved, so that it reads every unread record that is still in the log.
// kafka-consumer-groups.sh treats an offset below the log start as the log start, so a reset stays valid while retention
// deletes more.
type reset map[model.PartitionKey]resetOffset

// resetOffset is where a group must resume on one partition.
type resetOffset struct {
	offset model.Offset
	// isLogStart is set if the command can name the log start in place of the offset. It then stays the same after each
	// deletion.
	isLogStart bool
}

// withSkips returns a copy of r that also moves a group back to the records that it has skipped and can still read.
func (r reset) withSkips(group string, losses []predictor.LossRecord) reset {
	merged := reset{}
	maps.Copy(merged, r)
	for _, loss := range losses {
		if loss.Group != group || !CanRewind(loss) || loss.External {
			continue
		}
		partition := loss.Key().PartitionKey
		if old, listed := merged[partition]; !listed || loss.Skipped.From < old.offset {
			merged[partition] = resetOffset{offset: loss.Skipped.From}
		}
	}
	return merged
}

// withLogStart returns a copy of r that also moves the group to the log start on the partition of f, if Kafka's tool can.
func (r reset) withLogStart(f *predictor.Forecast) reset {
	if _, listed := r[f.Key.PartitionKey]; listed || !canReset(f) {
		return r
	}
	merged := reset{f.Key.PartitionKey: {offset: f.Position.Or(0), isLogStart: true}}
	maps.Copy(merged, r)
	return merged
}

// of returns r as the Reset of a group.
func (r reset) of(group string) Reset {
	if len(r) == 0 {
		return Reset{}
	}
	out := Reset{Group: group, Offsets: map[model.PartitionKey]model.Offset{}, ToLogStart: true}
	for partition, to := range r {
		out.Offsets[partition] = to.offset
		out.ToLogStart = out.ToLogStart && to.isLogStart
	}
	return out
}

// groupResets finds the partitions on which a group has no offset from which a consumer could resume. It looks at all
// topics, because a group starts on all of them at once. The verdicts of a group follow each other, so it remembers only
// the last group's reset.
type groupResets struct {
	*evaluation
	verdicts []Verdict                       // verdicts are those of the report, sorted by group.
	cover    func(group, topic string) Cover // cover is Input.Cover, and may be nil.
	group    string
	last     reset
}

// of returns the reset that a group needs before it starts. The caller must not modify it.
func (g *groupResets) of(group string) reset {
	if g.last != nil && g.group == group {
		return g.last
	}
	g.group, g.last = group, reset{}
	first := sort.Search(len(g.verdicts), func(i int) bool { return g.verdicts[i].Group >= group })
	for v := first; v < len(g.verdicts) && g.verdicts[v].Group == group; v++ {
		for i := g.verdicts[v].From; i < g.verdicts[v].To; i++ {
			f := g.report.Pair(i)
			if to, needed := g.offsetFor(&f); needed {
				g.last[f.Key.PartitionKey] = to
			}
		}
	}
	return g.last
}

// offsetFor returns where a group must resume on a partition, if a consumer would apply auto.offset.reset there: its offset
// is below the log start, has expired, or was never committed. It may change the status in f.
func (g *groupResets) offsetFor(f *predictor.Forecast) (to resetOffset, needed bool) {
	belowLogStart := f.State == model.Known(predictor.Lost) || hasStoppedOutOfRange(f)
	expiredOffset, expired := f.ExpiredOffset.Get()
	if !belowLogStart && !expired && !hasUncommittedBacklog(f) {
		return resetOffset{}, false
	}
	g.readers.Apply(g.snapshot, f)
	switch {
	case StatusOf(f).Retired():
		return resetOffset{}, false
	case expired:
		restoredByProtect := g.cover != nil && g.cover(f.Key.Group, f.Key.Topic).RestoresOffsets
		return resetOffset{offset: expiredOffset}, !restoredByProtect
	case belowLogStart:
		return resetOffset{offset: f.Position.Or(0), isLogStart: true}, canReset(f)
	}
	return resetOffset{offset: f.FirstUnread.Or(0)}, canReset(f)
}

// canReset reports whether kafka-consumer-groups.sh can reset the group's offset. It cannot for offsets that are stored
// outside Kafka, nor for share groups and streams groups, which have their own tools.
func canReset(f *predictor.Forecast) bool {
	kind := f.Inputs.GroupKind
	return kind != model.KindExternal && kind != model.KindShare && kind != model.KindStreams
}

// firstUnconsumed returns the reset that moves the group to its first unread record on each of the given partitions,
// which it is not expected to read.
func firstUnconsumed(pairs []*predictor.Forecast, partitions []int32) reset {
	r := reset{}
	for _, f := range pairs {
		unread, known := f.Unconsumed.Offsets.Get()
		if known && canReset(f) && slices.Contains(partitions, f.Key.Partition) {
			firstUnread := f.Inputs.End.Or(0) - unread
			r[f.Key.PartitionKey] = resetOffset{offset: firstUnread, isLogStart: firstUnread <= f.Inputs.LogStart.Or(0)}
		}
	}
	return r
}
