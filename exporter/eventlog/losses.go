package eventlog

import (
	"log/slog"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
)

// Losses logs each loss once, once more if its group later skips records as well, and when there is more to backfill.
type Losses struct {
	logger *slog.Logger
	logged map[lossID]loggedLoss
}

// loggedLoss is what the lines about a loss have said.
type loggedLoss struct {
	asLoss, withSkipped, afterExpiry, onlyInDoubt bool
	backfillTo                                    model.Offset
}

func loggedLossOf(r *losses.Record) loggedLoss {
	logged := loggedLoss{asLoss: !r.OnlyListed(), withSkipped: r.HasSignOfSkip(), afterExpiry: r.Uncounted > 0}
	logged.onlyInDoubt = (r.JumpedTo > 0 || r.NeverCommitted) && !logged.withSkipped
	logged.backfillTo = r.Deleted.To - model.Offset(r.Uncounted)
	if logged.withSkipped {
		logged.backfillTo = r.Account().Gone.To
	}
	return logged
}

// NewLosses returns a log in which no loss counts as logged.
func NewLosses(logger *slog.Logger) *Losses {
	return &Losses{logger: logger, logged: map[lossID]loggedLoss{}}
}

// lossID includes the time because IDs restart when the bootstrap address leads to another cluster.
type lossID struct {
	id int64
	at model.Instant
}

// Update logs the records that are new, have gained a range, or have more to backfill.
func (l *Losses) Update(records []losses.Record, rewindCommand func(*losses.Record) string) {
	for i := len(records) - 1; i >= 0; i-- {
		r := &records[i]
		id := lossID{r.ID, r.At}
		last, next := l.logged[id], loggedLossOf(r)
		if last.asLoss && r.AtGap { // An abandoned group would otherwise get a line for every deletion.
			next.backfillTo = last.backfillTo
		}
		if next != last {
			l.logChange(r, last, next, lossAttributes(r, rewindCommand(r)))
			l.logged[id] = next
		}
	}
	if len(l.logged) > len(records) {
		kept := make(map[lossID]loggedLoss, len(records))
		for i := range records {
			id := lossID{records[i].ID, records[i].At}
			kept[id] = l.logged[id]
		}
		l.logged = kept
	}
}

// logChange logs what is new about a record. Operators alert on the warnings, so a range that raises no alert gets none.
func (l *Losses) logChange(r *losses.Record, last, next loggedLoss, attributes []any) {
	isNew := next.asLoss && !last.asLoss
	hasSkipped := next.withSkipped && !last.withSkipped
	switch {
	case isNew && r.Uncertain() && r.TopicDeleted:
		l.logger.Info("Consumer group has probably read the last records of a deleted topic", attributes...)
	case isNew && next.withSkipped && !r.Skip().WasSuspected && r.Lost == 0:
		l.logger.Warn("Consumer group may have skipped records", attributes...)
	case isNew:
		l.logNew(r, attributes)
	case hasSkipped && r.MaybeRead:
		l.logger.Warn("Consumer group may have skipped records after a loss", attributes...)
	case hasSkipped:
		l.logger.Warn("Consumer group skipped records after a loss", attributes...)
	case next.asLoss && next.backfillTo > last.backfillTo:
		l.logger.Warn("Consumer group has more records to backfill", attributes...)
	}
	if next.afterExpiry && !last.afterExpiry {
		l.logger.Info("Records were deleted after the offset of a consumer group had expired", attributes...)
	}
	if next.onlyInDoubt && !last.onlyInDoubt {
		l.logger.Info("Consumer group has passed offsets that it may not have read", attributes...)
	}
}

// logNew logs the message that every loss has. A second line follows if the group has only skipped records. Operators
// alert on each of these messages, so neither may replace the other.
func (l *Losses) logNew(r *losses.Record, attributes []any) {
	l.logger.Warn("Consumer group lost records", attributes...)
	switch {
	case r.Lost == 0 && r.MaybeRead:
		l.logger.Warn("Consumer group may have skipped records", attributes...)
	case r.Lost == 0:
		l.logger.Warn("Consumer group skipped records", attributes...)
	}
}

// MarkLogged replaces the set of records that count as logged.
func (l *Losses) MarkLogged(records []losses.Record) {
	l.logged = make(map[lossID]loggedLoss, len(records))
	for _, r := range records {
		l.logged[lossID{r.ID, r.At}] = loggedLossOf(&r)
	}
}

func lossAttributes(r *losses.Record, rewindCommand string) []any {
	out := []any{"id", r.ID, "group", r.Group, "topic", r.Topic, "partition", r.Partition, "evidence", view.Evidence(r)}
	if r.Lost > 0 {
		out = append(out, "lost", r.Lost)
	}
	if r.Deleted.Len() > 0 {
		out = append(out, "deleted_from", int64(r.Deleted.From), "deleted_to", int64(r.Deleted.To))
	}
	fromTime, toTime := r.DeletedTimes()
	out = appendTime(out, "deleted_from_time", fromTime)
	out = appendTime(out, "deleted_to_time", toTime)
	if r.Skipped.Len() > 0 {
		out = append(out, "skipped", r.Skipped.Len(), "skipped_from", int64(r.Skipped.From), "skipped_to", int64(r.Skipped.To))
	}
	if r.TopicDeleted {
		out = append(out, "topic_deleted", true)
	}
	if r.MaybeRead {
		out = append(out, "skipped_uncertain", true)
	}
	if until, ok := forecast.LossOfSkipped(r, r.Updated).At.Get(); ok {
		out = append(out, "readable_until", until.String())
	}
	if rewindCommand != "" {
		out = append(out, "rewind_command", rewindCommand)
	}
	return append(out, backfillAttributes(r.Account())...)
}

func backfillAttributes(a losses.Account) (out []any) {
	if a.InDoubt.Len() > 0 {
		out = append(out, "in_doubt_from", int64(a.InDoubt.From), "in_doubt_to", int64(a.InDoubt.To))
	}
	if a.Gone.Len() == 0 {
		return out
	}
	out = append(out, "backfill_from", int64(a.Gone.From), "backfill_to", int64(a.Gone.To), "backfill_growing", a.Growing)
	out = appendTime(out, "backfill_from_time", a.FromTime)
	out = appendTime(out, "backfill_to_time", a.ToTime)
	if a.Doubt() != losses.NoDoubt {
		out = append(out, "backfill_doubt", string(a.Doubt()))
	}
	return out
}

// appendTime leaves out a time that is unknown.
func appendTime(attributes []any, key string, t model.Instant) []any {
	if t == 0 {
		return attributes
	}
	return append(attributes, key, t.String())
}
