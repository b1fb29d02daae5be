package audit

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// purges is the evidence that distinguishes DeleteRecords from retention when an advance ends at a segment base.
type purges struct {
	keptAt model.Instant // when a size last showed that deleted records were still on disk
	lead   int8          // recent advances that only DeleteRecords explains, less the others
}

// observeSize must be called before the log observes f.
func (e *events) observeSize(l *history.Log, f *model.Partition, now model.Instant) {
	if size, ok := f.Size.Get(); ok && !l.Settings().Tiered && segments.FreedNoSegment(l.Bytes(), size) {
		e.update().purges.keptAt = now
	}
}

// observeAdvance reports whether an application was purging the log regularly before a.
func (e *events) observeAdvance(topic string, a *logstate.Advance) (regular bool) {
	lead := e.past().purges.lead
	if !a.Due && !a.NearBase {
		e.update().purges.lead = min(lead+1, maxPurges)
	} else if lead > 0 {
		e.update().purges.lead = lead - 1
	}
	return lead >= minPurges || retention.PurgedByStreams(topic)
}
