package baseline

import "kafka-retention-exporter/model"

// window holds the samples of the last span, with running sums for a least squares fit. The sums always cover exactly
// the unexpired samples. They are recomputed once half of the samples have expired, which takes amortized constant
// time and bounds the rounding error.
type window struct {
	span model.Millis
	kept []sample
	old  int // The number of expired samples at the front of kept.
	same int // The number of consecutive equal values at the end of kept.

	// The sums are those of x, y, x*x and x*y, where x is a sample's time and y its value, both relative to from.
	from         sample
	x, y, xx, xy float64
}

type sample struct {
	at    model.Instant
	value float64
}

// add appends a sample, and expires the samples that are older than the span.
func (w *window) add(at model.Instant, value float64) {
	if n := len(w.kept); n > w.old && w.kept[n-1].value == value {
		w.same++
	} else {
		w.same = 1
	}
	if len(w.kept) == w.old {
		w.from = sample{at, value}
	}
	w.kept = append(w.kept, sample{at, value})
	w.sum(sample{at, value}, 1)
	for at.Sub(w.kept[w.old].at) > w.span {
		w.sum(w.kept[w.old], -1)
		w.old++
	}
	if w.old > len(w.kept)/2 {
		w.compact()
	}
}

// sum adds a sample to the running sums if sign is 1, and removes it if sign is -1.
func (w *window) sum(s sample, sign float64) {
	x, y := float64(s.at.Sub(w.from.at)), s.value-w.from.value
	w.x += sign * x
	w.y += sign * y
	w.xx += sign * x * x
	w.xy += sign * x * y
}

// compact drops expired samples and recomputes the sums.
func (w *window) compact() {
	w.kept = w.kept[:copy(w.kept, w.kept[w.old:])]
	w.old = 0
	w.from = w.kept[0]
	w.x, w.y, w.xx, w.xy = 0, 0, 0, 0
	for _, s := range w.kept {
		w.sum(s, 1)
	}
}

// first returns the oldest sample that has not expired.
func (w *window) first() sample { return w.kept[w.old] }

// line returns the value of the least squares line at a time, and its slope per millisecond. ok is false with fewer
// than two samples. Equal values have a slope of exactly 0, as in Prometheus.
func (w *window) line(at model.Instant) (level, slope float64, ok bool) {
	n := len(w.kept) - w.old
	if n < 2 {
		return 0, 0, false
	}
	if w.same >= n {
		return w.kept[w.old].value, 0, true
	}
	count := float64(n)
	slope = (count*w.xy - w.x*w.y) / (count*w.xx - w.x*w.x)
	level = (w.y-slope*w.x)/count + slope*float64(at.Sub(w.from.at)) + w.from.value
	return level, slope, true
}
