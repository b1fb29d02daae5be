package verdict

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/verdict/topicconfig"
)

// These errors say why a group has no plan.
var (
	ErrOtherShard    = errors.New("another shard watches it")
	ErrGroupExcluded = errors.New("the group filters exclude it")
	ErrNoSuchGroup   = errors.New("the exporter sees no group of that name")
)

// Planner computes the plans of groups from one report. It is not safe for concurrent use.
type Planner struct {
	e *evaluation
	// polled are the verdicts on all groups. e has only those of one group while a remembered group is planned.
	polled             []Verdict
	forecastRemembered func(*remembered.Group, model.Instant) []forecast.Pair
}

// NewPlanner returns a planner for the verdicts that [Judge.Evaluate] has made from an input, which must have a report.
func NewPlanner(in Input, verdicts []Verdict) Planner {
	e := newEvaluation(&in)
	e.verdicts = verdicts
	return Planner{e, verdicts, in.ForecastRemembered}
}

// Plan returns the plan of a group, or an error if the exporter does not watch it.
func (p Planner) Plan(group string) (GroupPlan, error) {
	p = p.withRemembered(group)
	verdicts := verdictsOf(p.e.verdicts, group)
	if err := p.whyNotWatched(group); err != nil && len(verdicts) == 0 {
		return GroupPlan{}, err
	}
	var s survey
	plan := p.withOffsets(&s, group)
	p.addRaises(&plan, &s)
	addAlerts(&plan, verdicts)
	p.addDeadlines(&plan, &s)
	p.addGaps(&plan, &s)
	plan.Backfill = p.backfillOf(&plan)
	return plan, nil
}

// TopicsOf returns the topics that a group reads or is remembered on, or an error if the exporter does not watch it.
func (p Planner) TopicsOf(group string) (topics []string, _ error) {
	for _, v := range verdictsOf(p.withRemembered(group).e.verdicts, group) {
		topics = append(topics, v.Topic)
	}
	if len(topics) == 0 {
		return nil, p.whyNotWatched(group)
	}
	return topics, nil
}

// Offsets returns a plan that has no step but the offsets. Unlike Plan, it reads only the forecasts of that group.
func (p Planner) Offsets(group string) GroupPlan {
	p = p.withRemembered(group)
	var s survey
	plan := p.withOffsets(&s, group)
	p.addGaps(&plan, &s)
	return plan
}

// whyNotWatched returns nil for a group that the snapshot has.
func (p Planner) whyNotWatched(group string) error {
	_, isListed := p.e.snapshot.Groups[group]
	switch {
	case isListed:
		return nil
	case p.e.groupIsExcluded(group):
		return ErrGroupExcluded
	case !p.e.snapshot.Shard.Owns(group):
		return ErrOtherShard
	}
	return ErrNoSuchGroup
}

// withOffsets surveys a group into s, and begins its plan with the offsets and the topics that are left out.
func (p Planner) withOffsets(s *survey, name string) GroupPlan {
	p.e.survey(s, name)
	group := p.e.snapshot.Groups[name]
	plan := GroupPlan{Group: name, Kind: group.Kind, At: p.e.now, HasMembers: group.HasMembers(), NeverJoined: s.neverJoined, ByHand: s.byHand}
	plan.Offsets, plan.OtherOffsets = s.offsets, s.others
	if !s.commits && !s.setsFirstOffset {
		plan.Offsets, plan.OtherOffsets = nil, append(s.offsets, s.others...)
	}
	byPartition := func(a, b PlannedOffset) int { return a.Compare(b.PartitionKey) }
	slices.SortFunc(plan.Offsets, byPartition)
	slices.SortFunc(plan.OtherOffsets, byPartition)
	isCovered, isInUse := false, false
	for _, t := range s.topics {
		isCovered, isInUse = isCovered || t.isCovered, isInUse || t.isInUse
		if hasPairs := t.verdict.From < t.verdict.To; hasPairs && !t.isCovered {
			plan.LeftOut = append(plan.LeftOut, t.verdict.Topic)
		}
	}
	plan.SeemsAbandoned = isCovered && !isInUse
	return plan
}

// addRaises adds the raises that the group needs. A topic keeps the raise that the poll has given it for any group, and the others
// share the disk space that those raises leave.
func (p Planner) addRaises(plan *GroupPlan, s *survey) {
	raises := map[string]*Raise{}
	for i := range p.polled {
		if v := &p.polled[i]; v.raise != nil {
			raises[v.Topic] = v.raise
		}
	}
	needs := make([]raiseNeed, len(s.topics))
	further := demands{}
	for i := range s.topics {
		t := &s.topics[i]
		needs[i] = p.e.raiseNeeded(s, t)
		if raises[t.verdict.Topic] == nil && !t.verdict.needsRaise {
			further.add(t, needs[i])
		}
	}
	maps.Copy(raises, p.e.raisesFor(further, raises, nil))
	for i, t := range s.topics {
		topic := t.verdict.Topic
		switch need := needs[i]; {
		case need == leftToProtect:
			plan.LeftToProtect = append(plan.LeftToProtect, topic)
		case need != noRaise && raises[topic] != nil:
			plan.Raises = append(plan.Raises, PlannedRaise{*raises[topic], p.e.extensions[topic].Original != nil})
		case need == needsRaise && p.hasLimit(t.verdict):
			plan.NoRoom = append(plan.NoRoom, topic)
		}
	}
}

// hasLimit reports whether the topic of a verdict, which must have pairs, is known to have a retention limit.
func (p Planner) hasLimit(v *Verdict) bool {
	inputs := p.e.report.Pair(v.From).Log
	return inputs.RetentionMs.IsKnown() || inputs.RetentionBytes.IsKnown()
}

// addAlerts adds the causes of the group's alerts, and whether its offsets should be saved.
func addAlerts(plan *GroupPlan, verdicts []Verdict) {
	type topicAlert struct {
		Alert
		topic string
	}
	var all []topicAlert
	for i := range verdicts {
		v := &verdicts[i]
		for _, a := range v.Alerts {
			plan.SaveOffsets = plan.SaveOffsets || a.Decision.Plan.Offsets == SaveOffsets
			needsCure := a.state.Cause != NoCause || a.Decision.Evidence.SparkFails
			if needsCure && !slices.Contains(plan.LeftOut, v.Topic) {
				all = append(all, topicAlert{a, v.Topic})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b topicAlert) int { return compareAlerts(a.Alert, b.Alert) })
	for _, a := range all {
		i := slices.IndexFunc(plan.Causes, func(c PlannedCause) bool { return c.Cause == a.state.Cause })
		if i < 0 {
			i, plan.Causes = len(plan.Causes), append(plan.Causes, PlannedCause{Cause: a.state.Cause, Decision: a.Decision})
		}
		plan.Causes[i].Topics = append(plan.Causes[i].Topics, a.topic)
	}
	for i := range plan.Causes {
		slices.Sort(plan.Causes[i].Topics)
		plan.Causes[i].Topics = slices.Compact(plan.Causes[i].Topics)
	}
}

// addDeadlines adds until when the group can resume on each topic, and when its offsets may expire. The plan must have its raises.
func (p Planner) addDeadlines(plan *GroupPlan, s *survey) {
	raises := map[string]*Raise{}
	for i := range plan.Raises {
		raises[plan.Raises[i].Topic()] = &plan.Raises[i].Raise
	}
	plan.Expiry = never()
	for _, t := range s.topics {
		if !t.isCovered {
			continue
		}
		name := t.verdict.Topic
		t.endByDeadline(p.e.now)
		plan.Expiry = earlierOrUnknown(plan.Expiry, t.expiry)
		plan.UnderProtect = plan.UnderProtect || p.e.coverOf(plan.Group, name).Raises
		plan.Topics = append(plan.Topics, PlannedTopic{
			Topic: name, Partitions: p.e.snapshot.Topics[name].Partitions, UsesEarliest: p.e.usesEarliest(plan.Group, name),
			Limits: topicconfig.ShortestOf(p.e.snapshot.Topics[name]), ResumeBy: t.resumeBy, ResumeByIfRaised: t.resumeAfter(raises[name], p.e.now),
		})
	}
	retention := p.e.report.Groups[plan.Group].OffsetsRetention
	fromNow := model.MaybeOf(p.e.now.Add(retention), retention > 0)
	plan.ExpireOneByOne = expireOneByOne(p.e.snapshot.Groups[plan.Group])
	switch {
	case !fromNow.IsKnown(): // The offsets do not expire, or no broker says when.
	case plan.HasMembers && plan.ExpireOneByOne:
		plan.Expiry = model.Maybe[model.Instant]{} // Old commits expire as soon as the members have stopped.
	case plan.HasMembers:
		plan.Expiry = earlierOrUnknown(plan.Expiry, fromNow)
	case plan.ExpireOneByOne:
		plan.ExpiryIfRenewed = fromNow
	}
}

// endByDeadline moves t.resumeBy or t.expiry forward to the deadline of the topic's verdict. That can be earlier, as when it
// goes by the limits from before an extension. A deadline in the past is that of records which are deleted already.
func (t *topicSurvey) endByDeadline(now model.Instant) {
	deadline := t.verdict.Deadline
	switch at, known := deadline.Get(); {
	case !known || at < now:
	case t.verdict.Risk == OffsetsExpire:
		t.expiry = earlierOrUnknown(t.expiry, deadline)
	default:
		t.resumeBy = earlierOrUnknown(t.resumeBy, deadline)
	}
}

// resumeAfter returns t.resumeBy once a raise is in force, which may be nil. Under retention.bytes it is a lower bound.
func (t *topicSurvey) resumeAfter(r *Raise, now model.Instant) model.Maybe[model.Instant] {
	at, known := t.resumeBy.Get()
	switch {
	case r == nil || !known || at == model.Forever:
	case r.From.Size < 0 && r.Limits.Age > 0:
		age := max(t.backlog.age, r.From.Age-at.Sub(now))
		at = max(at, now.Add(r.Limits.Age-age))
	case !r.Shrunk:
		at = max(at, now.Add(planHorizon))
	}
	return model.MaybeOf(at, known)
}

// addGaps adds each reason why the plan is partial.
func (p Planner) addGaps(plan *GroupPlan, s *survey) {
	if p.e.part.LeadersOf.IsKnown() {
		plan.AddGap(OtherSidecars)
	}
	if p.e.snapshot.Groups[plan.Group].HasExcludedTopics {
		plan.AddGap(TopicsExcluded)
	}
	if p.e.groupIsUnreadable(plan.Group) {
		plan.AddGap(ReadFailed)
	}
	isSettled := map[string]bool{}
	for _, t := range s.topics {
		v := t.verdict
		if lacksPairs := v.From == v.To && v.Topic != ""; t.isUnreadable || lacksPairs {
			plan.AddGap(ReadFailed, v.Topic)
		}
		if t.isBeyondEnd {
			plan.AddGap(BeyondLogEnd, v.Topic)
		}
		if t.mayBeAssigned || t.mayNeverCommit && !p.e.usesEarliest(plan.Group, v.Topic) {
			plan.AddGap(NoCommitOnTopic, v.Topic)
		}
		isSettled[v.Topic] = t.hasOffset || !t.isCovered && v.From < v.To
	}
	for _, topic := range p.e.report.FormerTopics[plan.Group] {
		_, exists := p.e.snapshot.Topics[topic]
		needsNone := p.e.usesEarliest(plan.Group, topic) || p.e.readers.Of(p.e.snapshot, plan.Group, topic).Exempt()
		if exists && !isSettled[topic] && !needsNone && plan.Kind != model.KindShare {
			plan.AddGap(NoOffsets, topic)
		}
	}
	if knowsNoTopic := len(isSettled) == 0; knowsNoTopic && len(plan.Gaps) == 0 {
		plan.AddGap(NoOffsets)
	}
}

// backfillOf returns the deleted offsets that the group of a plan has not read.
func (p Planner) backfillOf(plan *GroupPlan) (ranges []Backfill) {
	for i := range p.e.report.Losses {
		loss := &p.e.report.Losses[i]
		if loss.Group != plan.Group {
			continue
		}
		_, isLeftOut := slices.BinarySearch(plan.LeftOut, loss.Topic)
		if a := loss.Account(); a.Gone.Len() > 0 && !isLeftOut {
			ranges = append(ranges, Backfill{
				PartitionKey: loss.Key().PartitionKey, From: a.Gone.From, To: a.Gone.To, Records: a.GoneRecords,
				FromTime: a.FromTime, ToTime: a.ToTime, Growing: a.Growing, InDoubt: a.CertainRecords < a.GoneRecords,
			})
		}
	}
	slices.SortFunc(ranges, func(a, b Backfill) int { return cmp.Or(a.Compare(b.PartitionKey), cmp.Compare(a.From, b.From)) })
	return ranges
}
