package verdict

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Message returns the whole text as one string, with the commands last. If that is longer than MaxMessage, it
// leaves out the advice for a retired group and a weekly job. If it is still too long, it refers to the group's web page
// for the commands.
func (t *Text) Message() string {
	prose := sentences(t.Why, t.What, t.Advice)
	whole := prose + t.Steps().MessageSuffix()
	if len(whole) <= MaxMessage {
		return whole
	}
	if shorter := withoutSideAdvice.Replace(whole); len(shorter) <= MaxMessage {
		return shorter
	}
	if strings.Contains(t.Command, "\n") {
		return sentences(prose, "The steps are on the group's page.")
	}
	return sentences(prose, "The command is on the group's page.")
}

var withoutSideAdvice = strings.NewReplacer(" "+retireByOverride, "", " "+retireByEither, "", " "+raiseOffsetsRetention, "")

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
	t := Text{Why: sentences(s.why(c, a), a.Surge.why())}
	if c.risk == Skipped {
		t.Why, t.What = s.skippedText(c)
	} else {
		t.What = s.what(c, a.Cause)
	}
	if c.id.name == RecordsLost {
		t.Why = sentences(s.lostText(), t.Why)
	}
	if c.id.name == NotConsumed {
		s.adviseUnconsumed(&t, c.pair, a.Partitions)
		return t
	}
	t.What = sentences(t.What, s.loweredText(c))
	s.advise(&t, c, a)
	return t
}

// what returns the sentences that say what will happen to the group's records.
func (s *subject) what(c *condition, cause Cause) string {
	switch c.risk {
	case Retention:
		return sentences(s.retentionText(c), s.expiryBesideText(c), s.protectionText(), s.uncommittedText(cause))
	case RetentionUsed:
		return sentences(s.usedText(c), s.expiryBesideText(c), s.protectionText(), s.uncommittedText(cause))
	case Losing:
		return s.losingText(c)
	case Lost:
		return s.pastLossText(c.pair)
	case OffsetsExpire, OffsetsExpired:
		return s.expiryText(c)
	case Tombstones:
		return "Compaction may remove tombstones that it has not read (delete.retention.ms), and it would then keep deleted keys." +
			" A higher delete.retention.ms does not keep the tombstones that are already compacted."
	case Failover:
		return "An in-sync replica has deleted records that it has not read, and a leader change would lose them."
	case Skipped, Unknown, NoRisk: // text handles the first two, and no condition has NoRisk.
	}
	return ""
}

const belowLogStartText = "Its committed offset is below the log start"

// usedText says how much of the retention the lag has used. That share says nothing about a group below the log start.
func (s *subject) usedText(c *condition) string {
	if c.pair.State == model.Known(predictor.Lost) {
		return belowLogStartText + "."
	}
	relation := "over "
	if c.used <= s.alertSettings.Used { // The alert stays within the margin.
		relation = "nearly "
	}
	return "Its lag has used " + relation + percent(s.alertSettings.Used) + " of " + s.limitsText(c.pair) + "."
}

// losingText describes a committed offset below the log start.
func (s *subject) losingText(c *condition) string {
	if c.deadline == never() {
		return belowLogStartText + "."
	}
	return belowLogStartText + ", and " + s.limitsText(c.pair) + " will delete more of its unread records."
}

// uncommittedPartitions returns those on which a group that must read the topic has unread records and no offset.
func (s *subject) uncommittedPartitions() []int32 {
	return partitionsOf(slices.DeleteFunc(slices.Clone(s.pairs), func(f *predictor.Forecast) bool { return !hasUncommittedBacklog(f) }))
}

// uncommittedText names the uncommitted partitions, unless the sentence on the alert's cause has done so.
func (s *subject) uncommittedText(cause Cause) string {
	uncommitted := s.uncommittedPartitions()
	if len(uncommitted) == 0 || cause == NeverCommitted {
		return ""
	}
	return "It has no committed offset on " + partitionsText(uncommitted, nil) + "."
}

// expiryBesideText mentions committed offsets that expire before the deletion that c is about, or soon after it.
func (s *subject) expiryBesideText(c *condition) string {
	isNearExpiry := func(other condition) bool { return other.risk == OffsetsExpire && s.supportsAlert(&other) }
	switch {
	case c.id.name == NotConsumed || s.cover.RestoresOffsets:
		return ""
	case s.expiresFirst(c) && !c.pair.OffsetExpires.IsKnown():
		return "Its committed offsets may expire first, and a higher retention does not prevent that."
	case s.expiresFirst(c):
		return "Its committed offsets expire first, and a higher retention does not prevent that."
	case slices.ContainsFunc(s.conditions, isNearExpiry):
		return "Its committed offsets also expire soon, and a higher retention does not prevent that."
	}
	return ""
}

// loweredText says which retention limits of the topic were lowered lately, unless c is no matter of retention.
func (s *subject) loweredText(c *condition) (text string) {
	if c.risk == OffsetsExpire || c.risk == Tombstones {
		return ""
	}
	for _, l := range s.lowered[s.topic] {
		text = sentences(text, string(l.Key)+" was lowered from "+l.Key.Format(l.From)+" at "+minuteOf(l.At)+".")
	}
	return text
}

// retentionText says which limit will delete the group's unread records. It also mentions faulty producer timestamps.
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
	case s.surgeOf(c) != surge{}, c.expected.IsKnown():
		text = "If this traffic lasts, its unread records " + deleted
	case StatusOf(f).Expected() && f.Assess(s.now).IfStopped:
		// IfStopped means that the consumption rate is unknown, so the deadline assumes that the group reads nothing.
		text = "If it reads no more, its unread records " + deleted
	}
	if fault, faulty := model.TimestampFaultOf(f.NextStamp.Or(s.now), s.now); faulty {
		text += " The producer's timestamps are " + string(fault) + "."
	}
	return text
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

// expiryText describes committed offsets that will expire or have expired. It also says if the group is below the log
// start, or if retention will soon delete its unread records.
func (s *subject) expiryText(c *condition) string {
	deletion := s.earliestCondition(func(other *condition) bool { return other.deadline.IsKnown() && s.deletionIsNear(other) })
	var deletionText string
	switch {
	case slices.ContainsFunc(s.conditions, func(other condition) bool { return other.risk == Losing }):
		deletionText = belowLogStartText + "."
	case deletion != nil && s.extended: // The text is about what the original retention would do.
		deletionText = sentences("Its unread records would also be deleted soon by "+s.limitsText(deletion.pair)+".", s.protectionText())
	case deletion != nil:
		deletionText = "Its unread records will also be deleted soon by " + s.limitsText(deletion.pair) + "."
	}
	if s.cover.RestoresOffsets {
		return sentences("Its committed offsets expire (offsets.retention.minutes), and protect then commits them again.", deletionText)
	}
	if c.risk == OffsetsExpired {
		return sentences("Its committed offsets have expired, so auto.offset.reset=earliest would read the whole log again.", deletionText)
	}
	skipped := "its unread records"
	if c.pair.Lag.Or(0) == 0 {
		skipped = "what is written until it starts"
	}
	expiry := "Its committed offsets " + s.expiryWords(c) + " (offsets.retention.minutes), whatever the topic's retention."
	effect := "With auto.offset.reset=latest it will then skip " + skipped + "; with earliest it reads the whole log again."
	if len(s.resets.of(s.group)) > 0 {
		effect = "" // The advice to reset the offsets explains that.
	}
	return sentences(expiry, effect, deletionText)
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
