package traffic

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// trialErrors holds how wrong the traffic forecast would have been in the past. For each amount of bytes in
// trialShares, nine in ten values of log(actual time / predicted time) lie between -early and late.
type trialErrors struct {
	limit       float64       // limit is the retention.bytes for which the errors were measured.
	at          model.Instant // at is when the errors were measured.
	early, late [len(trialShares)]float32
	tried       int // tried says for how many of the amounts in trialShares, smallest first, errors were measured.
}

// evaluateMethod decides whether the traffic is bursty, which selects the forecast method, and measures that method's
// past errors. It does so once per step of the series, and whenever limit (retention.bytes) has changed.
func (f *Forecast) evaluateMethod(limit float64) {
	errors := &f.errors
	if errors.limit == limit && f.until < errors.at.Add(f.step) {
		return
	}
	f.bursty = f.isBursty()
	*errors = trialErrors{limit: limit, at: f.until}
	for i, share := range trialShares {
		early, late, ok := f.pastErrors(share * limit)
		if !ok {
			break
		}
		errors.early[i] = float32(early)
		errors.late[i] = float32(late)
		errors.tried = i + 1
	}
}

// pastErrors forecasts the time for amount bytes at evenly spaced instants of the history, and compares each forecast
// with what followed. Nine in ten log ratios of actual to predicted time lie in [-early, late]. ok is false if too few
// of the forecasts have an outcome.
func (f *Forecast) pastErrors(amount float64) (early, late float64, ok bool) {
	from := f.first
	scale := 1.0
	if f.coversDay(f.until) && !f.bursty {
		// The forecast from yesterday's traffic can be tested only after the first day of the history. If too little
		// history follows that day, the tests start at the beginning instead. They then mostly measure the less
		// accurate forecast from recent traffic, so the errors are scaled down.
		from = f.first.Add(day + levelWindow)
		if predicted, ok := f.predict(f.until, amount); !ok || float64(f.until.Sub(from)) < minReplayCover*predicted {
			from = f.first
			scale = untestedDaily
		}
	}
	logRatios := make([]float64, 0, trials)
	for i := range model.Millis(trials) {
		madeAt := from.Add(f.until.Sub(from) * i / trials)
		reachedAt, reached := f.timeOf(f.totalAt(madeAt) + amount)
		if !reached {
			break
		}
		if predicted, ok := f.predict(madeAt, amount); ok && predicted > 0 && reachedAt > madeAt {
			logRatios = append(logRatios, math.Log(float64(reachedAt.Sub(madeAt))/predicted))
		}
	}
	n := len(logRatios)
	if n < minTrials {
		return 0, 0, false
	}
	slices.Sort(logRatios)
	tail := n / tailDivisor
	early = max(-logRatios[tail], 0)
	late = max(logRatios[n-1-tail], 0)
	// Each side gets at least mirrorShare of the other side's error, because all tests may have fallen in a period in
	// which the traffic only rose or only fell.
	return scale * max(early, mirrorShare*late), scale * max(late, mirrorShare*early), true
}

// TimeErrors returns how much earlier and how much later than forecast retention.bytes may be reached. Each result is
// an absolute value of log(actual time / forecast time), and together they cover nine in ten cases. left is the
// forecast time left, and lifetime is how long the log keeps a record. Both results are 0 if the errors are unknown.
func (f *Forecast) TimeErrors(left, lifetime model.Millis) (early, late float64) {
	if f == nil || lifetime <= 0 || f.errors.tried == 0 {
		return 0, 0
	}
	errors := &f.errors
	// The log gets about retention.bytes in one lifetime, so this is the share of that limit that has yet to arrive.
	share := float64(left) / float64(lifetime)
	// Errors were measured for several shares of retention.bytes. i selects the smallest of them that is at least share,
	// or else the largest.
	i := 0
	for i+1 < errors.tried && trialShares[i] < share {
		i++
	}
	early, late = float64(errors.early[i]), float64(errors.late[i])
	beyondTried := trialShares[i] < share
	if beyondTried && i+1 < len(trialShares) { // No error was measured for so many bytes, so a larger one is assumed.
		return early * untriedFactor, late * untriedFactor
	}
	if beyondTried || i == 0 {
		return early, late
	}
	// share is the bytes that are still to be written, as a share of retention.bytes. Errors were measured only at
	// trialShares, so they are interpolated between the two nearest, by the logarithm of the share.
	weight := math.Log(share/trialShares[i-1]) / math.Log(trialShares[i]/trialShares[i-1])
	early = float64(errors.early[i-1])*(1-weight) + early*weight
	late = float64(errors.late[i-1])*(1-weight) + late*weight
	return early, late
}
