// Package checktime learns when within its interval a broker runs its retention check. LogManager schedules
// kafka-log-retention at a fixed rate, so every deletion falls at the same point of the period until the broker restarts.
package checktime

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Timing learns at which point of the check interval one broker runs its retention checks.
//
// Each deletion is a vote for the window of the interval in which the deletion happened. The window that most votes
// share is the consensus. The timing is unknown at first. It is usable once a third of the votes agree, and reliable
// once two thirds of at least minVotes votes agree.
//
// The votes are discarded, and the timing is unknown again, when the interval changes, when the clock skew becomes
// known or unknown, or when maxMisses polls in a row contradict a reliable consensus, as after a broker restart.
//
// All votes are on the broker's clock, and cached is cleared whenever they change.
type Timing struct {
	period   model.Millis           // period is the broker's retention check interval.
	votes    []window               // votes says when in the interval each recent deletion happened, oldest first.
	cached   model.Maybe[consensus] // cached is the window that most deletions share, once it is computed.
	misses   int                    // misses counts consecutive polls with a deletion at an unexpected time.
	missedAt model.Instant          // missedAt is the time of the last poll that misses has counted.
	skew     skew
}

// window is the range [from, from+width) of the check interval. It may wrap around the end of the interval.
type window struct{ from, width model.Millis }

// consensus is the window of the check interval in which most deletions agree that the retention check runs.
type consensus struct {
	window
	usable   bool // Enough deletions agree to estimate the time of a check.
	reliable bool // So many deletions agree that polling and prediction intervals can rely on the window.
}

// Deletion is an advance of the log start offset that a retention check has made.
type Deletion struct {
	After, Until model.Instant // The deletion happened between these two reads, on our clock.
	// The newest deleted record passed retention.ms between MinExpiry and MaxExpiry, on the broker's clock. Both are
	// valid only if Dated is set.
	MinExpiry, MaxExpiry model.Instant
	Dated                bool
}

// observe adds a deletion's vote: the window of the check interval in which the deletion happened, and so in which the
// retention check runs. period is the broker's check interval.
func (t *Timing) observe(period model.Millis, d Deletion) {
	if period != t.period {
		*t = Timing{period: period}
	}
	after, until := t.bracket(d)
	vote := window{from: wrap(model.Millis(after), period), width: until.Sub(after) + 1}
	if vote.width <= 0 || vote.width >= period { // The window is empty or covers the whole interval, so it shows nothing.
		return
	}
	t.countMiss(vote, d.Until)
	if vote.width*2 > period { // A window over half the interval is too wide to locate the check, and is not stored.
		return
	}
	t.votes = append(t.votes, vote)
	t.cached = model.Maybe[consensus]{}
	if len(t.votes) > maxVotes {
		// The oldest window is dropped. The second oldest is first cut to their overlap, so that no precision is lost.
		t.votes[1], _ = t.votes[1].intersect(t.votes[0], period)
		t.votes = slices.Delete(t.votes, 0, 1)
	}
}

// bracket returns the instants, on the broker's clock, between which the retention check that made a deletion ran. It
// first updates the clock skew from the deletion. If the skew thereby becomes known or unknown, it discards the times
// of earlier deletions, which were converted to the broker's clock with the old skew.
func (t *Timing) bracket(d Deletion) (after, until model.Instant) {
	latest := d.MaxExpiry.Add(t.period) // A check runs within one interval after the records have expired.
	if d.Dated {
		skewChanged := t.skew.observe(d.After.Sub(latest), d.Until.Sub(d.MinExpiry), t.period, d.Until)
		if skewChanged {
			t.reset()
		}
	}
	ahead, margin := t.skew.estimate()
	margin = max(margin, t.period/slackDivisor)
	after, until = d.After.Add(-ahead-margin), d.Until.Add(margin-ahead)
	expiryFitsReads := d.Dated && d.MinExpiry < until && latest > after
	if !expiryFitsReads {
		return after, until
	}
	return max(after, d.MinExpiry), min(until, latest)
}

// countMiss counts the consecutive polls with a deletion outside the window in which the checks are reliably known to
// run. After maxMisses such polls it discards all votes, because the broker has probably restarted. vote is the window
// of the check interval in which the deletion happened, and at is the time of the poll.
func (t *Timing) countMiss(vote window, at model.Instant) {
	agreed := t.consensus(t.period)
	_, overlaps := vote.intersect(agreed.window, t.period)
	if !agreed.reliable || overlaps {
		t.misses = 0
		return
	}
	if t.misses != 0 && at == t.missedAt {
		return // This poll is already counted.
	}
	t.misses++
	t.missedAt = at
	if t.misses >= maxMisses {
		t.reset()
	}
}

// reset discards what deletions have shown about the time of the checks. It keeps the interval and the clock skew.
func (t *Timing) reset() {
	t.votes = nil
	t.misses = 0
	t.cached = model.Maybe[consensus]{}
}

// consensus returns the part of the check interval on which most deletions agree. Each vote is the window of the
// interval in which one deletion happened. The result is not usable if t is nil, or if the votes were collected for a
// check interval other than period.
func (t *Timing) consensus(period model.Millis) consensus {
	if t == nil || period != t.period {
		return consensus{}
	}
	c, ok := t.cached.Get()
	if ok {
		return c
	}
	// The overlap of several windows begins where one of them begins, so the beginning of each window is tried.
	mostVotes := 0
	for _, candidate := range t.votes {
		count, width := 0, period
		for _, vote := range t.votes {
			if into := wrap(candidate.from-vote.from, period); into < vote.width {
				count++
				width = min(width, vote.width-into)
			}
		}
		if count >= mostVotes {
			mostVotes = count
			c.window = window{from: candidate.from, width: width}
		}
	}
	c.usable = mostVotes > 0 && mostVotes*3 >= len(t.votes)*usableThirds && c.width*2 <= period
	c.reliable = c.usable && len(t.votes) >= minVotes && mostVotes*3 >= len(t.votes)*reliableThirds
	t.cached = model.Known(c)
	return c
}

// intersect returns the overlap of two windows, or v and false if they do not overlap.
func (v window) intersect(w window, period model.Millis) (window, bool) {
	if into := wrap(v.from-w.from, period); into < w.width { // v begins within w.
		return window{v.from, min(v.width, w.width-into)}, true
	}
	if into := wrap(w.from-v.from, period); into < v.width { // w begins within v.
		return window{w.from, min(w.width, v.width-into)}, true
	}
	return v, false
}

// wrap returns d modulo period, in the range [0, period). It avoids the division where it can, because it is called in
// a quadratic loop.
func wrap(d, period model.Millis) model.Millis {
	if d >= period || d <= -period {
		d %= period
	}
	if d < 0 {
		d += period
	}
	return d
}

// Save returns the timing's checkpoint.
func (t *Timing) Save(id model.BrokerID) checkpoint.Timing {
	c := checkpoint.Timing{Broker: id, Period: t.period}
	if t.skew.known() {
		c.Ahead = [2]model.Millis{t.skew.lo, t.skew.hi}
	}
	for _, v := range t.votes {
		c.Votes = append(c.Votes, [2]model.Millis{v.from, v.width})
	}
	return c
}

// Restore returns the timing that a checkpoint holds: the bounds on the clock skew (Ahead), and the windows of the
// check interval in which deletions happened (Votes). It leaves out values that are out of range.
func Restore(c checkpoint.Timing) *Timing {
	t := &Timing{period: c.Period}
	if lo, hi := c.Ahead[0], c.Ahead[1]; lo < hi && -c.Period <= lo && hi <= c.Period {
		t.skew = skew{lo: lo, hi: hi, checks: minSkewChecks} // Only a confirmed skew is saved.
	}
	for _, saved := range c.Votes {
		vote := window{from: saved[0], width: saved[1]}
		validFrom := 0 <= vote.from && vote.from < c.Period
		validWidth := 0 < vote.width && vote.width < c.Period
		if len(t.votes) < maxVotes && validFrom && validWidth {
			t.votes = append(t.votes, vote)
		}
	}
	return t
}
