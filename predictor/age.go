package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// keepArrivals lets each log remember when the records arrived that its groups have yet to read.
func (p *Predictor) keepArrivals() {
	var offsets []model.Offset
	var readers []*pairstate.Pair
	for _, part := range p.partitions.All() {
		log := part.state.Log()
		// The pairs are far apart in memory. In a loop this short, the CPU loads several at once.
		readers = readers[:0]
		for _, g := range p.pairs.onPartition(part.key) {
			if needsTimestamps(g.pair) && !retired(g.pair) {
				readers = append(readers, g.pair)
			}
		}
		offsets = offsets[:0]
		for _, pair := range readers {
			offsets = pair.AppendOffsetsToDate(offsets, log)
		}
		slices.Sort(offsets)
		log.KeepArrivals(offsets)
	}
}

// measureAge fills in the age of the oldest unread record at a time. f's lag, Status and Waited must be set.
func (fc *forecaster) measureAge(f *forecast.Pair, pair *pairstate.Pair, at model.Instant) {
	if !f.Lag().IsKnown() && !f.Position.HasExpired() {
		return
	}
	oldest := pair.OldestUnread(fc.part)
	if first := pair.Remainder().FirstRecord(fc.log.Start()); f.Status == forecast.StatusRemainder && !fc.log.SawArrive(first) {
		oldest = first // No poll saw whether these offsets arrived together.
	}
	if oldest >= fc.log.End() {
		f.Backlog.Age = model.Known[model.Millis](0)
		return
	}
	if arrival, dated := fc.log.ArrivalOf(oldest); dated {
		f.Backlog.Age = model.Known(max(0, at.Sub(arrival.At)))
		f.Backlog.AgeMargin = arrival.Margin
	}
	// A remainder may be an aborted transaction, so its age is only an upper bound, unless max_lag counts it.
	if age, dated := f.Backlog.Age.Get(); dated && f.Status == forecast.StatusRemainder && f.Backlog.Waited.Or(0) == 0 {
		f.Backlog.Age, f.Backlog.AgeMargin = model.Known[model.Millis](0), age+f.Backlog.AgeMargin
	}
}
