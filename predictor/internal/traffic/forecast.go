// Package traffic predicts how fast producers append bytes, which decides when retention.bytes deletes a segment.
// Forecast gives the expected time and its error, Peak a lower bound.
package traffic

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

const day = retention.Day

// Forecast predicts from the byte history: the mean rate for bursty traffic, yesterday's traffic once a day is
// known, and otherwise that the next bytes take as long as the last ones did. A nil Forecast does the last.
type Forecast struct {
	series
	bursty bool
	errors trialErrors
}

// Update returns the forecast after a size read: nil unless retention.bytes applies.
func (f *Forecast) Update(l *history.Log) *Forecast {
	limit, sized := l.Settings().SizeLimit()
	total, at, seen := l.Volume().Last()
	if !sized || !seen {
		return nil
	}
	if f == nil || l.Volume().Span() <= warmupPolls*l.Poll() || float64(total) < f.latest {
		f = &Forecast{series: newSeries(l)}
	}
	f.add(at, float64(total), f.errors.limit)
	f.evaluate(float64(limit))
	return f
}

// TimeFor returns how long the next amount bytes are expected to take. prior is history.PriorByteRate.
func (f *Forecast) TimeFor(l *history.Log, amount int64, prior model.Maybe[float64]) (model.Millis, bool) {
	// In bursty traffic a surge is just another burst, even if the polls have not seen one before.
	if _, surges := l.Volume().Surge(); surges && (f == nil || !f.bursty) {
		return l.Volume().TimeInSurge(amount, prior)
	}
	if f != nil && (f.bursty || f.coversDay(f.until)) {
		d, ok := f.predict(f.until, float64(amount))
		return model.Saturate[model.Millis](d), ok && d < float64(model.UnlimitedAge)
	}
	return l.Volume().TimeFor(amount, prior)
}

// When returns when amount bytes will have been appended since the last size read, or model.Forever.
func (f *Forecast) When(l *history.Log, amount float64, prior model.Maybe[float64]) model.Instant {
	_, at, _ := l.Volume().Last()
	if amount <= 0 {
		return at
	}
	if d, ok := f.TimeFor(l, model.Saturate[int64](math.Ceil(amount)), prior); ok {
		return at.Add(d)
	}
	return model.Forever
}

// predict returns the milliseconds that amount bytes take, using only the history up to now.
func (f *Forecast) predict(now model.Instant, amount float64) (d float64, ok bool) {
	switch {
	case f.bursty:
		appended := f.at(now) - f.total(0)
		return amount / appended * float64(now.Sub(f.first)), appended > 0
	case f.coversDay(now):
		return f.replayDay(now, amount/f.level(now))
	}
	at, ok := f.when(f.at(now) - amount)
	return float64(now.Sub(at)), ok
}

func (f *Forecast) coversDay(now model.Instant) bool { return now.Add(-day-levelWindow) >= f.first }

// level returns the damped ratio of recent traffic to that of a day earlier.
func (f *Forecast) level(now model.Instant) float64 {
	prior := max(1, f.within(now, day)) / levelPriorDivisor
	recent := max(0, f.within(now, levelWindow)) // rounding can make it negative
	then := now.Add(-day)
	if recent == 0 { // yesterday's step may hold a burst that is still to come today
		then = f.edgeBefore(then)
	}
	return min(max(math.Sqrt((recent+prior)/(max(0, f.within(then, levelWindow))+prior)), minLevel), maxLevel)
}

// replayDay returns how long amount takes if the last day repeats.
func (f *Forecast) replayDay(now model.Instant, amount float64) (d float64, ok bool) {
	// A daily burst is spread over its step, so only a day from edge to edge is sure to hold all of it.
	daily := max(f.within(now, day), f.within(f.edgeBefore(now), day))
	if daily < 1 {
		return 0, false
	}
	days, then := math.Floor(amount/daily), now.Add(-day)
	at, _ := f.when(min(f.at(then)+amount-days*daily, f.at(now)))
	return days*day + float64(at.Sub(then)), true
}

// isBursty sums the drops between steps, since a rise that lasts is no burst.
func (f *Forecast) isBursty() bool {
	threshold, drops := burstyAbove, 0.0
	if f.bursty {
		threshold = burstyUntil
	}
	for i := 2; i < len(f.totals); i++ {
		drops += max(0, float64(f.totals[i-1]-f.totals[i-2])-float64(f.totals[i]-f.totals[i-1]))
	}
	return drops > threshold*(f.latest-f.total(0)) && !f.repeatsDaily()
}

func (f *Forecast) repeatsDaily() bool {
	var dailyError, meanError float64
	mean := (f.latest - f.total(0)) / float64(f.until.Sub(f.first)) * float64(f.step)
	for t := f.until; t.Add(-day-f.step) >= f.first; t = t.Add(-f.step) {
		appended := f.within(t, f.step)
		dailyError += math.Abs(appended - f.within(t.Add(-day), f.step))
		meanError += math.Abs(appended - mean)
	}
	return dailyError < meanError/dailyGain
}
