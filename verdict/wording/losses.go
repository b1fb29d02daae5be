package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/verdict"
)

// lostText says how many offsets were deleted unread, and by what if that was not the retention. lost may be nil.
func lostText(lost *verdict.LostRecords) string {
	var text string
	switch {
	case lost == nil:
		return ""
	case lost.Offsets == 0 && lost.Backfill > 0:
		return "Of the offsets that it may have missed, " + human.Int(lost.Backfill) + " are gone so far."
	case lost.Offsets == 0:
		text = "Records were deleted before it read them"
	case lost.Offsets == 1:
		text = "1 offset was deleted before it read it"
	case lost.IsEstimate:
		text = "About " + roughCount(lost.Offsets) + " offsets were deleted before it read them"
	default:
		text = human.Int(lost.Offsets) + " offsets were deleted before it read them"
	}
	switch {
	case lost.Backfill > 0:
		text += ". Up to " + human.Int(lost.Backfill) + " are gone so far."
	case lost.CanGrow && lost.Offsets > 0:
		text += " (so far)."
	default:
		text += "."
	}
	switch {
	case lost.Recreated:
		return text + " The topic was deleted and created again, so any records after its last poll are lost too."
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
	case d.Evidence.ResetUnproven:
		return "Its offsets were reset."
	}
	return "It has moved past the gap."
}

// jumpCauseText says what came before a jump, or returns "".
func jumpCauseText(jump *verdict.Jump) string {
	switch {
	case jump.FellShort:
		return "It was rewound, but not far enough."
	case jump.AfterRewind:
		return "It was rewound, but no commit shows that it read there."
	case jump.AfterReset:
		return "A tool may have reset it."
	case jump.Unwatched:
		return "The exporter could not watch it for a while."
	case jump.Overshot:
		return "Its committed offset had been moved beyond the log end."
	case jump.BeyondEnd:
		return "Its committed offset was beyond the log end, as after a migration."
	case jump.AfterExpiry:
		return "Its offsets had reached their expiry."
	case jump.OnAddedPartition:
		return "Partitions were added, and had records before its consumers found them."
	}
	return ""
}

// jumpText says which records the group's offset has passed, and how to tell whether it has read them.
func jumpText(d *verdict.Decision) string {
	jump := d.Threat.Jump
	readable := " that can still be read. "
	if jump.Readable < jump.Skipped {
		readable = ", of which some can still be read. "
	}
	// The log end at the time of the jump is known to within a poll, and not at all without one.
	rough := roughCount(jump.Skipped)
	jumped := "It jumped to the log end, past about " + rough + singularIfOne(rough, " record", " records") + readable
	upTo := "up to " + human.Count(jump.Skipped, "record") + readable
	const (
		past        = "Its offset is past "
		unless      = "missed them unless auto.offset.reset is earliest."
		loggedReset = "If it missed any, its consumers have logged an offset reset."
	)
	switch {
	case d.Evidence.Spark && !jump.Unwatched:
		return jumped + "A Spark query has read them, unless it was given a new checkpoint."
	case jump.FellShort:
		return past + upTo + "It " + unless
	case jump.AfterRewind && d.Evidence.NeverJoined:
		return past + upTo + "A job with its own checkpoint ignores a rewind, so look in its log for the offset at which it started."
	case jump.AfterRewind, jump.Overshot:
		return past + upTo + "Its log shows at which offset it started."
	case jump.AfterReset:
		return jumped + "If it ignored a reset, it " + unless
	case jump.BeyondEnd: // Even earliest skips them if the log has grown past that offset first.
		return jumped + "It missed them unless it has read this log from its start."
	case jump.Unwatched && jump.Deleted > 0:
		return past + "up to " + human.Count(jump.Deleted, "deleted offset") + " and " + upTo + loggedReset
	case jump.Unwatched:
		return past + upTo + loggedReset
	}
	return jumped + "It " + unless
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
