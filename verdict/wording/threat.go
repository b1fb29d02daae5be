package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

const (
	belowLogStartText = "Its committed offset is below the log start"
	unlessEarliest    = ", unless auto.offset.reset is earliest, which rereads the whole log."
)

// why returns the sentences on the records that are lost so far, and on the cause.
func why(d *verdict.Decision) []sentence {
	lost, e := sentence{loss, lostText(d.Threat.Lost)}, &d.Evidence
	switch d.Risk {
	case verdict.Skipped: // The records that can still be read matter more than those that are gone.
		return []sentence{{cause, lost.text}, {figure, jumpCauseText(d.Threat.Jump)}}
	case verdict.Lost: // The group's present state follows under what.
		return []sentence{lost}
	default:
		return []sentence{
			lost, {cause, wordsFor(d.Cause).sentence(e)}, {figure, noProgressText(e)}, {figure, noCommitText(e)}, {figure, surgeText(e.Surge)},
		}
	}
}

// what returns the sentences that say what will happen to the group's records.
func what(d *verdict.Decision) []sentence {
	t := &d.Threat
	lowered := sentence{cause, loweredText(t.Lowered)}
	switch d.Risk {
	case verdict.Retention, verdict.RetentionUsed:
		return []sentence{
			{background, riskText(d)}, {background, byOffsetsText(t.Deletion)}, {background, expiryBesideText(t.Expiry)},
			{cause, protectionText(t)}, {background, uncommittedText(d)}, lowered,
		}
	case verdict.OffsetsExpire, verdict.OffsetsExpired:
		expiry := sentence{figure, expiryText(d)}
		if d.Risk == verdict.OffsetsExpired {
			expiry.importance = loss
		}
		return []sentence{
			expiry, {background, expiryEffectText(d)}, {background, undatedText(t.Expiry)},
			{background, deletionBesideText(t)}, lowered,
		}
	case verdict.Skipped:
		return []sentence{{loss, jumpText(d)}, {background, endOfPageText(d)}, lowered}
	default:
		return []sentence{{background, riskText(d)}, lowered}
	}
}

// riskText describes a risk that is neither an expiry nor a skip.
func riskText(d *verdict.Decision) string {
	t := &d.Threat
	switch d.Risk {
	case verdict.Retention:
		return retentionText(t)
	case verdict.RetentionUsed:
		return usedText(t)
	case verdict.Losing:
		return losingText(t)
	case verdict.Lost:
		return pastLossText(d)
	case verdict.Tombstones:
		return "Compaction may remove tombstones that it has not read (delete.retention.ms), and it would then keep deleted keys." +
			" A higher delete.retention.ms does not keep the tombstones that are already compacted."
	case verdict.Failover:
		return "An in-sync replica has deleted records that it has not read, and a leader change would lose them."
	case verdict.Late:
		return lateText(t)
	case verdict.Unknown:
		return missingText(d)
	default:
		return ""
	}
}

func missingText(d *verdict.Decision) string {
	reason := "(reason " + d.Threat.MissingReason + ")"
	if d.Threat.MissingReason == forecast.BeyondEnd.String() && d.Evidence.Overshot {
		return "Its committed offset was moved beyond the log end " + reason + ", so a consumer that starts may skip the records before that offset." +
			" Before it starts, move it back with recover or the steps on its status page."
	}
	if d.Threat.MissingReason == forecast.BeyondEnd.String() {
		return "Its committed offset is beyond the log end " + reason + ", so a consumer that starts will skip the log or read all of it again." +
			" Before it starts, reset it to a time with kafka-consumer-groups.sh --reset-offsets --to-datetime."
	}
	if d.Paging == verdict.PageIsOpen {
		return "Its forecast cannot be updated " + reason + ", so its time left may be wrong."
	}
	if d.Threat.MissingReason == forecast.SizeUnreadable.String() {
		return "It is behind, and the size of the log is unknown " + reason + ", so retention.bytes could delete unread records with no page beforehand."
	}
	if d.Threat.MissingReason == forecast.NoCommit.String() && d.Evidence.HasMembers {
		return "Its members have never committed an offset, although records arrive " + reason + ". It is unknown whether they read them."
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
	return "The size of the log is unknown, so that is estimated from its offsets."
}

// atMostText says that the deadline leaves out retention.bytes, or returns "". The rules look for "has at most that".
func atMostText(d *verdict.Decision) string {
	if !d.AtMost {
		return ""
	}
	return "It has at most that long, because retention.bytes may delete sooner from a log of unknown size."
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

// losingText describes a committed offset below the log start.
func losingText(t *verdict.Threat) string {
	if t.NoLossExpected {
		return belowLogStartText + "."
	}
	return belowLogStartText + ", and " + limitsText(t.Deletion) + " " + willOrMay(t) + " delete more of its unread records."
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
		text = sentences(text, string(l.Key)+" was lowered from "+l.Key.Format(l.From)+" at "+minuteOf(l.At)+".")
	}
	return text
}

// expiryBesideText mentions committed offsets that expire before a deletion, or soon after it.
func expiryBesideText(e verdict.Expiry) string {
	const despiteRaise = ", and a higher retention does not prevent that."
	switch {
	case e.Order == verdict.ExpiresFirst && e.IsEstimate:
		return "Its committed offsets may expire first" + despiteRaise
	case e.Order == verdict.ExpiresFirst:
		return "Its committed offsets expire first" + despiteRaise
	case e.Order == verdict.ExpiresSoonAfter:
		return "Its committed offsets also expire soon" + despiteRaise
	}
	return ""
}

// expiryText describes committed offsets that will expire or have expired.
func expiryText(d *verdict.Decision) string {
	e := d.Threat.Expiry
	if e.Restored {
		return "Its committed offsets expire (offsets.retention.minutes), and protect then commits them again."
	}
	if d.Risk == verdict.OffsetsExpired && d.Evidence.StartsAtEarliest {
		return "Its committed offsets have expired, so it will read the whole log again."
	}
	if d.Risk == verdict.OffsetsExpired && d.Evidence.HasMembers && d.Cause != verdict.Left {
		return "Its members have no committed offset, so they skip " + unreadText(e) + " unless auto.offset.reset is earliest."
	}
	if d.Risk == verdict.OffsetsExpired {
		return "Its committed offsets have expired, so a start now skips " + unreadText(e) + unlessEarliest
	}
	return "Its committed offsets " + expiryWords(e) + " (offsets.retention.minutes), whatever the topic's retention."
}

// unreadText names the records that a start skips after an expiry.
func unreadText(e verdict.Expiry) string {
	if e.Unread == 0 {
		return "any unread records"
	}
	rough := roughCount(e.Unread)
	return "about " + rough + singularIfOne(rough, " record", " records")
}

// expiryEffectText says what a consumer does that starts after the expiry.
func expiryEffectText(d *verdict.Decision) string {
	var ofCheckpoint string
	if d.Evidence.NeverJoined {
		ofCheckpoint = "A job misses nothing if it is restored from its own checkpoint before retention deletes its records."
	}
	if d.Risk == verdict.OffsetsExpire && d.Evidence.StartsAtEarliest && !d.Threat.Expiry.Restored {
		return "It will then read the whole log again."
	}
	isExplained := d.Risk == verdict.OffsetsExpired || d.Plan.Offsets == verdict.ResetOffsets || d.Threat.Expiry.Restored
	if isExplained {
		return ofCheckpoint
	}
	skipped := "what is written until it starts"
	if d.Threat.Expiry.HasUnread {
		skipped = "its unread records"
	}
	return sentences("It will then skip "+skipped+unlessEarliest, ofCheckpoint)
}

// undatedText says that a page may not follow the warning about an expiry.
func undatedText(e verdict.Expiry) string {
	if !e.IsUndated || e.Restored {
		return ""
	}
	return "With no date for that, only a required group pages first."
}

// expiryWords returns the verb and the time of a coming expiry. An estimated expiry only "may" happen.
func expiryWords(e verdict.Expiry) string {
	from, isAhead := e.From.Get()
	switch {
	case !e.IsEstimate:
		return "will expire"
	case !isAhead:
		return "may expire at any time"
	}
	return "may expire from " + minuteOf(from) + " on"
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
	return sentences("Its unread records "+verb+" also be deleted soon by "+limitsText(t.Deletion)+".", protectionText(t))
}
