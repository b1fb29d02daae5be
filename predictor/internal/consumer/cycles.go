package consumer

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/losstime"
)

// cycles follows a consumer that keeps stopping and never catches up, such as one in a crash loop or a job that is
// too short. Only its progress over whole cycles is meaningful. A cycle lasts from one resumption to the next.
//
// A nil pointer holds no resumption, and every method accepts it. An advance after a pause adds a resumption, and the
// Tracker drops them all when the consumer keeps up or rewinds. A value that is not nil holds at least one.
type cycles struct {
	n   int                   // n is how many elements of the array all are in use.
	all [maxCycles]resumption // The resumptions are in order of time, oldest first.
}

// resumption is the end of one pause of a consumer.
type resumption struct {
	stoppedAt model.Instant // stoppedAt is when the pause began.
	at        model.Instant // at is when the consumer advanced again.
	offset    model.Offset  // offset is the committed offset during the pause.
	timeLag   model.Millis  // timeLag is the age of the record at offset when the pause ended.
}

// list returns the resumptions, oldest first.
func (c *cycles) list() []resumption {
	if c == nil {
		return nil
	}
	return c.all[:c.n]
}

// add appends a resumption, and drops the oldest if there is no room. It returns the cycles, which are new if c is nil.
func (c *cycles) add(r resumption) *cycles {
	if c == nil {
		c = &cycles{}
	}
	if c.n == maxCycles {
		c.n = copy(c.all[:], c.all[1:])
	}
	c.all[c.n] = r
	c.n++
	return c
}

// updateCycles tracks the stop-start cycles of a lagging consumer: it records a resumption if the committed offset has
// risen after a pause. It forgets all cycles if the consumer kept up at the last poll or has rewound. It must be called
// before r enters the offset history. waitUnit is the time unit of the limit for a pause; see WaitUnit.
func (t *Tracker) updateCycles(log *history.Log, r Reading, waitUnit model.Millis) {
	last := t.offsets.last
	if t.keepsUp || r.Offset < last {
		t.cycles = nil
		return
	}
	advanced := t.polls > 0 && r.Offset > last
	// inactiveFor ends at the previous poll and not at r.At, so that the time of missed polls does not count as a
	// pause.
	pauseLimit := t.pauseLimit(waitUnit)
	if t.membersLeft { // Short runs have one commit each, so their commit interval is that between the runs.
		pauseLimit = waitUnit
	}
	if advanced && t.inactiveFor() >= pauseLimit {
		t.cycles = t.cycles.observe(log, resumption{stoppedAt: t.activeAt, at: r.At, offset: last})
	}
}

// observe adds a resumption (the end of a consumer's pause), after it has filled in timeLag, the age of the first
// unread record. It adds nothing if it is unknown when that record was written, or if the previous resumption is so
// recent that the cycle between them would be too short to show a trend.
func (c *cycles) observe(log *history.Log, r resumption) *cycles {
	written, dated := log.HighWatermarks().Reached(int64(r.offset))
	if !dated {
		// No poll saw the log end reach the offset, so its write time is estimated from the timestamps of the records.
		newest, _ := history.LargestTimestamp(log, 0)
		written, dated = log.Times().Estimate(r.offset, log.End(), newest)
	}
	if !dated {
		return c
	}
	if c != nil && r.at.Sub(c.all[c.n-1].at) < boundedLifetime(log, r.at)/minCycleDivisor {
		return c
	}
	r.timeLag = r.at.Sub(written)
	return c.add(r)
}

// longest returns the longest time from one resumption to the next, and the longest pause before a resumption.
func (c *cycles) longest() (cycle, pause model.Millis) {
	for i, r := range c.list() {
		if i > 0 {
			cycle = max(cycle, r.at.Sub(c.all[i-1].at))
		}
		pause = max(pause, r.at.Sub(r.stoppedAt))
	}
	return cycle, pause
}

// fallsBehind reports whether a consumer that keeps stopping and resuming falls further behind: the age of its first
// unread record has grown over several cycles. The cycles must also still go on: neither the current cycle nor the
// current pause, which began at activeAt, is much longer than the longest so far.
func (c *cycles) fallsBehind(activeAt, now model.Instant, poll model.Millis) bool {
	if len(c.list()) < minResumptions {
		return false
	}
	first, last := c.all[0], c.all[c.n-1]
	minGrowth := last.at.Sub(first.at)/lagGrowthDivisor + lagErrorPolls*poll
	if last.timeLag-first.timeLag <= minGrowth {
		return false
	}
	cycle, pause := c.longest()
	return now.Sub(last.at) <= cycleTimeout(cycle, poll) && now.Sub(activeAt) <= cycleTimeout(pause, poll)
}

// CycleTrend returns the trend of a consumer that falls behind from one stop-start cycle to the next, or false for any
// other consumer. The line runs through the ends of the pauses, because that is where retention overtakes the consumer.
func (t *Tracker) CycleTrend(now model.Instant, poll model.Millis) (losstime.Trend, bool) {
	if !t.cycles.fallsBehind(t.activeAt, now, poll) {
		return losstime.Trend{}, false
	}
	resumptions := t.cycles.list()
	wholeCycles := len(resumptions) - 1
	newest := resumptions[wholeCycles]
	mean := rateBetween(resumptions[0], newest)
	var squares float64
	for i := range wholeCycles {
		deviation := rateBetween(resumptions[i], resumptions[i+1]) - mean
		squares += deviation * deviation
	}
	stdErr := math.Sqrt(squares / float64(wholeCycles-1) / float64(wholeCycles))
	return losstime.Trend{PerMs: mean, StdErr: stdErr, LineAt: newest.at, LineOffset: float64(newest.offset)}, true
}

// rateBetween returns the offsets consumed per millisecond from one resumption to a later one.
func rateBetween(from, to resumption) float64 {
	return float64(to.offset-from.offset) / float64(to.at.Sub(from.at))
}
