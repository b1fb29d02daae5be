package traffic

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
	"kafka-retention-exporter/predictor/internal/history"
)

// windowPeaks holds the most bytes that have arrived within a window, for each window length in windowPolls. For the
// next few minutes, that is a tighter bound on the traffic than the peak of one poll repeated at every poll.
//
// The peaks only rise. None of them counts until sizes have been read for minWindowPolls poll intervals, and a long
// window counts only once the known history is several times as long.
type windowPeaks struct {
	bytes  [len(windowPolls)]float32
	polled model.Millis // polled is the longest time for which sizes were read without interruption.
	known  model.Millis // known is polled plus the time that record timestamps cover before the first poll.
}

// observe raises each window's peak to the bytes of the window that ends at the latest size read.
func (w *windowPeaks) observe(volume *curve.Growth, poll model.Millis) {
	total, at, _ := volume.Last()
	w.polled = max(w.polled, volume.Span())
	w.known = max(w.known, w.polled)
	for i, polls := range windowPolls {
		if span := polls * poll; span <= volume.Span() {
			appended := float64(total) - volume.At(at.Add(-span))
			w.bytes[i] = max(w.bytes[i], float32(appended))
		}
	}
}

// observeTimestamps raises the peaks to what the record timestamps imply. lookback is how much time before the first
// poll they cover. resolution is the shortest period for which they give a rate; a shorter window gets that rate too.
func (w *windowPeaks) observeTimestamps(l *history.Log, resolution, lookback model.Millis) {
	w.known = max(w.known, w.polled+lookback)
	var measuredOver model.Millis
	var bytesPerMs float64
	for i, polls := range windowPolls {
		span := polls * l.Poll()
		if span > maxWindow {
			return
		}
		if measuredOver < span {
			measuredOver = max(span, resolution)
			bytesPerMs = l.Times().Fastest(measuredOver) * l.Bytes().PerOffset()
		}
		w.bytes[i] = max(w.bytes[i], float32(bytesPerMs*float64(span)))
	}
}

// minTime returns the least time in which amount bytes can arrive, if no time window brings more bytes than the most
// seen in a window of its length. The result is at most maxWindow, and is 0 if the windows give no bound. If rate is
// positive, the result is also at most the time that the bytes take at rate bytes per millisecond.
func (w *windowPeaks) minTime(amount, rate float64, poll model.Millis) (d model.Millis) {
	if w.polled < minWindowPolls*poll {
		return 0
	}
	// The loop adds up the lengths of as many windows as fit, longest first, while their bytes stay below amount. Each
	// window is assumed to bring the most bytes ever seen in a window of its length.
	bytesLeft := amount
	for i, polls := range slices.Backward(windowPolls[:]) {
		span := polls * poll
		if span > min(w.known/minWindowCount, maxWindow) {
			continue
		}
		peak := float64(w.bytes[i])
		if peak <= 0 {
			return 0
		}
		count := min(math.Ceil(bytesLeft/peak)-1, float64(maxWindow/poll))
		bytesLeft -= count * peak
		d += model.Millis(count) * span
	}
	if rate > 0 {
		d = min(d, model.Saturate[model.Millis](amount/rate))
	}
	return min(d, maxWindow)
}
