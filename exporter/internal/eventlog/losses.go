package eventlog

import (
	"log/slog"
	"slices"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Losses logs each loss once, and once more if its group later skips records as well.
type Losses struct {
	logger *slog.Logger
	logged map[lossID]bool // true if the line included the skipped range
}

// NewLosses returns a log in which no loss counts as logged.
func NewLosses(logger *slog.Logger) *Losses { return &Losses{logger: logger} }

// lossID includes the time because IDs restart when the bootstrap address leads to another cluster.
type lossID struct {
	id int64
	at model.Instant
}

// Update logs the records that are new or have gained a skipped range.
func (l *Losses) Update(records []predictor.LossRecord) {
	for _, r := range slices.Backward(records) {
		switch withSkipped, logged := l.logged[lossID{r.ID, r.At}]; {
		case !logged && r.Uncertain() && r.TopicDeleted:
			l.logger.Info("Consumer group has probably read the last records of a deleted topic", lossAttributes(r)...)
		case !logged && r.Unsuspected && r.Lost == 0:
			l.logger.Warn("Consumer group may have skipped records", lossAttributes(r)...)
		case !logged:
			l.logNew(r)
		case !withSkipped && r.MaybeRead:
			l.logger.Warn("Consumer group may have skipped records after a loss", lossAttributes(r)...)
		case !withSkipped && r.Skipped.Len() > 0:
			l.logger.Warn("Consumer group skipped records after a loss", lossAttributes(r)...)
		}
	}
	l.MarkLogged(records)
}

// logNew logs the message that every loss has. A second line follows if the group has only skipped records. Operators
// alert on each of these messages, so neither may replace the other.
func (l *Losses) logNew(r predictor.LossRecord) {
	l.logger.Warn("Consumer group lost records", lossAttributes(r)...)
	switch {
	case r.Lost == 0 && r.MaybeRead:
		l.logger.Warn("Consumer group may have skipped records", lossAttributes(r)...)
	case r.Lost == 0:
		l.logger.Warn("Consumer group skipped records", lossAttributes(r)...)
	}
}

// MarkLogged replaces the set of records that count as logged.
func (l *Losses) MarkLogged(records []predictor.LossRecord) {
	l.logged = make(map[lossID]bool, len(records))
	for _, r := range records {
		l.logged[lossID{r.ID, r.At}] = r.Skipped.Len() > 0
	}
}

func lossAttributes(r predictor.LossRecord) []any {
	out := []any{"id", r.ID, "group", r.Group, "topic", r.Topic, "partition", r.Partition, "evidence", view.Evidence(r)}
	if r.Lost > 0 {
		out = append(out, "lost", r.Lost)
	}
	if r.Deleted.Len() > 0 {
		out = append(out, "deleted_from", int64(r.Deleted.From), "deleted_to", int64(r.Deleted.To))
	}
	if r.FromTime != 0 {
		out = append(out, "deleted_from_time", r.FromTime.String())
	}
	if r.ToTime != 0 {
		out = append(out, "deleted_to_time", r.ToTime.String())
	}
	if r.Skipped.Len() > 0 {
		out = append(out, "skipped", r.Skipped.Len(), "skipped_from", int64(r.Skipped.From), "skipped_to", int64(r.Skipped.To))
	}
	if r.TopicDeleted {
		out = append(out, "topic_deleted", true)
	}
	if r.MaybeRead {
		out = append(out, "skipped_uncertain", true)
	}
	if until, ok := r.ReadableUntil.Get(); ok {
		out = append(out, "readable_until", until.String())
	}
	if command := view.RewindCommand(r); command != "" {
		out = append(out, "rewind_command", command)
	}
	return out
}
