package verdict

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// advise sets the advice and the commands of t. c is the condition that the message describes, and a is the alert's state.
//
// The steps follow from all risks of the group, so that no step against one risk brings on another. Their order is: raise
// the retention if a deletion is near, reset the offsets from which a consumer cannot resume, and remove the cause.
func (s *subject) advise(t *Text, c *condition, a state) {
	if c.risk == Failover { // Neither a raise nor a reset helps against it.
		t.Advice = "Do not move leaders or restart the leader until it has read past them."
		return
	}
	var suggestion raise
	if s.raiseHelps(c, a) {
		suggestion = s.suggestedRaise(c)
	}
	cure := sentences(s.remedy(c, a), a.Surge.remedy())
	retirement := s.retirementAdvice(c.pair)
	offsets := s.resets.of(s.group)
	if c.risk == Losing {
		offsets = offsets.withLogStart(c.pair) // A page may have stayed for an offset that looks harmless by itself.
	}

	var further Steps
	switch {
	case c.risk == Skipped:
		further = offsets.withSkips(s.group, s.losses).steps(s.group)
		t.Advice = sentences(retirement, s.ifSkipWasReadAdvice())
		if len(further) > 0 {
			t.Advice += " To read them:"
		}
	case len(offsets) > 0:
		further = offsets.steps(s.group)
		t.Advice = sentences(resetFirst, then(cure), retirement, "To reset its offsets:")
	case c.risk == OffsetsExpired && !s.cover.RestoresOffsets: // The expired offsets are not known.
		t.Advice = sentences("Restore its offsets before it starts.", retirement)
	case c.risk == OffsetsExpire && !s.cover.RestoresOffsets:
		further = Steps{{Command: s.saveOffsetsCommand()}}
		if suggestion.Shell != "" {
			further[0].Note = "This saves the offsets to a file."
		}
		t.Advice = sentences(cure, s.weeklyJobAdvice(c, a), retirement, "If it cannot run in time, save its offsets:")
	default:
		t.Advice = sentences(cure, retirement)
	}
	t.setCommands(suggestion, further)
	if len(further) == 0 {
		t.Advice = sentences(t.Advice, s.raiseAdvice(c, a, suggestion))
	}
}

const resetFirst = "Reset it first, or auto.offset.reset=latest will skip unread records."

// weeklyJobAdvice gives the lasting cure for a job whose offsets nearly expire between its runs. A page leaves it out, because
// that cure is work for the daytime.
func (s *subject) weeklyJobAdvice(c *condition, a state) string {
	pageFollows := a.Severity == alertconfig.Warning && c.pageWithin > 0 && !s.isVisitor()
	if !pageFollows || s.snapshot.Groups[s.group].HasMembers() {
		return ""
	}
	return raiseOffsetsRetention
}

const raiseOffsetsRetention = "If it runs weekly, raise offsets.retention.minutes on all brokers and restart them."

// then returns advice as the step that follows another. It returns "" for "".
func then(advice string) string {
	if advice == "" {
		return ""
	}
	return "Then " + strings.ToLower(advice[:1]) + advice[1:]
}

// raiseHelps reports whether a message about c should suggest a higher retention.
func (s *subject) raiseHelps(c *condition, a state) bool {
	lagIsLarge := c.risk == RetentionUsed && c.pair.State != model.Known(predictor.Lost)
	switch {
	case len(s.lowered[s.topic]) > 0 && c.risk != OffsetsExpire && c.risk != Tombstones:
		return true
	case lagIsLarge && c.deadline == never():
		return a.Rates.CatchUp == 0
	case (lagIsLarge || c.risk == Retention) && !s.expiresFirst(c):
		return true
	}
	return slices.ContainsFunc(s.conditions, func(other condition) bool { return s.deletionIsNear(&other) })
}

// deletionIsNear reports whether retention may delete the unread or skipped records of c soon enough for a warning.
func (s *subject) deletionIsNear(c *condition) bool {
	deletes := c.risk == Retention || c.risk == Losing || c.risk == Skipped || c.risk == OffsetsExpired
	if !deletes || c.secondary || c.id.name == NotConsumed {
		return false
	}
	if !c.deadline.IsKnown() {
		return !s.lostBeforeDue() // A loss suggests that the next deletion is near only if the retention caused it.
	}
	return s.severityOfDeadline(c.deadline, c.pair) != ""
}

// expiresFirst reports whether committed offsets expire, with records unread, before the known deadline of c.
func (s *subject) expiresFirst(c *condition) bool {
	return c.deadline.IsKnown() && slices.ContainsFunc(s.conditions, func(other condition) bool {
		return other.risk == OffsetsExpire && !other.secondary && compareDeadlines(other.deadline, c.deadline) < 0
	})
}

// raiseAdvice returns the words that introduce the suggested raise as the only command, or that leave it to protect.
func (s *subject) raiseAdvice(c *condition, a state, suggestion raise) string {
	// s.extended is set once protect has raised the retention.
	switch {
	case !s.extended && s.isCovered(c) && s.raiseHelps(c, a):
		return "protect will raise the retention to buy time."
	case suggestion.Shell == "":
		return ""
	case suggestion.undoesLowering:
		return "To undo that change, keep " + suggestion.words + ":"
	}
	bought := "time"
	if suggestion.outlastsSurge && a.Surge != (surge{}) {
		bought = "at least " + human.Words(surgeReserve) + " at the present rates"
	}
	if s.extended {
		bought += " without protect, which will then leave the topic alone"
	}
	return "To buy " + bought + ", keep " + suggestion.words + ":"
}

const (
	checkPartitions = "Check that its consumers know all partitions of the topic."
	startOrRepair   = "Start its consumers, or find out why they do not commit."
)

// remedy returns the advice that removes an alert's cause, or "" if the group needs none. c is the condition that the
// message describes, and a is the alert's state.
func (s *subject) remedy(c *condition, a state) string {
	switch c.risk {
	case Lost:
		const backfill = "The group's page lists the offsets to backfill."
		if mayBeStopped := c.pair.Inputs.GroupState == emptyState && !keepsUp(c.pair); mayBeStopped {
			return "Start its consumers if they do not run. " + backfill // An operator's reset has moved it past the gap.
		}
		return backfill
	case OffsetsExpire, OffsetsExpired:
		if s.isDownOrStuck(a.Cause) {
			return startOrRepair
		}
		return "Start its consumers."
	default:
		return s.remedyForCause(c, a)
	}
}

func (s *subject) remedyForCause(c *condition, a state) string {
	switch a.Cause {
	case NoMembers:
		return "Start its consumers."
	case Left:
		return "Start its consumer of this topic."
	case Stalled:
		if s.isDownOrStuck(a.Cause) {
			return startOrRepair
		}
		return "Find out why its consumers do not commit."
	case OpenTransaction:
		return "Find the transaction with kafka-transactions.sh describe-producers, and end it."
	case Rebalancing:
		if s.departures.areRecurring(s.now) {
			return "Find out why its members keep leaving. If it runs on a schedule, let each run read more."
		}
		return "Find out why its members keep joining or leaving."
	case Batch:
		return s.remedyForBatch(a)
	case NeverCommitted:
		return checkPartitions
	case StaleOffsets:
		return "Check the consumer and the source of its offsets."
	case Slow:
		return s.remedyForSlow(c, a)
	default:
		return "Check that its consumers run and keep up."
	}
}

func (s *subject) remedyForBatch(a state) string {
	switch {
	case a.Rates.fallsBehind():
		return "Let each run read more, or run it more often."
	case len(s.lowered[s.topic]) > 0:
		return "" // Its schedule suited the retention.
	}
	return "Run it sooner."
}

func (s *subject) remedyForSlow(c *condition, a state) string {
	switch {
	case a.Rates.CatchUp > 0 && c.deadline == never():
		return "It needs nothing if that lasts."
	case a.Rates.CatchUp > 0:
		return ""
	case s.anotherConsumerHelps(s.laggingWith(c.pair)):
		return "Speed up or add consumers."
	}
	return "Speed up its consumers. Adding one does not help, because they cannot share a partition."
}

// ifSkipWasReadAdvice says how to end the alert of a group that has read the records that it may have skipped.
func (s *subject) ifSkipWasReadAdvice() string {
	// protect has raised the retention, and keeps it raised while a required group can still read skipped records.
	holdsExtension := func(loss predictor.LossRecord) bool { return loss.Topic == s.topic && s.readers.WarnsOfSkip(&loss) }
	if s.extended && s.required && slices.ContainsFunc(s.losses, holdsExtension) {
		return "If it has read them, run protect release --force --topic=" + human.ShellWord(s.topic) + " and silence this alert."
	}
	return "If it has read them, silence this alert."
}

const (
	retireByOverride = "If it is retired, set required: false."
	retireByEither   = "If it is retired, delete it or set required: false."
)

// retirementAdvice returns a sentence on how to end the alerts of a group without members, in case it is no longer in
// use; a crashed group looks the same. It returns "" if the operator has said that the group must read, or if it has
// members, keeps joining and leaving, commits without joining, or stores its offsets outside Kafka. f may be nil.
func (s *subject) retirementAdvice(f *predictor.Forecast) string {
	if s.required || f == nil || f.Inputs.GroupState != emptyState || f.Inputs.GroupKind == model.KindExternal {
		return ""
	}
	if s.departures.areRecurring(s.now) {
		return ""
	}
	stillCommits := StatusOf(f) == predictor.StatusActive && !f.ExpiredUnread.IsKnown()
	if stillCommits && !s.hasLostAllMembers(f) {
		return ""
	}
	if f.DeletionLooksLikeExpiry || f.ExpiredUnread.IsKnown() {
		// Deleting the group would not end the alert.
		return retireByOverride
	}
	return retireByEither
}

// adviseUnconsumed sets the advice and the commands of t for a NotConsumed alert, which is about records that the group
// is not expected to read. f is the forecast that the message describes, and partitions are all that raised the alert.
// The commands are read-only; the one that deletes offsets is left out, because Kafka has no dry run for it.
func (s *subject) adviseUnconsumed(t *Text, f *predictor.Forecast, partitions []int32) {
	switch note := NoteOn(f); {
	case note.Command != "":
		t.Advice = note.Condition + ", delete its offsets with the command on the group's page. List them first:"
		t.Command = note.Preview
	case f.Status == predictor.StatusNeverCommitted:
		t.Advice = sentences(checkPartitions, s.retirementAdvice(f))
		if steps := s.neverCommittedReset(partitions).steps(s.group); len(steps) > 0 {
			t.Advice += " To read them:"
			t.setCommands(raise{}, steps)
		}
	default:
		// Only a few offsets at the end of an idle log are unread, and they are probably transaction markers.
		t.Advice = sentences("If the topic has no transactions, the consumer is stuck.", s.retirementAdvice(f))
	}
}
