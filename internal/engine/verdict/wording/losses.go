package wording

import (
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// lostText says how many offsets were deleted unread, and by what if that was not the retention. lost may be nil.
func lostText(lost *verdict.LostRecords) string {
	var text string
	switch {
	case lost == nil:
		return ""
	case lost.Offsets == 0 && lost.Backfill > 0:
		return "Of the offsets that it may have missed, " + human.Int(lost.Backfill) + " are gone."
	case lost.Offsets == 0:
		text = "Records were deleted before it read them."
	case lost.Offsets == 1:
		text = "1 offset was deleted before it read it."
	case lost.IsEstimate:
		text = "About " + roughCount(lost.Offsets) + " offsets were deleted before it read them."
	default:
		text = human.Int(lost.Offsets) + " offsets were deleted before it read them."
	}
	if lost.Backfill > 0 {
		text += " By now, up to " + human.Int(lost.Backfill) + " are gone."
	}
	switch {
	case lost.Recreated:
		return text + " The topic was deleted and created again."
	case lost.WereNotDue:
		return text + " They were not due yet, so look for a call of DeleteRecords or a changed config."
	}
	return text
}

// pastLossText says where a group stands that has lost records, and is not about to lose more.
func pastLossText(d *verdict.Decision) string {
	switch lost := d.Threat.Lost; {
	case lost != nil && lost.Recreated:
		return ""
	case len(d.Threat.Uncommitted) > 0:
		return uncommittedText(d)
	}
	return wordsFor(d.Cause).sentence(&d.Evidence)
}

// jumpCauseText says what came before a jump.
func jumpCauseText(jump *verdict.Jump) string {
	switch {
	case jump.FellShort:
		return "It was rewound, but not far enough."
	case jump.AfterRewind:
		return "It was rewound, but no commit shows that it read there."
	case jump.AfterReset:
		return "A tool may have reset it, and its next commit was at the log end."
	case jump.Unwatched:
		return "It has moved on while the exporter could not watch it."
	case jump.BeyondEnd:
		return "Its committed offset was beyond the log end, as after a migration."
	case jump.AfterExpiry:
		return "Its offsets had reached their expiry, and it has jumped to the log end."
	}
	return "It has jumped to the log end."
}

// jumpText says that the group has either read or skipped the records that its offset has passed, and how to tell.
func jumpText(d *verdict.Decision) string {
	jump := d.Threat.Jump
	readable := ", which can still be read. "
	if jump.Readable < jump.Skipped {
		readable = ", some of which can still be read. "
	}
	// The log end at the time of the jump is known to within a poll, and not at all without one.
	rough := roughCount(jump.Skipped)
	about := "about " + rough + singularIfOne(rough, " record", " records") + readable
	upTo := "up to " + human.Count(jump.Skipped, "record") + readable
	const (
		either      = "It has either read or skipped "
		unless      = "has skipped them unless auto.offset.reset is earliest."
		loggedReset = "If it missed any, its consumers have logged an offset reset."
	)
	switch {
	case d.Evidence.Spark && !jump.Unwatched:
		return either + about + "A Spark query has read them, unless it was given a new checkpoint."
	case jump.FellShort:
		return either + upTo + "It " + unless
	case jump.AfterRewind && d.Evidence.NeverJoined:
		return either + upTo + "A job with its own checkpoint ignores a rewind, so look in its log for the offset at which it started."
	case jump.AfterRewind:
		return either + upTo + "Its log shows at which offset it started."
	case jump.AfterReset:
		return either + about + "If it ignored a reset, it " + unless
	case jump.BeyondEnd: // Even earliest skips them if the log has grown past that offset first.
		return either + about + "It has skipped them unless it has read this log from its start."
	case jump.Unwatched && jump.Deleted > 0:
		return "It has either caught up, or missed up to " + human.Count(jump.Deleted, "deleted offset") + " and skipped " + upTo + loggedReset
	case jump.Unwatched:
		return either + upTo + loggedReset
	}
	return either + about + "It " + unless
}

func endOfPageText(d *verdict.Decision) string {
	if d.Alert != verdict.RecordsLost {
		return ""
	}
	lasts := human.Words(model.MillisOf(threshold.RecentLoss))
	if !d.Threat.Jump.Warns {
		return "This alert ends within " + lasts + "."
	}
	return "This alert turns into a warning after " + lasts + "."
}
