package consumer

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/losstime"
)

// RunPeriod returns the time from one of the consumer's batch runs to the next, or 0 if the runs are not regular.
func (t *Tracker) RunPeriod() model.Millis {
	if period, _, regular := t.runs.period(); regular {
		return period
	}
	return 0
}

// RunRate returns the mean offsets consumed per millisecond between the starts of the last two runs, and the time
// between those starts. ok is false unless polls saw both runs begin and the offset rose in between.
func (t *Tracker) RunRate() (perMs float64, period model.Millis, ok bool) {
	last := len(t.runs) - 1
	if last < 1 {
		return 0, 0, false
	}
	from, fromKnown := t.runs[last-1].from.Get()
	to, toKnown := t.runs[last].from.Get()
	if !fromKnown || !toKnown {
		return 0, 0, false
	}
	period = t.runs.gap(last)
	consumed := to - from
	return float64(consumed) / float64(max(1, period)), period, consumed > 0 && period > 0
}

// RecentPeriod returns the period over which a recent rate is measured, which is 10 minutes by default. waitUnit is usually
// the poll interval; see WaitUnit.
func RecentPeriod(waitUnit model.Millis) model.Millis { return recentRateUnits * waitUnit }

// RecentRate returns the mean offsets consumed per millisecond, pauses included, over a period that ends at the last
// poll. That period is RecentPeriod, or as long as the offset history if that is shorter.
func (t *Tracker) RecentRate(waitUnit model.Millis) (perMs float64, period model.Millis) {
	h := &t.offsets
	if h.len() == 0 {
		return 0, 0
	}
	period = min(RecentPeriod(waitUnit), t.seenAt.Sub(h.begin))
	periodStart := t.seenAt.Add(-period)
	if h.lastAt() <= periodStart { // The offset has not moved in the period.
		return 0, period
	}
	consumed := float64(h.last) - h.offsetBefore(h.lastAt().Sub(periodStart))
	return consumed / float64(period), period
}

// SteadyFor returns for how long the consumer has read at the rate of a fitted trend. A Span below RecentPeriod
// may be a single turn on the partition, so the result is then that period, as far as the rate has been measured.
func (t *Tracker) SteadyFor(trend losstime.Trend, waitUnit model.Millis) model.Millis {
	measured := model.Millis(t.offsets.age(t.firstPointToFit()))
	return max(trend.Span, min(RecentPeriod(waitUnit), measured))
}

// MeanRate returns the mean offsets consumed per millisecond in a period that ends at the last poll. The usual wait for the
// next commit does not count as a pause. The period must be positive, and no longer than SteadyFor.
func (t *Tracker) MeanRate(period model.Millis) float64 {
	overdue := max(0, t.inactiveFor()-t.CommitInterval())
	if overdue >= period {
		return 0
	}
	return (float64(t.offsets.last) - t.offsets.offsetBefore(period-overdue)) / float64(period)
}

// SteadyTrend returns the trend of a consumer that reads perMs offsets per millisecond. At the time now, its offset is
// from.
func SteadyTrend(now model.Instant, from model.Offset, perMs float64) losstime.Trend {
	return losstime.Trend{PerMs: perMs, StdErr: defaultDeviation * perMs, LineAt: now, LineOffset: float64(from)}
}

// countCommitsAtLogEnd counts, in t.reachedEnd, the consecutive commits that reached the log end as it was one poll
// earlier. advanced says whether the committed offset rose in this poll. A poll without a lag sets the count to its
// maximum, reachedEndCommits. The count restarts if the next commit is overdue or the members have left.
func (t *Tracker) countCommitsAtLogEnd(log *history.Log, r Reading, advanced bool) {
	if r.Lag <= 0 {
		t.reachedEnd = reachedEndCommits
	} else if advanced {
		previousEnd := log.HighWatermarks().At(r.At.Add(-log.Poll()))
		if float64(r.Offset) >= previousEnd {
			t.reachedEnd = min(t.reachedEnd+1, reachedEndCommits)
		} else {
			t.reachedEnd = 0
		}
	}
	overdue := t.inactiveFor() > max(t.CommitInterval(), log.Poll()/2)
	if overdue || r.NoMembers {
		t.reachedEnd = 0
	}
}

// ReadsToEnd reports whether each recent commit reached the log end of the poll before, and the next commit is not
// overdue. What the last poll found unread has then probably been read since.
func (t *Tracker) ReadsToEnd() bool { return t.reachedEnd == reachedEndCommits }

// MarkReadsToEnd makes ReadsToEnd true, for a Tracker that is restored from a checkpoint.
func (t *Tracker) MarkReadsToEnd() { t.reachedEnd = reachedEndCommits }

// RewoundSince reports whether the committed offset has moved back at or after the given time.
func (t *Tracker) RewoundSince(at model.Instant) bool {
	if t.rewoundAt != 0 && t.rewoundAt >= at {
		return true
	}
	// rewoundAt is set only until the consumer has settled. After that, the offset history tells: it begins at the rewind.
	return t.offsets.rewound && t.offsets.begin >= at
}
