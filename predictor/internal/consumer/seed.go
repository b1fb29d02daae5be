package consumer

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Seed initialises the Tracker from earlier commits in __consumer_offsets, which must be oldest first, so that the
// consumption rate is known without waiting for polls. It does nothing if the rate is known already or the consumer has
// just rewound. It uses the commits only if the next commit or batch run is not overdue, because a longer silence may
// be either a stall or an idle topic.
func (t *Tracker) Seed(commits []model.Passed, now model.Instant, poll model.Millis) {
	if t.advancing() || t.rewoundAt != 0 {
		return
	}
	commits = afterLastBreak(commits, func(earlier, later model.Passed) bool {
		return later.Offset <= earlier.Offset || later.At <= earlier.At
	})
	if len(commits) < minFitPoints {
		return
	}
	last := commits[len(commits)-1]
	if last.At > now {
		return
	}
	var seeded Tracker
	seeded.Restore(checkpointOfLastRun(commits, poll), last.At, last.Offset)
	seeded.seenReading = t.seenReading

	batchRuns, intervalsInRuns := findRuns(commits, poll)
	if schedule, ok := batchRuns.schedule(); ok && schedule.onTime(now, poll) {
		*t = seeded
		t.runs = batchRuns
		t.intervals = intervalsInRuns
		// The offset is known not to have moved since the last commit, so that time is a pause and not missed polls.
		t.seenAt = max(last.At, now.Add(-poll))
		t.missedPolls = false
		return
	}
	if t.stalled || !seeded.advancing() {
		return
	}
	if now.Sub(last.At) <= commitTimeout(seeded.intervals.quantile(stallQuantile), poll) {
		*t = seeded
	}
}

// afterLastBreak returns the longest suffix of commits in which isBreak is false for every two neighbours.
func afterLastBreak(commits []model.Passed, isBreak func(earlier, later model.Passed) bool) []model.Passed {
	for i := len(commits) - 1; i > 0; i-- {
		if isBreak(commits[i-1], commits[i]) {
			return commits[i:]
		}
	}
	return commits
}

// runGapOf returns the length of a pause that separates two batch runs. It estimates the commit interval within a run
// as the given quantile of the commits' Wait, which is the time since the previous commit.
func runGapOf(commits []model.Passed, quantile float64, poll model.Millis) model.Millis {
	var waits *intervals
	for _, commit := range commits {
		if wait, ok := commit.Wait.Get(); ok {
			waits = waits.add(wait)
		}
	}
	return runGap(waits.quantile(quantile), poll)
}

// checkpointOfLastRun returns the checkpoint that a Tracker would have saved if its polls had observed the commits
// since the last pause. A commit counts as following a pause if its Wait, the time since the previous commit, is long
// or unknown.
func checkpointOfLastRun(commits []model.Passed, poll model.Millis) *checkpoint.Consumer {
	gap := runGapOf(commits[1:], runQuantile, poll)
	commits = afterLastBreak(commits, func(_, later model.Passed) bool {
		wait, known := later.Wait.Get()
		return !known || wait > gap
	})
	advances := len(commits) - 1
	last := commits[advances]
	span := last.At.Sub(commits[0].At)
	// Regime is for how long the rate has been measured, and Behind for how long the consumer has not kept up.
	saved := &checkpoint.Consumer{Advances: advances, Regime: span, Behind: span}
	for i, commit := range commits[:advances] {
		saved.Trail = append(saved.Trail, [2]int64{int64(last.At.Sub(commit.At)), int64(last.Offset - commit.Offset)})
		// Polls cannot measure a commit interval that is shorter than the poll interval.
		wait := max(commits[i+1].Wait.Or(0), poll)
		saved.Waits = append(saved.Waits, int32(min(wait, math.MaxInt32)))
	}
	return saved
}

// findRuns returns the batch runs in a commit history, and the commit intervals within those runs. The history omits
// some commits, so the end of a run is derived from the next run's first commit, whose Wait is the time since the
// commit before it.
func findRuns(commits []model.Passed, poll model.Millis) (found runs, intervalsInRuns *intervals) {
	gap := runGapOf(commits, seedRunQuantile, poll)
	for _, commit := range commits {
		wait, known := commit.Wait.Get()
		if known && wait <= gap {
			intervalsInRuns = intervalsInRuns.add(max(wait, poll))
		}
		if known && wait > gap {
			previousRunEnd := commit.At.Add(-wait)
			if len(found) == 0 {
				found.addUnobserved(previousRunEnd)
			} else if previousRunEnd > found[len(found)-1].start {
				found.advance(previousRunEnd)
			}
			found.begin(commit.At, model.Maybe[model.Offset]{})
		}
		if len(found) > 0 { // The commits before the first pause belong to a run whose start is unknown.
			found.advance(commit.At)
		}
	}
	return found, intervalsInRuns
}
