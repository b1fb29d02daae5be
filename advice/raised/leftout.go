package raised

// A rollback counts as safe once no group is close to a loss under the old retention. This file finds the unread records that
// such an answer leaves out. The notice names them, and the command rollback refuses because of them.

import (
	"fmt"
	"iter"
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// omission is a set of unread records that a safe rollback leaves out.
type omission struct {
	// records describes them, as in "the unread records of group audit, which is stopped or stalled".
	records string
	// isAccepted is set if someone has deleted the offsets of their groups, and so has given them up.
	isAccepted bool
}

// omissions returns what a safe rollback leaves out. lower has the forecasts under the old retention.
func (r *record) omissions(p *Poll, lower *forecast.TopicReport, habits readers.Topic) (all []omission) {
	add := func(groups []string, clause string, isAccepted bool) {
		if groups = sortedSet(groups); len(groups) > 0 {
			all = append(all, omission{"the unread records of " + groupNames(groups) + ", " + clause, isAccepted})
		}
	}
	var stopped, uncommitted []string
	unconsumed := r.groupsWhere(isUnconsumed)
	for pairs := range byGroup(lower.Pairs) {
		group := pairs[0].Key.Group
		switch {
		case slices.Contains(unconsumed, group): // Its alert names it already.
		case anyPair(pairs, func(f *forecast.Pair) bool { return standsStill(f, lower.At) }):
			stopped = append(stopped, group)
		case anyPair(pairs, leavesUnconsumed):
			unconsumed = append(unconsumed, group)
		case readsWithoutCommit(p.Snapshot, pairs):
			uncommitted = append(uncommitted, group)
		}
	}
	if skipped := skipsAtStake(p, r.Topic); skipped != "" {
		all = append(all, omission{records: "records that may have been skipped, so see the group's status page first: " + skipped})
	}
	add(stopped, "whose consumers are stopped or stalled", false)
	add(unconsumed, "which nobody is expected to read", false)
	add(uncommitted, "whose consumers have committed no offset on this topic", false)

	withoutOffsets := slices.Concat(r.Behind, p.Readers.RememberedOn(p.Snapshot, p.Report, r.Topic))
	var required, others []string
	for _, group := range withoutOffsets {
		if p.Readers.IsRequired(group, r.Topic) {
			required = append(required, group)
		} else {
			others = append(others, group)
		}
	}
	mayReturn := func(group string) bool { return habits.Reader(group).Standing != readers.Deleted }
	add(required, "whose offsets have expired or were deleted, but which the overrides or the policy of protect still require", false)
	add(others, "whose offsets have expired or were deleted", !slices.ContainsFunc(others, mayReturn))
	return all
}

// standsStill reports whether a group has unread records and does not read, unless it is a job on schedule.
func standsStill(f *forecast.Pair, now model.Instant) bool {
	waitsForRun := f.State == model.Known(forecast.Batch) && f.Lag().Or(0) > 0
	return f.Status.Expected() && (f.HasStopped(now) || waitsForRun) && !isJobOnSchedule(f, now)
}

// leavesUnconsumed reports whether retention may delete records of a partition that the group is not expected to read.
func leavesUnconsumed(f *forecast.Pair) bool {
	if f.Status == forecast.StatusRemainder { // Only a consumer that runs shows that these offsets are no records.
		return f.Standing.GroupState == "Empty" && !f.Standing.NeverJoined
	}
	return !f.Status.Expected() && (f.Unconsumed.AtRisk() || !f.Unconsumed.Offsets.IsKnown())
}

// readsWithoutCommit reports whether a group has no offset on a topic that holds records, so that it may be anywhere in the log.
func readsWithoutCommit(s *model.Snapshot, pairs []forecast.Pair) bool {
	hasOffset := func(f *forecast.Pair) bool { return f.Position.IsCommitted() || f.Position.HasExpired() }
	holdsRecords := func(f *forecast.Pair) bool {
		partition := s.Partitions.Get(f.Key.PartitionKey)
		start, _ := partition.LogStart.Get()
		end, _ := partition.End.Get()
		return start < end
	}
	return !anyPair(pairs, hasOffset) && anyPair(pairs, holdsRecords)
}

// skipsAtStake lists the records that a group may have skipped and can still read, or returns "".
func skipsAtStake(p *Poll, topic string) string {
	var ranges []string
	for i := range p.Report.Losses {
		loss := &p.Report.Losses[i]
		if loss.Topic != topic {
			continue
		}
		if readable := loss.Account().Readable; readable.Len() > 0 && !p.Readers.Of(p.Snapshot, loss.Group, topic).Exempt() {
			ranges = append(ranges, fmt.Sprintf("offsets %s to %s of partition %d (group %s)",
				human.Int(readable.From), human.Int(readable.To-1), loss.Partition, human.Escape(loss.Group)))
		}
	}
	return human.List(ranges, namesShown)
}

// isUnconsumed reports whether the verdict has the alert NotConsumed, for unread records that nobody is expected to read.
func isUnconsumed(v *verdict.Verdict) bool {
	for i := range v.Alerts {
		if v.Alerts[i].Name == verdict.NotConsumed {
			return true
		}
	}
	return false
}

// byGroup yields the forecasts of one group at a time. pairs must be ordered by group.
func byGroup(pairs []forecast.Pair) iter.Seq[[]forecast.Pair] {
	return func(yield func([]forecast.Pair) bool) {
		for len(pairs) > 0 {
			n := 1
			for n < len(pairs) && pairs[n].Key.Group == pairs[0].Key.Group {
				n++
			}
			if !yield(pairs[:n]) {
				return
			}
			pairs = pairs[n:]
		}
	}
}

// anyPair is slices.ContainsFunc without a copy of each forecast, which is large.
func anyPair(pairs []forecast.Pair, matches func(*forecast.Pair) bool) bool {
	for i := range pairs {
		if matches(&pairs[i]) {
			return true
		}
	}
	return false
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
