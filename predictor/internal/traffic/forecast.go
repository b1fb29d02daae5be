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

// Forecast predicts how long the next bytes take. A nil Forecast expects them to take as long as the last ones did.
//
// It predicts from the byte history: the mean rate for bursty traffic, yesterday's traffic once a day is known, and
// otherwise the recent traffic. A present rate that is faster than that counts for about as far ahead as it has lasted.
type Forecast struct {
	series
	errors  trialErrors
	usual   usualRate
	present Present
	// reach is for how long after the last size read the present rate counts. It is 0 unless that rate is faster
	// than the history predicts.
	reach      model.Millis
	unmeasured uint8 // polls since the present rate was measured
	bursty     bool
}

// Duration says for how long a present rate that is faster than the history is taken to go on.
type Duration uint8

// The durations.
const (
	AsLongAgain Duration = iota // for about as long as it has lasted
	Indefinitely
)

// Update returns the forecast after a size read: nil unless retention.bytes applies.
func (f *Forecast) Update(l *history.Log) *Forecast {
	limit, sized := l.Settings().SizeLimit()
	total, at, seen := l.Volume().Last()
	if !sized || !seen {
		return nil
	}
	if f == nil {
		f = &Forecast{}
	}
	warmingUp := l.Volume().Span() <= warmupPolls*l.Poll()
	startsOver := warmingUp || len(f.totals) == 0 || float64(total) < f.latest
	if startsOver {
		f.series, f.bursty, f.errors = newSeries(l), false, trialErrors{}
	}
	appended, elapsed := float64(total)-f.latest, at.Sub(f.until)
	f.add(at, float64(total), f.errors.limit)
	f.evaluate(float64(limit))

	measures := startsOver || !f.presentStands(l)
	if measures {
		f.present, f.unmeasured = measurePresent(l, f.usual.perMs, f.present), 0
	}
	f.unmeasured++
	refined := startsOver && !f.usual.restored
	if refined || !f.usual.known {
		f.usual = usualRateOf(&f.series, f.present)
	}
	if measures || f.Faster() {
		f.reach = f.reachOfPresent(l)
	}
	if !startsOver {
		f.updateUsual(appended, elapsed)
	}
	return f
}

// presentStands reports whether the present rate need not be measured in this poll, which saves most of the cost: it
// rests on many polls, and the last ones agree with it.
func (f *Forecast) presentStands(l *history.Log) bool {
	if f.present.Window < remeasurePolls*l.Poll() || f.unmeasured >= remeasurePolls {
		return false
	}
	recent, _ := l.Volume().Rate(minIntervals * l.Poll())
	return math.Abs(recent-f.present.PerMs) <= minChange*f.present.PerMs
}

// reachOfPresent returns the value of f.reach.
func (f *Forecast) reachOfPresent(l *history.Log) model.Millis {
	if f.present.PerMs <= 0 {
		return 0
	}
	age := f.until.Sub(f.present.Since)
	written := model.Saturate[int64](f.present.PerMs * float64(age))
	expected, ok := f.timeByHistory(l, written, history.PriorByteRate(l, f.until))
	if ok && float64(expected) <= fasterFactor*float64(age) {
		return 0
	}
	share := riseReach
	if _, unprecedented := l.Volume().Surge(); unprecedented {
		share = unprecedentedReach
	} else if f.usual.isSurge(f.present) {
		share = surgeReach
	}
	return model.Millis(share * float64(age))
}

// updateUsual takes the bytes of one poll. A surge is left out until it has lasted for a day.
func (f *Forecast) updateUsual(appended float64, elapsed model.Millis) {
	switch {
	case f.usual.isSurge(f.present) && f.until.Sub(f.present.Since) >= day:
		f.usual.perMs = f.present.PerMs
	case !f.Surges():
		f.usual.add(appended, elapsed)
	}
}

// Present returns the present rate. ok is false if it is unknown.
func (f *Forecast) Present() (p Present, ok bool) {
	if f == nil {
		return Present{}, false
	}
	return f.present, f.present.Window > 0
}

// Usual returns the bytes per millisecond apart from surges. ok is false if that is unknown.
func (f *Forecast) Usual() (perMs float64, ok bool) {
	if f == nil {
		return 0, false
	}
	return f.usual.perMs, f.usual.known
}

// Faster reports whether the present rate is faster than the history predicts.
func (f *Forecast) Faster() bool { return f != nil && f.reach > 0 }

// Surges reports whether the present rate is also far above the usual one.
func (f *Forecast) Surges() bool { return f.Faster() && f.usual.isSurge(f.present) }

// PresentUntil returns until when the present rate counts, or 0 unless it is faster than the history predicts.
func (f *Forecast) PresentUntil(lasts Duration) model.Instant {
	switch {
	case !f.Faster():
		return 0
	case lasts == Indefinitely:
		return model.Forever
	}
	return f.until.Add(f.reach)
}

// TimeFor returns how long the next amount bytes are expected to take. prior is history.PriorByteRate.
func (f *Forecast) TimeFor(l *history.Log, amount int64, prior model.Maybe[float64], lasts Duration) (model.Millis, bool) {
	byHistory, ok := f.timeByHistory(l, amount, prior)
	if !f.Faster() {
		return byHistory, ok
	}
	atPresentRate := model.Saturate[model.Millis](float64(max(0, amount)) / f.present.PerMs)
	counts := atPresentRate < model.UnlimitedAge && f.until.Add(atPresentRate) <= f.PresentUntil(lasts)
	if counts && (!ok || atPresentRate < byHistory) {
		return atPresentRate, true
	}
	return byHistory, ok
}

// timeByHistory is TimeFor without the present rate.
func (f *Forecast) timeByHistory(l *history.Log, amount int64, prior model.Maybe[float64]) (model.Millis, bool) {
	if f == nil || len(f.totals) == 0 {
		return l.Volume().TimeFor(amount, prior)
	}
	if f.bursty || f.coversDay(f.until) {
		d, ok := f.predict(f.until, float64(amount))
		return model.Saturate[model.Millis](d), ok && d < float64(model.UnlimitedAge)
	}
	d, ok := l.Volume().TimeFor(amount, prior)
	// The recent traffic may hold a burst, which is not expected to repeat.
	if fastest := maxLevel * f.usual.perMs; fastest > 0 {
		d = max(d, model.Saturate[model.Millis](float64(amount)/fastest))
	}
	return d, ok && d < model.UnlimitedAge
}

// When returns when amount bytes will have been appended since the last size read, or model.Forever.
func (f *Forecast) When(l *history.Log, amount float64, prior model.Maybe[float64], lasts Duration) model.Instant {
	_, at, _ := l.Volume().Last()
	if amount <= 0 {
		return at
	}
	if d, ok := f.TimeFor(l, model.Saturate[int64](math.Ceil(amount)), prior, lasts); ok {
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
