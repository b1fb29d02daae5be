package sim

import (
	"math"
	"math/rand"
	"slices"

	"kafka-retention-exporter/model"
)

// Durations, in milliseconds.
const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

// Shape returns the relative produce rate at a time. It must be a pure function.
type Shape func(model.Instant) float64

// Flat is a constant rate.
func Flat(model.Instant) float64 { return 1 }

// Daily returns a rate that follows a cosine with a period of one day. Its mean is 1, its amplitude is swing, and it
// is highest at the time of day peak.
func Daily(swing float64, peak model.Millis) Shape {
	return func(t model.Instant) float64 {
		return 1 + swing*math.Cos(2*math.Pi*float64(model.Millis(t)-peak)/float64(day))
	}
}

// Weekly returns the rate of [Daily], multiplied by the factor weekend on Saturdays and Sundays.
func Weekly(swing, weekend float64, peak model.Millis) Shape {
	daily := Daily(swing, peak)
	return func(t model.Instant) float64 {
		if (int64(t)/int64(day)+3)%7 >= 5 { // 1970 began on a Thursday, so adding 3 makes Monday day 0.
			return weekend * daily(t)
		}
		return daily(t)
	}
}

// NightIdle returns a rate of 1 with a daily pause, which begins at the time of day from and lasts for idle.
func NightIdle(idle, from model.Millis) Shape {
	return func(t model.Instant) float64 {
		if (model.Millis(t)-from)%day < idle {
			return 0
		}
		return 1
	}
}

// Growing returns a rate that is 1 at the time from, and grows by the fraction share each day.
func Growing(share float64, from model.Instant) Shape {
	return func(t model.Instant) float64 {
		return math.Pow(1+share, float64(t.Sub(from))/float64(day))
	}
}

// interval is the period [from, to).
type interval struct{ from, to model.Instant }

func within(all []interval, t model.Instant) bool {
	return slices.ContainsFunc(all, func(i interval) bool { return t >= i.from && t < i.to })
}

// Bursting returns a rate that equals times during the bursts, and 1 otherwise.
func Bursting(times float64, bursts []interval) Shape {
	return func(t model.Instant) float64 {
		if within(bursts, t) {
			return times
		}
		return 1
	}
}

// burstsBetween draws bursts that begin in [from, to). There are four per retention on average, and each lasts 0.2%
// to 1.2% of the retention.
func burstsBetween(r *rand.Rand, from, to model.Instant, retention model.Millis) []interval {
	var all []interval
	for t := from; ; {
		t = t.Add(model.Millis(r.ExpFloat64() * float64(retention) / 4))
		if t >= to {
			return all
		}
		length := model.Millis((0.002 + 0.01*r.Float64()) * float64(retention))
		all = append(all, interval{t, t.Add(length)})
	}
}

// mean returns the mean rate in [from, to), from evenly spaced samples.
func (s Shape) mean(from, to model.Instant) float64 {
	const samples = 3000
	sum := 0.0
	for i := range samples {
		sum += s(from.Add(to.Sub(from) / samples * model.Millis(i)))
	}
	return sum / samples
}
