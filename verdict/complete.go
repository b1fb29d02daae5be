package verdict

// A message depends on the plan of its whole group, and a raise on the raises of all other topics that share its disks. So
// this last step of a poll adds both, once every alert is known.

import "slices"

// completePlans gives each topic that a group with an alert needs raised its one raise, and completes the new decisions of those
// groups. previous has the raises of the last report. It returns those of this one.
func (e *evaluation) completePlans(previous map[string]*Raise) map[string]*Raise {
	type plannedGroup struct {
		verdicts   []Verdict
		kinds      StepKinds
		unexpected bool
	}
	var groups []plannedGroup
	var s survey
	demands := demands{}
	for rest := e.verdicts; len(rest) > 0; {
		verdicts := verdictsOf(rest, rest[0].Group)
		rest = rest[len(verdicts):]
		hasAlert := slices.ContainsFunc(verdicts, hasAlertWithPlan)
		if !hasAlert && !slices.ContainsFunc(verdicts, advisesCommit) {
			continue
		}
		e.survey(&s, verdicts[0].Group)
		for i := range s.topics {
			t := &s.topics[i]
			need := e.raiseNeeded(&s, t)
			demands.add(t, need)
			t.verdict.needsRaise = need > leftToProtect
			t.verdict.inPlan = hasAlert && (need != noRaise || t.moves)
		}
		groups = append(groups, plannedGroup{verdicts, s.kinds, s.unexpected})
	}
	raises := e.raisesFor(demands, nil, previous)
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
		return a.isAboutUncommitted()
	}
	return a.state.Risk != Unknown && a.state.Risk != Failover
}

// advisesCommit reports whether the decision of a verdict, which need not have an alert, is to move an offset.
func advisesCommit(v Verdict) bool {
	return v.Decision != nil && (v.Decision.Plan.Offsets == ResetOffsets || v.Decision.Plan.Offsets == Rewind)
}

// completeGroup completes the new decisions of one group. kinds and unexpected are as in its survey.
func (e *evaluation) completeGroup(verdicts []Verdict, kinds StepKinds, unexpected bool, raises map[string]*Raise) {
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
		plan := &d.Plan
		plan.isDraft, plan.InGroup = false, kinds
		others := raised
		if plan.advises > leftToProtect && v.raise != nil {
			plan.Raise = v.raise
			others--
		}
		plan.InGroup.OtherRaises = others > 0
		if d.Alert == NotConsumed && unexpected {
			plan.InGroup.add(NoCommitYet, e.usesEarliest(v.Group, v.Topic))
		}
		leavesRaiseToPlan := plan.ForVisitor && plan.Raise != nil
		if plan.InGroup.Any() || leavesRaiseToPlan || plan.Offsets == SaveOffsets || plan.Offsets == Rewind {
			plan.Group, plan.InGroup.OnSidecars = v.Group, e.part.LeadersOf.IsKnown()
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

// raiseNeed says whether a group needs a higher retention on a topic. A higher value asks for more.
type raiseNeed uint8

const (
	noRaise       raiseNeed = iota
	leftToProtect           // It does, and protect sees to that.
	undoLowering            // No deletion is near, but a limit was lowered, and should get its earlier value if that fits.
	needsRaise
)

// raiseNeeded returns whether the plan of the group in s raises the topic of t.
func (e *evaluation) raiseNeeded(s *survey, t *topicSurvey) (need raiseNeed) {
	if !t.isCovered {
		return noRaise
	}
	v := t.verdict
	for i := range v.Alerts {
		need = max(need, e.advisedBy(v.Alerts[i].Decision, v.Topic))
	}
	loss := t.nextLoss
	if s.commits {
		loss = min(loss, t.lossIfStopped)
	}
	switch {
	case loss > e.now.Add(planHorizon):
		return need
	case e.coverOf(v.Group, v.Topic).Raises:
		return max(need, leftToProtect)
	}
	return needsRaise
}

// advisedBy returns what an alert's decision says about the retention of its topic. The raise of a kept or restored alert no longer
// counts once someone has made it.
func (e *evaluation) advisedBy(d *Decision, topic string) raiseNeed {
	suggested := d.SuggestedLimits()
	switch {
	case suggested.IsZero():
		return d.Plan.advises
	case !suggested.AreAbove(e.snapshot.Topics[topic]):
		return noRaise
	case d.Saved != nil:
		return needsRaise
	}
	return d.Plan.advises
}
