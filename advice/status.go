package advice

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// NoteOn returns the note on a pair's status. It is empty for active and stopped pairs, unless their
// offsets are stale or they have never committed.
func NoteOn(f forecast.Pair) wording.StatusNote {
	standing := verdict.StandingOf(&f)
	if f.HasUncommittedBacklog() {
		standing.Status = forecast.StatusNeverCommitted
	}
	return wording.NoteOn(standing)
}

// Unread returns a pair's lag or, if it never committed, the offsets in the log.
func Unread(f forecast.Pair) model.Maybe[model.Offset] {
	if f.Status == forecast.StatusNeverCommitted || f.HasOlderRecords() {
		return f.Unconsumed.Offsets
	}
	return f.Lag()
}
