package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	belowLogStartText = "Its committed offset is below the log start"
	restoredByProtect = "Its offsets expire, and protect then commits them again."
	unlessEarliest    = " unless auto.offset.reset is earliest."
)

// whatText says what will happen to the group's records, as far as the headline and the cause have not said it.
func whatText(d *verdict.Decision) string {
	t := &d.Threat
	switch d.Risk {
	case verdict.Retention, verdict.RetentionUsed:
		return sentences(deletionRiskText(d), byOffsetsText(t.Deletion), expiryBesideText(t.Expiry), protectionText(t), uncommittedText(d))
	case verdict.OffsetsExpire:
		return sentences(expiryText(d), ownCheckpointText(d), deletionBesideText(t), protectionBesideText(t))
	case verdict.OffsetsExpired:
		return sentences(expiredText(d), ownCheckpointText(d), protectionBesideText(t))
	case verdict.Tombstones:
		return "Compaction may remove tombstones that it has not read (delete.retention.ms), and it would then keep deleted keys." +
			" A higher delete.retention.ms does not keep the tombstones that are already compacted."
	case verdict.Failover:
		return "An in-sync replica has deleted records that the group has not read."
	case verdict.Late:
		return lateText(t)
	case verdict.Unknown:
		return missingText(d)
	default:
		return ""
	}
}

// headlineInFull returns the threat that a notification leaves to its headline, for the outputs that have none. It may be "".
func headlineInFull(d *verdict.Decision) string {
	switch t := &d.Threat; {
	case d.Risk == verdict.Losing && t.NoLossExpected:
		return belowLogStartText + "."
	case d.Risk == verdict.Losing:
		return belowLogStartText + ", and " + limitsText(t.Deletion) + " " + willOrMay(t) + " delete more of its unread records."
	case d.Risk == verdict.OffsetsExpired && t.Deletion != nil:
		return retentionText(t)
	case !isPlainDeletion(d) || mayLoseNow(d):
		return ""
	case isInCause(d) || len(t.Lowered) > 0:
		return "Retention " + willOrMay(t) + " delete its unread records."
	}
	return retentionText(&d.Threat)
}

// isPlainDeletion reports whether retention.ms will delete the group's records, with nothing to add to that.
func isPlainDeletion(d *verdict.Decision) bool {
	if d.Risk != verdict.Retention {
		return false
	}
	deletion := d.Threat.Deletion
	isByAgeAlone := deletion.Limits.Age >= 0 && deletion.Limits.Size < 0
	namesOriginal := d.Threat.Extended && !d.Threat.ProtectedUntil.IsKnown() // The end of a protection says more.
	return isByAgeAlone && deletion.Premise == verdict.NoPremise && deletion.TimestampFault == "" && !namesOriginal
}

// isInCause reports whether the sentence on the cause names the limit that deletes the records.
func isInCause(d *verdict.Decision) bool { return limitClause(d) != "" }

// limitClause returns the end of the sentence on the cause, if the limit is needed to see why that cause is a danger.
func limitClause(d *verdict.Decision) string {
	e := &d.Evidence
	switch {
	case !isPlainDeletion(d) || d.Threat.Extended:
		return ""
	case mayLoseNow(d) && (d.Cause == verdict.NoMembers || d.Cause == verdict.Stalled):
		return limitsText(d.Threat.Deletion) + " may delete its unread records at any time"
	case mayLoseNow(d) || len(d.Threat.Lowered) > 0 || e.Surge.Records > 0:
		return ""
	case d.Cause == verdict.Slow && e.Rates.CatchUp == 0 && e.Rates.Read < e.Rates.Written, d.Cause == verdict.Batch && !e.Rates.FallsBehind():
		return "retention.ms is " + topicconfig.RetentionText(d.Threat.Deletion.Limits.Age)
	}
	return ""
}

// deletionRiskText describes a large lag, or a coming deletion of which the headline does not say enough.
func deletionRiskText(d *verdict.Decision) string {
	switch {
	case d.Risk == verdict.RetentionUsed:
		return usedText(&d.Threat)
	case isInCause(d), isPlainDeletion(d) && !mayLoseNow(d):
		return ""
	}
	return retentionText(&d.Threat)
}

func missingText(d *verdict.Decision) string {
	reason := "(reason " + d.Threat.MissingReason + ")"
	if d.Threat.MissingReason == forecast.BeyondEnd.String() && d.Evidence.Overshot {
		return "Its committed offset was moved beyond the log end " + reason + ", so a consumer that starts may skip the records before that offset."
	}
	if d.Threat.MissingReason == forecast.BeyondEnd.String() {
		return "Its committed offset is beyond the log end " + reason + ", so a consumer that starts will skip the log or read all of it again."
	}
	if d.Paging == verdict.PageIsOpen {
		return "Its forecast cannot be updated " + reason + ", so its time left may be wrong."
	}
	if d.Threat.MissingReason == forecast.SizeUnreadable.String() {
		return "It is behind, and the size of the log is unknown " + reason + ", so retention.bytes could delete unread records with no page beforehand."
	}
	if d.Threat.MissingReason == forecast.NoCommit.String() && d.Evidence.HasMembers {
		return "Its members have never committed an offset, although records arrive " + reason + ", so they may not read them."
	}
	return "Without a forecast " + reason + ", retention could delete unread records with no page beforehand."
}

// retentionText says which limit will delete the group's unread records. It also mentions faulty producer timestamps.
func retentionText(t *verdict.Threat) string {
	subject := map[verdict.Premise]string{
		verdict.NoPremise:    "Its unread records",
		verdict.IfNoMarker:   "Its only unread offset, which may be a transaction marker,",
		verdict.IfSurgeLasts: "If this traffic lasts, its unread records",
		verdict.IfStopped:    "If it reads no more, its unread records",
	}[t.Deletion.Premise]
	text := subject + " " + deletionText(t) + "."
	if fault := t.Deletion.TimestampFault; fault != "" {
		text += " The producer's timestamps are " + string(fault) + "."
	}
	return text
}

// deletionText returns what happens to the records, as the predicate of a sentence.
func deletionText(t *verdict.Threat) string {
	limits := limitsText(t.Deletion)
	switch {
	case !t.Deletion.ByAge:
		return will(t) + " be deleted by " + limits
	case t.Extended:
		return "could be deleted by " + limits
	case t.Deletion.Aged:
		return "may be deleted at any time by " + limits
	}
	return "will reach " + limits + ", and may be deleted from then on"
}

// will returns the verb for a deletion. While protect has raised the retention, the text says what the original one would do.
func will(t *verdict.Threat) string {
	if t.Extended {
		return "would"
	}
	return "will"
}

// limitsText names the retention limit that deletes the records, such as "retention.ms (6h)".
func limitsText(d *verdict.Deletion) string {
	if d.Original {
		return "the original " + d.Limits.Names()
	}
	return d.Limits.Names()
}

// byOffsetsText names the basis "offsets", or returns "".
func byOffsetsText(d *verdict.Deletion) string {
	if !d.ByOffsets {
		return ""
	}
	return "The log's size is estimated from offsets."
}

// usedText says how much of the retention the lag has used. That share says nothing about a group below the log start.
func usedText(t *verdict.Threat) string {
	if t.BelowLogStart {
		return belowLogStartText + "."
	}
	relation := "over "
	if t.NearlyUsed {
		relation = "nearly "
	}
	return "Its lag has used " + relation + percent(t.UsedThreshold) + " of " + limitsText(t.Deletion) + "."
}

// lateText says how long the oldest unread record has waited.
func lateText(t *verdict.Threat) string {
	limit := human.Words(t.MaxLag)
	if t.WaitedOver == 0 {
		return "The wait of its oldest unread record is now somewhat below max_lag, which is " + limit + "."
	}
	if t.WaitedOver == t.MaxLag {
		return "Its oldest unread record has waited for more than " + limit + " (max_lag)."
	}
	return "Its oldest unread record has waited for more than " + human.Words(t.WaitedOver) + ", and max_lag is " + limit + "."
}

// uncommittedText names the partitions without an offset, unless the sentence on the cause has done so.
func uncommittedText(d *verdict.Decision) string {
	if len(d.Threat.Uncommitted) == 0 || d.Cause == verdict.NeverCommitted {
		return ""
	}
	return "It has no committed offset on " + partitionsText(d.Threat.Uncommitted) + "."
}

// protectionText says until when a raised retention protects the group, or returns "" if none does.
func protectionText(t *verdict.Threat) string {
	until, protected := t.ProtectedUntil.Get()
	if !protected {
		return ""
	}
	return "It is protected until " + Timestamp(until) + " by a raised retention."
}

func loweredText(lowered []plan.Lowering) (text string) {
	for _, l := range lowered {
		change := l.Key.Format(l.From)
		if l.Key.KeepsLess(l.To, l.From) { // The present value may be unknown.
			change += " to " + l.Key.Format(l.To)
		}
		text = sentences(text, string(l.Key)+" was lowered from "+change+" at "+minuteOf(l.At)+".")
	}
	return text
}

// expiryBesideText mentions committed offsets that expire before a deletion, or soon after it.
func expiryBesideText(e verdict.Expiry) string {
	const despiteRaise = ", even with a longer retention."
	switch {
	case e.Order == verdict.ExpiresFirst && e.IsEstimate:
		return "Its offsets may expire first" + despiteRaise
	case e.Order == verdict.ExpiresFirst:
		return "Its offsets expire first" + despiteRaise
	case e.Order == verdict.ExpiresSoonAfter:
		return "Its offsets also expire soon" + despiteRaise
	}
	return ""
}

// expiryText describes committed offsets that will expire. An estimated expiry only "may" happen.
func expiryText(d *verdict.Decision) string {
	e := d.Threat.Expiry
	forgets, effect := "Kafka will forget its offsets", "it may skip records."
	if from, isAhead := e.From.Get(); e.IsEstimate && isAhead {
		forgets = "Kafka may forget its offsets from " + minuteOf(from) + " on"
	} else if e.IsEstimate {
		forgets = "Kafka may forget its offsets at any time"
	}
	if d.Evidence.StartsAtEarliest {
		effect = "it would read the whole log again."
	}
	switch {
	case e.Restored:
		return restoredByProtect
	case e.IsUndated:
		effect += " There may be no page before that."
	}
	return forgets + ", whatever the retention, so " + effect
}

// expiredText describes committed offsets that have expired.
func expiredText(d *verdict.Decision) string {
	switch e := d.Threat.Expiry; {
	case e.Restored:
		return restoredByProtect
	case d.Evidence.StartsAtEarliest:
		return "Its offsets have expired, so it will read the whole log again."
	case d.Evidence.HasMembers && d.Cause != verdict.Left:
		return "Its members have no committed offset, so they skip " + unreadText(e) + unlessEarliest
	default:
		return "Its offsets have expired, so a start now skips " + unreadText(e) + unlessEarliest
	}
}

// ownCheckpointText says that an expiry may not matter to a group that never joins.
func ownCheckpointText(d *verdict.Decision) string {
	if isSaid := checkpointAdvice(d).Text != ""; !d.Evidence.NeverJoined || isSaid {
		return ""
	}
	return "A job that resumes from its own checkpoint misses only what retention deletes."
}

// unreadText names the records that a start skips after an expiry.
func unreadText(e verdict.Expiry) string {
	if e.Unread == 0 {
		return "any unread records"
	}
	rough := roughCount(e.Unread)
	return "about " + rough + singularIfOne(rough, " record", " records")
}

// deletionBesideText says that a group whose offsets expire is below the log start, or will soon lose unread records.
func deletionBesideText(t *verdict.Threat) string {
	switch {
	case t.BelowLogStart:
		return belowLogStartText + "."
	case t.Deletion == nil:
		return ""
	}
	verb := will(t)
	if t.Deletion.ByAge {
		verb = "could"
	}
	return "Its unread records " + verb + " also be deleted soon by " + limitsText(t.Deletion) + "."
}

// protectionBesideText is protectionText for a message about an expiry, which needs it only beside a deletion.
func protectionBesideText(t *verdict.Threat) string {
	if t.Deletion == nil {
		return ""
	}
	return protectionText(t)
}
