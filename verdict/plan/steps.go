package plan

// This file has what a message takes from the plan of its group.

// StepKinds says which kinds of step a [Plan] has, apart from the raise for the topic of a message.
type StepKinds struct {
	// OtherRaises is set if the plan raises another topic.
	OtherRaises bool
	// Commits is set if the plan has offsets: some must move, can be rewound or are due to expire.
	Commits bool
	// Moves is set if an offset that the group must read from has to move before the consumers start. A rewind does not count.
	// The reason of an alert goes by it.
	Moves bool
	// Waits is set if any offset has to move first, and the words of a message go by it. OnlyForLeft is set with it if all those
	// offsets are on topics that the group seems to have left.
	Waits, OnlyForLeft bool
	// OnlyBelowLogStart is set if all those offsets are below the log start. A consumer that runs moves past them by itself.
	OnlyBelowLogStart bool
	// Rewinds is set if a commit can lead the group back to records that it may have skipped.
	Rewinds bool
	// IsMoving is set if the group's offsets advance, and no consumer seems to have stopped.
	IsMoving bool
	// OnSidecars is set if each sidecar has only its own part of the plan.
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
		k.addWait(false)
	}
}

func (k *StepKinds) addWait(isOnLeftTopic bool) {
	k.OnlyForLeft = isOnLeftTopic && (k.OnlyForLeft || !k.Waits)
	k.Commits, k.Waits = true, true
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
	if s.commits && !s.kinds.OnlyForLeft {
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
	// IsInDemand is set if the outline has asked for a raise, and HasStep if the plan raises the topic or moves an offset there.
	IsInDemand, HasStep bool
}

// Outline returns the outline of a group's plan, and adds the raises that it needs to wanted. readers are as for [Planner.Plan].
func (p *Planner) Outline(group string, readers []Reader, wanted Demands) Outline {
	s := &p.lastSurvey
	p.survey(s, group, readers)
	p.lastOutline = p.lastOutline[:0]
	for i := range s.topics {
		t := &s.topics[i]
		need := p.raiseNeeded(s, t)
		if t.seemsLeft { // Only the whole plan has this raise, which gets the disk space that all others leave.
			s.kinds.OtherRaises = s.kinds.OtherRaises || need > LeftToProtect
			p.lastOutline = append(p.lastOutline, TopicOutline{HasStep: need != NoRaise})
			continue
		}
		wanted.add(t, need)
		p.lastOutline = append(p.lastOutline, TopicOutline{need > LeftToProtect, need != NoRaise || t.moves})
	}
	return Outline{s.kinds, s.unexpected, p.lastOutline}
}
