package protect

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// maxWritten is how many of the retention values that protect last sent are kept in Limit.Written. They let protect
// recognize its own config change if the brokers apply it late.
const maxWritten = 64

// maxSteps is the most steps by which a retention limit is raised at once. It allows for a tiny original.
const maxSteps = 1 << 30

// A step adds half of the original limit. Once a limit is more than largeRaise times its original, a step adds half of
// the present limit instead, so that a tiny original does not need a raise at every poll.
const largeRaise = 4

// decideRaises decides whether to raise the retention of each topic that has a group near a loss, unless its original
// retention is being restored. The topic that could lose records first gets disk space first.
func decideRaises(topics []*topic, budget *diskBudget) {
	var inNeed []*topic
	for _, t := range topics {
		if len(t.needs) > 0 && t.out.Intent == nil {
			slices.SortStableFunc(t.needs, func(a, b need) int { return cmp.Compare(a.earliestLoss, b.earliestLoss) })
			inNeed = append(inNeed, t)
		}
	}
	slices.SortStableFunc(inNeed, func(a, b *topic) int { return cmp.Compare(a.needs[0].earliestLoss, b.needs[0].earliestLoss) })
	for _, t := range inNeed {
		r := raise{topic: t, disks: budget}
		t.obstacle = r.decide()
	}
}

// raise works out how far one topic's retention limits should be raised next.
type raise struct {
	*topic
	disks    *diskBudget
	eligible []need // The retention may be raised for these groups. The earliest possible loss comes first.
}

// decide plans to raise the topic's retention by as many steps as its groups need and the disk budget allows.
// It returns what prevents a sufficient raise, or a zero Problem. There can be both a
// raise and an obstacle, if the raise is smaller than needed or leaves out a group.
func (r *raise) decide() (obstacle Problem) {
	obstacle = r.selectEligible()
	if len(r.eligible) == 0 {
		return obstacle
	}
	wantedSteps := r.stepsWanted()
	wanted := r.limitsAfter(wantedSteps)
	if !r.canPostponeLoss() || wanted == r.presentLimits {
		return problem(Cap, "Its retention is at the policy's cap. Raise "+capNames(r.presentLimits)+" and restart protect.")
	}
	if why := r.disks.whyNoBudget(r.topic); why != "" {
		return problem(UnknownInput, "It is not raised, because "+why+".")
	}
	end := r.extensionEnd()
	// The search finds the most steps, up to wantedSteps, that still fit on the disks.
	grantedSteps := sort.Search(wantedSteps, func(steps int) bool {
		oneStepMore := r.limitsAfter(steps + 1)
		return r.disks.fileSystemTooSmall(r.topic, oneStepMore, end) != ""
	})
	if grantedSteps < wantedSteps {
		fileSystem := r.disks.fileSystemTooSmall(r.topic, wanted, end)
		obstacle = problem(DiskSpace, "A higher retention would leave less than min_free on "+fileSystem+". Add or free disk space.")
	}
	if grantedSteps > 0 {
		granted := r.limitsAfter(grantedSteps)
		r.setIntent(granted, end)
		r.disks.reserve(r.topic, granted, end)
	}
	return obstacle
}

// stepsWanted returns the fewest steps, from 1 to maxSteps, after which no eligible group needs a further raise, or the
// limits have reached the policy's caps.
func (r *raise) stepsWanted() int {
	return 1 + sort.Search(maxSteps-1, func(i int) bool {
		steps := i + 1
		limits := r.limitsAfter(steps)
		if r.limitsSuffice(limits) {
			return true
		}
		return limits == r.limitsAfter(steps+1) // The limits have reached the caps if a further step changes nothing.
	})
}

// selectEligible fills r.eligible with those of r.needs, the groups near a loss, for which the retention may be raised.
// It returns the problem that rules out the whole topic or one of those groups, or a zero Problem if there is nothing
// to report.
func (r *raise) selectEligible() (obstacle Problem) {
	if why := whyUnsupported(r.in.Snapshot, r.name); why != "" {
		return problem(Unsupported, why)
	}
	switch {
	case r.record.ChangedByOthers:
		return Problem{} // Someone else has changed a raised limit, which addForeignChange reports.
	case r.actualConfig == nil:
		return problem(UnknownInput, "It is not raised, because its config cannot be read: "+r.configErr.Error()+".")
	case r.mixedDefaults:
		return problem(Unsupported, "It is not raised, because its replicas inherit different limits. Set them on the topic.")
	}
	for _, n := range r.needs {
		safeUntilEnd := r.extended && n.earliestLoss > r.record.End
		if r.record.isSuspended(n.group) || safeUntilEnd {
			continue
		}
		switch why := missingCap(r.presentLimits, n.rule); {
		case why != "":
			obstacle = problem(Unsupported, why)
		case n.reportOnly:
			obstacle = problem(UnknownInput, "It is not raised, because the group's offsets are stale or the earliest time of a loss is unknown.")
		default:
			r.eligible = append(r.eligible, n)
		}
	}
	return obstacle
}

// whyUnsupported says in a sentence why protect never raises a topic's retention, whatever the policy. It returns "" if
// the retention can be raised.
func whyUnsupported(s *model.Snapshot, topic string) string {
	// Beside is set if the exporter watches only one broker's partitions. Shard is its shard of the cluster.
	isSidecar := s.Beside.IsKnown()
	switch settings := settingsOf(s, topic); {
	case !s.Shard.Whole() || isSidecar:
		return "It is not raised, because this exporter does not see all groups and partitions."
	case settings.Policy.Compacts():
		return "It is not raised, because it is compacted, and compaction goes on whatever the retention."
	case settings.Tiered:
		return "It is not raised, because it is tiered, and the growth of its local log is unknown."
	case settings.Nominal:
		return "It is not raised, because its brokers are not known to follow the rules of Apache Kafka."
	case s.Topics[topic].ID == model.TopicID{}:
		return "It is not raised, because it has no topic ID, which needs Apache Kafka with an inter.broker.protocol.version of 2.8 or later."
	case s.Platform.Lacks.Has(model.LocalStorage):
		return "It is not raised, because its brokers do not keep their logs on local disks, so no disk budget can be made."
	}
	return ""
}

// limitsAfter returns the topic's limits after a raise by a number of steps. Each step adds to each limit that the
// topic has, up to the highest cap among the eligible groups' rules.
func (r *raise) limitsAfter(steps int) topicconfig.Limits {
	rules := make([]*policy.Rule, len(r.eligible))
	for i, n := range r.eligible {
		rules[i] = n.rule
	}
	caps := highestAllowed(r.presentLimits, rules...)
	out := caps
	for _, key := range topicconfig.Keys() {
		if !r.presentLimits.Has(key) {
			continue
		}
		from := r.presentLimits.Get(key)
		if !r.hasOurValue(key) {
			from-- // Ending 1 below a round number lets protect tell its own value from one that a person has set.
		}
		base := r.restoredLimits.Get(key) // This is the original value.
		if from/largeRaise > base {
			base = from
		}
		stepSize := max(2, base/2) // A step of 2 is still a raise after the decrement above.
		increase := model.Saturate[int64](float64(stepSize) * float64(steps))
		out = out.With(key, min(caps.Get(key), model.Sum(from, increase)))
	}
	return out
}

// limitsSuffice reports whether the given retention limits postpone each eligible group's earliest possible loss to
// more than n.lead from now, or as far as the caps of the group's own rule can postpone it.
func (r *raise) limitsSuffice(limits topicconfig.Limits) bool {
	for i := range r.eligible {
		n := &r.eligible[i]
		earliestLoss := r.earliestLossUnder(limits, n)
		beyondLead := r.in.Now.Add(n.lead + 1)
		earliestLossAtCaps := r.earliestLossUnder(highestAllowed(r.presentLimits, n.rule), n)
		if earliestLoss < min(beyondLead, earliestLossAtCaps) {
			return false
		}
	}
	return true
}

// canPostponeLoss reports whether raising the retention up to the rules' caps would postpone the earliest possible loss
// of any eligible group. It is false if the limit that deletes the records is at its cap already.
func (r *raise) canPostponeLoss() bool {
	return slices.ContainsFunc(r.eligible, func(n need) bool {
		return r.earliestLossUnder(highestAllowed(r.presentLimits, n.rule), &n) > n.earliestLoss
	})
}

// extensionEnd returns when the raised retention must end. If the retention is raised already, its end stays as it is.
// Otherwise the end is now plus the longest max_duration among the eligible groups' rules.
func (r *raise) extensionEnd() model.Instant {
	if r.extended {
		return r.record.End
	}
	var duration model.Millis
	for _, n := range r.eligible {
		duration = max(duration, n.rule.MaxDuration)
	}
	return r.in.Now.Add(duration)
}

// setIntent records the decision to raise the topic's retention to the limits in next. The intent is the state topic
// entry that announces the change. If the retention is not raised yet, it begins an extension that lasts until end.
func (r *raise) setIntent(next topicconfig.Limits, end model.Instant) {
	mostUrgent := r.eligible[0]
	why := "group " + human.Escape(mostUrgent.group) + " could lose records from " + wording.Timestamp(mostUrgent.earliestLoss)
	intent := r.newIntent(AtRisk, why)
	if id := r.in.Topics[r.name].ID; id != intent.TopicID { // The topic has no Record yet, or was recreated.
		intent.Version = FormatVersion
		intent.TopicID = id
		intent.Limits = nil
	}
	if !r.extended {
		intent.Start, intent.End = r.in.Now, end
		// Of the previous extension's groups, only those that must still catch up before their next raise stay.
		intent.Groups = slices.DeleteFunc(intent.Groups, func(g Group) bool { return !g.Suspended })
		r.updateGroups(intent)
	}
	for _, key := range topicconfig.Keys() {
		actual := r.actualConfig[key].Setting
		value := next.Get(key)
		if value == actual.Value {
			continue
		}
		if intent.limit(key) == nil {
			intent.Limits = append(intent.Limits, Limit{Key: key})
		}
		limit := intent.limit(key)
		if !r.hasOurValue(key) {
			limit.Original = actual
		}
		limit.Previous = actual
		limit.Next = topicconfig.Setting{Value: value, Source: model.SourceTopic}
		if !limit.isOurs(limit.Next) {
			limit.Written = withLatest(limit.Written, value)
		}
		r.out.Changes[key] = limit.Next
	}
}

// withLatest returns a copy of values with one more. The oldest make room, so that there are at most maxWritten.
func withLatest(values []int64, latest int64) []int64 {
	return slices.Concat(values[max(0, len(values)-maxWritten+1):], []int64{latest})
}

// Obstacle says in a sentence why the retention of a topic that the policy matches would not be raised: the topic is
// unsupported, or a matching rule lacks a cap for its only limit. Otherwise Obstacle returns "".
func Obstacle(s *model.Snapshot, rules *policy.Policy, topic string) string {
	if why := whyUnsupported(s, topic); why != "" {
		return why
	}
	settings := settingsOf(s, topic)
	if !settings.Limited() {
		return ""
	}
	limits := topicconfig.LimitsOf(settings)
	first, why := len(rules.Rules), ""
	for i := range rules.MatchingTopic(topic) {
		if i > first {
			continue
		}
		if missing := missingCap(limits, &rules.Rules[i]); missing != "" {
			first, why = i, missing
		}
	}
	return why
}
