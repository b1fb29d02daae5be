package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/lookup"
)

// RetentionNeeded returns the least retention.ms and retention.bytes that would keep all that the group has not read, including
// what is deleted already. Each is 0 if it is unknown.
func (f *Forecast) RetentionNeeded(now model.Instant) (age model.Millis, bytes model.Bytes) {
	age, bytes = max(0, f.Age.Or(0)-f.AgeMargin), f.Inputs.BytesUnread.Or(0)
	// Polls date a record more closely than lookups, so its timestamp counts only if that is clearly older.
	precision := f.Inputs.RetentionMs.Or(0) / lookup.FineDivisor
	if byTimestamp, dated := model.RecordAge(f.NextStamp.Or(now), now); dated && byTimestamp > f.Age.Or(0)+f.AgeMargin+precision {
		age = byTimestamp
	}
	deleted := f.Inputs.LogStart.Or(0) - f.Position.Or(0)
	if f.State == model.Known(Lost) && deleted > 0 {
		age = max(age, now.Sub(f.ProgressAt.Or(now)))
		bytes = model.Saturate[model.Bytes](float64(bytes) * (1 + float64(deleted)/float64(max(1, f.Lag.Or(0)))))
	}
	return age, bytes
}
