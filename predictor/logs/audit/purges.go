package audit

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// purges is the evidence that clients call DeleteRecords on a log. It is needed when the log start offset rises to a
// segment boundary, because either retention or DeleteRecords could have done that.
type purges struct {
	// stillOnDiskAt is when the log's size last showed that deleted records were still on disk. Retention would have
	// freed their bytes at once.
	stillOnDiskAt model.Instant
	// count rises with each deletion that only DeleteRecords explains, up to maxPurges, and falls with each other
	// deletion, down to 0.
	count int8
}

// observeSize notes if the size in f shows that the log start offset has risen without freeing any bytes, which points
// to DeleteRecords. It must be called before the log l observes f, the partition's entry in a new poll.
func (e *events) observeSize(l *history.Log, f *model.Partition, now model.Instant) {
	if size, ok := f.Size.Get(); ok && !l.Settings().Tiered && segments.FreedNoSegment(l.Bytes(), size) {
		e.editFindings().purges.stillOnDiskAt = now
	}
}

// observeAdvance updates the count of recent DeleteRecords calls for a rise of the log start offset: up if only such a
// call explains the rise, and down otherwise. It reports whether an application was calling DeleteRecords regularly
// before this rise, as Kafka Streams always does on its repartition topics.
func (e *events) observeAdvance(topic string, a *logstate.Advance) (regular bool) {
	count := e.findingsSoFar().purges.count
	// Retention deletes only records that are due, and stops at a segment's base offset. This rise fits neither.
	if onlyDeleteRecords := !a.ByRetention && !a.NearBase; onlyDeleteRecords {
		e.editFindings().purges.count = min(count+1, maxPurges)
	} else if count > 0 {
		e.editFindings().purges.count = count - 1
	}
	return count >= minPurges || retention.PurgedByStreams(topic)
}
