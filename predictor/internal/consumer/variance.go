package consumer

import (
	"math"

	"kafka-retention-exporter/model"
)

// rateVariance measures how much the consumption rate fluctuates over windows of several lengths. It separates a
// lasting change from noise.
type rateVariance struct {
	// All windows begin here until one is complete, which never happens to a consumer that keeps up.
	at     model.Instant
	offset model.Offset
	all    *windowSet // nil until then
}

type windowSet struct {
	windows [windows]window
	samples [windows]uint8 // apart, to avoid padding
}

type window struct {
	at       model.Instant // start of the current window
	offset   model.Offset
	rate     float32 // in the previous window, in offsets per millisecond; 0 if there is none
	variance float32 // relative to the rate
}

func windowLength(k int, poll model.Millis) model.Millis {
	return shortestWindowPolls * poll << (2 * k)
}

// restart begins new windows that are not compared with the previous ones.
func (v *rateVariance) restart(at model.Instant, o model.Offset) {
	v.at, v.offset = at, o
	if v.all == nil {
		return
	}
	for k := range windows {
		w := &v.all.windows[k]
		w.at, w.offset, w.rate = at, o, 0
	}
}

func (v *rateVariance) allocate() *windowSet {
	if v.all == nil {
		v.all = &windowSet{}
		v.restart(v.at, v.offset)
	}
	return v.all
}

func (v *rateVariance) samples(k int) uint8 {
	if v.all == nil {
		return 0
	}
	return v.all.samples[k]
}

func (v *rateVariance) add(at model.Instant, o model.Offset, poll model.Millis) {
	if v.all == nil && at.Sub(v.at) < windowLength(0, poll) {
		return
	}
	all := v.allocate()
	for k := range windows {
		w := &all.windows[k]
		if at.Sub(w.at) < windowLength(k, poll) {
			continue
		}
		rate := float32(float64(o-w.offset) / float64(at.Sub(w.at)))
		if w.rate > 0 {
			if all.samples[k] == 0 {
				w.variance = defaultDeviation * defaultDeviation
			}
			change := (rate - w.rate) * 2 / (rate + w.rate)
			all.samples[k] = min(all.samples[k]+1, maxWindowSamples)
			w.variance += (min(change*change/2, maxVarianceJump*w.variance) - w.variance) / float32(all.samples[k]+1)
		}
		w.at, w.offset, w.rate = at, o, rate
	}
}

// deviation returns the relative standard deviation of the mean rate over span milliseconds.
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
