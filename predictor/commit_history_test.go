package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// commitHistory returns n commits, gap and step apart. The last commits the given offset at time
// last.
func commitHistory(n int, last, gap model.Millis, committed, step model.Offset) []model.Passed {
	history := make([]model.Passed, n)
	for i := range history {
		back := n - 1 - i
		history[i] = model.Passed{At: epoch.Add(last - gap*model.Millis(back)), Offset: committed - step*model.Offset(back), Wait: model.Known(gap)}
	}
	return history
}

// setCommitHistory adds the group's earlier commits to every following poll.
func (s *fixture) setCommitHistory(group string, history []model.Passed) {
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups[group]
		g.Earlier = map[model.PartitionKey][]model.Passed{key: history}
		snap.Groups[group] = g
	}
}

// halfReadLog has one record per second since t=0, a day of retention, and a group that has read
// about half. Its first poll belongs at t=day.
func halfReadLog(t *testing.T) *fixture {
	s := newFixture(t, settings(day, -1, hour))
	s.start, s.end = 3600, model.Offset(day/second)
	s.addGroup("g", 40_000)
	return s
}

// The group reads at half the produce rate. It reaches offset 40,000+x at day+2x s, and that offset
// is deleted at day+40,000+x s.
func TestCommitHistoryGivesARateAtTheFirstPoll(t *testing.T) {
	for name, gap := range map[string]model.Millis{"often": 10 * second, "every minute": minute} {
		t.Run(name, func(t *testing.T) {
			s := halfReadLog(t)
			s.pollAt(day)
			s.forecast("g").wantUnknown(forecast.NotEnoughHistory)

			s = halfReadLog(t)
			s.setCommitHistory("g", commitHistory(12, day-gap/2, gap, 40_000, model.Offset(gap/second/2)))
			s.pollAt(day)
			f := s.forecast("g")
			f.wantState(forecast.Progressing)
			f.wantBetween("loss", f.AtItsRate.At, day+78_000*second, day+83_000*second)
			if rate, ok := f.Pace.Rate.Get(); !ok || rate < 0.45 || rate > 0.55 {
				t.Errorf("consumption rate is %v/s (known %v), want 0.5", rate, ok)
			}
		})
	}
}

// Commits from before a stall or a rewind do not give the current rate.
func TestUnusableCommitHistory(t *testing.T) {
	for name, history := range map[string][]model.Passed{
		"stalled":       commitHistory(12, day-hour, minute, 40_000, 30),
		"in the future": commitHistory(12, 2*day, minute, 40_000, 30),
		"two commits":   commitHistory(2, day-minute, minute, 40_000, 30),
		"rewound":       append(commitHistory(10, day-2*minute, minute, 90_000, 30), commitHistory(2, day-minute/2, minute, 40_000, 30)...),
		"paused":        append(commitHistory(10, day-3*hour, minute, 39_000, 30), commitHistory(1, day-minute/2, minute, 39_970, 30)[0], model.Passed{At: epoch.Add(day), Offset: 40_000, Wait: model.Known(3 * hour)}),
	} {
		t.Run(name, func(t *testing.T) {
			s := halfReadLog(t)
			s.setCommitHistory("g", history)
			s.pollAt(day)
			s.forecast("g").wantUnknown(forecast.NotEnoughHistory)
		})
	}
}

// jobHistory returns the commit history of n ten-minute runs, the last of which ended ago before
// now. Like the collector's, it holds the start of each run and the end of the last.
func jobHistory(n int, now, ago, period model.Millis) []model.Passed {
	var history []model.Passed
	for i := range n {
		begins := now - ago - 10*minute - period*model.Millis(n-1-i)
		history = append(history, model.Passed{At: epoch.Add(begins), Offset: model.Offset((begins - 10*minute) / second), Wait: model.Known(period - 10*minute)})
	}
	return append(history, model.Passed{At: epoch.Add(now - ago), Offset: model.Offset((now - ago) / second), Wait: model.Known(30 * second)})
}

// A job with known earlier runs is in state Batch at the first poll, unless it is overdue.
func TestCommitHistoryIdentifiesABatchJob(t *testing.T) {
	for _, c := range []struct {
		name    string
		history []model.Passed
		job     bool
	}{
		{"on time", jobHistory(4, day, 3*hour, 5*hour), true},
		{"three runs, the first without a start", jobHistory(2, day, 3*hour, 5*hour), true},
		{"overdue", jobHistory(4, day, 6*hour, 5*hour), false},
		{"one run", jobHistory(1, day, 3*hour, 5*hour), false},
		{"irregular", append(jobHistory(2, day-9*hour, 0, 2*hour), jobHistory(1, day, 3*hour, 6*hour)...), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newFixture(t, settings(day, -1, hour))
			s.start, s.end = 3600, model.Offset(day/second)
			g := s.addGroup("g", c.history[len(c.history)-1].Offset)
			g.state = "Empty"
			s.setCommitHistory("g", c.history)
			s.pollAt(day)
			state, _ := s.forecast("g").State.Get()
			if (state == forecast.Batch) != c.job {
				t.Fatalf("state is %v", state)
			}
			if c.job {
				s.forecast("g").wantNever("loss", s.forecast("g").AtItsRate.At)
			}
		})
	}
}

// Reading __consumer_offsets takes time. Until then the job may count as stalled.
func TestLateCommitHistoryIdentifiesABatchJob(t *testing.T) {
	s := newFixture(t, settings(day, -1, hour))
	history := jobHistory(4, day, 3*hour, 5*hour)
	s.addGroup("g", history[len(history)-1].Offset)
	grow := func(at model.Millis) { s.start, s.end = 3600, model.Offset(at/second) }
	s.pollRange(day, day+20*minute, grow)
	s.forecast("g").wantState(forecast.Stalled)
	s.setCommitHistory("g", history)
	s.pollRange(day+20*minute+pollInterval, day+20*minute+pollInterval, grow)
	s.forecast("g").wantState(forecast.Batch)
	s.editSnapshot = nil
	s.pollRange(day+20*minute+2*pollInterval, day+hour, grow)
	s.forecast("g").wantState(forecast.Batch)
}

// A run that starts just after the first poll is not merged with the previous run.
func TestBatchRunJustAfterTheFirstPoll(t *testing.T) {
	s := newFixture(t, settings(day, -1, hour))
	s.start, s.end = 3600, model.Offset(day/second)
	history := jobHistory(4, day, 5*hour-11*minute, 5*hour)
	g := s.addGroup("g", history[len(history)-1].Offset)
	g.state = "Empty"
	s.setCommitHistory("g", history)
	advance := func(at model.Millis) {
		s.end = model.Offset(at / second)
		if into := at - day; into >= minute && into <= 11*minute {
			g.committed = max(g.committed, s.end-model.Offset((11*minute-into)/second)*20)
		}
	}
	s.pollRange(day, day, advance)
	s.editSnapshot = nil // the history is delivered once
	s.pollRange(day+pollInterval, day+5*hour, advance)
	s.forecast("g").wantState(forecast.Batch)
	s.pollRange(day+5*hour+pollInterval, day+6*hour, advance)
	s.forecast("g").wantState(forecast.Empty) // overdue
}

// A known commit time gives the expiry, even at the first poll.
func TestExpiryFromTheCommitTime(t *testing.T) {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	simple := s.addGroup("simple", 5)
	simple.state, simple.proto = "Empty", ""
	modern := s.addGroup("modern", 5)
	modern.state, modern.kind = "Empty", model.KindConsumer
	setCommit := func(commit model.Commit) {
		s.editSnapshot = func(snap *model.Snapshot) {
			for name, g := range snap.Groups {
				g.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(commit, s.now)})
				snap.Groups[name] = g
			}
		}
	}
	first := model.Commit{Offset: 5, At: model.Known(epoch.Add(-3 * day))}
	setCommit(first)
	s.pollAt(0)
	s.wantExpiry("simple", 4*day, 0)
	s.wantExpiry("modern", 4*day, 0)

	setCommit(model.Commit{Offset: 5}) // a missing commit time is not a new commit
	s.pollAt(pollInterval)
	s.wantExpiry("simple", 4*day, 0)
	setCommit(model.Commit{Offset: 5, At: model.Known(epoch.Add(40 * second))}) // the same offset, committed again
	s.pollAt(2 * pollInterval)
	s.wantExpiry("simple", 7*day+40*second, 0)
	setCommit(model.Commit{Offset: 5, At: first.At, Expires: model.Known(epoch.Add(hour))})
	s.pollAt(3 * pollInterval)
	s.wantExpiry("simple", hour, 0)
}

// An offset's own expiry time overrides the one that follows from the group becoming Empty.
func TestExplicitExpiryInAnEmptyGroup(t *testing.T) {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	g := s.addGroup("g", 5)
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		commit := model.Commit{Offset: 5, At: model.Known(epoch), Expires: model.Known(epoch.Add(2 * day))}
		g.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(commit, s.now)})
		snap.Groups["g"] = g
	}
	s.pollAt(0)
	g.state = "Empty"
	s.pollAt(pollInterval)
	s.wantExpiry("g", 2*day, 0)
}
