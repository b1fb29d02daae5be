package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
)

// Plan has the steps that a message advises: the raise of its own topic, and what the offsets need. It never holds an offset. The
// [GroupPlan] has those, and the raises of the group's other topics.
type Plan struct {
	// Raise is nil if no higher retention is needed, or if protect sees to that.
	Raise *plan.Raise
	// ProtectRaises is set if protect has yet to raise the retention, and will do so in time.
	ProtectRaises bool

	Offsets OffsetsStep
	// InGroup has the kinds of step in the group's plan that the message lacks.
	InGroup plan.StepKinds
	// Group is the name of the group. It is set only if the message may lead to the group's plan.
	Group string
	// Standing is set for DeleteOffsets.
	Standing *Standing

	// HeldTopic is the topic whose extension lasts until the group has been rewound, or the operator releases it.
	HeldTopic string
	// MayBeStopped is set if an operator's reset may have moved a stopped group past its lost records.
	MayBeStopped bool
	// MayRunWeekly is set for a warning about a job whose offsets may nearly expire between its runs. A page leaves that out,
	// because its cure is work for the daytime.
	MayRunWeekly bool
	Retirement   Retirement
	// ForVisitor is set if the group is a visitor, for which the first question is whether it must read at all.
	ForVisitor bool

	// advises says whether the alert asks for a raise. isDraft is set until completePlans has added that raise, InGroup and Group.
	advises plan.RaiseNeed
	isDraft bool
}

// OffsetsStep is what an operator should do with a group's committed offsets.
type OffsetsStep uint8

// These are the values of an OffsetsStep.
const (
	KeepOffsets     OffsetsStep = iota
	ResetOffsets                // A consumer that starts would apply auto.offset.reset.
	Rewind                      // The group may have skipped records that are still in the log.
	RestoreOffsets              // The offsets have expired, and the exporter does not know what they were.
	RunBeforeExpiry             // The offsets will expire unless the group runs.
	DeleteOffsets               // The group seems to be retired, or to have left the topic.
)

// Retirement says how an operator can end the alerts of a group that is no longer in use.
type Retirement uint8

// These are the values of a Retirement.
const (
	NotRetired       Retirement = iota // The group is in use, or the operator has said that it must read.
	RetireByOverride                   // Deleting the group would not end the alert.
	RetireFromTopic                    // The group goes on without the topic. The operator can delete its offsets there, or set required: false.
	RetireByEither                     // The operator can delete the group, or set required: false.
)

// alertPlanner chooses the steps for one alert.
type alertPlanner struct {
	*situation
	risks *risks
	lead  *condition // lead is the condition that the alert's message is about.
	alert state
}

// planFor returns the steps for an alert with the state a, whose message is about lead.
func planFor(r *risks, lead *condition, a state) Plan {
	p := alertPlanner{r.situation, r, lead, a}
	steps := Plan{Retirement: p.retirement(), ForVisitor: p.pager.holdsForVisitor()}
	switch {
	case lead.risk == Unknown && lead.pair != nil && lead.pair.Position.BeforeOvershoot.IsKnown():
		steps.Group, steps.InGroup.OnSidecars = r.Group, r.in.Part.LeadersOf.IsKnown()
	case lead.risk == Unknown, lead.risk == Failover: // Neither a raise nor a reset helps against these.
	case lead.id.name == NotConsumed:
		p.planForUnconsumed(&steps)
	case lead.risk == Late: // A raise does not help, but the group may need a reset before it starts.
		p.planOffsets(&steps)
		steps.isDraft = true
	default:
		steps.isDraft = true
		p.planRaise(&steps)
		p.planOffsets(&steps)
		steps.MayBeStopped = lead.risk == Lost && lead.pair.Standing.GroupState == model.EmptyState && !lead.pair.KeepsUp()
	}
	return steps
}

// planRaise notes whether a higher retention helps. It asks for none while protect covers the group, because protect stops managing
// a topic whose retention someone has changed by hand.
func (p *alertPlanner) planRaise(steps *Plan) {
	c := p.lead
	switch {
	case p.raiseHelps():
		steps.advises = plan.NeedsRaise
	case len(p.in.Changes.Lowered[p.Topic]) > 0 && c.risk != OffsetsExpire && c.risk != Tombstones:
		steps.advises = plan.UndoLowering
	default:
		return
	}
	if p.isCovered() {
		steps.advises, steps.ProtectRaises = plan.LeftToProtect, !p.extended
	}
}

// raiseHelps reports whether a higher retention would buy the group time that it needs.
func (p *alertPlanner) raiseHelps() bool {
	c := p.lead
	lagIsLarge := c.risk == RetentionUsed && c.pair.State != model.Known(forecast.Lost)
	// The alert for a past loss outlasts a raise, and is then about a deletion that is too far off to warn.
	deletionAlerts := c.risk == Retention && c.id.name != RecordsLost && (p.alert.Severity == "" || p.thresholds.supportsAlert(c))
	switch {
	case lagIsLarge && c.deadline == never():
		return p.alert.Rates.CatchUp == 0
	case (lagIsLarge || deletionAlerts) && !p.risks.expiresFirst(c):
		return true
	}
	return slices.ContainsFunc(p.risks.conditions, func(other condition) bool { return p.risks.deletionIsNear(&other) })
}

// isCovered reports whether protect takes care of the group's records. If protect has raised the retention for the
// group, the end of that protection must be too far off to page. Otherwise protect must be going to raise it in time.
func (p *alertPlanner) isCovered() bool {
	until, isExtended := p.protection.Until.Get()
	switch {
	case !isExtended:
		return p.cover.Raises
	case !p.cover.Raises && min(until, p.nextLossBelowLogStart()) <= p.now.Add(plan.Horizon):
		return false // protect is at its cap, or is failing.
	}
	return p.thresholds.severityOfDeadline(p.protection.Until, p.lead.pair) != alertconfig.Critical
}

// nextLossBelowLogStart returns when retention next deletes records of a partition on which the group is below the log start. The
// end of a protection leaves those partitions out.
func (p *alertPlanner) nextLossBelowLogStart() model.Instant {
	next := model.Forever
	for _, c := range p.risks.conditions {
		if c.risk == Losing {
			next = min(next, c.deadline.Or(p.now))
		}
	}
	return next
}

// planOffsets adds the step that keeps the group from skipping records when it starts, or that undoes a skip.
func (p *alertPlanner) planOffsets(steps *Plan) {
	c := p.lead
	// A page may have stayed for an offset that looks harmless by itself.
	mustMove := func(f *forecast.Pair) bool { return !f.Status.Retired() && p.planner.MustMove(f, true) }
	switch {
	case c.risk == Skipped:
		steps.Offsets = Rewind
		// protect keeps a raised retention while a required group can still read skipped records.
		if p.extended && p.required && slices.ContainsFunc(p.losses, p.readers.WarnsOfSkip) {
			steps.HeldTopic = p.Topic
		}
	case p.startWouldSkip(p.Group), c.risk == Losing && slices.ContainsFunc(p.pairs, mustMove):
		steps.Offsets = ResetOffsets
	case c.risk == OffsetsExpired && !p.cover.RestoresOffsets:
		steps.Offsets = RestoreOffsets
	case c.risk == OffsetsExpire && !p.cover.RestoresOffsets:
		steps.Offsets = RunBeforeExpiry
		mayPage := p.pager.decide(*c, toRaise).why == PageFollows || p.alert.Cause == Batch
		steps.MayRunWeekly = p.alert.Severity == alertconfig.Warning && mayPage && !p.snapshot.Groups[p.Group].HasMembers()
	}
}

// planForUnconsumed adds the step for a NotConsumed alert, which is about records that the group is not expected to read.
func (p *alertPlanner) planForUnconsumed(steps *Plan) {
	switch f := p.lead.pair; {
	case f.Status.Retired():
		steps.Offsets, steps.Standing = DeleteOffsets, new(StandingOf(f))
	case f.Status == forecast.StatusNeverCommitted:
		steps.Offsets, steps.isDraft = ResetOffsets, true
	}
}

// retirement returns how to end the alerts of a group without members on the topic, in case it is no longer in use; a crash
// looks the same. A group is in use if it keeps joining and leaving, commits without joining, or has run and skipped records.
func (p *alertPlanner) retirement() Retirement {
	f := p.lead.pair
	if p.required || f == nil || f.Standing.GroupKind == model.KindExternal {
		return NotRetired
	}
	switch isExpectedBack := p.alert.Cause == Left && f.Status.Expected(); {
	case isExpectedBack && f.Position.IsCommitted():
		return RetireFromTopic
	case isExpectedBack:
		return RetireByOverride
	case f.Standing.GroupState != model.EmptyState:
		return NotRetired
	}
	stillCommits := f.Status == forecast.StatusActive && !f.Position.HasExpired() && !p.hasLostAllMembers(f)
	switch {
	case p.lead.risk == Skipped, stillCommits || p.commitsElsewhere(f) || p.departures.areRecurring(p.now):
		return NotRetired
	case f.Position.DeletionLooksLikeExpiry || f.Position.HasExpired():
		return RetireByOverride
	}
	return RetireByEither
}

// startWouldSkip reports whether a consumer of the group would apply auto.offset.reset on a partition that it must read. It looks
// at all topics, because a group starts on all of them at once. The verdicts of a group follow each other, so it remembers only
// the answer for the last group.
func (e *evaluation) startWouldSkip(group string) bool {
	if e.lastStart.group != model.Known(group) {
		mustMoveOn := func(v Verdict) bool { return e.planner.MustMoveOn(e.pairsOf(&v), v.Requirement) }
		wouldSkip := slices.ContainsFunc(verdictsOf(e.verdicts, group), mustMoveOn) || e.planner.MustMoveRemembered(group)
		e.lastStart = groupStart{model.Known(group), wouldSkip}
	}
	return e.lastStart.wouldSkip
}

// groupStart is an answer of startWouldSkip.
type groupStart struct {
	group     model.Maybe[string]
	wouldSkip bool
}
