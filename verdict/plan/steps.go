package plan

// This file has what a message takes from the plan of its group.

// StepKinds says which kinds of step a [Plan] has, apart from the raise for the topic of a message.
type StepKinds struct {
	// OtherRaises is set if the plan raises another topic.
	OtherRaises bool
	// Commits is set if the plan has offsets: some must move, can be rewound or are due to expire.
	Commits bool
	// Moves is set if an offset must move before the consumers start. A rewind does not count.
	Moves bool
	// OnlyBelowLogStart is set if all those offsets are below the log start. A consumer that runs moves past them by itself.
	OnlyBelowLogStart bool
	// Rewinds is set if a commit can lead the group back to records that it may have skipped.
	Rewinds bool
	// OnSidecars is set beside any other kind if each sidecar has only its own part of the plan.
	OnSidecars bool
}

// Any reports whether the plan has a raise or an offset that the message lacks.
func (k StepKinds) Any() bool { return k.OtherRaises || k.Commits }

// Add notes the kind of step that an offset needs, apart from a rewind. A group that uses earliest need not wait for it.
func (k *StepKinds) Add(reason OffsetReason, usesEarliest bool) {
	k.Commits = k.Commits || reason.Moves() || reason == DueToExpire
	isHarmless := usesEarliest && reason.isHarmlessWithEarliest()
	if reason.Moves() && !isHarmless {
		k.OnlyBelowLogStart = reason == BelowLogStart && (k.OnlyBelowLogStart || !k.Moves)
		k.Moves = true
	}
}

// RaiseNeed says whether a group needs a higher retention on a topic. A higher value asks for more.
type RaiseNeed uint8

// These are the values of a RaiseNeed.
const (
	NoRaise       RaiseNeed = iota
	LeftToProtect           // It does, and protect sees to that.
	UndoLowering            // No deletion is near, but a limit was lowered, and should get its earlier value if that fits.
	NeedsRaise
)

// raiseNeeded returns whether the plan of the group in s raises the topic of t.
func (p *Planner) raiseNeeded(s *survey, t *topicSurvey) RaiseNeed {
	if !t.isCovered {
		return NoRaise
	}
	loss := t.nextLoss
	if s.commits {
		loss = min(loss, t.lossIfStopped)
	}
	switch {
	case loss > p.now.Add(Horizon):
		return t.Asked.Raise
	case p.in.Cover(t.Group, t.Topic).Raises:
		return max(t.Asked.Raise, LeftToProtect)
	}
	return NeedsRaise
}

// Outline says which steps the plan of a group has, without its offsets.
type Outline struct {
	// Kinds leaves out the partitions that the group is not expected to read, and Unexpected is set if the plan has any.
	Kinds      StepKinds
	Unexpected bool
	// Topics has an entry for each of the group's readers. It is valid until the next outline.
	Topics []TopicOutline
}

// TopicOutline says which steps a plan has on one topic.
type TopicOutline struct {
	Need RaiseNeed
	// Moves is set if an offset must move or can be rewound.
	Moves bool
}

// Outline returns the outline of a group's plan, and adds the raises that it needs to wanted. readers are as for [Planner.Plan].
func (p *Planner) Outline(group string, readers []Reader, wanted Demands) Outline {
	s := &p.lastSurvey
	p.survey(s, group, readers)
	p.lastOutline = p.lastOutline[:0]
	for i := range s.topics {
		t := &s.topics[i]
		need := p.raiseNeeded(s, t)
		wanted.add(t, need)
		p.lastOutline = append(p.lastOutline, TopicOutline{need, t.moves})
	}
	return Outline{s.kinds, s.unexpected, p.lastOutline}
}
