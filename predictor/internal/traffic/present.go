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
	// Window is the length of the recent period over which PerMs is the mean. It is 0 if the rate is unknown.
	Window model.Millis
	// Since is when the traffic rose to about this rate. Small changes of the rate do not move that time.
	Since model.Instant
}

// reading describes an earlier size read, relative to the last size read.
type reading struct {
	ago   float64 // ago is the milliseconds from this read to the last read.
	bytes float64 // bytes is how much was appended between this read and the last read.
}

// rateSince returns the bytes per millisecond from an older reading to r. Both fields of a reading count back from the
// last size read, so the older reading has the larger values.
func (r reading) rateSince(older reading) float64 {
	return (older.bytes - r.bytes) / (older.ago - r.ago)
}

// readings lists size reads from the newest to the oldest. Index 0 is the last size read itself.
type readings []reading

// measurePresent returns the byte rate since the traffic last changed, and when the traffic rose to that rate. usual is
// the usual bytes per millisecond. last is the previous result, which is returned if there are too few size reads.
func measurePresent(l *history.Log, usual float64, last Present) Present {
	polled := polledReadings(make(readings, 0, maxReadings), l.AppendedBytes())
	if len(polled) <= minIntervals {
		return last
	}
	steadySince := polled.sinceLastChange()
	// The rate is measured from the reading at index from until now. That is the newer half of the steady period, whose
	// beginning may still hold the old rate. It spans at least minIntervals intervals if the period has that many.
	from := max(min(steadySince, minIntervals), polled.oldestWithin(polled[steadySince].ago/2))
	rate := polled[0].rateSince(polled[from])
	// high is the lowest earlier rate that still counts as part of the present rise in traffic. It lies below the
	// present rate by a share of the distance to the usual rate, or by a share of the rate itself if that is more.
	high := rate - max(maxFall*(rate-usual), minChange*rate)

	_, now, _ := l.AppendedBytes().Last()
	rose, lasted := polled.findRise(from, high, rate)
	since := now.Add(-model.Millis(lasted))
	// If the traffic has been high since the first poll, only the record timestamps or the previous result show when it
	// rose. The previous result may come from before a restart.
	highSinceFirstPoll := rose == len(polled)-1
	if highSinceFirstPoll {
		_, lasted = appendDatedReadings(polled, l).findRise(rose, high, rate)
		since = now.Add(-model.Millis(lasted))
		if last.Window > 0 && last.PerMs >= high {
			since = min(since, last.Since)
		}
	}
	return Present{PerMs: rate, Window: model.Millis(polled[from].ago), Since: since}
}

// polledReadings appends to r one reading for each size read in volume, from the newest to the oldest.
func polledReadings(r readings, volume *model.Growth) readings {
	r = append(r, reading{})
	span := volume.Span()
	for ago := model.Millis(0); ago < span; {
		var bytes int64
		bytes, ago = volume.Since(ago + 1) // This steps back to the next older size read.
		r = append(r, reading{ago: float64(ago), bytes: float64(bytes)})
	}
	return r
}

// appendDatedReadings extends r, a list of size reads from the newest to the oldest, back to before the first poll. It
// estimates each added entry from the offset that the log had reached by then, according to record timestamps.
func appendDatedReadings(r readings, l *history.Log) readings {
	total, now, _ := l.AppendedBytes().Last()
	for at := range history.BeforeFirstPoll(l) {
		offset, dated := l.Times().Reached(at)
		totalThen, sized := l.Bytes().At(model.Offset(offset))
		if dated && sized {
			appendedSince := max(r[len(r)-1].bytes, float64(total)-float64(totalThen))
			r = append(r, reading{ago: float64(now.Sub(at)), bytes: appendedSince})
		}
	}
	return r
}

// oldestWithin returns the index of the oldest reading that is at most ago milliseconds old.
func (r readings) oldestWithin(ago float64) int {
	i := 0
	for i+1 < len(r) && r[i+1].ago <= ago {
		i++
	}
	return i
}

// sinceLastChange returns the index of the reading since which the rate has been steady. It cuts the readings at the
// clearest change and repeats that on the newer part, until no change stands out from the noise.
func (r readings) sinceLastChange() int {
	oldest := len(r) - 1
	noise := r.noise()
	for {
		cut := 0
		clearest := changeSigmas * changeSigmas * noise // A change of rate must score above this to count.
		for i := 1; i < oldest; i++ {
			after, before := r[0].rateSince(r[i]), r[i].rateSince(r[oldest])
			if !isChange(before, after, i) {
				continue
			}
			// A difference of two rates means more if both were measured over a long time.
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

// isChange reports whether the rate after, which has lasted for the given number of poll intervals, differs enough from
// the rate before to be a new rate. Fewer than minIntervals intervals are enough only to show that a surge has ended.
func isChange(before, after float64, intervals int) bool {
	if intervals < minIntervals {
		return surgeFactor*after < before
	}
	return math.Abs(after-before) > minChange*max(after, before)
}

// noise estimates the variance of the bytes that arrive in one millisecond. It compares the rates of adjacent intervals,
// and leaves out the largest differences, which may be the beginning and the end of a burst.
func (r readings) noise() float64 {
	squares := make([]float64, 0, noiseReadings)
	for i := range min(len(r), noiseReadings) - 2 {
		newerSpan, olderSpan := r[i+1].ago-r[i].ago, r[i+2].ago-r[i+1].ago
		difference := r[i].rateSince(r[i+1]) - r[i+1].rateSince(r[i+2])
		squares = append(squares, difference*difference*newerSpan*olderSpan/(newerSpan+olderSpan))
	}
	slices.Sort(squares)
	sum := 0.0
	for _, square := range squares[:max(0, len(squares)-burstEdges)] {
		sum += square
	}
	return sum / float64(len(squares))
}

// findRise finds when the traffic rose to its present rate. It goes back in time from the reading at index from, for as
// long as the rate was at least high, apart from short dips. It returns the index of the oldest such reading, and for
// how many milliseconds the traffic has been high. high and present are in bytes per millisecond.
func (r readings) findRise(from int, high, present float64) (rose int, lasted float64) {
	// surplus returns the bytes appended since reading i, minus those that the rate high would have brought. It is
	// largest for the reading at which the traffic rose above that rate.
	surplus := func(i int) float64 { return r[i].bytes - high*r[i].ago }
	shortPauseBytes := high * minIntervals * r[1].ago
	rose = from
	for i := from; i < len(r); i++ {
		shortfall := surplus(rose) - surplus(i)
		if shortfall > max(shortPauseBytes, maxDip*r[rose].bytes) {
			break
		}
		if shortfall <= 0 {
			rose = i
		}
	}
	if rose+2 >= len(r) { // The interpolation below needs two readings older than the rise.
		return rose, r[rose].ago
	}
	// Old readings are far apart, so the rise may lie well inside the next older interval. The rate of that interval is
	// then a mix of the earlier rate and the present rate, which shows what share of it had the present rate.
	mixed, earlier := r[rose].rateSince(r[rose+1]), r[rose+1].rateSince(r[rose+2])
	if earlier >= mixed || mixed >= present {
		return rose, r[rose].ago
	}
	share := (mixed - earlier) / (present - earlier)
	return rose, r[rose].ago + share*(r[rose+1].ago-r[rose].ago)
}
