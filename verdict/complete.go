package verdict

// A message depends on the plan of its whole group, and a raise on the raises of all other topics that share its disks. So
// this last step of a poll adds both, once every alert is known.

import (
	"slices"

	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/plan"
)

// completePlans gives each topic that a group with an alert needs raised its one raise, and completes the new decisions of those
// groups. previous has the raises of the last report. It returns those of this one.
func (e *evaluation) completePlans(previous map[string]*plan.Raise) map[string]*plan.Raise {
	type plannedGroup struct {
		verdicts   []Verdict
		kinds      plan.StepKinds
		unexpected bool
	}
	var groups []plannedGroup
	var readers []plan.Reader
	demands := plan.Demands{}
	for rest := e.verdicts; len(rest) > 0; {
		verdicts := verdictsOf(rest, rest[0].Group)
		rest = rest[len(verdicts):]
		hasAlert := slices.ContainsFunc(verdicts, hasAlertWithPlan)
		if !hasAlert && !slices.ContainsFunc(verdicts, advisesCommit) {
			continue
		}
		readers = appendReaders(readers[:0], verdicts, e.snapshot)
		outline := e.planner.Outline(verdicts[0].Group, readers, demands)
		for i, t := range outline.Topics {
			verdicts[i].needsRaise = t.IsInDemand
			verdicts[i].inPlan = hasAlert && t.HasStep
		}
		groups = append(groups, plannedGroup{verdicts, outline.Kinds, outline.Unexpected})
	}
	raises := e.planner.Raises(demands, nil, previous)
	for _, g := range groups {
		e.completeGroup(g.verdicts, g.kinds, g.unexpected, raises)
	}
	return raises
}

// hasAlertWithPlan reports whether a verdict has an alert against which a raise or an offset can help.
func hasAlertWithPlan(v Verdict) bool {
	return slices.ContainsFunc(v.Alerts, Alert.hasPlan)
}

func (a Alert) hasPlan() bool {
	if a.Name == NotConsumed {
		return a.isAboutUncommitted() || a.Status == forecast.StatusLeft.String()
	}
	return a.state.Risk != Unknown && a.state.Risk != Failover
}

// advisesCommit reports whether the decision of a verdict, which need not have an alert, is to move an offset.
func advisesCommit(v Verdict) bool {
	return v.Decision != nil && (v.Decision.Plan.Offsets == ResetOffsets || v.Decision.Plan.Offsets == Rewind)
}

// completeGroup completes the new decisions of one group. kinds and unexpected are as in its outline.
func (e *evaluation) completeGroup(verdicts []Verdict, kinds plan.StepKinds, unexpected bool, raises map[string]*plan.Raise) {
	raised := 0
	for i := range verdicts {
		if v := &verdicts[i]; v.needsRaise && raises[v.Topic] != nil {
			v.raise = raises[v.Topic]
			raised++
		}
	}
	complete := func(v *Verdict, d *Decision) {
		if d == nil || !d.Plan.isDraft {
			return // A kept alert repeats its last message.
		}
		steps := &d.Plan
		steps.isDraft, steps.InGroup = false, kinds
		others := raised
		if steps.advises > plan.LeftToProtect && v.raise != nil {
			steps.Raise = v.raise
			others--
		}
		steps.InGroup.OtherRaises = kinds.OtherRaises || others > 0
		if d.Alert == NotConsumed && unexpected {
			steps.InGroup.Add(plan.NoCommitYet, e.planner.UsesEarliest(v.Group, v.Topic))
		}
		if mayLeadToPlan := d.Alert != NotConsumed || steps.InGroup.Any(); mayLeadToPlan {
			steps.Group, steps.InGroup.OnSidecars = v.Group, e.in.Part.LeadersOf.IsKnown()
		}
	}
	for i := range verdicts {
		v := &verdicts[i]
		complete(v, v.Decision)
		for _, a := range v.Alerts {
			complete(v, a.Decision)
		}
		shown := slices.IndexFunc(v.Alerts, func(a Alert) bool { return a.Decision == v.Decision })
		if v.Alerts = e.shared.copyOf(v.Alerts); shown >= 0 {
			v.Decision = v.Alerts[shown].Decision
		}
	}
}
