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
	// lead is how long before floor the topic should be raised.
	lead model.Millis
	// floor is the earliest time at which the group could lose records under the present limits.
	floor model.Instant
	// unsure is set if floor rests on stale offsets or is only an estimate. Such a need is reported but causes no raise.
	unsure bool
	// loss is the estimated time of the group's next loss. It equals floor if there is no estimate.
	loss model.Instant
}

// newNeed returns a group's need with no loss in sight. Its rule is nil unless the policy matches the group and topic.
func (t *topic) newNeed(group string) need {
	n := need{group: group, floor: model.Forever, loss: model.Forever}
	if t.in.Policy.Names(t.name) {
		n.rule = t.in.Policy.For(group, t.name)
	}
	return n
}

// addFirstDue adds to t.needs the first candidate that could lose records within its lead time, if there is any.
func (t *topic) addFirstDue(candidates ...need) {
	for _, n := range candidates {
		if n.floor <= t.in.Now.Add(n.lead) {
			t.needs = append(t.needs, n)
			return
		}
	}
}

// leadTime returns how long before a forecast's earliest loss the topic should be raised. The rule's lead is cut to
// half of max_duration, so that half of the extension is left for the time after that loss would have occurred.
func (t *topic) leadTime(f *predictor.Forecast, rule *policy.Rule) model.Millis {
	wanted := t.in.Lead(f, rule.Lead)
	shortened := min(wanted, rule.MaxDuration/2)
	return t.in.Lead(f, shortened) // The second call applies the minimum of a few polls again.
}

// addNeed adds a need for one group if it matches a rule and could lose records within the lead time. pairs are the
// group's forecasts under the original retention, and firstIndex is the index of pairs[0] in the topic's reports.
// Partitions with stale or incomplete forecasts form an unsure need, which is added only if the others are not due.
func (t *topic) addNeed(firstIndex int, pairs []predictor.Forecast) {
	sure := t.newNeed(pairs[0].Key.Group)
	rule := sure.rule
	if rule == nil {
		return
	}
	unsure := sure
	unsure.unsure = true
	presentReport := t.reportUnder(t.present)
	for i := range pairs {
		index := firstIndex + i
		underOriginal := &pairs[i]
		underPresent := &presentReport.Pairs[index]
		if !mayNeedRaise(underOriginal) {
			continue
		}
		floor, hasFloor := rollback.Floor(presentReport, underPresent).Get()
		lead := t.leadTime(underPresent, rule)
		n := &sure
		switch {
		case !hasFloor && underPresent.State == model.Known(predictor.Lost):
			continue // Below the log start, the floor is the next deletion, which a new process does not know yet.
		case !hasFloor && t.in.Starting && t.in.Fresh(underOriginal):
			continue // A new process needs a few polls for its first floor.
		case !hasFloor:
			floor = underPresent.Stopped.Or(model.Forever)
			n = &unsure
		case !t.extended && t.awaitsDeletionEstimate(underPresent, floor):
			continue
		case !t.extended && floor <= t.in.Now.Add(lead) && t.firstRaiseCanWait(index, lead, rule):
			continue
		case !t.in.Fresh(underOriginal):
			n = &unsure
		}
		n.pairIndexes = append(n.pairIndexes, index)
		n.floor = min(n.floor, floor)
		n.lead = max(n.lead, lead)
		n.loss = min(n.loss, lossTime(presentReport, underPresent).Or(floor))
	}
	t.addFirstDue(sure, unsure)
}

// awaitsDeletionEstimate reports whether the first raise should wait until the partition's next deletion is estimated,
// which takes a new process a few polls. The raise does not wait if floor, the earliest loss, could come first.
func (t *topic) awaitsDeletionEstimate(f *predictor.Forecast, floor model.Instant) bool {
	outlook, _ := t.reportUnder(t.present).Outlook(f.Key.PartitionKey)
	hasTime := floor > t.in.Now.Add(t.in.ShortestLead())
	return t.in.Starting && !outlook.NextDeletion.IsKnown() && hasTime
}

// firstRaiseCanWait reports whether a partition deletes nothing for longer than both the lead time and a quarter of
// max_duration, so that an extension would waste that time. This happens because the floor by retention.ms is a record's
// own expiry, while Kafka deletes whole segments, up to segment.ms later. The raise never waits once the floor by
// retention.bytes is within the lead time, because a surge can bring that deletion forward.
func (t *topic) firstRaiseCanWait(pairIndex int, lead model.Millis, rule *policy.Rule) bool {
	present := t.reportUnder(t.present)
	f := &present.Pairs[pairIndex]
	outlook, _ := present.Outlook(f.Key.PartitionKey)
	// If the next deletion or the loss time of a stopped group is unknown, the 0 prevents any wait.
	firstDeletion := min(outlook.NextDeletion.Or(0), f.Earliest.Or(model.Forever), f.Stopped.Or(0))
	if firstDeletion <= t.in.Now.Add(max(lead, rule.MaxDuration/4)) {
		return false
	}
	bySizeOnly := t.reportUnder(t.present.With(topicconfig.RetentionMs, topicconfig.Unlimited))
	return bySizeOnly.Pairs[pairIndex].Floor.Or(0) > t.in.Now.Add(lead)
}

// addNeedOfWholeLog adds a need for a group if any partition of the topic deletes a segment within the lead time. It
// protects a group whose unread records have no forecast, because its offsets are unknown or it may have skipped them.
func (t *topic) addNeedOfWholeLog(group string) {
	n := t.newNeed(group)
	if n.rule == nil {
		return
	}
	n.floor = t.floorUnder(t.present, &n)
	n.loss = n.floor
	n.unsure = offsetsUnreadable(&t.in.Poll, group)
	for key, outlook := range t.reportUnder(t.present).Partitions {
		if _, fresh := t.in.Snapshot.Partitions[key].End.FreshSince(t.in.Snapshot.Started); !fresh {
			n.unsure = true
		}
		n.lead = max(n.lead, t.leadTime(withLifetime(outlook.Lifetime), n.rule))
	}
	t.addFirstDue(n)
}

// withLifetime returns a forecast that has only a partition's record lifetime, which is all that a lead time depends on.
func withLifetime(lifetime model.Maybe[model.Millis]) *predictor.Forecast {
	return &predictor.Forecast{Inputs: predictor.Inputs{Lifetime: lifetime}}
}

// floorUnder returns the earliest time at which the group of a need could lose records under the given limits. For a
// need that protects the whole log, that is the next deletion on any partition.
func (t *topic) floorUnder(limits topicconfig.Limits, n *need) model.Instant {
	report := t.reportUnder(limits)
	floor := model.Forever
	if len(n.pairIndexes) == 0 {
		for _, outlook := range report.Partitions {
			floor = min(floor, outlook.NextDeletion.Or(model.Forever))
		}
		return floor
	}
	for _, i := range n.pairIndexes {
		f := &report.Pairs[i]
		fallback := f.Stopped.Or(n.floor)
		floor = min(floor, rollback.Floor(report, f).Or(fallback))
	}
	return floor
}

// lossTime estimates when a group next loses records on a partition. If the group is below the log start already, or
// its offset has expired, the forecast has no such deadline, and lossTime returns the next deletion of unread records.
func lossTime(r *predictor.Report, f *predictor.Forecast) model.Maybe[model.Instant] {
	assessment := f.Assess(r.At)
	if assessment.Deleted || f.ExpiredUnread.IsKnown() {
		return rollback.Floor(r, f)
	}
	return assessment.Deadline
}
