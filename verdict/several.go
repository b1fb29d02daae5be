package verdict

// This file makes the decision of an alert about a whole group from the alerts of its topics.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/losses"
)

// Several is what a [Decision] adds if it is about a whole group. Its Threat.Lost and Threat.Jump then have the totals since the
// incident began, and its Plan has no step for a single topic. All else in it is about the topic Urgent.
type Several struct {
	// Topics are those that the alert is about, sorted by name. Urgent need not be one of them.
	Topics []string
	// Urgent is the topic with the earliest deadline, and AtRisk counts the topics on which a loss is still to come.
	Urgent string
	AtRisk int
	// IsRestored is set if the alert of Urgent is from the state file, which has no figures.
	IsRestored bool
	// CausesDiffer is set if another topic is at risk for another cause.
	CausesDiffer bool
	// Skipped counts the offsets that the group may have skipped, and has not read again. SkippedIsBound is as Jump.IsBound.
	Skipped        int64
	SkippedIsBound bool
	// Expired counts the topics whose offsets have expired, and Threat.Expiry.Unread is the total for those. UnreadIsPartial is set
	// if one of them has no figure.
	Expired         int
	UnreadIsPartial bool
	// PartlyEstimated is set if some of the deleted offsets were counted, and others estimated.
	PartlyEstimated bool
	// HoldsExtension is set if protect keeps some topic raised until the group is rewound.
	HoldsExtension bool
	// Undone counts the topics whose raise was undone and is needed again. UndoneAt is when the last one was.
	Undone   int
	UndoneAt model.Instant
	// OnSidecar is set if other sidecars watch some of the partitions.
	OnSidecar bool
}

// incidentTotals sums up what a group has lost on the topics of one owner since its incident began.
type incidentTotals struct {
	lost   lossSum
	topics []string // topics are those with deleted offsets.
	// hasExact and hasEstimate say how the deleted offsets were counted.
	hasExact, hasEstimate bool
	skipped, readable     int64
	skippedIsBound        bool
	deletedBeforeJump     int64
}

// lossesFrom returns the time from which a loss belongs to some alert of an incident.
func (f *incidentFolder) lossesFrom(members topicAlerts) model.Instant {
	from := f.now
	for _, m := range members {
		from = min(from, m.state.Since.Add(-model.MillisOf(threshold.RecentLoss)))
		if m.Name != RecordsLost && m.state.Risk != Skipped {
			continue
		}
		for _, loss := range f.currentLosses[m.verdict.Group].OnTopic(m.verdict.Topic) {
			if loss.AtGap || loss.Skip().IsRisk() {
				from = min(from, loss.Updated)
			}
		}
	}
	return from
}

// totalsOf counts from the list of losses, which also has the topics whose alerts have ended.
func (f *incidentFolder) totalsOf(in *Incident) (t incidentTotals) {
	for _, loss := range f.countedLosses()[in.Group] {
		if loss.Updated < in.LossesFrom || f.readers.Settings.For(in.Group, loss.Topic).Owner != in.Owner {
			continue
		}
		if f.readers.Of(f.snapshot, in.Group, loss.Topic).Exempt() {
			continue
		}
		t.lost.add(loss)
		t.lost.CanGrow = t.lost.CanGrow || loss.AtGap
		if loss.Lost > 0 {
			t.topics = append(t.topics, loss.Topic)
			t.hasExact, t.hasEstimate = t.hasExact || !isEstimate(loss), t.hasEstimate || isEstimate(loss)
		}
		if skip := loss.Skip(); skip.WasSuspected || skip.IsRisk() {
			t.skipped = model.Sum(t.skipped, losses.OffsetRange{From: loss.Skipped.From, To: loss.UnreadTo()}.Len())
			t.skippedIsBound = t.skippedIsBound || loss.AfterGap
			t.readable = model.Sum(t.readable, loss.UnreadInLog().Len())
			t.deletedBeforeJump = model.Sum(t.deletedBeforeJump, loss.Deleted.Len())
		}
	}
	return t
}

// lostRecords returns the total of the deleted offsets, or nil if there are none. covered are the alerts that it goes with.
func (t *incidentTotals) lostRecords(covered topicAlerts) *LostRecords {
	lost := t.lost.result()
	lost.IsEstimate = !t.hasExact
	reports := covered.where(func(m topicAlert) bool { return m.Decision.Threat.Lost != nil })
	if len(reports) == 0 && lost.Offsets == 0 && lost.Backfill == 0 {
		return nil
	}
	lost.Recreated, lost.WereNotDue = false, len(reports) > 0 && len(reports) >= len(slices.Compact(slices.Clone(t.topics)))
	for _, m := range reports {
		lost.CanGrow = lost.CanGrow || m.Decision.Threat.Lost.CanGrow
		lost.WereNotDue = lost.WereNotDue && m.Decision.Threat.Lost.WereNotDue
	}
	return lost
}

// covers reports whether the message of a group's alert speaks for the alert of a topic. A loss and a predicted loss speak for
// each other, so that both have the earliest deadline. A skip is left to the alert that has its rewind.
func (a *Alert) covers(m topicAlert) bool {
	switch {
	case a.id() == m.id():
		return true
	case !a.id().mergesIntoLoss() || !m.id().mergesIntoLoss():
		return false
	}
	return a.Reason == skippedReason || m.state.Risk != Skipped
}

// describeGroup sets the deadline and the decision of an alert about a whole group. before is its last decision, or nil.
func (f *incidentFolder) describeGroup(a *Alert, members topicAlerts, totals *incidentTotals, before *Decision) {
	covered := members.where(a.covers)
	if len(covered) == 0 {
		covered = members.where(func(m topicAlert) bool { return m.Name == RecordsLost }) // Each of these is about a skip.
	}
	own := covered.where(func(m topicAlert) bool { return m.id() == a.id() })
	atRisk := covered.where(func(m topicAlert) bool { return m.Deadline != never() })
	urgent := f.mostUrgent(covered, before)
	lead := urgent
	if skips := own.where(func(m topicAlert) bool { return m.state.Risk == Skipped }); a.Reason == skippedReason && len(skips) > 0 {
		lead = f.mostUrgent(skips, before)
	}

	several := &Several{
		Topics: own.topics(), Urgent: urgent.verdict.Topic, AtRisk: len(atRisk.topics()), Skipped: totals.skipped, SkippedIsBound: totals.skippedIsBound,
		PartlyEstimated: totals.hasExact && totals.hasEstimate, OnSidecar: f.onSidecar,
	}
	switch a.id() {
	case alertID{name: RecordsLost}:
		several.Topics = sortedSet(several.Topics, totals.topics)
	case alertID{name: LossPredicted}:
		several.Topics = sortedSet(several.Topics, atRisk.topics(), []string{several.Urgent})
	}

	a.Deadline = slices.MinFunc(covered, byDeadline).Deadline
	d := *lead.Decision
	several.IsRestored, d.Saved = d.Saved != nil, nil
	d.Alert, d.Several, d.Address, d.Part = a.Name, several, f.address, model.Part{}
	d.HasDeadline = a.Deadline.Or(model.Forever) != model.Forever
	d.Severity, d.IsDue = a.Severity, isDue(a.Deadline, f.now)
	d.Plan = planOfGroup(lead, covered)
	d.Plan.InGroup.OnSidecars = several.OnSidecar
	d.Threat.Lost = totals.lostRecords(covered)
	if d.Threat.Jump != nil {
		d.Threat.Jump = new(*d.Threat.Jump)
		d.Threat.Jump.IsBound = totals.skippedIsBound
		d.Threat.Jump.Skipped, d.Threat.Jump.Readable, d.Threat.Jump.Deleted = totals.skipped, totals.readable, totals.deletedBeforeJump
	}
	for _, m := range covered {
		hasCause := m.state.Cause != NoCause && m.state.Risk != Lost
		several.CausesDiffer = several.CausesDiffer || hasCause && m.state.Cause != lead.state.Cause
		several.HoldsExtension = several.HoldsExtension || m.Decision.Plan.HeldTopic != ""
		d.AtMost = d.AtMost || m.Decision.AtMost
		if m.Decision.Paging == PageFollows {
			d.Paging = PageFollows
		}
		if raise := m.Decision.Plan.Raise; raise != nil && raise.UndoneAt != 0 {
			several.Undone, several.UndoneAt = several.Undone+1, max(several.UndoneAt, raise.UndoneAt)
		}
	}
	d.addExpired(covered, before)
	a.Decision = &d
}

// addExpired adds the totals of the topics whose offsets have expired to a decision about a whole group. before may be nil.
func (d *Decision) addExpired(covered topicAlerts, before *Decision) {
	expired := covered.where(func(m topicAlert) bool { return m.state.Risk == OffsetsExpired })
	var unread, stated int64
	for _, m := range expired {
		ofTopic := m.Decision.Threat.Expiry.Unread
		unread = model.Sum(unread, ofTopic)
		d.Several.UnreadIsPartial = d.Several.UnreadIsPartial || ofTopic == 0
	}
	if before != nil {
		stated = before.Threat.Expiry.Unread
	}
	d.Several.Expired, d.Threat.Expiry.Unread = len(expired.topics()), countToState(unread, stated)
}

func sortedSet(lists ...[]string) []string {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}

func byDeadline(a, b topicAlert) int { return compareDeadlines(a.Deadline, b.Deadline) }

// mostUrgent returns the alert with the earliest deadline. The topic of the last decision stays while its deadline is later by
// at most a minute, or by a twentieth of the time left, because each new message starts a new series.
func (f *incidentFolder) mostUrgent(candidates topicAlerts, before *Decision) topicAlert {
	first := slices.MinFunc(candidates, byDeadline)
	earliest := first.Deadline.Or(model.Forever)
	if before == nil || earliest == model.Forever {
		return first
	}
	const minute = 60_000
	nearlyAsEarly := max(earliest, f.now).Add(max(minute, earliest.Sub(f.now)/20))
	stays := func(m topicAlert) bool {
		return m.verdict.Topic == before.Several.Urgent && m.Deadline.Or(model.Forever) <= nearlyAsEarly
	}
	if i := slices.IndexFunc(candidates, stays); i >= 0 {
		return candidates[i]
	}
	return first
}

// planOfGroup returns the plan of the lead without the steps for its topic, which it leaves to the group's plan. Advice to
// retire the group stays only if it suits every topic.
func planOfGroup(lead topicAlert, covered topicAlerts) Plan {
	plan := lead.Decision.Plan
	plan.Raise, plan.HeldTopic = nil, ""
	kinds := &plan.InGroup
	for _, m := range covered {
		other := &m.Decision.Plan
		planIsUnknown := m.Decision.Saved != nil && m.hasPlan()
		kinds.OtherRaises = kinds.OtherRaises || other.InGroup.OtherRaises || other.Raise != nil || planIsUnknown
		kinds.Commits, kinds.Rewinds = kinds.Commits || other.InGroup.Commits, kinds.Rewinds || other.InGroup.Rewinds
		if other.InGroup.Waits && !kinds.Waits {
			kinds.Waits, kinds.OnlyForLeft = true, other.InGroup.OnlyForLeft
		}
		if saved := m.Decision.Saved; saved != nil && saved.HasProhibition() {
			kinds.Waits, kinds.OnlyForLeft = true, false
		}
		if other.InGroup.Moves && !kinds.Moves {
			kinds.Moves, kinds.OnlyBelowLogStart = true, other.InGroup.OnlyBelowLogStart
		}
		plan.ForVisitor = plan.ForVisitor && other.ForVisitor
		plan.Retirement = min(plan.Retirement, other.Retirement)
	}
	plan.ProtectRaises = plan.ProtectRaises && !kinds.OtherRaises
	plan.Group = lead.verdict.Group
	return plan
}
