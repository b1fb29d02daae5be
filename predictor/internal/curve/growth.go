package curve

import (
	"iter"
	"slices"

	"kafka-retention-exporter/model"
)

// A Growth holds at most maxGrowthPoints samples and never drops the newest growthRecent.
const (
	maxGrowthPoints = 48
	growthRecent    = 24
)

// Growth is the sampled history of a counter, such as the log end offset or the bytes appended.
// Older samples are thinned out progressively. The zero value is ready to use.
type Growth struct {
	words        []int64       // the samples; see point
	lastIncrease model.Instant // time of the last sample that showed an increase
	gapMean      float64       // moving average of the milliseconds between increases
	increased    bool
	n            uint8 // number of samples
	wide         bool  // see point
}

// Add records a sample, unless it is no newer than the last. A lower value means that the log was
// replaced, and restarts the history.
func (g *Growth) Add(at model.Instant, value int64) {
	n := g.len()
	if n > 0 && at <= g.point(n-1).at {
		return
	}
	if n > 0 && value < g.point(n-1).value {
		*g = Growth{}
		n = 0
	}
	if n > 0 && value > g.point(n-1).value {
		g.recordIncrease(at)
	}
	if n == maxGrowthPoints { // thin first, so that the slice never outgrows its allocation
		old := n + 1 - growthRecent
		i := narrowest(old, func(i int) int64 { return int64(g.point(i+1).at-g.point(i-1).at) * int64(old-i+8) }, nonePinned)
		g.deletePoint(i)
	}
	g.appendPoint(growthPoint{at, value})
}

func (g *Growth) recordIncrease(at model.Instant) {
	if g.increased {
		gap := float64(at.Sub(g.lastIncrease))
		if g.gapMean == 0 {
			g.gapMean = gap
		}
		g.gapMean += (gap - g.gapMean) / 4
	}
	g.lastIncrease, g.increased = at, true
}

// Idle reports whether the counter has been constant for longer than both timeout and three times
// the usual interval between increases.
func (g *Growth) Idle(now model.Instant, timeout model.Millis) bool {
	if g.len() == 0 {
		return true
	}
	since := g.point(0).at
	if g.increased {
		since = g.lastIncrease
	}
	return now.Sub(since) > max(timeout, model.Millis(3*g.gapMean))
}

// Every returns the usual interval between increases. ok is false before the second increase.
func (g *Growth) Every() (gap model.Millis, ok bool) { return model.Millis(g.gapMean), g.gapMean > 0 }

// Rose returns the time of the last sample that showed an increase. ok is false if none did.
func (g *Growth) Rose() (at model.Instant, ok bool) { return g.lastIncrease, g.increased }

// Passed returns the time of the first sample >= value. ok is false unless the counter crossed
// value within the history.
func (g *Growth) Passed(value int64) (at model.Instant, ok bool) {
	i := g.firstAtLeast(value)
	if i == 0 || i == g.len() {
		return 0, false
	}
	return g.point(i).at, true
}

// Before returns the time of the last sample < value. ok is as for Passed.
func (g *Growth) Before(value int64) (at model.Instant, ok bool) {
	i := g.firstAtLeast(value)
	if i == 0 || i == g.len() {
		return 0, false
	}
	return g.point(i - 1).at, true
}

// Around returns the last sample <= value (0 if none) and the first sample > value. ok is false if
// no sample is greater.
func (g *Growth) Around(value int64) (below, above int64, ok bool) {
	i := g.firstAbove(value)
	if i == g.len() {
		return 0, 0, false
	}
	if i > 0 {
		below = g.point(i - 1).value
	}
	return below, g.point(i).value, true
}

// Span returns the time from the first sample to the last.
func (g *Growth) Span() model.Millis {
	if g.len() < 2 {
		return 0
	}
	return g.newest().at.Sub(g.point(0).at)
}

// Rate returns the mean increase per millisecond over the last window, or over the whole history if
// that is shorter. ok is false with fewer than two samples.
func (g *Growth) Rate(window model.Millis) (perMs float64, ok bool) {
	n := g.len()
	if n < 2 {
		return 0, false
	}
	tip := g.point(n - 1)
	from := g.point(min(g.windowStart(window), n-2))
	return float64(tip.value-from.value) / float64(tip.at.Sub(from.at)), true
}

// RateWithin is like Rate, but never reaches back further than window unless the last two samples do. It also returns the
// period that the rate covers, which is 0 with fewer than two samples.
func (g *Growth) RateWithin(window model.Millis) (perMs float64, period model.Millis) {
	n := g.len()
	if n < 2 {
		return 0, 0
	}
	tip := g.point(n - 1)
	from := g.point(min(g.firstAfter(tip.at.Add(-window-1)), n-2))
	period = tip.at.Sub(from.at)
	return float64(tip.value-from.value) / float64(period), period
}

// TimeFor estimates how long the counter needs to grow by amount: as long as its latest increase by
// amount took. The part that the history does not cover is extrapolated at the rate earlier (per
// millisecond), or else at the mean rate. ok is false if it takes UnlimitedAge or longer.
func (g *Growth) TimeFor(amount int64, earlier model.Maybe[float64]) (d model.Millis, ok bool) {
	if amount <= 0 {
		return 0, true
	}
	n := g.len()
	rest, spent := float64(amount), model.Millis(0)
	if n >= 2 {
		tip := g.point(n - 1)
		target := tip.value - amount
		if i := g.firstAbove(target) - 1; i >= 0 {
			a, b := g.point(i), g.point(i+1)
			fraction := float64(target-a.value) / float64(b.value-a.value)
			return tip.at.Sub(a.at) - model.Millis(fraction*float64(b.at.Sub(a.at))), true
		}
		rest -= float64(tip.value - g.point(0).value)
		spent = g.Span()
	}
	rate, known := earlier.Get()
	if !known {
		rate, _ = g.Rate(spent)
	}
	if rate <= 0 {
		return 0, false
	}
	d = model.Sum(spent, model.Saturate[model.Millis](rest/rate))
	return d, d < model.UnlimitedAge
}

// Samples yields the time and the value of each sample, oldest first.
func (g *Growth) Samples() iter.Seq2[model.Instant, int64] {
	return func(yield func(model.Instant, int64) bool) {
		for i := range g.len() {
			if p := g.point(i); !yield(p.at, p.value) {
				return
			}
		}
	}
}

// First returns the oldest sample.
func (g *Growth) First() (at model.Instant, value int64, ok bool) {
	if g.len() == 0 {
		return 0, 0, false
	}
	return g.point(0).at, g.point(0).value, true
}

// Last returns the newest sample.
func (g *Growth) Last() (value int64, at model.Instant, ok bool) {
	if g.len() == 0 {
		return 0, 0, false
	}
	p := g.newest()
	return p.value, p.at, true
}

// Since returns the increase over the window that ends at the newest sample. covered is the time
// actually spanned: at least window, unless the history is shorter.
func (g *Growth) Since(window model.Millis) (amount int64, covered model.Millis) {
	n := g.len()
	if n < 2 {
		return 0, 0
	}
	tip, from := g.point(n-1), g.point(g.windowStart(window))
	return tip.value - from.value, tip.at.Sub(from.at)
}

// windowStart returns the index of the newest sample at least window before the last, or 0.
func (g *Growth) windowStart(window model.Millis) int {
	from := g.newest().at.Add(-window)
	if g.point(0).at >= from {
		return 0
	}
	return g.firstAfter(from) - 1
}

// Reached interpolates the time at which the counter reached value. ok is as for Passed.
func (g *Growth) Reached(value int64) (at model.Instant, ok bool) {
	i := g.firstAtLeast(value)
	if i == 0 || i == g.len() {
		return 0, false
	}
	a, b := g.point(i-1), g.point(i)
	fraction := float64(value-a.value) / float64(b.value-a.value)
	return a.at.Add(model.Millis(fraction * float64(b.at.Sub(a.at)))), true
}

// At interpolates the counter at t. Outside the history it returns the nearest sample.
func (g *Growth) At(t model.Instant) float64 {
	n := g.len()
	i := g.firstAfter(t)
	switch {
	case n == 0:
		return 0
	case i == 0:
		return float64(g.point(0).value)
	case i == n:
		return float64(g.point(n - 1).value)
	}
	a, b := g.point(i-1), g.point(i)
	fraction := float64(t.Sub(a.at)) / float64(b.at.Sub(a.at))
	return float64(a.value) + fraction*float64(b.value-a.value)
}

// Checkpoint returns a checkpoint: samples at exponentially growing distances from the newest, oldest
// first. Adding them to an empty Growth reproduces the rates approximately, and the time of the last increase exactly.
func (g *Growth) Checkpoint() (at []model.Instant, values []int64) {
	for i := range g.len() {
		left := g.len() - 1 - i
		if left&(left+1) == 0 || i == 0 {
			p := g.point(i)
			at, values = append(at, p.at), append(values, p.value)
		}
	}
	if i, isKept := slices.BinarySearch(at, g.lastIncrease); g.increased && !isKept && 0 < i && i < len(at) {
		at, values = slices.Insert(at, i, g.lastIncrease), slices.Insert(values, i, values[i])
	}
	return at, values
}
