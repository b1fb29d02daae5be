package plan

// This file chooses the offset from which a group must resume on one partition.

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/unread"
)

// offsetOf returns where a group must resume on the partition of f, without a rewind. The Reason is empty if the group has no
// offset there and needs none. isLosing is as in [Asked].
func (p *Planner) offsetOf(f *forecast.Pair, isLosing bool) PlannedOffset {
	start := f.Log.Start.Or(0)
	o := PlannedOffset{PartitionKey: f.Key.PartitionKey, Committed: f.Position.Committed(), LogStart: start, LogEnd: f.Log.End.Or(0)}
	o.Target = max(start, f.Position.Committed().Or(0))
	switch {
	case f.Position.Kind == forecast.AssumedExpired, f.HasUncommittedBacklog():
		return p.firstOffsetOf(f)
	case f.Position.HasExpired():
		o.Reason, o.Target = OffsetExpired, max(start, f.Position.Offset)
	case !f.Position.IsCommitted():
	case f.Position.BeforeOvershoot.IsKnown():
		o.Reason, o.Target = OffsetOvershot, max(start, f.Position.BeforeOvershoot.Or(0))
	case f.State == model.Known(forecast.Lost), f.HasStoppedOutOfRange(), isLosing && f.IsOutOfRange():
		o.Reason = BelowLogStart
	case p.isDueToExpire(f):
		o.Reason = DueToExpire
	default:
		o.Reason = OffsetKept
	}
	return o
}

// firstOffsetOf returns the first unread offset on a partition where the group has never committed.
func (p *Planner) firstOffsetOf(f *forecast.Pair) PlannedOffset {
	start, end := f.Log.Start.Or(0), f.Log.End.Or(0)
	first := min(end-f.Unconsumed.Offsets.Or(0), f.Position.FirstUnread.Or(end))
	if f.Position.HasExpired() {
		first = min(first, f.Position.Offset)
	}
	first = max(start, first)
	reset := p.in.Readers.Settings.AutoOffsetReset(f.Key.Group, f.Key.Topic)
	if reset == Earliest {
		first = start
	}
	return PlannedOffset{
		PartitionKey: f.Key.PartitionKey, Reason: NoCommitYet, LogStart: start, LogEnd: end, Target: first,
		DependsOnReset: reset == "" && first > start,
	}
}

// UsesEarliest reports whether an override says that a group has auto.offset.reset=earliest on a topic.
func (p *Planner) UsesEarliest(group, topic string) bool {
	return p.in.Readers.Settings.AutoOffsetReset(group, topic) == Earliest
}

// isDueToExpire reports whether an offset may expire within Horizon, and a new commit would prevent that.
func (p *Planner) isDueToExpire(f *forecast.Pair) bool {
	group := p.snapshot.Groups[f.Key.Group]
	usesKIP848 := group.Kind == model.KindConsumer || group.Kind == model.KindStreams
	return usesKIP848 && !group.HasMembers() && expiryOf(f).Or(p.now) <= p.now.Add(Horizon)
}

// afterSkips returns o as the skips on its partition have left it. A sample between two polls shows a skip before a poll has read
// the commit that made it. And a group that has no offset any longer was still past its skips.
func (o PlannedOffset) afterSkips(skips losses.OfGroup, now model.Instant) PlannedOffset {
	for _, skip := range skips {
		end := skip.JumpEnd()
		switch {
		case skip.Updated > now && o.Committed.Or(0) < end:
			o.Reason, o.Committed, o.Target, o.DependsOnReset = OffsetKept, model.Known(end), max(o.LogStart, end), false
		case o.Reason == "", o.Reason == OffsetSkipped:
			o.Reason, o.Target = OffsetSkipped, max(o.Target, end)
		case o.Reason == NoCommitYet && o.Target < end: // The skip shows that it had an offset, which someone has deleted.
			o.Target, o.DependsOnReset = end, false
		}
	}
	return o
}

// withRewind returns o with the rewind to the first offset that the group has skipped on its partition, if that is before its target.
func (o PlannedOffset) withRewind(skips losses.OfGroup, now model.Instant) PlannedOffset {
	if len(skips) == 0 {
		return o
	}
	first := slices.MinFunc(skips, func(a, b *losses.Record) int { return cmp.Compare(a.Skipped.From, b.Skipped.From) })
	to := max(o.LogStart, first.Skipped.From)
	if to >= o.Target {
		return o
	}
	o.Rewind, o.RewindUntil = model.Known(to), forecast.LossOfSkipped(first, now).At
	rereads := o.Target - to
	for _, skip := range skips {
		rereads -= max(0, min(skip.Skipped.To, o.Target)-max(skip.Skipped.From, to))
		if lasting := max(to, skip.Skipped.From, skip.LastingFrom); lasting < min(skip.Skipped.To, o.LastingRewind.Or(o.Target)) {
			o.LastingRewind = model.Known(lasting)
		}
	}
	o.Rereads = int64(max(0, rereads))
	if o.Reason == OffsetKept {
		o.Reason = OffsetSkipped
	}
	return o
}

// MustMoveOn reports whether the operator must move one of some offsets before the group starts. pairs are those on one topic.
// The reason of an alert goes by the result, so it leaves out a topic that the group seems to have left.
func (p *Planner) MustMoveOn(pairs []forecast.Pair, requirement unread.Requirement) bool {
	for i := 0; i < len(pairs) && !requirement.Exempt(); i++ {
		if f := unread.Resume(&pairs[i]); f.Guess != unread.Left && p.MustMove(f.Pair, false) {
			return true
		}
	}
	return false
}

// MustMove reports whether the operator must move the offset of a pair before the group starts. isLosing is as in [Asked].
func (p *Planner) MustMove(f *forecast.Pair, isLosing bool) bool {
	reason := p.offsetOf(f, isLosing).Reason
	return reason.Moves() && canReset(f) && !p.protectRestores(f.Key, reason)
}

// canReset reports whether a commit can set the group's offset. It cannot for offsets that are stored outside Kafka, nor for
// share groups, which have their own tool.
func canReset(f *forecast.Pair) bool {
	kind := f.Standing.GroupKind
	return kind != model.KindExternal && kind != model.KindShare
}
