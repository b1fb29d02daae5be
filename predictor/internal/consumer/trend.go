package consumer

import (
	"math"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/losstime"
)

// FitTrend returns the trend over the longest recent period in which the consumer read at one rate. ok is false until
// the committed offset has risen twice since the consumer last started or stalled. If commits are many polls apart, the
// trend rises in steps.
func (t *Tracker) FitTrend(now model.Instant, poll model.Millis) (trend losstime.Trend, ok bool) {
	h := &t.offsets
	first := t.firstPointToFit()
	if !t.advancing() || h.len()-first < 2 {
		return losstime.Trend{}, false
	}
	interval := t.CommitInterval()
	f := fitter{offsets: h, variance: &t.variance, poll: poll, interval: float64(max(interval, poll)), n: h.len()}
	for i := first; i < f.n; i++ {
		f.x[i] = -h.age(i)
		f.y[i] = float64(h.offset(i))
	}
	trend = f.trend(f.steadyFrom(first, minFitIntervals*interval))
	if float64(interval) > stepPolls*float64(poll) {
		trend.Interval = interval
		trend.Committed = float64(h.last)
		// On average, the last commit was made half a poll before it was seen.
		trend.NextCommit = max(h.lastAt().Add(interval-poll/2), now)
	} else if interval > poll {
		// The line runs through offsets that were seen just after a commit. Between commits the committed offset is
		// below that line, so the line is lowered by the average difference.
		trend.LineOffset -= trend.PerMs * float64(interval-poll) / 2
	}
	return trend, true
}

// firstPointToFit returns the index of the oldest point of the offset history since rateSince, when the measurement of
// the rate last started over. Points from when the consumer kept up show only the producers' rate, so they are used
// only if there would be fewer than minFitPoints without them.
func (t *Tracker) firstPointToFit() int {
	h := &t.offsets
	return sort.Search(h.len(), func(i int) bool {
		at := h.at(i)
		needed := i >= h.len()-minFitPoints
		return at >= t.rateSince && (at >= t.keptUpAt || needed)
	})
}

// fitter fits straight lines to the newest points of an offset history. Each method with a parameter named first uses
// the points from that index on.
type fitter struct {
	offsets  *offsetHistory
	variance *rateVariance
	poll     model.Millis
	interval float64 // interval is the commit interval in milliseconds, and at least the poll interval.
	n        int     // n is the number of points in the history.
	// x holds the time of each point in milliseconds after the last point, so it is at most 0, and y holds the offset.
	// They are converted to floats once, because many lines are tried.
	x, y [maxPoints]float64
}

// steadyFrom returns the index of the point at which the longest recent period with one rate begins. The index is at
// least first. The period lasts at least minSpan, unless the points from first on cover less.
func (f *fitter) steadyFrom(first int, minSpan model.Millis) int {
	best := max(first, f.n-minFitPoints)
	for best > first && f.offsets.age(best) < float64(minSpan) {
		best--
	}
	for _, length := range fitLengths {
		from := max(first, f.n-length)
		if from >= best {
			continue
		}
		if !f.isSteady(from) {
			break
		}
		best = from
	}
	return best
}

// isSteady reports whether the points from index first on show a single rate. They do if errors in the timing of
// commits and polls explain how far each is from the fitted line. A long series also does if its rate varies no more
// than usual.
func (f *fitter) isSteady(first int) bool {
	timingError := commitJitter*f.interval + pollJitter*float64(f.poll)
	if !f.hasOutlier(first, timingError) {
		return true
	}
	return f.n-first >= longFitPoints && !f.rateHasChanged(first, timingError)
}

// hasOutlier reports whether a point from index first on is further from the fitted line than an error of timingError
// milliseconds in its time can explain.
func (f *fitter) hasOutlier(first int, timingError float64) bool {
	line := f.leastSquares(first)
	for i := first; i < f.n; i++ {
		if math.Abs(f.residual(line, i)) > line.PerMs*timingError {
			return true
		}
	}
	return false
}

// rateHasChanged reports whether the rate in a recent window differs from the mean rate since the point at index first,
// by more than the rate's usual variance and an error of timingError milliseconds explain.
func (f *fitter) rateHasChanged(first int, timingError float64) bool {
	h := f.offsets
	meanRate := float64(h.last-h.offset(first)) / h.age(first)
	for k := range windows {
		span := float64(windowLength(k, f.poll))
		// A window must cover several commits, and at most half of the period that it is compared with.
		if span < minFitIntervals*f.interval || 2*span > h.age(first) {
			continue
		}
		recentRate := (float64(h.last) - h.offsetBefore(model.Millis(span))) / span
		tolerance := changeSigmas*f.variance.deviation(span, f.poll)*meanRate + meanRate*timingError/span
		if math.Abs(recentRate-meanRate) > tolerance {
			return true
		}
	}
	return false
}

// trend fits a line to the points from index first on, and adds the standard error of its rate. That error combines the
// scatter of the points with the usual variance of the rate itself.
func (f *fitter) trend(first int) losstime.Trend {
	line := f.leastSquares(first)
	var squaredResiduals, newestResiduals, sumX, sumXX float64
	for i := first; i < f.n; i++ {
		residual, x := f.residual(line, i), f.x[i]
		squaredResiduals += residual * residual
		sumX += x
		sumXX += x * x
		if i >= f.n-anchorPoints {
			newestResiduals += residual
		}
	}
	points := float64(f.n - first)
	slopeError := line.PerMs // Two points have no scatter to measure, so the error is as large as the rate.
	if points >= minFitPoints {
		slopeError = math.Sqrt(squaredResiduals / (points - 2) / (sumXX - sumX*sumX/points))
	}
	if points >= longFitPoints { // Move the line onto the newest points: the consumer goes on from where it is.
		line.LineOffset += newestResiduals / anchorPoints
	}
	span := max(f.offsets.age(first), 1)
	line.Span = model.Millis(span)
	slopeError = max(slopeError, minSlopeError*line.PerMs*f.interval/span)
	line.StdErr = math.Hypot(slopeError, line.PerMs*f.variance.deviation(span, f.poll))
	return line
}

// residual returns by how many offsets point i lies above a line that leastSquares returned.
func (f *fitter) residual(line losstime.Trend, i int) float64 {
	return f.y[i] - (line.LineOffset + line.PerMs*f.x[i])
}

// leastSquares returns the line that best fits the points from index first on. Its slope is never negative, and it is
// anchored at the time of the last point.
func (f *fitter) leastSquares(first int) losstime.Trend {
	lastOffset := f.y[f.n-1] // Subtracting it keeps the sums small, and so precise.
	points := float64(f.n - first)
	var sumX, sumY, sumXX, sumXY float64
	for i := first; i < f.n; i++ {
		x, y := f.x[i], f.y[i]-lastOffset
		sumX += x
		sumY += y
		sumXX += x * x
		sumXY += x * y
	}
	slope := max(0, (sumXY-sumX*sumY/points)/(sumXX-sumX*sumX/points))
	return losstime.Trend{LineAt: f.offsets.lastAt(), LineOffset: lastOffset + (sumY-slope*sumX)/points, PerMs: slope}
}
