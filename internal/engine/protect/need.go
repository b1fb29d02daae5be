package protect

import (
	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// need describes a group that matches a rule and could lose records so soon that the topic should be raised.
type need struct {
	group string
	rule  *policy.Rule
	// pairIndexes locates the group's endangered partitions in the Pairs of the topic's reports. It is empty if the
	// group's position is unknown, and the whole log is protected for it.
	pairIndexes []int
	// lead is how long before earliestLoss the topic should be raised.
	lead model.Millis
	// earliestLoss is the earliest time at which the group could lose records under the present limits.
	earliestLoss model.Instant
	// reportOnly is set if earliestLoss rests on stale offsets or is not a lower bound. Such a need causes no raise.
	reportOnly bool
	// estimatedLoss is the likely time of the group's next loss. It equals earliestLoss if there is no estimate.
	estimatedLoss model.Instant
}

// newNeed returns a group's need with no loss in sight. Its rule is nil unless the policy matches the group and topic.
func (t *topic) newNeed(group string) need {
	n := need{group: group, earliestLoss: model.Forever, estimatedLoss: model.Forever}
	if t.in.Policy.MatchesTopic(t.name) {
		n.rule = t.in.Policy.RuleFor(group, t.name)
	}
	return n
}

// addFirstWithinLead adds to t.needs the first candidate, if any, that could lose records within its lead time.
func (t *topic) addFirstWithinLead(candidates ...need) {
	for _, n := range candidates {
		if n.earliestLoss <= t.in.Now.Add(n.lead) {
			t.needs = append(t.needs, n)
			return
		}
	}
}

// leadTime returns how long before a forecast's earliest loss the topic should be raised. The rule's lead is cut to
// half of max_duration, so that half of the extension is left for the time after that loss would have occurred.
func (t *topic) leadTime(f *predictor.Forecast, rule *policy.Rule) model.Millis {
	wanted := t.in.LeadTime(f, rule.Lead)
	shortened := min(wanted, rule.MaxDuration/2)
	return t.in.LeadTime(f, shortened) // The second call applies the minimum of a few polls again.
}

// addNeed adds a need for one group if it matches a rule and could lose records within the lead time. pairs are the
// group's forecasts under the original retention, and firstIndex is the index of pairs[0] in the topic's reports.
//
// A partition with stale offsets, or without a lower bound on its loss time, cannot justify a raise. Such partitions
// form a need that is only reported, and only if none of the group's other partitions calls for a raise.
func (t *topic) addNeed(firstIndex int, pairs []predictor.Forecast) {
	toRaise := t.newNeed(pairs[0].Key.Group)
	rule := toRaise.rule
	if rule == nil {
		return
	}
	toReport := toRaise
	toReport.reportOnly = true
	presentReport := t.reportUnder(t.presentLimits)
	for i := range pairs {
		index := firstIndex + i
		underOriginal := &pairs[i]
		underPresent := &presentReport.Pairs[index]
		if !mayNeedRaise(underOriginal) {
			continue
		}
		earliestLoss, hasEarliestLoss := rollback.EarliestLoss(presentReport, underPresent).Get()
		lead := t.leadTime(underPresent, rule)
		n := &toRaise
		switch {
		case !hasEarliestLoss && underPresent.State == model.Known(predictor.Lost):
			continue // The group is below the log start, and the next deletion has not been estimated yet.
		case !hasEarliestLoss && t.in.Starting && t.in.HasFreshOffsets(underOriginal):
			continue // A new process needs a few polls before it can forecast the earliest loss.
		case !hasEarliestLoss:
			earliestLoss = underPresent.Stopped.Or(model.Forever)
			n = &toReport
		case !t.extended && t.awaitsDeletionEstimate(underPresent, earliestLoss):
			continue
		case !t.extended && earliestLoss <= t.in.Now.Add(lead) && t.firstRaiseCanWait(index, lead, rule):
			continue
		case !t.in.HasFreshOffsets(underOriginal):
			n = &toReport
		}
		n.pairIndexes = append(n.pairIndexes, index)
		n.earliestLoss = min(n.earliestLoss, earliestLoss)
		n.lead = max(n.lead, lead)
		n.estimatedLoss = min(n.estimatedLoss, lossTime(presentReport, underPresent).Or(earliestLoss))
	}
	t.addFirstWithinLead(toRaise, toReport)
}

// awaitsDeletionEstimate reports whether the first raise should wait until the partition's next deletion is estimated,
// which takes a new process a few polls. The raise does not wait if the earliest loss could come first.
func (t *topic) awaitsDeletionEstimate(f *predictor.Forecast, earliestLoss model.Instant) bool {
	outlook, _ := t.reportUnder(t.presentLimits).Outlook(f.Key.PartitionKey)
	hasTime := earliestLoss > t.in.Now.Add(t.in.ShortestLead())
	return t.in.Starting && !outlook.NextDeletion.IsKnown() && hasTime
}

// firstRaiseCanWait reports whether a partition deletes nothing for longer than both the lead time and a quarter of
// max_duration, so that an extension would waste that time. This happens because the earliest loss by retention.ms is
// a record's own expiry, while Kafka deletes whole segments, up to segment.ms later. The raise never waits once the
// earliest loss by retention.bytes is within the lead time, because a traffic surge can bring that deletion forward.
// pairIndex locates the group's partition in the Pairs of the topic's reports.
func (t *topic) firstRaiseCanWait(pairIndex int, lead model.Millis, rule *policy.Rule) bool {
	present := t.reportUnder(t.presentLimits)
	f := &present.Pairs[pairIndex]
	outlook, _ := present.Outlook(f.Key.PartitionKey)
	// If the next deletion or the loss time of a stopped group is unknown, the 0 prevents any wait.
	firstDeletion := min(outlook.NextDeletion.Or(0), f.Earliest.Or(model.Forever), f.Stopped.Or(0))
	if firstDeletion <= t.in.Now.Add(max(lead, rule.MaxDuration/4)) {
		return false
	}
	bySizeOnly := t.reportUnder(t.presentLimits.With(topicconfig.RetentionMs, topicconfig.Unlimited))
	return bySizeOnly.Pairs[pairIndex].Floor.Or(0) > t.in.Now.Add(lead)
}

// addNeedOfWholeLog adds a need for a group if any partition of the topic deletes a segment within the lead time. It
// protects a group whose unread records have no forecast, because its offsets are unknown or it may have skipped them.
func (t *topic) addNeedOfWholeLog(group string) {
	n := t.newNeed(group)
	if n.rule == nil {
		return
	}
	n.earliestLoss = t.earliestLossUnder(t.presentLimits, &n)
	n.estimatedLoss = n.earliestLoss
	n.reportOnly = offsetsUnreadable(&t.in.Poll, group)
	for key, outlook := range t.reportUnder(t.presentLimits).Partitions {
		if _, fresh := t.in.Snapshot.Partitions[key].End.FreshSince(t.in.Snapshot.Started); !fresh {
			n.reportOnly = true
		}
		n.lead = max(n.lead, t.leadTime(forecastWithLifetime(outlook.Lifetime), n.rule))
	}
	t.addFirstWithinLead(n)
}

// forecastWithLifetime returns a forecast with only a partition's record lifetime, which is all that LeadTime reads.
func forecastWithLifetime(lifetime model.Maybe[model.Millis]) *predictor.Forecast {
	return &predictor.Forecast{Inputs: predictor.Inputs{Lifetime: lifetime}}
}

// earliestLossUnder returns the earliest time at which the group of a need could lose records under the given limits.
// For a need that protects the whole log, that is the next deletion on any partition.
func (t *topic) earliestLossUnder(limits topicconfig.Limits, n *need) model.Instant {
	report := t.reportUnder(limits)
	earliestLoss := model.Forever
	if len(n.pairIndexes) == 0 {
		for _, outlook := range report.Partitions {
			earliestLoss = min(earliestLoss, outlook.NextDeletion.Or(model.Forever))
		}
		return earliestLoss
	}
	for _, i := range n.pairIndexes {
		f := &report.Pairs[i]
		fallback := f.Stopped.Or(n.earliestLoss)
		earliestLoss = min(earliestLoss, rollback.EarliestLoss(report, f).Or(fallback))
	}
	return earliestLoss
}

// lossTime estimates when a group next loses records on a partition. If the group is below the log start already, or
// its offset has expired, the forecast has no such deadline, and lossTime returns the next deletion of unread records.
func lossTime(r *predictor.Report, f *predictor.Forecast) model.Maybe[model.Instant] {
	assessment := f.Assess(r.At)
	if assessment.Deleted || f.ExpiredUnread.IsKnown() {
		return rollback.EarliestLoss(r, f)
	}
	return assessment.Deadline
}
