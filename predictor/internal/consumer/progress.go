package consumer

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// RunPeriod returns the time from one of the consumer's runs to the next, or 0 if they are not regular.
func (t *Tracker) RunPeriod() model.Millis {
	if period, _, regular := t.runs.period(); regular {
		return period
	}
	return 0
}

// RunRate returns the offsets consumed per millisecond from the start of the last run but one to that of the last, and
// that period. ok is false unless polls saw both begin.
func (t *Tracker) RunRate() (perMs float64, period model.Millis, ok bool) {
	n := len(t.runs)
	if n < 2 || !t.runs[n-2].from.IsKnown() || !t.runs[n-1].from.IsKnown() {
		return 0, 0, false
	}
	period = t.runs.gap(n - 1)
	read := t.runs[n-1].from.Or(0) - t.runs[n-2].from.Or(0)
	return float64(read) / float64(max(1, period)), period, read > 0 && period > 0
}

// RecentRate returns the offsets consumed per millisecond in the last polls, pauses included, and that period.
func (t *Tracker) RecentRate(waitUnit model.Millis) (perMs float64, period model.Millis) {
	h := &t.offsets
	if h.len() == 0 {
		return 0, 0
	}
	period = min(recentRateUnits*waitUnit, t.seenAt.Sub(h.begin))
	if back := h.lastAt().Sub(t.seenAt.Add(-period)); back > 0 {
		perMs = (float64(h.last) - h.offsetBefore(back)) / float64(period)
	}
	return perMs, period
}

// SteadyTrend returns the trend of a consumer that goes on from an offset at a mean rate.
func SteadyTrend(now model.Instant, from model.Offset, perMs float64) Trend {
	return Trend{PerMs: perMs, StdErr: defaultDeviation * perMs, at: now, offset: float64(from)}
}

// noteLogEnd counts the consecutive commits that reached the log end of the poll before.
func (t *Tracker) noteLogEnd(l *history.Log, r Reading, advanced bool) {
	switch {
	case r.Lag <= 0:
		t.reachedEnd = reachedEndCommits
	case !advanced:
	case float64(r.Offset) >= l.Ends().At(r.At.Add(-l.Poll())):
		t.reachedEnd = min(t.reachedEnd+1, reachedEndCommits)
	default:
		t.reachedEnd = 0
	}
	if t.inactiveFor() > max(t.CommitInterval(), l.Poll()/2) || r.NoMembers {
		t.reachedEnd = 0
	}
}

// ReadsToEnd reports whether each recent commit reached the log end of the poll before, and the next one is not
// overdue. What the last poll found unread has then probably been read since.
func (t *Tracker) ReadsToEnd() bool { return t.reachedEnd == reachedEndCommits }

// MarkReadsToEnd restores ReadsToEnd from a checkpoint.
func (t *Tracker) MarkReadsToEnd() { t.reachedEnd = reachedEndCommits }

// RewoundSince reports whether the committed offset has moved back at or after a time.
func (t *Tracker) RewoundSince(at model.Instant) bool {
	return t.rewoundAt >= at && t.rewoundAt != 0 || t.offsets.rewound && t.offsets.begin >= at
}
