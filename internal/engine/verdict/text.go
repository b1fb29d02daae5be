package verdict

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Message returns the whole text as one string, with the commands last. If the commands would make it longer than
// MaxMessage, the message refers to the group's web page instead.
func (t *Text) Message() string {
	prose := sentences(t.Why, t.What, t.Advice)
	whole := prose + t.Steps().MessageSuffix()
	if len(whole) <= MaxMessage {
		return whole
	}
	if strings.Contains(t.Command, "\n") {
		return sentences(prose, "The steps are on the group's page.")
	}
	return sentences(prose, "The command is on the group's page.")
}

// sentences joins the parts that are not empty with spaces.
func sentences(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}

// Outdated returns the verdict to show once its report is too old. A verdict with an alert stays as it is, so that an
// outage does not end a page. The verdict of a group that need not read the topic also stays. Any other verdict gets
// the risk Unknown.
func (v *Verdict) Outdated() Verdict {
	if len(v.Alerts) > 0 || v.Requirement.Exempt() {
		return *v
	}
	return Verdict{
		Group: v.Group, Topic: v.Topic, From: v.From, To: v.To, Partition: v.Partition, Requirement: v.Requirement,
		Risk: Unknown, Text: &staleText,
	}
}

var staleText = unknownText(predictor.Stale.String())

// text returns the message of an alert. c is the condition that the message describes, and a is the alert's state.
func (s *subject) text(c *condition, a state) Text {
	if c.risk == Unknown {
		t := unknownText(c.id.reason)
		t.Advice = sentences(t.Advice, s.retirementAdvice(c.pair))
		return t
	}
	f := c.pair
	t := &Text{Why: sentences(s.why(c, a), a.Surge.why())}
	switch c.risk {
	case Retention:
		t.What = sentences(s.retentionText(c), s.protectionText())
		s.adviseMoreTime(t, c, a)
	case RetentionUsed:
		t.What = sentences("Its lag has used over "+percent(s.alertSettings.Used)+" of "+s.limitsText(f)+".", s.protectionText())
		s.adviseMoreTime(t, c, a)
	case Losing:
		s.explainLosing(t, c)
	case Skipped:
		s.explainSkipped(t, c)
	case Lost:
		s.explainLost(t, f)
	case OffsetsExpire, OffsetsExpired:
		s.explainExpiry(t, c)
	case Tombstones:
		t.What = "Compaction may remove tombstones that it has not read (delete.retention.ms), and it would then keep deleted keys."
		t.Advice = sentences(s.remedy(c, a), "A higher delete.retention.ms does not keep the tombstones that are already compacted.")
	case Failover:
		t.What = "An in-sync replica has deleted records that it has not read, and a leader change would lose them."
		t.Advice = "Do not move leaders or restart the leader until it has read past them."
	case Unknown, NoRisk: // Unknown is handled above, and no condition has NoRisk.
	}
	switch {
	case c.id.name == NotConsumed:
		s.adviseUnconsumed(t, f, a.Partitions)
	case c.risk != Retention && c.risk != RetentionUsed:
		// For Retention and RetentionUsed, adviseMoreTime has already added the advice on a retired group.
		t.Advice = sentences(s.retirementAdvice(f), t.Advice)
	}
	if c.id.name == RecordsLost {
		t.What = sentences(s.lostText(), t.What)
	}
	return *t
}

// retirementAdvice returns a sentence on how to end the alerts of a group without members, in case it is no longer in
// use; a crashed group looks the same. It returns "" if the group has members, keeps joining and leaving, commits
// without joining, or stores its offsets outside Kafka. f may be nil.
func (s *subject) retirementAdvice(f *predictor.Forecast) string {
	if f == nil || f.Inputs.GroupState != emptyState || f.Inputs.GroupKind == model.KindExternal {
		return ""
	}
	if s.departures.areRecurring(s.now) {
		return ""
	}
	stillCommits := StatusOf(f) == predictor.StatusActive && !f.ExpiredUnread.IsKnown()
	if stillCommits && !s.hasLostAllMembers(f) {
		return ""
	}
	isGone := f.ExpiredUnread.IsKnown() && !s.cover.RestoresOffsets
	if f.DeletionLooksLikeExpiry || isGone {
		// Deleting the group would not end the alert.
		return "If the group is retired, set required: false for it."
	}
	return "If the group is retired, delete it or set required: false for it."
}

// retentionText says which limit will delete the group's unread records. It also mentions faulty producer timestamps,
// and committed offsets that expire soon.
func (s *subject) retentionText(c *condition) string {
	f := c.pair
	deleted := "will be deleted by " + s.limitsText(f) + "."
	// While protect has raised the retention, the text is about what the original retention would do.
	if s.extended {
		deleted = "would be deleted by " + s.limitsText(f) + "."
	}
	text := "Its unread records " + deleted
	switch {
	case s.mayBeMarker(f.Lag):
		text = "Its only unread offset, which may be a transaction marker, " + deleted
	case s.surgeOf(c) != surge{}:
		text = "If this traffic lasts, its unread records " + deleted
	case StatusOf(f).Expected() && f.Assess(s.now).IfStopped:
		// IfStopped means that the consumption rate is unknown, so the deadline assumes that the group reads nothing.
		text = "If it reads no more, its unread records " + deleted
	}
	if fault, faulty := model.TimestampFaultOf(f.NextStamp.Or(s.now), s.now); faulty {
		text += " The producer's timestamps are " + string(fault) + "."
	}
	if s.expiryIsNear() && c.id.name != NotConsumed {
		text += " Its committed offsets also expire soon, and a higher retention does not prevent that."
	}
	return text
}

// expiryIsNear reports whether committed offsets expire soon enough for a warning.
func (s *subject) expiryIsNear() bool {
	return s.earliestCondition(func(c *condition) bool { return c.risk == OffsetsExpire && s.supportsAlert(c) }) != nil
}

// limitsText names the retention limit that will delete a pair's next unread record, such as "retention.ms (6h)". If it
// is unknown which limit that is, it names all limits of the topic.
func (s *subject) limitsText(f *predictor.Forecast) string {
	limits := limitsOf(f)
	switch f.Rule.Or(0) {
	case predictor.ByTime:
		limits.Size = topicconfig.Unlimited
	case predictor.BySize:
		limits.Age = topicconfig.Unlimited
	}
	if s.limitNames[limits] == "" {
		s.limitNames[limits] = limits.Names()
	}
	// While protect has raised the retention, f assumes the original retention, unless the group is below the log
	// start.
	if s.extended && f.State != model.Known(predictor.Lost) {
		return "the original " + s.limitNames[limits]
	}
	return s.limitNames[limits]
}

func percent(share float64) string { return roundRate(100*share, 3) + "%" }

const checkPartitions = "Check that its consumers know all partitions of the topic."

// remedy returns the advice that removes an alert's cause. c is the condition that the message describes, and a is the
// alert's state.
func (s *subject) remedy(c *condition, a state) string {
	switch a.Cause {
	case NoMembers:
		return "Start its consumers."
	case Left:
		return "Start its consumer of this topic."
	case Stalled:
		return "Find out why its consumers do not commit."
	case OpenTransaction:
		return "Find the transaction with kafka-transactions.sh describe-producers, and end it."
	case Rebalancing:
		if s.departures.areRecurring(s.now) {
			return "Find out why its members keep leaving. If it runs on a schedule, let each run read more."
		}
		return "Find out why its members keep joining or leaving."
	case Batch:
		if a.Rates.fallsBehind() {
			return "Let each run read more, or run it more often."
		}
		return "Run it sooner."
	case NeverCommitted:
		return checkPartitions
	case Behind:
		return "Check that its consumers run and keep up."
	case StaleOffsets:
		return "Check the consumer and the source of its offsets."
	default:
		if s.anotherConsumerHelps(s.laggingWith(c.pair)) {
			return "Speed up or add consumers."
		}
		return "Speed up its consumers. Adding one does not help, because they cannot share a partition."
	}
}

// adviseMoreTime sets the advice and the commands of t for a group whose unread records are nearing deletion: first the
// remedy for the cause, and then how to buy time with a higher retention.
func (s *subject) adviseMoreTime(t *Text, c *condition, a state) {
	// RetentionUsed means that the lag takes up much of the retention, and never() that no loss is forecast.
	onlyLags := c.risk == RetentionUsed && c.deadline == never()
	catchesUp := a.Cause == Slow && a.Rates.Read > a.Rates.Written
	if onlyLags && catchesUp {
		t.Advice = "It is catching up, and needs nothing if that lasts."
		return
	}
	suggestion := s.suggestedRaise(c)
	timeBought := a.Surge.timeBoughtBy(suggestion.addedBytes)
	t.Advice = sentences(s.remedy(c, a), a.Surge.remedy(), s.retirementAdvice(c.pair))
	if partitions, reset := s.uncommittedBacklog(); len(reset) > 0 {
		t.What += " With auto.offset.reset=latest it will skip those on " + partitionsText(partitions, nil) + ", where it has no offset."
		adviseRaiseAndReset(t, suggestion, reset, "read them")
		return
	}
	t.setCommands(suggestion, nil)
	// s.extended is set once protect has raised the retention, and isCovered is true if protect will do so in time.
	if !s.extended && s.isCovered(c) {
		t.Advice += " protect will raise the retention to buy time."
		return
	}
	if t.Command == "" {
		return
	}
	if s.extended {
		t.Advice += " To buy " + timeBought + " without protect, which will then leave the topic alone, keep " + suggestion.words + ":"
		return
	}
	t.Advice += " To buy " + timeBought + ", keep " + suggestion.words + ":"
}

// adviseUnconsumed replaces the advice and the commands of t for a NotConsumed alert, which is about records that the
// group is not expected to read. f is the forecast that the message describes, and partitions are all that raised the
// alert. The commands are read-only; the one that deletes offsets is left out, because Kafka has no dry run for it.
func (s *subject) adviseUnconsumed(t *Text, f *predictor.Forecast, partitions []int32) {
	*t = Text{Why: t.Why, What: t.What}
	switch note := NoteOn(f); {
	case note.Command != "":
		t.Advice = note.Condition + ", delete its offsets with the command on the group's page. List them first:"
		t.Command = note.Preview
	case f.Status == predictor.StatusNeverCommitted:
		t.Advice = sentences(checkPartitions, s.retirementAdvice(f))
		adviseRaiseAndReset(t, raise{}, s.neverCommittedSteps(partitions), "read them")
	default:
		// Only a few offsets at the end of an idle log are unread, and they are probably transaction markers.
		t.Advice = sentences("If the topic has no transactions, the consumer is stuck.", s.retirementAdvice(f))
	}
}

// lostText returns the sentence that says how many offsets of the topic were deleted unread. It counts the losses that
// are recent, or that the group has not moved past. It returns "" if the group has only skipped records.
func (s *subject) lostText() string {
	var lost int64
	for _, loss := range s.losses {
		if loss.Topic == s.topic && (s.isRecent(loss) || s.hasNotMovedPast(loss)) {
			lost = model.Sum(lost, loss.Lost)
		}
	}
	isSkip := func(loss predictor.LossRecord) bool { return loss.Topic == s.topic && loss.Skipped.Len() > 0 }
	switch {
	case lost == 1:
		return "1 offset was deleted before it read it."
	case lost > 0:
		return human.Int(lost) + " offsets were deleted before it read them."
	case slices.ContainsFunc(s.losses, isSkip):
		return ""
	}
	return "Records were deleted before it read them."
}

// hasNotMovedPast reports whether the group's committed offset is still below the end of a loss's deleted records, or
// the group has a backlog on that partition and has never committed there.
func (s *subject) hasNotMovedPast(loss predictor.LossRecord) bool {
	return slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		atGap := f.State == model.Known(predictor.Lost) && f.Position.Or(0) < loss.Deleted.To
		return f.Key == loss.Key() && (atGap || hasUncommittedBacklog(f))
	})
}

// explainLost writes the message t for a group that has lost records on the partition of f, and is not about to lose
// more.
func (s *subject) explainLost(t *Text, f *predictor.Forecast) {
	t.What = "It has moved past the gap."
	t.Advice = "The group's page lists the offsets to backfill."
	// FirstUnread is known only for a group that must read the topic, and Position is the committed offset.
	if f.FirstUnread.IsKnown() && !f.Position.IsKnown() {
		t.What = "It has no committed offset on " + partitionsText(nil, f) + "."
	}
	topicWasRecreated := slices.ContainsFunc(s.losses, func(loss predictor.LossRecord) bool {
		return loss.Topic == s.topic && loss.TopicDeleted && s.isRecent(loss)
	})
	if topicWasRecreated {
		t.Why = "The topic was deleted and created again."
		t.What = ""
	}
}

// explainLosing fills in t for a group whose committed offset is below the log start. The commands raise the retention
// and move the group to the log start.
func (s *subject) explainLosing(t *Text, c *condition) {
	t.What = "Its committed offset is below the log start."
	if c.deadline != never() {
		t.What = "Its committed offset is below the log start, and " + s.limitsText(c.pair) + " will delete more of its unread records."
	}
	var below []int32
	for _, f := range s.pairs {
		if f.State == model.Known(predictor.Lost) {
			below = append(below, f.Key.Partition)
		}
	}
	var resume Steps
	if canReset(c.pair) && len(below) > 0 {
		t.Advice = "With auto.offset.reset=latest it will also skip the rest."
		resume = logStartSteps(s.group, s.topic, below)
	}
	adviseRaiseAndReset(t, s.suggestedRaise(c), resume, "resume from the log start")
}

// explainSkipped fills in t for a group whose committed offset has jumped to the log end. The text says that the group
// has either read or skipped the records in between, because the jump does not show which.
func (s *subject) explainSkipped(t *Text, c *condition) {
	var deleted, skipped, readable int64
	expired, unwatched := false, true
	for _, loss := range s.losses {
		if loss.Topic == s.topic && CanRewind(loss) {
			deleted = model.Sum(deleted, loss.Deleted.Len())
			unwatched = unwatched && loss.Unwatched
			skipped = model.Sum(skipped, loss.Skipped.Len())
			readable = model.Sum(readable, loss.Readable.Len())
			expired = expired || loss.Expired
		}
	}
	t.Why = "It has jumped to the log end."
	if expired {
		t.Why = "Its committed offsets had reached their expiry, and it has jumped to the log end."
	}
	some := "which"
	if readable < skipped {
		some = "of which some"
	}
	records := human.Count(skipped, "record") + ", " + some + " can still be read until retention deletes them."
	t.What = "It has either read or skipped " + records + " With auto.offset.reset=latest it has skipped them."
	if unwatched {
		t.Why = "It has reached the log end while the exporter could not watch it."
		t.What = "It has either caught up, or missed up to " + human.Count(deleted, "deleted offset") + " and skipped up to " + records +
			" If it missed any, its consumers have logged an offset reset."
	}
	if c.id.name == RecordsLost {
		t.What += " This alert turns into a warning after " + human.Words(model.MillisOf(threshold.RecentLoss)) + "."
	}
	t.Advice = "If it has read them, silence this alert."
	// protect has raised the retention, and keeps it raised while a required group can still read skipped records.
	if s.extended && s.required {
		t.Advice = "If it has read them, run protect release --force --topic=" + human.ShellWord(s.topic) + " and silence this alert."
	}
	var suggestion raise
	deletionIsNear := s.severityOfDeadline(c.deadline, c.pair) != ""
	if deletionIsNear {
		suggestion = s.suggestedRaise(c)
	}
	adviseRaiseAndReset(t, suggestion, RewindSteps(s.group, s.losses), "read them")
}

// adviseRaiseAndReset sets the commands of t to the suggested raise of the retention and a reset of the group's
// offsets, and ends the advice with words that introduce them. suggestion and reset may each be empty. purpose says
// what the reset is for, such as "read them".
func adviseRaiseAndReset(t *Text, suggestion raise, reset Steps, purpose string) {
	t.setCommands(suggestion, reset)
	switch {
	case len(reset) > 0:
		t.Advice = sentences(t.Advice, "To "+purpose+":")
	case suggestion.Shell != "":
		t.Advice = sentences(t.Advice, "To buy time, keep "+suggestion.words+":")
	}
}

// explainExpiry fills in t for committed offsets that will expire or have expired. If retention will soon delete the
// unread records as well, the text says so and suggests a raise.
func (s *subject) explainExpiry(t *Text, c *condition) {
	// A group below the log start must be reset before it starts, or it skips the records that are left.
	isLosing := func(other *condition) bool { return other.id == c.id && other.risk == Losing }
	if losing := s.earliestCondition(isLosing); losing != nil && c.risk == OffsetsExpire {
		s.explainLosing(t, losing)
		if !s.cover.RestoresOffsets {
			t.What += " Its offsets " + s.expiryWords(c) + " (offsets.retention.minutes), so start it soon after the reset."
		}
		return
	}
	skipped := "its unread records"
	if c.pair.Lag.Or(0) == 0 && c.pair.ExpiredUnread.Or(0) == 0 {
		skipped = "what is written until it starts"
	}
	var deletion string
	var suggestion raise
	if s.retentionIsNear(c) {
		// While protect has raised the retention (s.extended), the text is about what the original one would do.
		verb := "will"
		if s.extended {
			verb = "would"
		}
		deletion = sentences("Its unread records "+verb+" also be deleted soon by "+s.limitsText(c.pair)+".", s.protectionText())
		suggestion = s.suggestedRaise(c)
	}
	effect := sentences("skip "+skipped+"; with earliest it reads the whole log again.", deletion)
	if s.cover.RestoresOffsets {
		t.What = sentences("Its committed offsets expire (offsets.retention.minutes), and protect then commits them again.", deletion)
		t.Advice = "Start its consumers."
		adviseRaiseAndReset(t, suggestion, nil, "")
		return
	}
	if c.risk == OffsetsExpire {
		t.What = "Its committed offsets " + s.expiryWords(c) + " (offsets.retention.minutes). With auto.offset.reset=latest it will then " + effect
		t.Advice = "Raising the topic's retention does not help. Start a consumer, or save the offsets:"
		t.Command = s.saveOffsetsCommand()
		if suggestion.Shell != "" {
			t.Advice = "Raising the retention does not prevent the expiry. Start a consumer, or both raise it and save the offsets:"
			t.setCommands(suggestion, Steps{{t.Command, "This saves the offsets to a file."}})
		}
		return
	}
	t.What = "Its committed offsets have expired. With auto.offset.reset=latest it will " + effect
	t.Advice = "Restore its offsets before it starts."
	adviseRaiseAndReset(t, suggestion, s.restoreSteps(), "restore them")
}

// expiryWords returns the verb and the time of a coming expiry. An estimated expiry only "may" happen.
func (s *subject) expiryWords(c *condition) string {
	estimate, estimated := c.pair.OffsetMayExpire.Get()
	switch {
	case !estimated:
		return "will expire"
	case estimate <= s.now:
		return "may expire at any time"
	}
	return "may expire from " + minuteOf(estimate) + " on"
}

// retentionIsNear reports whether retention will delete unread records soon enough to warn or page, within the alert
// that the given offset expiry belongs to.
func (s *subject) retentionIsNear(expiry *condition) bool {
	return slices.ContainsFunc(s.conditions, func(c condition) bool {
		// c is a copy. Clearing its minimum severity makes the check below depend only on the time left.
		c.minSeverity = ""
		deletes := c.risk == Retention || c.risk == Losing || c.risk == OffsetsExpired
		return c.id.name == expiry.id.name && deletes && s.severity(&c, toRaise) != ""
	})
}
