package plan

// This file gives the one answer to whether a group's consumers can be started. The status page, the API and a dry run of
// recover ask it of a poll's plan. recover --execute asks it of that plan with the values that it has read from Kafka.

import (
	"slices"

	"kafka-retention-exporter/model"
)

// StartAnswer says whether to start or restart a group's consumers. Its values appear in the JSON field "answer".
type StartAnswer string

// These are the values of a StartAnswer. The first that applies is the answer.
const (
	StartWait    StartAnswer = "wait"    // An offset must move first.
	StartUnknown StartAnswer = "unknown" // The plan is partial.
	StartSafe    StartAnswer = "start"   // A start before the deadline skips no record.
)

// Start is the answer about the start of a group's consumers.
type Start struct {
	Answer StartAnswer
	// MustMove has the offsets that must move first, and Gaps says why the plan is partial.
	MustMove []PlannedOffset
	Gaps     []Gap
	// Uncommitted has the partitions without an offset, on which the group skips what arrives before its start.
	Uncommitted []PlannedOffset
	// Until is the time by which the consumers must run, if no further step of the plan is taken. It may have passed, and it
	// is unknown if records or offsets may be lost at any time. UntilRaised is that time once the plan's raises are in force.
	Until, UntilRaised model.Maybe[model.Instant]
}

// Start returns whether the group's consumers can be started now.
func (p *Plan) Start(c Choice) Start {
	start := Start{Answer: StartSafe, Until: p.Expiry, UntilRaised: p.Expiry}
	usesEarliest := map[string]bool{}
	for _, t := range p.Topics {
		usesEarliest[t.Topic] = t.UsesEarliest || c.AutoOffsetReset == Earliest
		start.Until = earlierOrUnknown(start.Until, t.ResumeBy)
		start.UntilRaised = earlierOrUnknown(start.UntilRaised, t.ResumeByIfRaised)
	}
	for _, o := range slices.Concat(p.Offsets, p.OtherOffsets, p.ByHand) {
		awaitsRewind := c.Rewind && o.Rewind.IsKnown() && p.Kind != model.KindShare
		isHarmless := usesEarliest[o.Topic] && o.Reason.isHarmlessWithEarliest()
		if c.AutoOffsetReset == "" && p.MayNeverCommit(o) {
			continue // Nothing shows whether the group needs an offset there.
		}
		switch {
		case awaitsRewind, p.skipsOnStart(o) && !isHarmless:
			start.MustMove = append(start.MustMove, o)
		case o.Reason == NothingUnread && !usesEarliest[o.Topic]:
			start.Uncommitted = append(start.Uncommitted, o)
			start.Until, start.UntilRaised = model.Maybe[model.Instant]{}, model.Maybe[model.Instant]{}
		}
	}
	start.Gaps = slices.DeleteFunc(slices.Clone(p.Gaps), c.closes)
	switch {
	case len(start.MustMove) > 0:
		start.Answer = StartWait
	case len(start.Gaps) > 0:
		start.Answer = StartUnknown
	}
	return start
}

// closes reports whether the operator's choice makes up for a gap.
func (c Choice) closes(g Gap) bool {
	return g.Reason == NoOffsets && c.AutoOffsetReset == Earliest || g.Reason == NoCommitOnTopic && c.AutoOffsetReset != ""
}

// skipsOnStart reports whether a consumer with auto.offset.reset=latest would skip records on the partition of an offset.
func (p *Plan) skipsOnStart(o PlannedOffset) bool {
	switch p.Kind {
	case model.KindShare:
		return false // A share group resumes at the log start by itself.
	case model.KindExternal:
		return o.Reason == BelowLogStart // Its framework decides where to begin without an offset.
	}
	return o.Reason.Moves()
}
