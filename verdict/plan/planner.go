package plan

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/unread"
)

// These errors say why a group has no plan.
var (
	ErrOtherShard    = errors.New("another shard watches it")
	ErrGroupExcluded = errors.New("the group filters exclude it")
	ErrNoSuchGroup   = errors.New("the exporter sees no group of that name")
)

// Input is what the plans of one poll are made from.
type Input struct {
	Snapshot *model.Snapshot
	Report   *forecast.Report
	Readers  unread.Requirements
	Part     model.Part   // Part is the part of the cluster that Snapshot covers.
	MaxAge   model.Millis // MaxAge is the age beyond which the inputs of a forecast are stale; with 0, they never are.
	// Cover returns what protect will do for a group on a topic.
	Cover func(group, topic string) Cover
	// Headroom returns how many times the usual raise it takes to end the warning about a pair's lag. That is at least 1.
	Headroom func(*forecast.Pair) float64
	Changes  Changes
	Traffic  disks.TrafficOf
	// ForecastRemembered returns the forecasts for a group of Report.Remembered. It may be nil.
	ForecastRemembered func(*remembered.Group, model.Instant) []forecast.Pair
}

// Changes says how the retention of the topics has changed lately.
type Changes struct {
	// Extensions are the topics whose retention protect has raised.
	Extensions map[string]Extension
	// Lowered has, by topic, the retention limits that were lowered lately.
	Lowered map[string][]Lowering
	// Raised lists the topics whose retention a person has raised for a group at risk. Their logs may still grow.
	Raised []string
	// EndedRaises has, by topic, when such a raise was lately lowered again.
	EndedRaises map[string]model.Instant
}

// Reader is a group on a topic.
type Reader struct {
	model.ReaderKey
	// [From, To) is the index range of its forecasts in the report. It is empty while its offsets cannot be read.
	From, To    int
	Requirement unread.Requirement
	Asked       Asked
}

// Asked is what the alerts of a group on a topic ask of its plan. It can add steps and bring a deadline forward, and never the reverse.
type Asked struct {
	Raise RaiseNeed
	// IsLosing is set if the group is below a log start. A page may have stayed for an offset that looks harmless by itself.
	IsLosing bool
	// Uncommitted has the partitions without a commit of whose records an alert warns.
	Uncommitted []int32
	// ResumeBy is the deadline of a deletion, and Expiry that of the offsets. Each is unknown if the alerts have none.
	ResumeBy, Expiry model.Maybe[model.Instant]
}

// Planner computes the plans of groups from one report. It is not safe for concurrent use.
type Planner struct {
	in       Input
	snapshot *model.Snapshot
	report   *forecast.Report
	now      model.Instant
	// rewindable has, by group, the skips that a plan rewinds.
	rewindable map[string]losses.OfGroup

	// These buffers spare a poll the allocations for each group.
	pairs       []forecast.Pair
	lastSurvey  survey
	lastOutline []TopicOutline
}

// NewPlanner returns the planner for an input, which must have a snapshot and a report.
func NewPlanner(in Input) *Planner {
	isAdvised := func(loss *losses.Record) bool { return loss.Skip().OffersRewind() }
	return &Planner{in: in, snapshot: in.Snapshot, report: in.Report, now: in.Report.At, rewindable: losses.ByGroup(in.Report.Losses, isAdvised)}
}

// WithAllSkips returns a planner that also rewinds where that is not advised, as after a rewind that a job may have ignored.
func (p Planner) WithAllSkips() *Planner {
	p.rewindable = losses.ByGroup(p.report.Losses, (*losses.Record).HasUnreadSkip)
	return &p
}

// Plan returns the plan of a group, or an error if the exporter does not watch it. readers has the group on each topic of the
// report, sorted by topic. given has what [Planner.Raises] has decided in the poll for any group, with nil where no raise fits.
func (p *Planner) Plan(group string, readers []Reader, given map[string]*Raise) (Plan, error) {
	p, readers = p.withRemembered(group, readers)
	if err := p.whyNotWatched(group); err != nil && len(readers) == 0 {
		return Plan{}, err
	}
	var s survey
	plan := p.withOffsets(&s, group, readers)
	p.addRaises(&plan, &s, given)
	p.addDeadlines(&plan, &s)
	p.addGaps(&plan, &s)
	plan.Backfill = p.backfillOf(&plan)
	return plan, nil
}

// TopicsOf returns the topics that a group reads or is remembered on, or an error if the exporter does not watch it.
func (p *Planner) TopicsOf(group string, readers []Reader) (topics []string, _ error) {
	_, readers = p.withRemembered(group, readers)
	for _, r := range readers {
		topics = append(topics, r.Topic)
	}
	if len(topics) == 0 {
		return nil, p.whyNotWatched(group)
	}
	return topics, nil
}

// Offsets returns a plan that has no step but the offsets. Unlike Plan, it reads only the forecasts of that group.
func (p *Planner) Offsets(group string, readers []Reader) Plan {
	p, readers = p.withRemembered(group, readers)
	var s survey
	plan := p.withOffsets(&s, group, readers)
	p.addGaps(&plan, &s)
	return plan
}

// whyNotWatched returns nil for a group that the snapshot has.
func (p *Planner) whyNotWatched(group string) error {
	_, isListed := p.snapshot.Groups[group]
	switch {
	case isListed:
		return nil
	case p.snapshot.ExcludesGroup(group):
		return ErrGroupExcluded
	case !p.snapshot.Shard.Owns(group):
		return ErrOtherShard
	}
	return ErrNoSuchGroup
}

// withOffsets surveys a group into s, and begins its plan with the offsets and the topics that are left out.
func (p *Planner) withOffsets(s *survey, name string, readers []Reader) Plan {
	p.survey(s, name, readers)
	group := p.snapshot.Groups[name]
	plan := Plan{Group: name, Kind: group.Kind, At: p.now, HasMembers: group.HasMembers(), NeverJoined: s.neverJoined, ByHand: s.byHand}
	plan.Offsets, plan.OtherOffsets, plan.KeepsUp = s.offsets, s.others, !s.isBehind
	plan.IsMoving, plan.HasStopped = s.kinds.IsMoving && !plan.HasMembers, s.hasStopped
	if !s.commits && !s.setsFirstOffset {
		plan.Offsets, plan.OtherOffsets = nil, append(s.offsets, s.others...)
	}
	byPartition := func(a, b PlannedOffset) int { return a.Compare(b.PartitionKey) }
	slices.SortFunc(plan.Offsets, byPartition)
	slices.SortFunc(plan.OtherOffsets, byPartition)
	isCovered, isInUse := false, false
	for _, t := range s.topics {
		isCovered, isInUse = isCovered || t.isCovered && !t.seemsLeft, isInUse || t.isInUse
		if t.seemsLeft {
			plan.SeemsLeft = append(plan.SeemsLeft, t.Topic)
		}
		if hasPairs := t.From < t.To; hasPairs && !t.isCovered {
			plan.LeftOut = append(plan.LeftOut, t.Topic)
		}
	}
	plan.SeemsAbandoned = isCovered && !isInUse
	return plan
}

// addRaises adds the raises that the group needs. A topic keeps the raise that the poll has given it for any group, and the others
// share the disk space that those raises leave. The topics that the group seems to have left come last.
func (p *Planner) addRaises(plan *Plan, s *survey, given map[string]*Raise) {
	raises := map[string]*Raise{}
	for topic, raise := range given {
		if raise != nil {
			raises[topic] = raise
		}
	}
	needs := make([]RaiseNeed, len(s.topics))
	further, onLeftTopics := Demands{}, Demands{}
	for i := range s.topics {
		t := &s.topics[i]
		needs[i] = p.raiseNeeded(s, t)
		switch _, isDecided := given[t.Topic]; {
		case !isDecided && t.seemsLeft:
			onLeftTopics.add(t, needs[i])
		case !isDecided:
			further.add(t, needs[i])
		}
	}
	maps.Copy(raises, p.Raises(further, raises, nil))
	maps.Copy(raises, p.Raises(onLeftTopics, raises, nil))
	for i, t := range s.topics {
		topic := t.Topic
		switch need := needs[i]; {
		case need == LeftToProtect:
			plan.LeftToProtect = append(plan.LeftToProtect, topic)
		case need != NoRaise && raises[topic] != nil:
			plan.Raises = append(plan.Raises, PlannedRaise{*raises[topic], p.in.Changes.Extensions[topic].Original != nil})
		case need == NeedsRaise && p.hasLimit(t.Reader):
			plan.NoRoom = append(plan.NoRoom, topic)
		}
	}
}

// hasLimit reports whether the topic of a reader, which must have pairs, is known to have a retention limit.
func (p *Planner) hasLimit(r Reader) bool {
	inputs := p.report.Pair(r.From).Log
	return inputs.RetentionMs.IsKnown() || inputs.RetentionBytes.IsKnown()
}

// addDeadlines adds until when the group can resume on each topic, and when its offsets may expire. The plan must have its raises.
func (p *Planner) addDeadlines(plan *Plan, s *survey) {
	raises := map[string]*Raise{}
	for i := range plan.Raises {
		raises[plan.Raises[i].Topic()] = &plan.Raises[i].Raise
	}
	plan.Expiry = forecast.Never()
	for _, t := range s.topics {
		if !t.isCovered {
			continue
		}
		name := t.Topic
		t.endByDeadline(p.now)
		plan.Expiry = earlierOrUnknown(plan.Expiry, t.expiry)
		plan.UnderProtect = plan.UnderProtect || p.in.Cover(plan.Group, name).Raises
		plan.Topics = append(plan.Topics, PlannedTopic{
			Topic: name, Partitions: p.snapshot.Topics[name].Partitions, UsesEarliest: p.UsesEarliest(plan.Group, name),
			Limits: topicconfig.ShortestOf(p.snapshot.Topics[name]), ResumeBy: t.resumeBy, ResumeByIfRaised: t.resumeAfter(raises[name], p.now),
		})
	}
	retention := p.report.Groups[plan.Group].OffsetsRetention
	fromNow := model.MaybeOf(p.now.Add(retention), retention > 0)
	plan.ExpireOneByOne = expireOneByOne(p.snapshot.Groups[plan.Group])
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

// endByDeadline moves t.resumeBy and t.expiry forward to the deadlines of the topic's alerts. Those can be earlier, as when they
// go by the limits from before an extension. A deadline in the past is that of records which are deleted already.
func (t *topicSurvey) endByDeadline(now model.Instant) {
	if t.Asked.Expiry.Or(0) >= now {
		t.expiry = earlierOrUnknown(t.expiry, t.Asked.Expiry)
	}
	if t.Asked.ResumeBy.Or(0) >= now {
		t.resumeBy = earlierOrUnknown(t.resumeBy, t.Asked.ResumeBy)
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
		at = max(at, now.Add(Horizon))
	}
	return model.MaybeOf(at, known)
}

// addGaps adds each reason why the plan is partial.
func (p *Planner) addGaps(plan *Plan, s *survey) {
	if p.in.Part.LeadersOf.IsKnown() {
		plan.AddGap(OtherSidecars)
	}
	if p.snapshot.Groups[plan.Group].HasExcludedTopics {
		plan.AddGap(TopicsExcluded)
	}
	if p.report.MayLackOffsetsOf(plan.Group, p.snapshot) {
		plan.AddGap(ReadFailed)
	}
	isSettled := map[string]bool{}
	for _, t := range s.topics {
		if lacksPairs := t.From == t.To && t.Topic != ""; t.isUnreadable || lacksPairs {
			plan.AddGap(ReadFailed, t.Topic)
		}
		if t.isBeyondEnd {
			plan.AddGap(BeyondLogEnd, t.Topic)
		}
		if t.mayBeAssigned || t.mayNeverCommit && !p.UsesEarliest(plan.Group, t.Topic) {
			plan.AddGap(NoCommitOnTopic, t.Topic)
		}
		isSettled[t.Topic] = t.hasOffset || !t.isCovered && t.From < t.To
	}
	for _, topic := range p.report.WithoutOffsets.Former[plan.Group] {
		_, exists := p.snapshot.Topics[topic]
		needsNone := p.UsesEarliest(plan.Group, topic) || p.in.Readers.Of(p.snapshot, plan.Group, topic).Exempt()
		if exists && !isSettled[topic] && !needsNone && plan.Kind != model.KindShare {
			plan.AddGap(NoOffsets, topic)
		}
	}
	if knowsNoTopic := len(isSettled) == 0; knowsNoTopic && len(plan.Gaps) == 0 {
		plan.AddGap(NoOffsets)
	}
}

// backfillOf returns the deleted offsets that the group of a plan has not read.
func (p *Planner) backfillOf(plan *Plan) (ranges []Backfill) {
	for i := range p.report.Losses {
		loss := &p.report.Losses[i]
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
