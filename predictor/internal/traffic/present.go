package traffic

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// Present is the byte rate since the traffic last changed.
type Present struct {
	PerMs float64
	// Window is the recent period of which PerMs is the mean. It is 0 if the rate is unknown.
	Window model.Millis
	// Since is when the traffic rose to about this rate. Smaller changes do not move it.
	Since model.Instant
}

// reading is an earlier size read: how long before the last one it was, and how many bytes have been appended since.
type reading struct{ ago, bytes float64 }

// rateSince returns the bytes per millisecond from an older reading to r.
func (r reading) rateSince(older reading) float64 {
	return (older.bytes - r.bytes) / (older.ago - r.ago)
}

// readings go back in time. The first is the last size read itself.
type readings []reading

// measurePresent returns the present rate, or last if the polls do not show one yet. usual is the usual rate.
func measurePresent(l *history.Log, usual float64, last Present) Present {
	polled := polledReadings(make(readings, 0, maxReadings), l.Volume())
	if len(polled) <= minIntervals {
		return last
	}
	steady := polled.sinceLastChange()
	// The change happened somewhere in the oldest intervals, so the rate is taken from the newer half.
	from := max(min(steady, minIntervals), polled.within(polled[steady].ago/2))
	rate := polled[0].rateSince(polled[from])
	high := rate - max(maxFall*(rate-usual), minChange*rate)

	_, now, _ := l.Volume().Last()
	rose, age := polled.rise(from, high, rate)
	since := now.Add(-model.Millis(age))
	// If the traffic has been high since the first poll, only the timestamps or an earlier run show when it rose.
	if rose == len(polled)-1 {
		_, age = appendDatedReadings(polled, l).rise(rose, high, rate)
		since = now.Add(-model.Millis(age))
		if last.Window > 0 && last.PerMs >= high {
			since = min(since, last.Since)
		}
	}
	return Present{PerMs: rate, Window: model.Millis(polled[from].ago), Since: since}
}

// polledReadings appends a reading for each sample of the appended bytes.
func polledReadings(r readings, volume *model.Growth) readings {
	r = append(r, reading{})
	for ago, span := model.Millis(0), volume.Span(); ago < span; {
		var bytes int64
		bytes, ago = volume.Since(ago + 1)
		r = append(r, reading{float64(ago), float64(bytes)})
	}
	return r
}

// appendDatedReadings continues the readings to before the first poll, by the timestamps of the records.
func appendDatedReadings(r readings, l *history.Log) readings {
	total, now, _ := l.Volume().Last()
	for at := range history.BeforeFirstPoll(l) {
		offset, dated := l.Times().Reached(at)
		before, sized := l.Bytes().At(model.Offset(offset))
		if dated && sized {
			r = append(r, reading{float64(now.Sub(at)), max(r[len(r)-1].bytes, float64(total)-float64(before))})
		}
	}
	return r
}

// within returns the index of the oldest reading that is at most that old.
func (r readings) within(ago float64) int {
	i := 0
	for i+1 < len(r) && r[i+1].ago <= ago {
		i++
	}
	return i
}

// sinceLastChange returns the index of the reading since which the rate has been steady. It cuts the readings at the
// clearest change and repeats that on the newer part, until no change stands out from the noise.
func (r readings) sinceLastChange() int {
	oldest, noise := len(r)-1, r.noise()
	for {
		cut, clearest := 0, changeSigmas*changeSigmas*noise
		for i := 1; i < oldest; i++ {
			after, before := r[0].rateSince(r[i]), r[i].rateSince(r[oldest])
			if !isChange(before, after, i) {
				continue
			}
			weight := r[i].ago * (r[oldest].ago - r[i].ago) / r[oldest].ago
			if clarity := (after - before) * (after - before) * weight; clarity > clearest {
				cut, clearest = i, clarity
			}
		}
		if cut == 0 {
			return oldest
		}
		oldest = cut
	}
}

// isChange reports whether a rate that has lasted for some poll intervals differs enough from the one before. One
// interval is enough only to show that a surge has ended.
func isChange(before, after float64, intervals int) bool {
	if intervals < minIntervals {
		return surgeFactor*after < before
	}
	return math.Abs(after-before) > minChange*max(after, before)
}

// noise returns the variance of the bytes in one millisecond. It compares adjacent intervals, and leaves out the largest
// differences, which may be the beginning and the end of a burst.
func (r readings) noise() float64 {
	squares := make([]float64, 0, noiseReadings)
	for i := range min(len(r), noiseReadings) - 2 {
		newer, older := r[i+1].ago-r[i].ago, r[i+2].ago-r[i+1].ago
		difference := r[i].rateSince(r[i+1]) - r[i+1].rateSince(r[i+2])
		squares = append(squares, difference*difference*newer*older/(newer+older))
	}
	slices.Sort(squares)
	sum := 0.0
	for _, square := range squares[:max(0, len(squares)-burstEdges)] {
		sum += square
	}
	return sum / float64(len(squares))
}

// rise goes back from reading i for as long as the rate was at least high, apart from short dips. It returns the last
// such reading, and for how many milliseconds the traffic has been high.
func (r readings) rise(i int, high, present float64) (rose int, age float64) {
	surplus := func(i int) float64 { return r[i].bytes - high*r[i].ago }
	shortPause := high * minIntervals * r[1].ago
	for rose = i; i < len(r); i++ {
		shortfall := surplus(rose) - surplus(i)
		if shortfall > max(shortPause, maxDip*r[rose].bytes) {
			break
		}
		if shortfall <= 0 {
			rose = i
		}
	}
	if rose+2 >= len(r) {
		return rose, r[rose].ago
	}
	// Old readings are far apart. The bytes in the interval before show how much of it had the present rate.
	mixed, before := r[rose].rateSince(r[rose+1]), r[rose+1].rateSince(r[rose+2])
	if before >= mixed || mixed >= present {
		return rose, r[rose].ago
	}
	share := (mixed - before) / (present - before)
	return rose, r[rose].ago + share*(r[rose+1].ago-r[rose].ago)
}
