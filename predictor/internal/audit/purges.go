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
func (p *purges) observeSize(l *history.Log, f *model.Partition, now model.Instant) {
	if size, ok := f.Size.Get(); ok && !l.Settings().Tiered && segments.FreedNoSegment(l.Bytes(), size) {
		p.keptAt = now
	}
}

// observeAdvance reports whether an application was purging the log regularly before a.
func (p *purges) observeAdvance(topic string, a *logstate.Advance) (regular bool) {
	regular = p.lead >= minPurges || retention.PurgedByStreams(topic)
	if !a.Due && !a.NearBase {
		p.lead = min(p.lead+1, maxPurges)
	} else {
		p.lead = max(p.lead-1, 0)
	}
	return regular
}
