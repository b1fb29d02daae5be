package consumer

import (
	"math"

	"kafka-retention-exporter/model"
)

// rateVariance measures how much the consumption rate fluctuates, so that a lasting change can be told from noise. For
// each of several window lengths, it cuts time into consecutive windows and compares the rate in each with the rate in
// the one before.
//
// Until the shortest window is first complete, only the common start of the windows is stored. A consumer that keeps up
// restarts the windows at every poll, and so never allocates more. A restart keeps the variances measured so far.
type rateVariance struct {
	at     model.Instant // at is when the measurement last started over; see restart.
	offset model.Offset  // offset is the committed offset when the measurement last started over.
	all    *windowSet    // all holds the measurements. It is nil until the shortest time window has first elapsed.
}

// windowSet holds one measurement of the consumption rate for each length of time window, shortest first.
type windowSet struct {
	windows [windows]window
	// samples counts, for each window length, the rate changes that its variance was computed from. It is not a field
	// of window, to avoid padding.
	samples [windows]uint8
}

// window is the running measurement of the consumption rate for one window length.
type window struct {
	at       model.Instant // at is when the current window began.
	offset   model.Offset  // offset is the committed offset when the current window began.
	rate     float32       // rate is the offsets per millisecond in the previous window, or 0 if there is none.
	variance float32       // variance is a moving average of the rate's variance, divided by the squared rate.
}

// windowLength returns the length of the window at index k. Each window is four times as long as the one before.
func windowLength(k int, poll model.Millis) model.Millis {
	return shortestWindowPolls * poll << (2 * k)
}

// restart begins new windows at the given time and offset. Their rates are not compared with any earlier rate.
func (v *rateVariance) restart(at model.Instant, offset model.Offset) {
	v.at, v.offset = at, offset
	if v.all == nil {
		return
	}
	for k := range windows {
		w := &v.all.windows[k]
		w.at, w.offset = at, offset
		w.rate = 0
	}
}

// allocate returns the windows. If they do not exist yet, it creates them to begin at the last restart.
func (v *rateVariance) allocate() *windowSet {
	if v.all == nil {
		v.all = &windowSet{}
		v.restart(v.at, v.offset)
	}
	return v.all
}

// samples returns how many rate changes the variance for window length k was computed from, up to maxWindowSamples.
func (v *rateVariance) samples(k int) uint8 {
	if v.all == nil {
		return 0
	}
	return v.all.samples[k]
}

// add records an advance of the committed offset. Each window that has reached its length ends there, and the next
// begins.
func (v *rateVariance) add(at model.Instant, offset model.Offset, poll model.Millis) {
	if v.all == nil && at.Sub(v.at) < windowLength(0, poll) {
		return
	}
	all := v.allocate()
	for k := range windows {
		w := &all.windows[k]
		if at.Sub(w.at) < windowLength(k, poll) {
			continue
		}
		rate := float32(float64(offset-w.offset) / float64(at.Sub(w.at)))
		if w.rate > 0 {
			all.addSample(k, rate)
		}
		w.at, w.offset = at, offset
		w.rate = rate
	}
}

// addSample updates the variance of window k with the change from the previous window's rate to the given rate.
func (s *windowSet) addSample(k int, rate float32) {
	w := &s.windows[k]
	if s.samples[k] == 0 {
		w.variance = defaultDeviation * defaultDeviation
	}
	s.samples[k] = min(s.samples[k]+1, maxWindowSamples)
	relativeChange := (rate - w.rate) * 2 / (rate + w.rate)
	// Half of the squared difference of two rates estimates their variance. The sample is capped, because a far larger
	// difference is a lasting change of the rate and not noise.
	sample := min(relativeChange*relativeChange/2, maxVarianceJump*w.variance)
	w.variance += (sample - w.variance) / float32(s.samples[k]+1)
}

// deviation returns the standard deviation of the mean rate over span milliseconds, as a share of that rate. It uses
// the longest window that is no longer than span and has enough samples, and assumes that noise averages out over a
// longer span.
func (v *rateVariance) deviation(span float64, poll model.Millis) float64 {
	k := 0
	for k+1 < windows && v.samples(k+1) >= minWindowSamples && float64(windowLength(k+1, poll)) <= span {
		k++
	}
	if v.samples(k) == 0 {
		return defaultDeviation
	}
	return math.Sqrt(float64(v.all.windows[k].variance) * min(1, float64(windowLength(k, poll))/span))
}
