package remembered

// This file reduces the state of a group's pairs to their offsets, and builds that state from the offsets again.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// Add adds the offset of one pair to a topic that is not stored yet.
func (t *Topic) Add(partition int32, pair *pairstate.Pair) {
	saved := pair.Save(model.PairKey{}, 0)
	o := Offset{
		Partition: partition, Offset: pair.OffsetValue(), NextTimestamp: saved.NextTimestamp,
		Lost: saved.Lost, Skipped: saved.Skipped, Counted: saved.Counted,
		Assumed: pair.NeverCommitted(), HasEpoch: saved.HasEpoch, WasBelowStart: pair.Losses().BelowLogStart(),
	}
	if next := pair.Remainder().NextToRead(o.Offset); next > o.Offset {
		o.MarkersTo, o.RecordsFrom = next, pair.Remainder().FirstRecord(o.Offset)
	}
	t.AddOffset(o)
	t.SeenAt, t.DueAt = max(t.SeenAt, pair.ReadAt()), max(t.DueAt, pair.Expiry())
	t.ProgressAt = max(t.ProgressAt, pair.Consumer().ProgressAt())
	t.Outlook = max(t.Outlook, outlookOf(pair))
	t.KeptUp = t.KeptUp || pair.Activity().KeptUp
	t.ReadOlder = t.ReadOlder || pair.HasReadOlder()
	if step := medianStep(pair); speedOf(step) > speedOf(t.Step) {
		t.Step = step
	}
}

// medianStep returns the rise of a pair's offset that has the median speed, or the zero step.
func medianStep(pair *pairstate.Pair) (median Step) {
	var steps []Step
	for offsets, took := range pair.Consumer().Steps {
		if offsets > 0 && took > 0 {
			steps = append(steps, Step{Offsets: offsets, Took: took})
		}
	}
	if len(steps) == 0 {
		return median
	}
	slices.SortFunc(steps, func(a, b Step) int { return cmp.Compare(speedOf(a), speedOf(b)) })
	return steps[len(steps)/2]
}

func speedOf(step Step) float64 {
	return float64(step.Offsets) / float64(max(1, step.Took))
}

// AddOffset adds an offset to a topic that is not stored yet, unless it has one for that partition.
func (t *Topic) AddOffset(o Offset) {
	byPartition := func(a, b Offset) int { return cmp.Compare(a.Partition, b.Partition) }
	if i, exists := slices.BinarySearchFunc(t.Offsets, o, byPartition); !exists {
		t.Offsets = slices.Insert(t.Offsets, i, o)
	}
}

func outlookOf(pair *pairstate.Pair) ReturnOutlook {
	switch activity := pair.Activity(); {
	case activity.Left:
		return HasLeft
	case activity.Replaced:
		return WasReplaced
	case pair.Unfollowed():
		return OnlyVisited
	case activity.Abandoned:
		return SeemsAbandoned
	}
	return MayReturn
}

// ExpiredPair returns the state of a pair whose offset o on the present topic has expired.
func (t *Topic) ExpiredPair(present model.Topic, o Offset) *pairstate.Pair {
	saved := savedOf(t, present, o)
	saved.Expired, saved.Expires, saved.HasEpoch = true, t.DueAt, o.HasEpoch
	if t.ProgressAt != 0 {
		saved.Consumer = consumerOf(t, max(0, t.SeenAt.Sub(t.ProgressAt)))
		saved.Consumer.Stalled, saved.Consumer.Left = true, true
	}
	if o.WasBelowStart {
		saved.LostAt = t.SeenAt
	}
	if o.MarkersTo > 0 {
		saved.Remainder = &pairstate.Remainder{End: o.MarkersTo, NoRecordsBelow: o.RecordsFrom, Followed: o.RecordsFrom == o.MarkersTo}
	}
	return pairstate.Restore(saved, t.SeenAt)
}

// AssumedPair returns the state of a pair that should begin at o on the present topic, and had no commit there at readAt.
func (t *Topic) AssumedPair(present model.Topic, o Offset, readAt model.Instant) *pairstate.Pair {
	saved := savedOf(t, present, o)
	saved.NoOffset, saved.NoCommitOnTopic = true, t.Why.NeverCommitted()
	if t.Step.Took > 0 {
		saved.Consumer = consumerOf(t, 0)
	}
	if t.IsRecreated(present) {
		saved.Added, saved.OldTopicReadAt = true, t.SeenAt
		saved.HasEpoch = slices.ContainsFunc(t.Offsets, func(old Offset) bool { return old.HasEpoch })
	}
	return pairstate.Restore(saved, readAt)
}

func savedOf(t *Topic, present model.Topic, o Offset) pairstate.Saved {
	isAbandoned := t.Outlook == SeemsAbandoned || t.Outlook == WasReplaced
	saved := pairstate.Saved{
		ID: present.ID, Position: o.Offset, NextTimestamp: o.NextTimestamp, Lost: o.Lost, Skipped: o.Skipped, Counted: o.Counted,
		SeenReading: new(!isAbandoned), Unfollowed: t.Outlook == OnlyVisited, ReadOlder: t.ReadOlder,
		Activity: pairstate.Activity{
			Inactive: isAbandoned, Abandoned: isAbandoned, Replaced: t.Outlook == WasReplaced, Left: t.Outlook == HasLeft, KeptUp: t.KeptUp,
		},
	}
	if o.Assumed {
		saved.Arrived = &pairstate.SavedRange{From: o.Offset, To: o.Offset}
	}
	return saved
}

// consumerOf returns the history of a consumer that made the step of t, and has not advanced for some time since.
func consumerOf(t *Topic, idleFor model.Millis) *checkpoint.Consumer {
	stepAge := idleFor + t.Step.Took
	c := &checkpoint.Consumer{Lively: idleFor, Behind: idleFor, Regime: stepAge + 1}
	if t.Step.Took > 0 {
		c.Trail = [][2]int64{{int64(stepAge), int64(t.Step.Offsets)}}
	}
	return c
}
