package verdict

// This file passes the alerts of a group to package plan, and adds their causes to the result.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/plan"
)

// GroupPlan is the plan of a group, with what its alerts add to it.
type GroupPlan struct {
	plan.Plan
	// WarnsOfExpiry is set if an alert warns that the offsets will expire unless the group runs.
	WarnsOfExpiry bool
	// Causes has each cause of the group's alerts once, the most urgent first.
	Causes []PlannedCause
}

// PlannedCause is a cause that the operator must remove.
type PlannedCause struct {
	Cause Cause
	// Topics are those whose alerts have this cause, sorted.
	Topics []string
	// Decision is that of the most urgent of those alerts. It is nil in a plan that was read from JSON.
	Decision *Decision
}

// Planner computes the plans of groups from the verdicts of one report. It is not safe for concurrent use.
type Planner struct {
	plans    *plan.Planner
	snapshot *model.Snapshot
	verdicts []Verdict
}

// NewPlanner returns a planner for the verdicts that [Judge.Evaluate] has made from an input, which must have a report.
func NewPlanner(in Input, verdicts []Verdict) Planner {
	return Planner{in.newPlanner(), in.snapshot(), verdicts}
}

func (in *Input) newPlanner() *plan.Planner {
	return plan.NewPlanner(plan.Input{
		Snapshot: in.snapshot(), Report: in.Report, Readers: in.requirements(), Part: in.Part, MaxAge: in.MaxAge,
		Cover: in.coverOf, Headroom: in.headroom, Changes: in.Changes, Traffic: in.Traffic, ForecastRemembered: in.ForecastRemembered,
	})
}

// headroom returns how many times the usual raise it takes to end the warning of a group that is set to warn at a
// lower share of the retention than the default.
func (in *Input) headroom(f *forecast.Pair) float64 {
	lowest := in.Settings.LowestUsed()
	if mayWarnEarlier := lowest < threshold.WarnUsed && f.Backlog.Used.Or(0) > usedMargin*lowest; !mayWarnEarlier {
		return 1
	}
	return max(1, threshold.WarnUsed/in.Settings.For(f.Key.Group, f.Key.Topic).Used)
}

// WithAllSkips is [plan.Planner.WithAllSkips].
func (p Planner) WithAllSkips() Planner {
	p.plans = p.plans.WithAllSkips()
	return p
}

// Plan returns the plan of a group, or an error if the exporter does not watch it.
func (p Planner) Plan(group string) (GroupPlan, error) {
	given := map[string]*plan.Raise{}
	for i := range p.verdicts {
		if v := &p.verdicts[i]; v.raise != nil || v.needsRaise && v.Group == group && given[v.Topic] == nil {
			given[v.Topic] = v.raise
		}
	}
	steps, err := p.plans.Plan(group, p.readersOf(group), given)
	whole := GroupPlan{Plan: steps}
	whole.addAlerts(verdictsOf(p.verdicts, group))
	return whole, err
}

// TopicsOf is [plan.Planner.TopicsOf].
func (p Planner) TopicsOf(group string) ([]string, error) {
	return p.plans.TopicsOf(group, p.readersOf(group))
}

// Offsets is [plan.Planner.Offsets].
func (p Planner) Offsets(group string) GroupPlan {
	return GroupPlan{Plan: p.plans.Offsets(group, p.readersOf(group))}
}

func (p Planner) readersOf(group string) []plan.Reader {
	return appendReaders(nil, verdictsOf(p.verdicts, group), p.snapshot)
}

// appendReaders appends the reader of each verdict, with what its alerts ask of the plan.
func appendReaders(readers []plan.Reader, verdicts []Verdict, s *model.Snapshot) []plan.Reader {
	for i := range verdicts {
		v := &verdicts[i]
		asked := plan.Asked{ResumeBy: v.Deadline}
		if v.Risk == OffsetsExpire {
			asked = plan.Asked{Expiry: v.Deadline}
		}
		for j := range v.Alerts {
			a := &v.Alerts[j]
			asked.Raise = max(asked.Raise, a.Decision.raiseAskedOf(s.Topics[v.Topic]))
			asked.IsLosing = asked.IsLosing || a.state.Risk == Losing
			if a.isAboutUncommitted() {
				asked.Uncommitted = append(asked.Uncommitted, a.state.Partitions...)
			}
		}
		readers = append(readers, plan.Reader{ReaderKey: v.Key(), From: v.From, To: v.To, Requirement: v.Requirement, Asked: asked})
	}
	return readers
}

// raiseAskedOf returns what an alert's decision says about the retention of its topic. The raise of a kept or restored alert no longer
// counts once someone has made it.
func (d *Decision) raiseAskedOf(topic model.Topic) plan.RaiseNeed {
	suggested := d.SuggestedLimits()
	switch {
	case suggested.IsZero():
		return d.Plan.advises
	case !suggested.AreAbove(topic):
		return plan.NoRaise
	case d.Saved != nil:
		return plan.NeedsRaise
	}
	return d.Plan.advises
}

// addAlerts adds the causes of the group's alerts, and whether its offsets should be saved.
func (p *GroupPlan) addAlerts(verdicts []Verdict) {
	type topicAlert struct {
		Alert
		topic string
	}
	var all []topicAlert
	for i := range verdicts {
		v := &verdicts[i]
		for _, a := range v.Alerts {
			p.WarnsOfExpiry = p.WarnsOfExpiry || a.Decision.Plan.Offsets == RunBeforeExpiry
			needsCure := a.state.Cause != NoCause || a.Decision.Evidence.SparkFails
			if needsCure && !slices.Contains(p.LeftOut, v.Topic) {
				all = append(all, topicAlert{a, v.Topic})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b topicAlert) int { return compareAlerts(a.Alert, b.Alert) })
	for _, a := range all {
		i := slices.IndexFunc(p.Causes, func(c PlannedCause) bool { return c.Cause == a.state.Cause })
		if i < 0 {
			i, p.Causes = len(p.Causes), append(p.Causes, PlannedCause{Cause: a.state.Cause, Decision: a.Decision})
		}
		p.Causes[i].Topics = append(p.Causes[i].Topics, a.topic)
	}
	for i := range p.Causes {
		slices.Sort(p.Causes[i].Topics)
		p.Causes[i].Topics = slices.Compact(p.Causes[i].Topics)
	}
}
