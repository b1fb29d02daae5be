package raised

// This file follows for whom a limit was raised, and whether an alert called for it. A change that no alert called for may be
// meant to stay, so the command rollback undoes it only if the operator names the topic.

import (
	"maps"
	"slices"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// alerts is what a record remembers of the alerts that could lead to a raise. The JSON tags are those of the state file.
type alerts struct {
	// PolledAt is the last poll that showed the topic's config.
	PolledAt model.Instant `json:"p,omitempty"`
	// OnTopicAt is the last poll with an alert on this topic.
	OnTopicAt model.Instant `json:"t,omitempty"`
	// OfGroups has the groups that may need a raise of the topic, each with its last alert on any topic, or 0.
	OfGroups map[string]model.Instant `json:"g,omitempty"`

	// isRestored is set from a restart of the exporter until its first poll that shows the config.
	isRestored bool
	// awaitsAlert is set during a poll that has found a change from the exporter's downtime, if the alert was open before.
	awaitsAlert bool
	// isFirstRaise says whether that change was the first.
	isFirstRaise bool
}

// lastFor returns the last alert that calls for a change. A first raise may be for a plan, which covers all topics of its group.
func (a *alerts) lastFor(isFirstRaise bool) (last model.Instant) {
	if isFirstRaise {
		for _, at := range a.OfGroups {
			last = max(last, at)
		}
	}
	return max(last, a.OnTopicAt)
}

// noteChange takes a poll that shows a new raise, or a new value of a raised limit. It must come before that poll's NoteRisks.
func (r *record) noteChange(isFirstRaise bool, now model.Instant, interval model.Millis) {
	a := &r.Alerts
	pollsLate := calmAfterPolls * interval
	lastAlert, longestWait := a.lastFor(isFirstRaise), pollsLate
	if isFirstRaise {
		longestWait = max(gracePeriod, pollsLate)
		r.ChangedLater, r.For = false, nil
	}
	wasDown := a.isRestored || now.Sub(a.PolledAt) > max(pollsLate, minute)
	a.awaitsAlert, a.isFirstRaise = wasDown && !r.ChangedLater && lastAlert != 0 && lastAlert >= a.PolledAt, isFirstRaise
	r.ChangedLater = r.ChangedLater || wasDown || a.PolledAt.Sub(lastAlert) >= longestWait
	r.RaisedAt = now

	areAllKnown := (isFirstRaise || r.For != nil) && len(a.OfGroups) < maxGroups
	groups := slices.AppendSeq(r.For, maps.Keys(a.OfGroups))
	r.For = nil
	if areAllKnown && len(groups) <= maxGroups {
		r.For = sortedSet(groups)
	}
}

// notePoll drops the groups whose alerts are over. NoteRisks adds those again that still depend on a raise.
func (a *alerts) notePoll(now model.Instant) {
	a.PolledAt, a.isRestored = now, false
	maps.DeleteFunc(a.OfGroups, func(_ string, at model.Instant) bool { return now.Sub(at) > gracePeriod })
}

// NoteRisks starts to track each topic on which a group has a retention alert, or that is in the plan of a group with an alert.
// This saves the topic's present retention, in case a person raises it in response. It does the same for all topics of a group
// that depends on a raise, because its plan can raise more of them after its alerts have ended. Call it after Update, with the
// verdicts of the same poll.
func (t *Tracker) NoteRisks(p *lowering.Poll, verdicts []verdict.Verdict) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now, dependents := p.Report.At, t.dependentGroups()
	isAtRisk := func(v *verdict.Verdict) bool { return v.RetentionAlerts() || v.InPlan() }
	for i := range verdicts {
		if _, isDependent := dependents[verdicts[i].Group]; isDependent && isAtRisk(&verdicts[i]) {
			dependents[verdicts[i].Group] = now
		}
	}
	for i := range verdicts {
		v := &verdicts[i]
		lastAlert, isDependent := dependents[v.Group]
		if isAtRisk(v) {
			lastAlert = now
		} else if !isDependent {
			continue
		}
		if r := t.findOrAdd(v.Topic, p.Snapshot.Topics[v.Topic], p.Interval); r != nil {
			r.LastAtRisk = now
			r.Undoing.Needed = r.Undoing.At != 0 && (r.Undoing.Needed || isAtRisk(v))
			r.Alerts.note(v, lastAlert, now)
		}
	}
	for _, r := range t.records {
		if a := &r.Alerts; a.awaitsAlert {
			r.ChangedLater, a.awaitsAlert = a.lastFor(a.isFirstRaise) != now, false
		}
	}
}

// note takes the verdict of a group that may need a raise of the topic.
func (a *alerts) note(v *verdict.Verdict, lastAlert, now model.Instant) {
	if a.OfGroups == nil {
		a.OfGroups, a.PolledAt = map[string]model.Instant{}, now
	}
	if _, isListed := a.OfGroups[v.Group]; isListed || len(a.OfGroups) < maxGroups {
		a.OfGroups[v.Group] = lastAlert
	}
	if v.RetentionAlerts() {
		a.OnTopicAt = now
	}
}

// dependentGroups returns the groups that would be at risk without the raise of some topic, each with its last alert, or 0.
func (t *Tracker) dependentGroups() map[string]model.Instant {
	groups := map[string]model.Instant{}
	for _, r := range t.records {
		if !r.isReported() {
			continue
		}
		for _, group := range r.Behind {
			groups[group] = max(groups[group], r.Alerts.OfGroups[group])
		}
	}
	return groups
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
