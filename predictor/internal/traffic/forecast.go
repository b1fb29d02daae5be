// Package traffic predicts how fast producers append bytes, which decides when retention.bytes deletes a segment.
// Forecast gives the expected time for a number of bytes, and its error. Peak gives a lower bound on that time.
package traffic

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

const day = retention.Day

// Forecast predicts how long producers will take to append a number of bytes to one partition. It is nil unless
// retention.bytes applies. A nil Forecast expects the next bytes to take as long as the last bytes did.
//
// It predicts from the history of appended bytes, by one of three methods: the mean rate if the traffic is bursty,
// yesterday's traffic once more than a day is known, and otherwise the recent traffic. Update adds each size read to the
// history. It rebuilds the history during the first warmupPolls polls, and when the total of appended bytes falls.
//
// Update also measures the present rate, which puts the forecast in one of three states:
//
//   - The present rate is no faster than the history predicts. Only the history counts.
//   - It is faster (FasterThanExpected). The present rate counts for about as far ahead as it has lasted.
//   - It is also far above the usual rate (Surges). The usual rate then stays fixed until the surge has lasted a day.
//
// The field lookahead is positive exactly in the last two states.
type Forecast struct {
	series
	errors  trialErrors
	usual   usualRate
	present Present
	// lookahead is for how long after the last size read the present rate is expected to go on. It is 0 unless that rate
	// is faster than the history predicts.
	lookahead          model.Millis
	pollsSinceMeasured uint8 // pollsSinceMeasured counts the polls since the present rate was measured.
	bursty             bool  // The traffic comes in irregular bursts, so its mean rate predicts best.
}

// Duration says for how long a present rate that is faster than the history predicts is assumed to go on.
type Duration uint8

// These are the two assumptions about a faster present rate.
const (
	AsLongAgain  Duration = iota // The faster rate goes on for about as long as it has already lasted.
	Indefinitely                 // The rate never falls.
)

// Update adds the log's latest size read to the forecast, and returns the forecast. f may be nil. The result is nil
// unless retention.bytes applies and a size has been read.
func (f *Forecast) Update(l *history.Log) *Forecast {
	limit, sized := l.Settings().SizeLimit()
	total, at, seen := l.AppendedBytes().Last()
	if !sized || !seen {
		return nil
	}
	if f == nil {
		f = &Forecast{}
	}
	// During the first polls, timestamp lookups still improve the estimate of the traffic before the first poll, so the
	// history is built again at each of these polls.
	warmingUp := l.AppendedBytes().Span() <= warmupPolls*l.Poll()
	totalFell := float64(total) < f.latest // A running total cannot fall, so the history must then be built again.
	rebuild := warmingUp || len(f.totals) == 0 || totalFell
	if rebuild {
		f.series = newSeries(l)
		f.bursty = false
		f.errors = trialErrors{}
	}
	appended := float64(total) - f.latest
	elapsed := at.Sub(f.until)
	f.add(at, float64(total), f.errors.limit)
	f.evaluateMethod(float64(limit))

	remeasure := rebuild || !f.presentStillHolds(l)
	if remeasure {
		f.present = measurePresent(l, f.usual.perMs, f.present)
		f.pollsSinceMeasured = 0
	}
	f.pollsSinceMeasured++
	// After the history was built again, the usual rate is computed from it again. A usual rate from the state file is
	// kept, because it covers traffic that the log may have deleted.
	usualIsOutdated := rebuild && !f.usual.restored
	if usualIsOutdated || !f.usual.known {
		f.usual = usualRateOf(&f.series, f.present)
	}
	if remeasure || f.FasterThanExpected() {
		f.lookahead = f.presentLookahead(l)
	}
	if !rebuild {
		f.updateUsual(appended, elapsed)
	}
	return f
}

// presentStillHolds reports whether this poll can keep the last measurement of the present rate, which saves most of
// the cost of an update. That measurement must be recent, must cover many polls, and must agree with the last few polls.
func (f *Forecast) presentStillHolds(l *history.Log) bool {
	if f.present.Window < remeasurePolls*l.Poll() || f.pollsSinceMeasured >= remeasurePolls {
		return false
	}
	recent, _ := l.AppendedBytes().Rate(minIntervals * l.Poll())
	return math.Abs(recent-f.present.PerMs) <= minChange*f.present.PerMs
}

// presentLookahead returns for how long after the last size read the present rate is expected to go on. That is a
// multiple of the time for which the rate has lasted, or 0 if the rate is no faster than the history predicts.
func (f *Forecast) presentLookahead(l *history.Log) model.Millis {
	if f.present.PerMs <= 0 {
		return 0
	}
	lasted := f.until.Sub(f.present.Since)
	if !f.fasterThanHistory(l, lasted) && !f.fasterUntilDailyBurst(l, lasted) {
		return 0
	}
	factor := riseLookahead
	if _, unprecedented := l.AppendedBytes().Surge(); unprecedented {
		factor = unprecedentedLookahead
	} else if f.usual.isSurge(f.present) {
		factor = surgeLookahead
	}
	return model.Millis(factor * float64(lasted))
}

// fasterThanHistory reports whether the present rate is clearly faster than the history predicts for the next span.
func (f *Forecast) fasterThanHistory(l *history.Log, span model.Millis) bool {
	written := model.Saturate[int64](f.present.PerMs * float64(span))
	expected, ok := f.timeByHistory(l, written, history.PriorByteRate(l, f.until))
	return !ok || float64(expected) > fasterFactor*float64(span)
}

// fasterUntilDailyBurst reports whether yesterday's traffic predicts a burst within the next span, and the present rate
// is clearly faster than the traffic before that burst. Over the whole span the burst hides the difference, but a group
// may lose records before the burst begins.
func (f *Forecast) fasterUntilDailyBurst(l *history.Log, span model.Millis) bool {
	if f.bursty || !f.coversDay(f.until) {
		return false
	}
	burstBytes := surgeFactor * f.usual.perMs * float64(f.step)
	dayAgo := f.until.Add(-day)
	for ahead := model.Millis(0); ahead < min(span, day-f.step); ahead += f.step {
		stepEnd := dayAgo.Add(ahead + f.step)
		if f.bytesWithin(stepEnd, f.step) > burstBytes {
			return ahead > 0 && f.fasterThanHistory(l, ahead)
		}
	}
	return false
}

// updateUsual averages the bytes appended since the previous size read into the usual rate. A surge is left out until
// it has lasted for a day, and then its rate becomes the usual rate.
func (f *Forecast) updateUsual(appended float64, elapsed model.Millis) {
	switch {
	case f.usual.isSurge(f.present) && f.until.Sub(f.present.Since) >= day:
		f.usual.perMs = f.present.PerMs
	case !f.Surges():
		f.usual.add(appended, elapsed)
	}
}

// Present returns the byte rate since the traffic last changed. ok is false if that rate is unknown.
func (f *Forecast) Present() (p Present, ok bool) {
	if f == nil {
		return Present{}, false
	}
	return f.present, f.present.Window > 0
}

// UsualRate returns the bytes appended per millisecond, leaving out surges. ok is false if that rate is unknown.
func (f *Forecast) UsualRate() (perMs float64, ok bool) {
	if f == nil {
		return 0, false
	}
	return f.usual.perMs, f.usual.known
}

// FasterThanExpected reports whether the present rate is faster than the history predicts.
func (f *Forecast) FasterThanExpected() bool { return f != nil && f.lookahead > 0 }

// Surges reports whether the present rate is both faster than the history predicts and far above the usual rate.
func (f *Forecast) Surges() bool { return f.FasterThanExpected() && f.usual.isSurge(f.present) }

// PresentUntil returns until when the present rate is expected to go on. It returns 0 unless that rate is faster than
// the history predicts. riseLasts says for how long such a rate is assumed to go on.
func (f *Forecast) PresentUntil(riseLasts Duration) model.Instant {
	switch {
	case !f.FasterThanExpected():
		return 0
	case riseLasts == Indefinitely:
		return model.Forever
	}
	return f.until.Add(f.lookahead)
}

// TimeFor returns how long producers are expected to take for the next amount bytes, or false if that is unknown or
// never happens. It predicts from the history, unless the present rate is faster and is expected to last until the
// bytes have arrived. priorRate is the log's size divided by its age, in bytes per millisecond. riseLasts says for how
// long the faster rate is assumed to go on.
func (f *Forecast) TimeFor(
	l *history.Log, amount int64, priorRate model.Maybe[float64], riseLasts Duration,
) (model.Millis, bool) {
	byHistory, ok := f.timeByHistory(l, amount, priorRate)
	if !f.FasterThanExpected() {
		return byHistory, ok
	}
	atPresentRate := model.Saturate[model.Millis](float64(max(0, amount)) / f.present.PerMs)
	lastsLongEnough := atPresentRate < model.UnlimitedAge && f.until.Add(atPresentRate) <= f.PresentUntil(riseLasts)
	if lastsLongEnough && (!ok || atPresentRate < byHistory) {
		return atPresentRate, true
	}
	return byHistory, ok
}

// timeByHistory returns how long the next amount bytes take according to the history alone, without the present rate.
// It returns false if that is unknown or never happens. priorRate is the bytes per millisecond that the log's
// timestamps imply for the time before the first poll.
func (f *Forecast) timeByHistory(l *history.Log, amount int64, priorRate model.Maybe[float64]) (model.Millis, bool) {
	if f == nil || len(f.totals) == 0 {
		return l.AppendedBytes().TimeFor(amount, priorRate)
	}
	if f.bursty || f.coversDay(f.until) {
		d, ok := f.predict(f.until, float64(amount))
		return model.Saturate[model.Millis](d), ok && d < float64(model.UnlimitedAge)
	}
	d, ok := l.AppendedBytes().TimeFor(amount, priorRate)
	// d comes from the recent traffic, which may hold a burst that will not repeat. The rate is therefore capped at
	// maxLevel times the usual rate.
	if fastest := maxLevel * f.usual.perMs; fastest > 0 {
		d = max(d, model.Saturate[model.Millis](float64(amount)/fastest))
	}
	return d, ok && d < model.UnlimitedAge
}

// WhenAppended returns the time at which amount bytes will have been appended since the last size read. It returns
// model.Forever if that is unknown or never happens. priorRate is the bytes per millisecond that the log's timestamps
// imply. riseLasts says for how long a present rate that is faster than the history predicts is assumed to go on.
func (f *Forecast) WhenAppended(
	l *history.Log, amount float64, priorRate model.Maybe[float64], riseLasts Duration,
) model.Instant {
	_, sizeReadAt, _ := l.AppendedBytes().Last()
	if amount <= 0 {
		return sizeReadAt
	}
	if d, ok := f.TimeFor(l, model.Saturate[int64](math.Ceil(amount)), priorRate, riseLasts); ok {
		return sizeReadAt.Add(d)
	}
	return model.Forever
}

// predict returns the milliseconds that amount bytes take to arrive after now. It uses only the history up to now,
// which may be a past instant. ok is false if that history has too little traffic.
func (f *Forecast) predict(now model.Instant, amount float64) (d float64, ok bool) {
	switch {
	case f.bursty: // The bytes arrive at the mean rate of the whole history.
		appended := f.totalAt(now) - f.total(0)
		return amount / appended * float64(now.Sub(f.first)), appended > 0
	case f.coversDay(now):
		return f.replayDay(now, amount/f.dailyScale(now))
	}
	// The next bytes take as long as the same number of bytes took most recently.
	began, ok := f.timeOf(f.totalAt(now) - amount)
	return float64(now.Sub(began)), ok
}

// coversDay reports whether the history before now is long enough to predict from yesterday's traffic. That takes a day
// plus levelWindow, the period over which today's traffic is compared with yesterday's.
func (f *Forecast) coversDay(now model.Instant) bool { return now.Add(-day-levelWindow) >= f.first }

// dailyScale returns the factor by which yesterday's traffic is scaled to predict today's. It compares the last
// levelWindow with the same window a day earlier, and damps their ratio by a square root and by fixed bounds.
func (f *Forecast) dailyScale(now model.Instant) float64 {
	// padding is added to both days' bytes, so that two idle windows give a factor of 1.
	padding := max(1, f.bytesWithin(now, day)) / levelPriorDivisor
	recent := max(0, f.bytesWithin(now, levelWindow)) // Rounding can make the bytes of a window negative.
	dayAgo := now.Add(-day)
	if recent == 0 {
		// Nothing has arrived lately, so a daily burst may be just ahead. The history spreads yesterday's burst over
		// its whole time step, so the comparison with yesterday ends before that step.
		dayAgo = f.edgeBefore(dayAgo)
	}
	yesterday := max(0, f.bytesWithin(dayAgo, levelWindow))
	damped := math.Sqrt((recent + padding) / (yesterday + padding))
	return min(max(damped, minLevel), maxLevel)
}

// replayDay returns the milliseconds that amount bytes take to arrive after now, if the traffic of the last day repeats
// every day. ok is false if that day had no traffic.
func (f *Forecast) replayDay(now model.Instant, amount float64) (d float64, ok bool) {
	// daily is the bytes of one day. The history spreads a burst over its time step, so a day that ends in the middle
	// of a step may miss part of a burst. The day that ends at the last step boundary is therefore tried too.
	daily := max(f.bytesWithin(now, day), f.bytesWithin(f.edgeBefore(now), day))
	if daily < 1 {
		return 0, false
	}
	wholeDays := math.Floor(amount / daily)
	// amount is some whole days of traffic plus a rest. The rest takes as long as it took from this time yesterday.
	dayAgo := now.Add(-day)
	restArrived, _ := f.timeOf(min(f.totalAt(dayAgo)+amount-wholeDays*daily, f.totalAt(now)))
	return wholeDays*day + float64(restArrived.Sub(dayAgo)), true
}

// isBursty reports whether the traffic comes in bursts that do not repeat daily. It measures bursts by how much the
// appended bytes drop from one time step of the history to the next. Rises are not counted, because a rise that lasts
// is no burst.
func (f *Forecast) isBursty() bool {
	// Traffic that already counts as bursty has a lower threshold, so that the result does not flap.
	threshold := burstyAbove
	if f.bursty {
		threshold = burstyUntil
	}
	drops := 0.0
	for i := 2; i < len(f.totals); i++ {
		previousStep := float64(f.totals[i-1] - f.totals[i-2])
		thisStep := float64(f.totals[i] - f.totals[i-1])
		drops += max(0, previousStep-thisStep)
	}
	allBytes := f.latest - f.total(0)
	return drops > threshold*allBytes && !f.repeatsDaily()
}

// repeatsDaily reports whether the bytes in each step of the history are predicted much better by the same step a day
// earlier than by the mean of all steps.
func (f *Forecast) repeatsDaily() bool {
	var dailyError, meanError float64
	meanPerStep := (f.latest - f.total(0)) / float64(f.until.Sub(f.first)) * float64(f.step)
	for t := f.until; t.Add(-day-f.step) >= f.first; t = t.Add(-f.step) {
		appended := f.bytesWithin(t, f.step)
		dailyError += math.Abs(appended - f.bytesWithin(t.Add(-day), f.step))
		meanError += math.Abs(appended - meanPerStep)
	}
	return dailyError < meanError/dailyGain
}
