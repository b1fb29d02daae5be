package traffic

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
)

// forecastOf returns the forecast after polling every five minutes. rate is in bytes per
// millisecond.
func forecastOf(hours int, rate func(hour float64) float64) *Forecast {
	const hour, poll = 3_600_000, 300_000
	q := &Forecast{step: baseStep / 2, first: 1, until: 1, totals: []float32{0}}
	total := 0.0
	for t := model.Instant(1); t < model.Instant(hours*hour); t = t.Add(poll) {
		total += poll * rate(float64(t)/hour)
		q.add(t.Add(poll), total, 1e12)
	}
	return q
}

func dayAndNight(hour float64) float64 { return 1 + 0.9*math.Cos(2*math.Pi*hour/24) }

func TestSeriesMapsTimeToBytesAndBack(t *testing.T) {
	q := forecastOf(60, func(float64) float64 { return 2 })
	if reach := q.until.Sub(q.first); len(q.totals) > maxSteps || reach < 30*3_600_000 {
		t.Errorf("%d steps cover %d ms", len(q.totals), reach)
	}
	for back := model.Millis(0); back < 30*3_600_000; back += 1_234_567 {
		at := q.until.Add(-back)
		if got, want := q.latest-q.totalAt(at), 2*float64(back); math.Abs(got-want) > 50 {
			t.Fatalf("%v bytes appended in %d ms, want %v", got, back, want)
		}
		if got, ok := q.timeOf(q.totalAt(at)); !ok || max(got.Sub(at), at.Sub(got)) > 50 {
			t.Fatalf("the total at %d is dated %d (%v)", at, got, ok)
		}
	}
	if at, ok := q.timeOf(q.total(0) - 1); ok {
		t.Errorf("a total from before the series is dated %d", at)
	}
}

// With a daily pattern, yesterday's traffic predicts well at every hour. The most recent rate would
// not.
func TestDailyPatternIsReplayed(t *testing.T) {
	for start := 36; start < 60; start++ {
		q := forecastOf(start, dayAndNight)
		for _, ahead := range []float64{1, 6, 20, 40} {
			amount := 0.0
			for m := range int(ahead * 60) {
				amount += 60_000 * dayAndNight(float64(start)+float64(m)/60)
			}
			d, ok := q.predict(q.until, amount)
			if off := d/(ahead*3_600_000) - 1; !ok || math.Abs(off) > 0.15 {
				t.Errorf("hour %d: %v hours are forecast as %v (%v)", start, ahead, d/3_600_000, ok)
			}
		}
	}
	once := forecastOf(40, func(hour float64) float64 { // an amount that float32 rounds up
		if hour > 20 && hour < 20.08 {
			return 16_777_219. / 300_000
		}
		return 0
	})
	if d, ok := once.predict(once.until, 1000); !ok || !(d >= 4*3_600_000) {
		t.Errorf("1000 bytes are expected in %v (%v), but yesterday none came within four hours", d, ok)
	}
	if forecastOf(20, dayAndNight).coversDay(20 * 3_600_000) {
		t.Error("coversDay is true after 20 hours")
	}
}

// The spread is near zero for constant traffic. For a daily pattern it is wide until a whole day is
// known.
func TestSpreadFollowsPastErrors(t *testing.T) {
	spread := func(q *Forecast, limit float64) (less, more float64) {
		q.errors = trialErrors{}
		q.evaluateMethod(limit)
		early, late := q.TimeErrors(1, 4)
		return -early, late
	}
	if less, more := spread(forecastOf(20, func(float64) float64 { return 1 }), day/4); less < -0.05 || more > 0.05 {
		t.Errorf("constant: %.2f to %.2f", less, more)
	}
	firstDay, more := spread(forecastOf(23, dayAndNight), day)
	if firstDay > -0.4 || more < 0.4 {
		t.Errorf("daily pattern after 23 hours: %.2f to %.2f", firstDay, more)
	}
	if less, more := spread(forecastOf(48, dayAndNight), day); less < firstDay/2 || more > -firstDay/2 {
		t.Errorf("daily pattern after 48 hours: %.2f to %.2f", less, more)
	}
}

// Short bursts every few hours are forecast at their mean rate, however recent the last one. A
// daily pattern and a lasting rise are not bursts.
func TestBurstsAreForecastAtMeanRate(t *testing.T) {
	bursts := func(hour float64) float64 {
		if math.Mod(hour, 5.3) < 0.25 {
			return 30
		}
		return 1
	}
	const mean = (30*0.25 + 5.05) / 5.3
	jump := func(hour float64) float64 {
		if hour > 30 {
			return 20
		}
		return 1
	}
	for hours := 30; hours < 40; hours++ {
		for _, c := range []struct {
			name   string
			rate   func(float64) float64
			bursty bool
		}{{"bursts", bursts, true}, {"day and night", dayAndNight, false}, {"jump", jump, false}} {
			q := forecastOf(hours, c.rate)
			q.errors = trialErrors{}
			q.evaluateMethod(24 * 3_600_000)
			if q.bursty != c.bursty {
				t.Errorf("%s, hour %d: bursty is %v", c.name, hours, q.bursty)
			}
			if d, ok := q.predict(q.until, 4*3_600_000*mean); c.bursty && (!ok || math.Abs(d/(4*3_600_000)-1) > 0.2) {
				t.Errorf("%s, hour %d: 4 hours are forecast as %.1f (%v)", c.name, hours, d/3_600_000, ok)
			}
		}
	}
}
