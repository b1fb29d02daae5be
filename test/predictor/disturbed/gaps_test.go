package disturbed

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/tier"
)

const disturbedExporters = 6

func TestGapsOfThreePollsChangeNoVerdict(t *testing.T) {
	tier.Full(t)
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			reference := play(t, seed, nil)[0]
			checkReference(t, reference)
			for _, w := range play(t, seed, rand.New(rand.NewPCG(seed, 1))) {
				if faults := compare(reference, w); len(faults) > 0 {
					t.Errorf("%s\ndisturbances: %v", strings.Join(faults, "\n"), w.disturbances)
				}
			}
		})
	}
}

// play runs a scenario with one undisturbed exporter if random is nil.
func play(t *testing.T, seed uint64, random *rand.Rand) (watchers []*watcher) {
	synctest.Test(t, func(t *testing.T) {
		s := newScenario(t, seed)
		defer s.cluster.Close()
		afterStep := func() {}
		if random == nil {
			watchers = []*watcher{newWatcher(s, nil)}
		} else {
			for range disturbedExporters {
				watchers = append(watchers, newWatcher(s, drawDisturbances(random, s.firstPoll)))
			}
			afterStep = func() { moveLeaders(s, random) }
		}
		var running sync.WaitGroup
		for _, w := range watchers {
			running.Go(w.run)
		}
		s.run(afterStep)
		running.Wait()
	})
	return watchers
}

// moveLeaders moves a partition's leader or the coordinators about every third minute.
func moveLeaders(s *scenario, random *rand.Rand) {
	fake := s.cluster.Kfake()
	switch n := random.IntN(100); {
	case n < len(topics):
		leader := (fake.LeaderFor(topics[n], 0) + 1) % brokers
		s.t.Logf("%v: broker %d leads %s", time.Since(s.began), leader, topics[n])
		s.must(fake.MoveTopicPartition(topics[n], 0, leader))
	case n == len(topics):
		fake.RehashCoordinators()
	}
}

// settled is the time after which a loss may not be reported by the last poll.
const settled = (polls - 4) * poll

// checkReference makes sure that the comparison is with the truth.
func checkReference(t *testing.T, w *watcher) {
	for name, c := range w.scenario.groups {
		for _, g := range c.missed {
			if g.at < settled && isDetectable(c, g, 0) && !w.recorded(name, g) {
				t.Errorf("the undisturbed exporter did not record that %s missed %+v", name, g)
			}
		}
		critical := slices.ContainsFunc(w.verdicts[:], func(all map[string]verdict) bool { return all[name].severityRank() == 2 })
		if safe := c.perStep > perStep; critical == safe {
			t.Errorf("the undisturbed exporter paged for %s: %t", name, critical)
		}
	}
}

func (w *watcher) recorded(group string, g gap) bool {
	return slices.ContainsFunc(w.losses, func(l loss) bool {
		return l.Group == group && l.Deleted.From < g.to && g.from < max(l.Deleted.To, l.Skipped.To)
	})
}

// isDetectable is the limit that predictor/doc.go states: a reset must jump further than the group reads between two
// commits, and further than half of what it reads while the exporter cannot see it.
func isDetectable(c *consumer, g gap, unseen time.Duration) bool {
	return float64(g.to-g.from) > float64(c.perStep)*max(2, float64(unseen)/float64(step)/2)
}

// unseen returns the time between the polls before and after the disturbances around an instant, or 0.
func (w *watcher) unseen(at time.Duration) time.Duration {
	if slices.ContainsFunc(w.disturbances, func(d disturbance) bool { return d.from-2*poll <= at && at <= d.to+poll }) {
		return (maxGap + 2) * poll
	}
	return 0
}

// severityRank is 2 for a page, 1 for a warning, and otherwise 0.
func (v verdict) severityRank() int { return max(0, v.Severity-1) }

// compare lists what w got wrong, at most one fault of each kind per group.
func compare(reference, w *watcher) (faults []string) {
	for _, name := range slices.Sorted(maps.Keys(w.scenario.groups)) {
		for _, check := range []func(reference, w *watcher, group string) string{compareLosses, compareCounters, compareRanks(verdict.severityRank)} {
			if fault := check(reference, w, name); fault != "" {
				faults = append(faults, name+": "+fault)
			}
		}
	}
	return faults
}

func compareLosses(reference, w *watcher, group string) string {
	c := w.scenario.groups[group]
	for _, g := range c.missed {
		if g.at < settled && reference.recorded(group, g) && !w.recorded(group, g) && isDetectable(c, g, w.unseen(g.at)) {
			return fmt.Sprintf("no record of %+v", g)
		}
	}
	return ""
}

// compareCounters allows for the gaps that may go unseen, and for what the group reads meanwhile.
func compareCounters(reference, w *watcher, group string) string {
	c := w.scenario.groups[group]
	want, got := reference.verdicts[polls-1][group], w.verdicts[polls-1][group]
	var slack int64
	for _, g := range c.missed {
		slack += int64(max(c.perStep, min(perStep, g.to-g.from))) * int64(max(w.unseen(g.at), poll)/step)
	}
	if excess := got.Lost + got.Skipped - want.Lost - want.Skipped; max(excess, -excess) > slack {
		return fmt.Sprintf("%d lost and %d skipped, undisturbed %d and %d; it missed %+v", got.Lost, got.Skipped, want.Lost, want.Skipped, c.missed)
	}
	return ""
}

// mayLackPairs is the limit that predictor/doc.go states: a pair is absent until its offset has been read once after a
// start, and while responses without an error say that it does not exist.
func (w *watcher) mayLackPairs(polled time.Duration) bool {
	for i, d := range w.disturbances {
		afterStart := i > 0 && w.disturbances[i-1].to == d.from
		if d.stopsExporter() && d.from < polled+poll && polled < d.to || (afterStart || d.fault == empty) && d.from <= polled && polled < d.to {
			return true
		}
	}
	return false
}

// hasJustCrashed is the limit that predictor/doc.go states: what was learned since the last write of the state file
// must be learned again.
func (w *watcher) hasJustCrashed(polled time.Duration) bool {
	return slices.ContainsFunc(w.disturbances, func(d disturbance) bool {
		return d.fault == crash && d.to <= polled && polled <= d.from+(maxGap+2)*poll
	})
}

// isClose reports whether two estimates may fall on either side of a threshold for the limit that predictor/doc.go
// states: each broker has its own retention checks, and a running group may just leave a segment in time, or not.
func isClose(got, want verdict) bool {
	if math.IsInf(float64(want.Loss), 1) {
		return got.Loss == want.Loss && (want.Used == 0 || math.Abs(want.Used-threshold.WarnUsed) < 0.02)
	}
	tolerance := checkInterval
	if want.State == "progressing" {
		tolerance += segmentTime
	}
	return got.Status == want.Status && math.Abs(float64(got.Loss-want.Loss)) <= tolerance.Seconds()
}

// lastRank returns the rank of the last verdict before poll i.
func (w *watcher) lastRank(i int, group string, rank func(verdict) int) int {
	for _, all := range slices.Backward(w.verdicts[:i]) {
		if v, served := all[group]; served {
			return rank(v)
		}
	}
	return 0
}

// compareRanks expects a page that the undisturbed exporter has had for longer than maxGap polls, no end of a
// warning that it keeps, and no page that it does not have within maxGap polls.
func compareRanks(rank func(verdict) int) func(reference, w *watcher, group string) string {
	return func(reference, w *watcher, group string) string {
		for i := maxGap; i < polls-maxGap; i++ {
			got, served := w.verdicts[i][group]
			at := w.scenario.firstPoll + time.Duration(i)*poll
			if (!served || got.Reason == "no_commit") && w.mayLackPairs(at) || (got.Loss == 0 || got.Used == 0) && w.hasJustCrashed(at) {
				continue
			}
			least, most := 2, 0
			for k := i - maxGap; k <= i+maxGap; k++ {
				want := rank(reference.verdicts[k][group])
				most = max(most, want)
				if k <= i {
					least = min(least, want)
				}
			}
			tooLow := rank(got) < least && (least == 2 || w.lastRank(i, group, rank) > rank(got))
			if (tooLow || rank(got) == 2 && most < 2) && !isClose(got, reference.verdicts[i][group]) {
				return fmt.Sprintf("after the poll at %v it is %+v, undisturbed %+v", at, got, reference.verdicts[i][group])
			}
		}
		return ""
	}
}
