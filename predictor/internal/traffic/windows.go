package traffic

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// windowPeaks holds the most bytes that arrived within each of windowPolls. For the next few minutes that is a
// tighter bound than the peak of one poll repeated at every poll.
type windowPeaks struct {
	bytes  [len(windowPolls)]float32
	polled model.Millis // longest uninterrupted observation
	known  model.Millis // that plus the time known from record timestamps
}

func (w *windowPeaks) observe(volume *model.Growth, poll model.Millis) {
	total, at, _ := volume.Last()
	w.polled = max(w.polled, volume.Span())
	w.known = max(w.known, w.polled)
	for i, polls := range windowPolls {
		if polls*poll <= volume.Span() {
			w.bytes[i] = max(w.bytes[i], float32(float64(total)-volume.At(at.Add(-polls*poll))))
		}
	}
}

// observeTimestamps adds the peaks from before the first poll.
func (w *windowPeaks) observeTimestamps(l *history.Log, resolution, lookback model.Millis) {
	w.known = max(w.known, w.polled+lookback)
	measured, perMs := model.Millis(0), 0.0
	for i, polls := range windowPolls {
		span := polls * l.Poll()
		if span > maxWindow {
			return
		}
		if measured < span {
			measured = max(span, resolution)
			perMs = l.Times().Fastest(measured) * l.Bytes().PerOffset()
		}
		w.bytes[i] = max(w.bytes[i], float32(perMs*float64(span)))
	}
}

// minTime fits peak windows into amount, longest first, and returns their total length.
func (w *windowPeaks) minTime(amount, rate float64, poll model.Millis) (d model.Millis) {
	if w.polled < minWindowPolls*poll {
		return 0
	}
	left := amount
	for i, polls := range slices.Backward(windowPolls[:]) {
		span, peak := polls*poll, float64(w.bytes[i])
		if span > min(w.known/minWindowCount, maxWindow) {
			continue
		}
		if peak <= 0 {
			return 0
		}
		n := min(math.Ceil(left/peak)-1, float64(maxWindow/poll))
		left, d = left-n*peak, d+model.Millis(n)*span
	}
	if rate > 0 {
		d = min(d, model.Saturate[model.Millis](amount/rate))
	}
	return min(d, maxWindow)
}
