package wording

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/verdict"
)

// lostText says how many offsets were deleted unread. lost may be nil. reader is the word for the group, and isRough is set if
// a part of an exact count is an estimate.
func lostText(lost *verdict.LostRecords, reader string, isRough bool) string {
	var count string
	switch {
	case lost == nil:
		return ""
	case lost.Offsets == 0 && lost.Backfill > 0:
		return "Kafka has deleted " + human.Count(lost.Backfill, "offset") + " that " + reader + " may have missed."
	case lost.Offsets == 0:
		count = "records"
	case lost.IsBound:
		count = "up to " + human.Count(lost.Offsets, "offset")
	case lost.IsEstimate && lost.Offsets > 1:
		count = "about " + roughCount(lost.Offsets) + " offsets"
	case isRough:
		count = "about " + human.Count(lost.Offsets, "offset")
	default:
		count = human.Count(lost.Offsets, "offset")
	}
	text := "Kafka has deleted " + count + " that " + reader + " had not read"
	if lost.Backfill > 0 {
		text += ", or up to " + human.Int(lost.Backfill) + " if you count those that it may have skipped"
	}
	if lost.Recreated {
		text += ", and any records that came after the exporter's last poll"
	}
	return text + "."
}

// earlyDeletionText says what has deleted some records, if that was not the retention. lost may be nil.
func earlyDeletionText(lost *verdict.LostRecords) string {
	switch {
	case lost == nil:
		return ""
	case lost.Recreated:
		return "The topic was deleted and created again."
	case lost.WereNotDue:
		return "Records were deleted before they were due, as by DeleteRecords or a changed config."
	}
	return ""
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
	case d.Plan.InGroup.IsMoving:
		return "It now reads on."
	}
	return "It has moved past the gap."
}

// jumpCauseText returns the beginning of the sentence on a jump, up to its subject.
func jumpCauseText(jump *verdict.Jump) string {
	switch {
	case jump.FellShort:
		return "After a rewind that fell short, it"
	case jump.AfterRewind:
		return "No commit shows that its rewind took effect, so it"
	case jump.AfterReset:
		return "After what may have been a tool's reset, it"
	case jump.Unwatched:
		return "While the exporter could not watch, the group"
	case jump.Overshot:
		return "After its offset was moved beyond the log end, it"
	case jump.BeyondEnd:
		return "From an offset beyond the log end, as after a migration, it"
	case jump.AfterExpiry:
		return "After its offsets expired, it"
	case jump.OnAddedPartition:
		return "Partitions were added, and the group"
	}
	return "It"
}

// jumpText says which records the group's offset has passed.
func jumpText(d *verdict.Decision) string {
	jump := d.Threat.Jump
	// The log end at the time of the jump is known to within a poll, and not at all without one.
	rough := roughCount(jump.Skipped)
	passed := " jumped past about " + rough + singularIfOne(rough, " record", " records")
	upTo := "up to " + human.Count(jump.Skipped, "record")
	switch {
	case jump.FellShort, jump.AfterRewind:
		passed = " may still be past " + upTo
	case jump.Unwatched && jump.Deleted > 0:
		passed = " moved past up to " + human.Count(jump.Deleted, "deleted offset") + " and " + upTo
	case jump.Unwatched, jump.Overshot:
		passed = " moved past " + upTo
	case jump.IsBound:
		passed = " jumped past " + upTo
	}
	if jump.Readable < jump.Skipped {
		return jumpCauseText(jump) + passed + ", some of which Kafka still has."
	}
	return jumpCauseText(jump) + passed + " that Kafka still has."
}

// skipCondition returns the clause under which a group has missed the records that its offset has passed.
func skipCondition(d *verdict.Decision) string {
	const unlessEarliest = "Unless auto.offset.reset is earliest"
	switch jump := d.Threat.Jump; {
	case d.Evidence.Spark && !jump.Unwatched:
		return "If its Spark query was given a new checkpoint"
	case jump.FellShort:
		return unlessEarliest
	case jump.AfterRewind, jump.Overshot, jump.AfterReset:
		return "Unless the consumer's own log shows that it started before those records"
	case jump.BeyondEnd: // Even earliest skips them if the log has grown past that offset first.
		return "Unless it has read this log from its start"
	case jump.Unwatched:
		return "If its consumers have logged an offset reset"
	}
	return unlessEarliest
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
