package protect

import (
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// need describes a group that matches a rule and could lose records so soon that the topic's retention should be
// raised.
type need struct {
	group string
	rule  *policy.Rule
	// pairIndexes has the index in forecast.TopicReport.Pairs of each partition on which the group could lose records. It
	// is empty if it is unknown what the group has read, in which case every record of the topic counts as unread.
	pairIndexes []int
	// lead is how long before earliestLoss the topic's retention should be raised.
	lead model.Millis
	// earliestLoss is the earliest time at which the group could lose records under the present limits.
	earliestLoss model.Instant
	// reportOnly is set if earliestLoss rests on stale offsets, or is an estimate rather than a lower bound. Such a
	// need is reported as a problem, but does not cause the retention to be raised.
	reportOnly bool
	// estimatedLoss is the likely time of the group's next loss. It equals earliestLoss if there is no estimate.
	estimatedLoss model.Instant
	// byAge is set if the segments are not known, so that the deletion may come long after earliestLoss.
	byAge bool
	// ignored is a limit that the times above leave out, or empty. A limit that cannot rise is judged apart from one that
	// can, so that it neither causes a raise that keeps nothing nor prevents one that is needed.
	ignored topicconfig.Key
}

// judgedLimits returns the given limits without the one that n ignores.
func (n *need) judgedLimits(limits topicconfig.Limits) topicconfig.Limits {
	if n.ignored == "" {
		return limits
	}
	return limits.With(n.ignored, topicconfig.Unlimited)
}

// newNeed returns a blank need for a higher retention: both its loss times are Forever until the caller lowers them.
// Its rule is nil unless the policy matches the group and topic.
func (t *topic) newNeed(group string) need {
	n := need{group: group, earliestLoss: model.Forever, estimatedLoss: model.Forever}
	if t.in.Policy.MatchesTopic(t.name) {
		n.rule = t.in.Policy.RuleFor(group, t.name)
	}
	return n
}

// addNeed notes in t.needs that a group needs a higher retention, if it matches a rule and could lose records within the
// lead time. If only one of the topic's two limits can rise, a loss by the other is noted in t.beyondCaps instead. assess
// fills in a blank need. Of the candidates that it returns, the first one that is near enough counts.
func (t *topic) addNeed(group string, assess func(blank need) []need) {
	blank := t.newNeed(group)
	if blank.rule == nil {
		return
	}
	var rising, fixed topicconfig.Key
	if t.mayRaiseFor(group) {
		rising, fixed = splitLimits(t.presentLimits, blank.rule)
	}
	blank.ignored = fixed
	candidates := assess(blank)
	if i := slices.IndexFunc(candidates, t.couldLoseWithinLead); i >= 0 {
		t.needs = append(t.needs, candidates[i])
	}
	if fixed == "" {
		return
	}
	blank.ignored = rising
	if slices.ContainsFunc(assess(blank), t.isExpectedToLoseWithinLead) || t.staysBeyondCaps(group, fixed) {
		t.beyondCaps[group] = describeFixedLimit(fixed, blank.rule)
	}
}

// A group whose lag takes up nearlyAllShare of the retention is not safe yet. If it resets after a loss, it seems to read fast.
const nearlyAllShare = 0.9

// staysBeyondCaps reports whether a group that was expected to lose records by a fixed limit is still at risk from it.
// Its next loss may be more than the lead time away, but a problem that ended between two deletions would page at each.
func (t *topic) staysBeyondCaps(group string, fixed topicconfig.Key) bool {
	if t.in.Observations[t.name].beyondCaps[group] == "" {
		return false
	}
	report := t.reportUnder(t.presentLimits)
	return slices.ContainsFunc(pairsOf(report, group), func(f forecast.Pair) bool {
		expectsNoLoss := f.NextLoss(report.Partitions[f.Key.PartitionKey], report.At).At == forecast.Never()
		isSafe := expectsNoLoss && f.Backlog.Used.Or(1) < nearlyAllShare
		isFarBehind := lowering.UsedHalfOfRetention(&f).Or(true)
		return unread.Reads(&f) && isFarBehind && !isSafe && deletingLimit(&f) == fixed
	})
}

// mayRaiseFor reports whether the topic is of a kind that protect raises, and the group need not catch up first.
func (t *topic) mayRaiseFor(group string) bool {
	return whyUnsupported(t.in.Snapshot, t.name) == "" && !t.record.ChangedByOthers && !t.record.isSuspended(group)
}

func (t *topic) couldLoseWithinLead(n need) bool { return n.earliestLoss <= t.in.Now.Add(n.lead) }

func (t *topic) isExpectedToLoseWithinLead(n need) bool {
	return n.estimatedLoss <= t.in.Now.Add(n.lead)
}

// leadTime returns how long before a forecast's earliest possible loss the retention should be raised. A raise lasts
// for max_duration, so the rule's lead is cut to half of that. The other half is left for the time after that loss.
func (t *topic) leadTime(f *forecast.Pair, rule *policy.Rule) model.Millis {
	wanted := t.in.Lead(f, rule.Lead)
	shortened := min(wanted, rule.MaxDuration/2)
	return t.in.Lead(f, shortened) // Lead lengthens shortened again if it is less than a few poll intervals.
}

// assessPartitions fills in a blank need from a group's forecasts under the original retention, of which pairs has one for
// each partition. firstIndex is the index of pairs[0] in the Pairs of any report from t.reportUnder.
//
// A partition with stale offsets, or without a lower bound on its loss time, cannot justify a raise. Such partitions
// form a second need, which is only reported.
func (t *topic) assessPartitions(blank need, firstIndex int, pairs []forecast.Pair) []need {
	toRaise, toReport := blank, blank
	toReport.reportOnly = true
	rule, limits := blank.rule, blank.judgedLimits(t.presentLimits)
	presentReport := t.reportUnder(limits)
	for i := range pairs {
		index := firstIndex + i
		underOriginal := &pairs[i]
		underPresent := &presentReport.Pairs[index]
		if !unread.Reads(underOriginal) || !isFarBehind(underOriginal, !underOriginal.Position.LooksUnused) {
			continue
		}
		earliestLoss, hasEarliestLoss := earliestLossOf(presentReport, underPresent).Get()
		isUnconfirmed := underPresent.IfStopped.ByAge.IsKnown() && !underPresent.GoesByEstimate(t.in.Now)
		byAge := isUnconfirmed && !t.record.mayExtendAgain(toRaise.group)
		mayWait := !t.extended && !byAge
		if mayWait {
			earliestLoss, hasEarliestLoss = lowering.EarliestLoss(presentReport, underPresent).Get()
		}
		lead := t.leadTime(underPresent, rule)
		n := &toRaise
		switch {
		case !hasEarliestLoss && underPresent.State == model.Known(forecast.Lost):
			continue // The group's offset is below the log start, and the next deletion has no estimate yet.
		case !hasEarliestLoss && t.in.Starting && t.in.Fresh(underOriginal):
			continue // A new process needs a few polls before it can forecast the earliest loss.
		case !hasEarliestLoss:
			earliestLoss = underPresent.LossIfStopped(t.in.Now).At.Or(model.Forever) // This is no lower bound.
			n = &toReport
		case mayWait && t.awaitsDeletionEstimate(presentReport.Partitions[underPresent.Key.PartitionKey], earliestLoss):
			continue
		case mayWait && earliestLoss <= t.in.Now.Add(lead) && t.firstRaiseCanWait(limits, index, lead, rule):
			continue
		case !t.in.Fresh(underOriginal):
			n = &toReport
		}
		n.pairIndexes = append(n.pairIndexes, index)
		n.earliestLoss = min(n.earliestLoss, earliestLoss)
		n.lead = max(n.lead, lead)
		n.byAge = n.byAge || byAge
		nextLoss := underPresent.NextLoss(presentReport.Partitions[underPresent.Key.PartitionKey], presentReport.At)
		n.estimatedLoss = min(n.estimatedLoss, nextLoss.At.Or(earliestLoss))
	}
	return []need{toRaise, toReport}
}

// awaitsDeletionEstimate reports whether the first raise of a topic's retention should wait until the partition's next
// segment deletion is estimated, which takes a new process a few polls. The raise waits only while the earliest
// possible loss is further away than ShortestLead, the few polls that a raise takes.
func (t *topic) awaitsDeletionEstimate(outlook logs.Outlook, earliestLoss model.Instant) bool {
	hasTime := earliestLoss > t.in.Now.Add(t.in.ShortestLead())
	return t.in.Starting && !outlook.NextDeletion.IsKnown() && hasTime
}

// firstRaiseCanWait reports whether it is too early to begin raising the retention for a group's partition. A raise
// lasts only for max_duration, so it waits while no deletion is due within the lead time or within a quarter of
// max_duration. A deletion can be that far off because the earliest possible loss by retention.ms is a record's own
// expiry, while Kafka deletes whole segments, up to segment.ms later. The raise never waits if retention.bytes could
// cause a loss within the lead time, because a traffic surge can bring that deletion forward. pairIndex is the index of
// the group's forecast for the partition in TopicReport.Pairs.
func (t *topic) firstRaiseCanWait(limits topicconfig.Limits, pairIndex int, lead model.Millis, rule *policy.Rule) bool {
	present := t.reportUnder(limits)
	f := &present.Pairs[pairIndex]
	outlook := present.Partitions[f.Key.PartitionKey]
	// f.AtItsRate.Earliest is the early edge of the predicted loss time, and f.Stopped is the loss time if the group stopped now.
	// If NextDeletion or Stopped is unknown, the 0 puts firstDeletion in the past, so the raise does not wait.
	firstDeletion := min(outlook.NextDeletion.Or(0), f.AtItsRate.Earliest.Or(model.Forever), f.Stopped().Or(0))
	if firstDeletion <= t.in.Now.Add(max(lead, rule.MaxDuration/4)) {
		return false
	}
	if f.IfStopped.ActiveSegmentExpires.Or(model.Forever) <= t.in.Now.Add(lead) { // The producer may have ended.
		return false
	}
	bySizeOnly := t.reportUnder(limits.With(topicconfig.RetentionMs, topicconfig.Unlimited))
	// Floor is a lower bound on the loss time if the group stopped reading now.
	return bySizeOnly.Pairs[pairIndex].IfStopped.Floor.Or(0) > t.in.Now.Add(lead)
}

// assessWholeLog fills in a blank need from the next deletion on any partition of the topic. It is for a group whose unread
// records have no forecast, because its offsets are unknown or it may have skipped records. If the group's offsets or a log
// end offset could not be read, the need is only reported.
func (t *topic) assessWholeLog(n need) []need {
	n.earliestLoss = t.earliestLossUnder(t.presentLimits, &n)
	n.estimatedLoss = n.earliestLoss
	n.reportOnly = offsetsUnreadable(&t.in.Poll, n.group)
	for key, outlook := range t.reportUnder(n.judgedLimits(t.presentLimits)).Partitions {
		if _, fresh := t.in.Snapshot.Partitions.Get(key).End.FreshSince(t.in.Snapshot.Started); !fresh {
			n.reportOnly = true
		}
		n.lead = max(n.lead, t.leadTime(forecastWithLifetime(outlook.Lifetime), n.rule))
	}
	return []need{n}
}

// forecastWithLifetime returns a placeholder forecast to pass to Lead, which reads only Log.Lifetime: how long
// the partition keeps a record.
func forecastWithLifetime(lifetime model.Maybe[model.Millis]) *forecast.Pair {
	return &forecast.Pair{Log: logs.Facts{Lifetime: lifetime}}
}

// earliestLossUnder returns the earliest time at which n's group could lose records under the given retention limits.
// If n lists no partitions, every record counts as unread, so the result is the next deletion on any partition.
func (t *topic) earliestLossUnder(limits topicconfig.Limits, n *need) model.Instant {
	limits = n.judgedLimits(limits)
	report := t.reportUnder(limits)
	earliestLoss := model.Forever
	if len(n.pairIndexes) == 0 {
		for _, outlook := range report.Partitions {
			earliestLoss = min(earliestLoss, outlook.NextDeletion.Or(model.Forever))
		}
		for _, loss := range t.skipsByGroup()[n.group] {
			earliestLoss = min(earliestLoss, t.lossOfSkippedUnder(limits, *loss))
		}
		return earliestLoss
	}
	for _, i := range n.pairIndexes {
		f := &report.Pairs[i]
		fallback := f.LossIfStopped(report.At).At.Or(n.earliestLoss)
		earliestLoss = min(earliestLoss, earliestLossOf(report, f).Or(fallback))
	}
	return earliestLoss
}

// lossOfSkippedUnder returns until when skipped records could be read under the given retention limits.
func (t *topic) lossOfSkippedUnder(limits topicconfig.Limits, loss losses.Record) model.Instant {
	outlook := t.reportUnder(limits).Partitions[loss.Key().PartitionKey]
	polled, _ := topicconfig.LongestOf(t.in.Snapshot.Topics[t.name]) // The record is of these limits.
	addedAge := model.MaybeOf(limits.Age-polled.Age, limits.Has(topicconfig.RetentionMs))
	return forecast.LossOfSkippedUnder(&loss, outlook, addedAge, t.in.Now).At.Or(model.Forever)
}

// earliestLossOf returns a lower bound on when a group next loses records. Without a valid offset it has none, so the deadline
// for its unread records stands in.
func earliestLossOf(r *forecast.TopicReport, f *forecast.Pair) model.Maybe[model.Instant] {
	if f.Position.HasExpired() || f.State == model.Known(forecast.Lost) {
		return f.FurtherLoss(r.Partitions[f.Key.PartitionKey], r.At).At
	}
	return lowering.EarliestLoss(r, f)
}
