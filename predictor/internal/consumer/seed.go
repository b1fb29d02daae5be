package consumer

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Seed starts from earlier commits out of the offsets topic, oldest first, unless the rate is known already. They
// count only if the next commit or batch run is not overdue: a longer silence may be a stall or an idle topic.
func (t *Tracker) Seed(commits []model.Passed, now model.Instant, poll model.Millis) {
	if t.advances >= 2 || t.rewoundAt != 0 {
		return
	}
	commits = sinceLast(commits, func(a, b model.Passed) bool { return b.Offset <= a.Offset || b.At <= a.At })
	if len(commits) < minFitPoints || commits[len(commits)-1].At > now {
		return
	}
	last := commits[len(commits)-1]
	var seeded Tracker
	seeded.Restore(lastRun(commits, poll), last.At, last.Offset)
	runs, within := findRuns(commits, poll)
	if s, ok := runs.schedule(); ok && s.onTime(now, poll) {
		*t = seeded
		t.runs, t.intervals = runs, within
		t.seenAt, t.missedPolls = max(last.At, now.Add(-poll)), false // it is known not to have moved since
	} else if !t.stalled && seeded.advances >= 2 && now.Sub(last.At) <= commitTimeout(seeded.intervals.quantile(stallQuantile), poll) {
		*t = seeded
	}
}

// sinceLast returns the commits after the last break between two neighbours.
func sinceLast(commits []model.Passed, isBreak func(a, b model.Passed) bool) []model.Passed {
	for i := len(commits) - 1; i > 0; i-- {
		if isBreak(commits[i-1], commits[i]) {
			return commits[i:]
		}
	}
	return commits
}

func runGapOf(commits []model.Passed, quantile float64, poll model.Millis) model.Millis {
	var all *intervals
	for _, c := range commits {
		if wait, ok := c.Wait.Get(); ok {
			all = all.add(wait)
		}
	}
	return runGap(all.quantile(quantile), poll)
}

// lastRun returns the commits since the last pause as if polls had observed them.
func lastRun(commits []model.Passed, poll model.Millis) *checkpoint.Consumer {
	gap := runGapOf(commits[1:], runQuantile, poll)
	commits = sinceLast(commits, func(_, b model.Passed) bool { return b.Wait.Or(gap+1) > gap })
	n := len(commits) - 1
	span := commits[n].At.Sub(commits[0].At)
	out := &checkpoint.Consumer{Advances: n, Regime: span, Behind: span}
	for i, c := range commits[:n] {
		out.Trail = append(out.Trail, [2]int64{int64(commits[n].At.Sub(c.At)), int64(commits[n].Offset - c.Offset)})
		out.Waits = append(out.Waits, int32(min(max(commits[i+1].Wait.Or(0), poll), math.MaxInt32)))
	}
	return out
}

// findRuns returns the batch runs and the commit intervals within them. The commits are thinned out, so a run's
// end is derived from how long the next one waited.
func findRuns(commits []model.Passed, poll model.Millis) (r runs, within *intervals) {
	gap := runGapOf(commits, seedRunQuantile, poll)
	for _, c := range commits {
		wait, known := c.Wait.Get()
		switch end := c.At.Add(-wait); {
		case !known:
		case wait <= gap:
			within = within.add(max(wait, poll))
		case len(r) == 0:
			r.addUnobserved(end)
		case end > r[len(r)-1].start:
			r.advance(end, false)
		}
		if len(r) > 0 {
			r.advance(c.At, wait > gap)
		}
	}
	return r, within
}
