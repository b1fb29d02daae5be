package recovery

// This file has the last act of a run. It reads the group's commits, the logs and the limits from Kafka, and puts them into the
// plan in place of the poll's values.

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// look is what Kafka shows after a round of steps.
type look struct {
	groupReading
	logs   map[model.PartitionKey]execute.Log
	limits map[string]TopicLimits

	// plan is the exporter's last plan with those values.
	plan verdict.GroupPlan
	// differs is set if they may call for a step that the exporter's plan lacks.
	differs bool
	errs    []error
}

func (r *run) look(ctx context.Context) look {
	var l look
	l.plan, _ = r.withLastingRewinds()
	l.plan.Gaps = slices.Clone(l.plan.Gaps)
	// The offsets of share groups and external offsets are no commits, so only the poll has them.
	hasCommits := l.plan.Kind != model.KindShare && l.plan.Kind != model.KindExternal
	topics := slices.Collect(maps.Keys(r.raises))
	for _, t := range l.plan.Topics {
		topics = append(topics, t.Topic)
	}
	slices.Sort(topics)
	topics = slices.Compact(topics)

	var offsets []plan.PlannedOffset
	_ = execute.AwaitKafka(ctx, r.Clock, func() bool { // After an interruption, the readings have failed.
		l.limits = r.Kafka.Limits(ctx, topics)
		if hasCommits {
			l.groupReading = r.readGroup(ctx)
			offsets = l.expectedOffsets()
			l.logs = r.Kafka.Logs(ctx, l.partitionsOf(offsets))
		}
		limitsFail := slices.ContainsFunc(topics, func(topic string) bool { return execute.IsTransient(l.limits[topic].failure()) })
		return !limitsFail && !execute.IsTransient(l.err) && !anyLogFails(l.logs, execute.IsTransient)
	})
	r.recheckRaises(l.limits)
	r.seeLimits(&l)
	if hasCommits {
		r.seeOffsets(&l, offsets)
	}
	return l
}

// expectedOffsets returns the plan's offsets, and one for each partition that was added since the poll.
func (l *look) expectedOffsets() []plan.PlannedOffset {
	offsets := slices.Concat(l.plan.Offsets, l.plan.OtherOffsets)
	for _, t := range l.plan.Topics {
		for n := t.Partitions; n < l.limits[t.Topic].Partitions; n++ {
			offsets = append(offsets, plan.PlannedOffset{Topic: t.Topic, Partition: n, Reason: plan.NothingUnread})
		}
	}
	return offsets
}

// partitionsOf returns the partitions of some offsets, and those of all commits on topics that the group has not left.
func (l *look) partitionsOf(offsets []plan.PlannedOffset) []model.PartitionKey {
	keys := map[model.PartitionKey]bool{}
	for _, o := range offsets {
		keys[o.PartitionKey] = true
	}
	for key := range l.commits {
		if _, isLeftOut := slices.BinarySearch(l.plan.LeftOut, key.Topic); !isLeftOut {
			keys[key] = true
		}
	}
	return slices.SortedFunc(maps.Keys(keys), model.PartitionKey.Compare)
}

// seeLimits gives each topic of the plan its deadline under the limits in force, and keeps only the raises that Kafka lacks.
func (r *run) seeLimits(l *look) {
	known := append(deadlinesOf(&l.plan), deadlinesOf(&r.firstPlan)...)
	byTopic := map[string][]deadline{}
	for _, d := range known {
		byTopic[d.topic] = append(byTopic[d.topic], d)
	}
	isRewound := map[string]bool{}
	for key, o := range r.offsets {
		isRewound[key.Topic] = isRewound[key.Topic] || o.Reason == plan.OffsetSkipped
	}
	var unreadable execute.Failures
	l.plan.Topics = slices.Clone(l.plan.Topics)
	for i := range l.plan.Topics {
		t, present := &l.plan.Topics[i], l.limits[l.plan.Topics[i].Topic]
		if err := present.failure(); err != nil {
			unreadable.Add(t.Topic, err)
			l.plan.AddGap(plan.ReadFailed, t.Topic)
			continue
		}
		isLowered := present.OnLeaders.KeepsLess(t.Limits)
		l.differs = l.differs || present.Partitions > t.Partitions || isLowered && r.raises[t.Topic] == nil
		t.ResumeBy = model.Maybe[model.Instant]{}
		holds := func(d deadline) bool { return !present.OnLeaders.KeepsLess(d.limits) }
		// The first plan's deadlines are not for the offsets of a rewind.
		if n := slices.IndexFunc(byTopic[t.Topic], holds); n >= 0 && (!isLowered || !isRewound[t.Topic]) {
			t.ResumeBy = byTopic[t.Topic][n].at
		}
	}
	l.errs = unreadable.Errors("cannot read the limits of")
	l.plan.Raises = slices.DeleteFunc(slices.Concat(l.plan.Raises, r.firstPlan.Raises), func(raise plan.PlannedRaise) bool {
		inForce := l.limits[raise.Topic()].OnLeaders
		return !inForce.KeepsLess(inForce.After(raise.Limits))
	})
}

// deadline is when a group must resume on a topic that has at least some limits.
type deadline struct {
	topic  string
	limits topicconfig.Limits
	at     model.Maybe[model.Instant]
}

// deadlinesOf returns the deadlines of a plan's topics. That after a raise comes before that under the present limits.
func deadlinesOf(plan *verdict.GroupPlan) (all []deadline) {
	raised := map[string]topicconfig.Limits{}
	for _, raise := range plan.Raises {
		raised[raise.Topic()] = raise.Limits
	}
	for _, t := range plan.Topics {
		all = append(all, deadline{t.Topic, t.Limits.After(raised[t.Topic]), t.ResumeByIfRaised}, deadline{t.Topic, t.Limits, t.ResumeBy})
	}
	return all
}

// seeOffsets replaces the plan's offsets by those in Kafka. expected are the partitions that the group must read.
func (r *run) seeOffsets(l *look, expected []plan.PlannedOffset) {
	if l.err != nil {
		l.errs = append(l.errs, fmt.Errorf("cannot read the group: %w", l.err))
		l.plan.AddGap(plan.ReadFailed)
	} else {
		l.plan.HasMembers = l.members.Exist
	}
	var unreadable execute.Failures
	for _, key := range slices.SortedFunc(maps.Keys(l.logs), model.PartitionKey.Compare) {
		if err := l.logs[key].Err; err != nil {
			unreadable.Add(key.Name(), err)
			l.plan.AddGap(plan.ReadFailed, key.Topic)
		}
	}
	l.errs = append(l.errs, unreadable.Errors("cannot read the log of")...)

	isPlanned, allAreRenewed := map[model.PartitionKey]bool{}, r.renewedUntil.IsKnown()
	for i := range expected {
		o := &expected[i]
		r.seeOwnWork(l, o)
		if log := l.logs[o.PartitionKey]; l.err == nil && log.Err == nil {
			l.seeOffset(o, log)
		}
		isPlanned[o.PartitionKey] = true
		allAreRenewed = allAreRenewed && (r.hasCommitted(o.PartitionKey) || !o.Committed.IsKnown())
	}
	steps := len(l.plan.Offsets)
	l.plan.Offsets, l.plan.OtherOffsets = expected[:steps], expected[steps:]
	if allAreRenewed {
		l.plan.Expiry = model.Known(max(l.plan.Expiry.Or(0), r.renewedUntil.Or(0)))
	}
	if l.err == nil {
		l.seeUnwatched(isPlanned)
	}
}

// seeOwnWork changes an offset of the plan by what the run has done on its partition.
func (r *run) seeOwnWork(l *look, o *plan.PlannedOffset) {
	own := r.offsets[o.PartitionKey]
	if r.hasCommitted(o.PartitionKey) && (o.Committed != own.To || o.Reason == plan.DueToExpire) { // The poll has not seen that.
		*o = plan.PlannedOffset{PartitionKey: o.PartitionKey, Reason: plan.OffsetKept, Committed: own.To, Target: own.To.Or(0)}
	}
	if mayBeSet := own != nil && own.Status == execute.Unclear && l.err != nil; mayBeSet && o.Reason.Moves() {
		o.Reason = plan.OffsetKept // Nothing shows that it must still move, and the failed read makes the answer unknown.
	}
	if o.Reason == plan.NothingUnread && own != nil && own.Err != nil {
		l.plan.AddGap(plan.CommitFailed, o.Topic)
	}
}

// seeOffset changes an offset of the plan by its commit and its log in Kafka.
func (l *look) seeOffset(o *plan.PlannedOffset, log execute.Log) {
	commit, hasCommit := l.commits[o.PartitionKey]
	polled := *o
	o.Committed, o.LogStart, o.LogEnd = model.MaybeOf(commit.Offset, hasCommit), log.Start, log.End
	// The exporter keeps an offset below the log start if nothing is unread there, and then gives no deadline.
	isHarmless := o.Committed == polled.Committed && log.Start == polled.LogStart && log.End == log.Start
	switch {
	case !hasCommit && polled.Committed.IsKnown():
		o.Reason = plan.OffsetExpired
	case !hasCommit && polled.Reason == plan.NothingUnread && log.End > polled.LogEnd:
		o.Reason = plan.NoCommitYet
	case !hasCommit:
	case polled.Reason == plan.OffsetOvershot && o.Committed == polled.Committed: // It has yet to be moved back.
	case commit.Offset > log.End:
		o.Reason = plan.BeyondEnd
		l.plan.AddGap(plan.BeyondLogEnd, o.Topic)
	case commit.Offset < log.Start && !isHarmless:
		o.Reason = plan.BelowLogStart
	case commit.Offset >= log.Start && o.Committed != polled.Committed:
		o.Reason, o.DependsOnReset = plan.OffsetKept, false
	}
	mustNowMove := o.Reason.Moves() && !polled.Reason.Moves()
	// The plan's deadline is not for an offset that someone else has set or moved back. Nor has it the expiry of a first commit.
	isEarlier := hasCommit && commit.Offset < polled.Committed.Or(polled.Target)
	isFirst := hasCommit && !polled.Committed.IsKnown()
	l.differs = l.differs || mustNowMove || isEarlier || isFirst
	if isEarlier || isFirst {
		l.plan.Expiry = model.Maybe[model.Instant]{}
	}
}

// seeUnwatched checks the commits that the plan lacks, as on topics that a filter or an ACL hides from the exporter.
func (l *look) seeUnwatched(isPlanned map[model.PartitionKey]bool) {
	if l.plan.HasGap(plan.OtherSidecars) {
		return
	}
	l.plan.Gaps = slices.DeleteFunc(l.plan.Gaps, func(g plan.Gap) bool { return g.Reason == plan.TopicsExcluded })
	for key, log := range l.logs {
		commit, hasCommit := l.commits[key]
		if !hasCommit || isPlanned[key] || log.Err != nil {
			continue
		}
		l.plan.Unwatched = append(l.plan.Unwatched, key.Topic)
		if commit.Offset < log.Start || commit.Offset > log.End {
			l.plan.AddGap(plan.UnwatchedOffset, key.Topic)
		}
	}
	slices.Sort(l.plan.Unwatched)
	l.plan.Unwatched = slices.Compact(l.plan.Unwatched)
}
