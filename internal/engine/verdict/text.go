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

// Message joins the text, with the commands last. Commands that would make it too long for a label are left out.
func (t *Text) Message() string {
	prose := sentences(t.Why, t.What, t.Advice)
	whole := prose + t.Steps().Ending()
	if len(whole) <= MaxMessage {
		return whole
	}
	if strings.Contains(t.Command, "\n") {
		return sentences(prose, "The steps are on the group's page.")
	}
	return sentences(prose, "The command is on the group's page.")
}

func sentences(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}

// Outdated returns v as it stands once its report is too old. An alert stays; any other verdict becomes unknown.
func (v *Verdict) Outdated() Verdict {
	if len(v.Alerts) > 0 || v.Requirement.Exempt() {
		return *v
	}
	return Verdict{Group: v.Group, Topic: v.Topic, From: v.From, To: v.To, Partition: v.Partition, Requirement: v.Requirement, Risk: Unknown, Text: &staleText}
}

var staleText = unknownText(predictor.Stale.String())

// text explains an alert's leading condition.
func (s *subject) text(c *condition, a state) Text {
	if c.risk == Unknown {
		t := unknownText(c.id.reason)
		t.Advice = sentences(t.Advice, s.ifRetired(c.pair))
		return t
	}
	f := c.pair
	t := &Text{Why: sentences(s.why(c, a), a.Surge.why())}
	switch c.risk {
	case Retention:
		t.What = sentences(s.retentionText(c), s.protectionText())
		s.adviseMoreTime(t, c, a)
	case RetentionUsed:
		t.What = sentences("Its lag has used over "+percent(s.match.Used)+" of "+s.limitsText(f)+".", s.protectionText())
		s.adviseMoreTime(t, c, a)
	case Losing:
		s.explainLosing(t, c)
	case Skipped:
		s.explainSkipped(t, c)
	case Lost:
		t.What, t.Advice = "It has moved past the gap.", "The group's page lists the offsets to backfill."
		if f.FirstUnread.IsKnown() && !f.Position.IsKnown() {
			t.What = "It has no committed offset on " + partitionsText(nil, f) + "."
		}
		if slices.ContainsFunc(s.losses, func(r predictor.LossRecord) bool { return r.Topic == s.topic && r.TopicDeleted && s.isRecent(r) }) {
			t.Why, t.What = "The topic was deleted and created again.", ""
		}
	case OffsetsExpire, OffsetsExpired:
		s.explainExpiry(t, c)
	case Tombstones:
		t.What = "Compaction may remove tombstones that it has not read (delete.retention.ms), and it would then keep deleted keys."
		t.Advice = sentences(s.cure(c, a), "A higher delete.retention.ms does not keep the tombstones that are already compacted.")
	case Failover:
		t.What = "An in-sync replica has deleted records that it has not read, and a leader change would lose them."
		t.Advice = "Do not move leaders or restart the leader until it has read past them."
	case Unknown, NoRisk:
	}
	switch {
	case c.id.name == NotConsumed:
		s.adviseUnconsumed(t, f, a.Partitions)
	case c.risk != Retention && c.risk != RetentionUsed:
		t.Advice = sentences(s.ifRetired(f), t.Advice)
	}
	if c.id.name == RecordsLost {
		t.What = sentences(s.lostText(), t.What)
	}
	return *t
}

// ifRetired says how to end the alerts of a group without members, which looks the same whether it crashed or was
// retired. It is empty for any other group, and for one that keeps joining or reads without joining. f may be nil.
func (s *subject) ifRetired(f *predictor.Forecast) string {
	if f == nil || f.Inputs.GroupState != emptyState || f.Inputs.GroupKind == model.KindExternal {
		return ""
	}
	if s.departures.recur(s.now) {
		return ""
	}
	if commits := StatusOf(f) == predictor.StatusActive && !f.ExpiredUnread.IsKnown(); commits && !s.membersLeft(f) {
		return ""
	}
	return "If the group is retired, delete it or set required: false for it."
}

func (s *subject) retentionText(c *condition) string {
	f := c.pair
	deleted := "will be deleted by " + s.limitsText(f) + "."
	if s.extended {
		deleted = "would be deleted by " + s.limitsText(f) + "."
	}
	text := "Its unread records " + deleted
	switch {
	case s.mayBeMarker(f.Lag):
		text = "Its only unread offset, which may be a transaction marker, " + deleted
	case StatusOf(f).Expected() && f.Assess(s.now).IfStopped:
		text = "If it reads no more, its unread records " + deleted
	}
	if fault, faulty := model.TimestampFaultOf(f.NextStamp.Or(s.now), s.now); faulty {
		text += " The producer's timestamps are " + string(fault) + "."
	}
	expires := s.earliest(func(other *condition) bool {
		return other.risk == OffsetsExpire && other.severity(s.match.Thresholds, s.now, true) != ""
	})
	if expires != nil && c.id.name != NotConsumed {
		text += " Its committed offsets also expire soon, and a higher retention does not prevent that."
	}
	return text
}

// limitsText names the limit that deletes a pair's next record, or all that may.
func (s *subject) limitsText(f *predictor.Forecast) string {
	l := limitsOf(f)
	switch f.Rule.Or(0) {
	case predictor.ByTime:
		l.Size = topicconfig.Unlimited
	case predictor.BySize:
		l.Age = topicconfig.Unlimited
	}
	if s.limitNames[l] == "" {
		s.limitNames[l] = l.Names()
	}
	if s.extended && f.State != model.Known(predictor.Lost) {
		return "the original " + s.limitNames[l]
	}
	return s.limitNames[l]
}

func percent(share float64) string { return roundRate(100*share, 3) + "%" }

const checkPartitions = "Check that its consumers know all partitions of the topic."

// cure says what removes a cause.
func (s *subject) cure(c *condition, a state) string {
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
		if s.departures.recur(s.now) {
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

func (s *subject) adviseMoreTime(t *Text, c *condition, a state) {
	if c.risk == RetentionUsed && a.Cause == Slow && c.deadline == never() && a.Rates.Read > a.Rates.Written {
		t.Advice = "It is catching up, and needs nothing if that lasts."
		return
	}
	more := s.moreTime(c)
	bought := a.Surge.timeBoughtBy(more.addedBytes)
	t.Advice = sentences(s.cure(c, a), a.Surge.cure(), s.ifRetired(c.pair))
	if partitions, reset := s.uncommittedBacklog(); len(reset) > 0 {
		t.What += " With auto.offset.reset=latest it will skip those on " + partitionsText(partitions, nil) + ", where it has no offset."
		adviseReset(t, more, reset, "read them")
		return
	}
	t.suggest(more, nil)
	switch {
	case !s.extended && s.isCovered(c):
		t.Advice += " protect will raise the retention to buy time."
	case t.Command == "":
	case s.extended:
		t.Advice += " To buy " + bought + " without protect, which will then leave the topic alone, keep " + more.words + ":"
	default:
		t.Advice += " To buy " + bought + ", keep " + more.words + ":"
	}
}

// adviseUnconsumed gives only read-only commands, because deleting offsets has no dry run.
func (s *subject) adviseUnconsumed(t *Text, f *predictor.Forecast, partitions []int32) {
	*t = Text{Why: t.Why, What: t.What}
	switch note := NoteOn(f); {
	case note.Command != "":
		t.Advice, t.Command = note.Condition+", delete its offsets with the command on the group's page. List them first:", note.Preview
	case f.Status == predictor.StatusNeverCommitted:
		t.Advice = sentences(checkPartitions, s.ifRetired(f))
		adviseReset(t, raise{}, s.startSteps(partitions), "read them")
	default:
		t.Advice = sentences("If the topic has no transactions, the consumer is stuck.", s.ifRetired(f))
	}
}

// lostText counts the offsets of the losses that raise the alert.
func (s *subject) lostText() string {
	var lost int64
	for _, r := range s.losses {
		if r.Topic == s.topic && (s.isRecent(r) || s.stillBelow(r)) {
			lost = model.Sum(lost, r.Lost)
		}
	}
	switch {
	case lost == 1:
		return "1 offset was deleted before it read it."
	case lost > 0:
		return human.Int(lost) + " offsets were deleted before it read them."
	case slices.ContainsFunc(s.losses, func(r predictor.LossRecord) bool { return r.Topic == s.topic && r.Skipped.Len() > 0 }):
		return ""
	}
	return "Records were deleted before it read them."
}

// stillBelow reports whether the group is still at the gap that r records.
func (s *subject) stillBelow(r predictor.LossRecord) bool {
	return slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		atGap := f.State == model.Known(predictor.Lost) && f.Position.Or(0) < r.Deleted.To
		return f.Key == r.Key() && (atGap || hasUncommittedBacklog(f))
	})
}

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
		t.Advice, resume = "With auto.offset.reset=latest it will also skip the rest.", resumeSteps(s.group, s.topic, below)
	}
	adviseReset(t, s.moreTime(c), resume, "resume from the log start")
}

// explainSkipped names both possibilities, because a jump of the committed offset does not show which it was.
func (s *subject) explainSkipped(t *Text, c *condition) {
	var skipped, readable int64
	var expired bool
	for _, r := range s.losses {
		if r.Topic == s.topic && CanRewind(r) {
			skipped, readable = model.Sum(skipped, r.Skipped.Len()), model.Sum(readable, r.Readable.Len())
			expired = expired || r.Expired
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
	t.What = "It has either read or skipped " + human.Count(skipped, "record") + ", " + some + " can still be read until retention deletes them. " +
		"With auto.offset.reset=latest it has skipped them."
	if c.id.name == RecordsLost {
		t.What += " This alert turns into a warning after " + human.Words(model.MillisOf(threshold.RecentLoss)) + "."
	}
	t.Advice = "If it has read them, silence this alert."
	if s.extended && s.required {
		t.Advice = "If it has read them, run protect release --force --topic=" + human.ShellWord(s.topic) + " and silence this alert."
	}
	var more raise
	if s.severityOf(c.deadline, c.pair) != "" {
		more = s.moreTime(c)
	}
	adviseReset(t, more, RewindSteps(s.group, s.losses), "read them")
}

// adviseReset adds the commands that raise the retention and move the group. Either may be empty.
func adviseReset(t *Text, more raise, reset Steps, purpose string) {
	t.suggest(more, reset)
	switch {
	case len(reset) > 0:
		t.Advice = sentences(t.Advice, "To "+purpose+":")
	case more.Shell != "":
		t.Advice = sentences(t.Advice, "To buy time, keep "+more.words+":")
	}
}

func (s *subject) explainExpiry(t *Text, c *condition) {
	skipped := "its unread records"
	if c.pair.Lag.Or(0) == 0 && c.pair.ExpiredUnread.Or(0) == 0 {
		skipped = "what is written until it starts"
	}
	var deletion string
	var more raise
	if s.retentionIsNear(c) {
		verb := "will"
		if s.extended {
			verb = "would"
		}
		deletion = sentences("Its unread records "+verb+" also be deleted soon by "+s.limitsText(c.pair)+".", s.protectionText())
		more = s.moreTime(c)
	}
	effect := sentences("skip "+skipped+"; with earliest it reads the whole log again.", deletion)
	if s.cover.RestoresOffsets {
		t.What = sentences("Its committed offsets expire (offsets.retention.minutes), and protect then commits them again.", deletion)
		t.Advice = "Start its consumers."
		adviseReset(t, more, nil, "")
		return
	}
	if c.risk == OffsetsExpire {
		t.What = "Its committed offsets will expire (offsets.retention.minutes). With auto.offset.reset=latest it will then " + effect
		t.Advice = "Raising the topic's retention does not help. Start a consumer, or save the offsets:"
		t.Command = saveOffsetsCommand(s.group, s.snapshot.Groups[s.group].HasMembers())
		if more.Shell != "" {
			t.Advice = "Raising the retention does not prevent the expiry. Start a consumer, or both raise it and save the offsets:"
			t.suggest(more, Steps{{t.Command, "This saves the offsets to a file."}})
		}
		return
	}
	t.What = "Its committed offsets have expired. With auto.offset.reset=latest it will " + effect
	t.Advice = "Restore its offsets before it starts."
	adviseReset(t, more, s.restoreSteps(), "restore them")
}

// retentionIsNear reports whether retention, too, would raise an alert for the group of an expiry.
func (s *subject) retentionIsNear(expiry *condition) bool {
	return slices.ContainsFunc(s.conditions, func(c condition) bool {
		c.least = ""
		deletes := c.risk == Retention || c.risk == Losing || c.risk == OffsetsExpired
		return c.id.name == expiry.id.name && deletes && c.severity(s.match.Thresholds, s.now, false) != ""
	})
}
