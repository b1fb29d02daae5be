package verdict

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// lostText says how many offsets of the topic were deleted unread, and by what if that was not the retention. It counts
// the current losses. It returns "" if the group has only skipped records.
func (s *subject) lostText() string {
	var lost int64
	var estimated, recreated bool
	for _, loss := range s.losses {
		if s.isCurrent(loss) {
			lost = model.Sum(lost, loss.Lost)
			estimated = estimated || loss.Inferred || loss.TopicDeleted || loss.Lost != loss.Deleted.Len()
			recreated = recreated || loss.TopicDeleted
		}
	}
	isSkip := func(loss predictor.LossRecord) bool { return loss.Topic == s.topic && loss.Skipped.Len() > 0 }
	text := "Records were deleted before it read them."
	switch {
	case lost == 1:
		text = "1 offset was deleted before it read it."
	case lost > 0 && estimated:
		text = "About " + roughCount(lost) + " offsets were deleted before it read them."
	case lost > 0:
		text = human.Int(lost) + " offsets were deleted before it read them."
	case slices.ContainsFunc(s.losses, isSkip):
		return ""
	}
	switch {
	case recreated:
		return text + " The topic was deleted and created again."
	case s.lostBeforeDue():
		return text + " They were not due yet, so look for a call of DeleteRecords or a changed config."
	}
	return text
}

// isCurrent reports whether a loss is on the subject's topic, and either is recent or the group has not moved past it.
func (s *subject) isCurrent(loss predictor.LossRecord) bool {
	return loss.Topic == s.topic && (s.isRecent(loss) || s.hasNotMovedPast(loss))
}

// lostBeforeDue reports whether a current loss took records that were not due, and no lowered limit explains that.
func (s *subject) lostBeforeDue() bool {
	isEarly := func(loss predictor.LossRecord) bool { return loss.Early && s.isCurrent(loss) }
	return len(s.lowered[s.topic]) == 0 && slices.ContainsFunc(s.losses, isEarly)
}

// roughCount formats an estimated number with two significant digits.
func roughCount(n int64) string { return roundRate(float64(n), 2) }

// hasNotMovedPast reports whether the group's committed offset is still below the end of a loss's deleted records, or
// the group has a backlog on that partition and has never committed there.
func (s *subject) hasNotMovedPast(loss predictor.LossRecord) bool {
	return slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		atGap := f.State == model.Known(predictor.Lost) && f.Position.Or(0) < loss.Deleted.To
		return f.Key == loss.Key() && (atGap || hasUncommittedBacklog(f))
	})
}

// pastLossText says where a group stands that has lost records on the partition of f, and is not about to lose more.
func (s *subject) pastLossText(f *predictor.Forecast) string {
	topicWasRecreated := slices.ContainsFunc(s.losses, func(loss predictor.LossRecord) bool {
		return loss.Topic == s.topic && loss.TopicDeleted && s.isRecent(loss)
	})
	switch {
	case topicWasRecreated:
		return ""
	case f.FirstUnread.IsKnown() && !f.Position.IsKnown():
		// FirstUnread is known only for a group that must read the topic, and Position is the committed offset.
		return "It has no committed offset on " + partitionsText(nil, f) + "."
	}
	return "It has moved past the gap."
}

// skippedText describes a jump of the committed offset to the log end. It says that the group has either read or skipped
// the records in between, because the jump does not show which.
func (s *subject) skippedText(c *condition) (why, what string) {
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
	why = "It has jumped to the log end."
	if expired {
		why = "Its committed offsets had reached their expiry, and it has jumped to the log end."
	}
	stillReadable := ", which can still be read until retention deletes them."
	if readable < skipped {
		stillReadable = ", of which some can still be read until retention deletes them."
	}
	// The log end at the time of the jump is known only to within a poll.
	rough := roughCount(skipped)
	what = "It has either read or skipped about " + rough + singularIfOne(rough, " record", " records") + stillReadable +
		" With auto.offset.reset=latest it has skipped them."
	if unwatched {
		why = "It has reached the log end while the exporter could not watch it."
		what = "It has either caught up, or missed up to " + human.Count(deleted, "deleted offset") + " and skipped up to " +
			human.Count(skipped, "record") + stillReadable + " If it missed any, its consumers have logged an offset reset."
	}
	if c.id.name == RecordsLost {
		what += " This alert turns into a warning after " + human.Words(model.MillisOf(threshold.RecentLoss)) + "."
	}
	return why, what
}
