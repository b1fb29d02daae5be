// Package rollback decides whether a topic's retention can be lowered again without a loss. It has no clock and does
// no I/O.
package rollback

import (
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Predictor forecasts a topic under other limits, as [predictor.Predictor.ReportUnder] does. It may return nil.
type Predictor interface {
	ReportUnder(topic string, age model.Millis, size model.Bytes, now model.Instant) *predictor.Report
}

// Poll is the result of a poll that reached a broker. Predictor must not have observed a later one.
type Poll struct {
	Snapshot  *model.Snapshot
	Report    *predictor.Report
	Predictor Predictor
	Interval  model.Millis
	Readers   *verdict.Readers // not nil
	Reviser   Reviser          // nil if the report cannot be revised
}

// Reviser tells the predictor what it did not know at a poll, and returns the report that follows.
type Reviser interface {
	Revise(Requirements) *predictor.Report
}

// Requirements are the arguments of [predictor.Predictor.RequireNow].
type Requirements struct {
	Readers verdict.Readers
	Offsets []predictor.PairMemory
	Skips   []predictor.LossRecord
}

// Under forecasts a topic under other limits, with the answers of Readers applied. The result is empty if the
// predictor cannot.
func (p *Poll) Under(topic string, limits topicconfig.Limits) *predictor.Report {
	r := p.Predictor.ReportUnder(topic, limits.Age, limits.Size, p.Report.At)
	if r == nil {
		return &predictor.Report{At: p.Report.At}
	}
	for i := range r.Pairs {
		p.Readers.Apply(p.Snapshot, &r.Pairs[i])
	}
	return r
}

// Fresh reports whether this poll read the offsets that a forecast rests on.
func (p *Poll) Fresh(f *predictor.Forecast) bool {
	if f.ExpiredUnread.IsKnown() {
		_, read := p.Snapshot.Partitions[f.Key.PartitionKey].End.FreshSince(p.Snapshot.Started)
		g, listed := p.Snapshot.Groups[f.Key.Group]
		_, fetched := g.OffsetsRead.FreshSince(p.Snapshot.Started)
		return read && (fetched || !listed)
	}
	at, known := f.InputsAt.Get()
	return known && at >= p.Snapshot.Started && !f.StaleAge.IsKnown()
}

// The lead time precedes the default page, so that a raise that fails or is reverted shows while there is time.
const (
	longestLead  = model.Millis(6 * 3_600_000)
	leadDivisor  = 4
	minLeadPolls = 5
)

// Lead returns from how long before its floor a pair counts as close to a loss. configured is 0 for the default.
func (p *Poll) Lead(f *predictor.Forecast, configured model.Millis) model.Millis {
	if configured == 0 {
		configured = min(longestLead, f.Inputs.Lifetime.Or(model.UnlimitedAge)/leadDivisor)
	}
	return max(configured, p.ShortestLead())
}

// ShortestLead returns the time that a raise needs before a floor.
func (p *Poll) ShortestLead() model.Millis { return minLeadPolls * p.Interval }

// Floor returns the earliest time at which a pair of r next loses records. Below the log start and after an
// expiry there is only an estimate.
func Floor(r *predictor.Report, f *predictor.Forecast) model.Maybe[model.Instant] {
	switch {
	case f.ExpiredUnread.IsKnown() && f.ExpiredDeadline.IsKnown():
		return f.ExpiredDeadline
	case f.Lag == model.Known[model.Offset](0):
		return model.Known(model.Forever)
	case f.State == model.Known(predictor.Lost), f.ExpiredUnread.IsKnown():
		outlook, _ := r.Outlook(f.Key.PartitionKey)
		return outlook.NextDeletion
	}
	return f.Floor
}

// HalfUsed reports whether a pair has used half of its retention. Below that it is not close to a loss, although after
// a surge the floor under retention.bytes is near for any lag. The operator's thresholds do not apply.
func HalfUsed(f *predictor.Forecast) model.Maybe[bool] {
	used, known := f.Used.Get()
	return model.MaybeOf(used >= threshold.WarnUsed, known)
}
