package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
)

// commitFor makes the group commit an offset for a while, during which it reads nothing.
func (r *resetRun) commitFor(offset model.Offset, d model.Millis) {
	r.consume = func(model.Instant, model.Offset, model.Offset, model.Offset) model.Offset { return offset }
	r.runUntil(r.now.Sub(epoch) + d)
	r.consume = r.move
}

func TestCommittingALongDeletedOffsetIsNoLoss(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond float64
		wrongFor  model.Millis
	}{
		"has read everything": {1000, 40 * second},
		"for two minutes":     {1000, 2 * minute},
		"lags":                {190, 40 * second},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range resetSeeds {
				r := newResetRun(t, client{perSecond: c.perSecond, commitEvery: 5 * second, latest: true}, settings(5*minute, -1, 71*second), seed)
				r.runUntil(10*minute + model.Millis(seed)*4*second)
				r.afterPoll = func() {
					r.publish()
					if f := r.report.Pair(0); f.State == model.Known(forecast.Lost) || f.Position.Committed() != model.Known(r.simulation.committed) {
						t.Errorf("the state is %v and the committed offset %v, want %d and no loss", f.State, f.Position.Committed(), r.simulation.committed)
					}
				}
				r.commitFor(7, c.wrongFor)
				r.runUntil(16 * minute)
				r.wantQuiet()
			}
		})
	}
}

func TestAResetAfterALongDeletedOffsetSkipsTheBacklog(t *testing.T) {
	r := newResetRun(t, client{perSecond: 150, commitEvery: 5 * second, latest: true}, settings(5*minute, -1, 71*second), 0)
	r.runUntil(10 * minute)
	read := r.simulation.committed
	r.commitFor(7, 40*second)
	r.client.committed, r.fetched = 7, 7
	r.runUntil(13 * minute)
	want := r.gaps[0].to - read
	if l := r.report.Losses; len(l) != 1 || l[0].Lost != 0 || l[0].Skipped.From < read-150*30 || l[0].Skipped.From > read || r.counted < int64(want*9/10) || r.counted > int64(want*11/10) {
		t.Errorf("%d counted in %+v, want %d skipped from %d", r.counted, l, want, read)
	}
}

func TestARestartAfterALongDeletedOffsetSkipsWhatArrivedMeanwhile(t *testing.T) {
	r := newResetRun(t, client{perSecond: 1000, commitEvery: 5 * second, latest: true}, settings(20*minute, -1, 71*second), 0)
	r.runUntil(25 * minute)
	read := r.simulation.committed
	r.state = "Empty"
	r.commitFor(7, 8*minute)
	r.client.committed, r.fetched, r.state = 7, 7, "Stable"
	r.runUntil(36 * minute)
	if want := int64(r.gaps[0].to - read); r.counted < want*9/10 || r.counted > want*11/10 {
		t.Errorf("%d counted in %+v, want %d", r.counted, r.report.Losses, want)
	}
}

func TestALongDeletedOffsetIsNoLossAcrossARestartOfTheExporter(t *testing.T) {
	r := newResetRun(t, client{perSecond: 1000, commitEvery: 5 * second, latest: true}, settings(5*minute, -1, 71*second), 0)
	r.runUntil(10 * minute)
	r.commitFor(7, 3*minute)
	r.restartAt(13*minute+tick, nil)
	r.commitFor(7, minute)
	r.runUntil(18 * minute)
	r.wantQuiet()
}

func TestALongDeletedOffsetIsForgottenOnceTheGroupIsBack(t *testing.T) {
	s := newFixture(t, settings(day, -1, hour))
	s.maxTimestamp, s.start, s.end = sameTimestamp(0), 1000, 5000
	g := s.addGroup("g", 0)
	for _, step := range []struct{ committed, end model.Offset }{{5000, 5000}, {5000, 5000}, {7, 5000}, {5000, 5000}, {5000, 55_000}, {55_000, 55_000}, {55_000, 55_000}} {
		g.committed, s.end = step.committed, step.end
		s.now = max(s.now, epoch)
		s.pollAfter(pollInterval)
	}
	if len(s.report.Losses) > 0 {
		t.Errorf("losses are %+v", s.report.Losses)
	}
}

func TestAResetIsInferredIfTheGroupSpeedsUpTooLittleToExplainIt(t *testing.T) {
	for _, latest := range []bool{false, true} {
		r := newResetRun(t, client{perSecond: 20, commitEvery: 5 * second, latest: latest}, byTime(), 0)
		r.runUntil(r.firstDeletion() - 20*second)
		r.restartAt(r.firstDeletion()+20*second, nil)
		r.stopRetention()
		r.perSecond = 40
		r.runUntil(r.firstDeletion() + 2*minute)
		r.wantCounted()
	}
}

func TestAReplayThatRetentionOvertakesIsALoss(t *testing.T) {
	for name, from := range map[string]func(*resetRun) model.Offset{
		"from the log start": func(r *resetRun) model.Offset { return r.log.Start() },
		"from offset 0":      func(*resetRun) model.Offset { return 0 },
	} {
		r := newResetRun(t, client{perSecond: 1000, commitEvery: 5 * second}, settings(20*minute, -1, 71*second), 0)
		r.runUntil(25 * minute)
		start := r.log.Start()
		r.commitFor(from(r), 15*minute)
		if f := r.report.Pair(0); f.State != model.Known(forecast.Lost) || f.Losses.Lost == 0 || f.Losses.Lost > int64(r.log.Start()-start) {
			t.Errorf("%s: the state is %v with %d lost, and %d were deleted", name, f.State, f.Losses.Lost, r.log.Start()-start)
		}
	}
}

// A Connect sink commits once a minute. With either reset policy, its first commit is then at the log end.
func TestASkipThatMayBeReadingIsNotCounted(t *testing.T) {
	for _, latest := range []bool{false, true} {
		for _, readsBefore := range []model.Millis{0, 5 * minute} {
			for poll, resumes := range map[model.Millis]model.Millis{10 * second: 15 * minute, pollInterval: 15*minute + 41*second, minute: 15*minute + 55*second} {
				r := newResetRun(t, client{perSecond: 5000, commitEvery: minute, latest: latest}, byTime(), 0)
				r.poll, r.pred = poll, predictor.New(predictor.Config{Poll: poll})
				r.runUntil(readsBefore)
				r.perSecond, r.state = 0, "Empty"
				r.runUntil(resumes)
				r.stopRetention()
				r.perSecond, r.state = 5000, "Stable"
				r.commitFor(r.simulation.committed, minute)
				r.runUntil(20 * minute)
				r.restartAt(20*minute+second, nil)
				r.runUntil(22 * minute)
				f, l := r.report.Pair(0), r.report.Losses
				if len(l) != 1 || !l[0].MaybeRead || l[0].Skipped.Len() == 0 || f.Losses.Skipped != 0 || f.Losses.Lost != l[0].Deleted.Len() || f.Losses.Lost == 0 {
					t.Errorf("latest=%t: %d lost and %d skipped in %+v, want the loss and an uncertain range", latest, f.Losses.Lost, f.Losses.Skipped, l)
				}
			}
		}
	}
}

func TestASkipTooLargeToReadIsCounted(t *testing.T) {
	s := newFixture(t, settings(day, -1, hour))
	s.maxTimestamp, s.end = sameTimestamp(0), 1e9
	g := s.addGroup("g", 100)
	g.state = "Empty"
	s.pollAt(0)
	s.start = 1000
	s.pollAfter(pollInterval)
	g.state = "Stable"
	s.pollAfter(pollInterval)
	s.pollAfter(pollInterval)
	g.committed = s.end
	s.pollAfter(pollInterval)
	if f := s.forecast("g"); f.Losses.Skipped != 1e9-1000 || s.report.Losses[0].MaybeRead {
		t.Errorf("%d skipped in %+v, want all of the log", f.Losses.Skipped, s.report.Losses)
	}
}

// The broker moves a share group's start offset at its next fetch, so polls rarely see it below the log start.
func TestARunningShareGroupThatIsOvertakenLosesRecords(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond      float64
		segment        model.Millis
		withoutSamples bool
	}{
		"now and then":    {40, 71 * second, false},
		"at every check":  {40, 10 * second, false},
		"without samples": {40, 71 * second, true},
		"keeps up":        {1000, 71 * second, false},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := 0; seed < resetSeeds; seed += 2 {
				r := newResetRun(t, client{perSecond: c.perSecond, commitEvery: second}, settings(150*second, -1, c.segment), seed)
				r.share, r.noSamples = true, c.withoutSamples
				r.runUntil(15 * minute)
				r.stopRetention()
				r.runUntil(17 * minute)
				if c.perSecond > 200 {
					r.wantQuiet()
					continue
				}
				r.wantCounted()
				if f := r.report.Pair(0); f.Losses.Skipped != 0 || !f.Losses.Last.IsKnown() {
					t.Errorf("%d skipped, last loss %v", f.Losses.Skipped, f.Losses.Last)
				}
			}
		})
	}
}

func TestAGroupThatAPollSawBelowTheLogStartIsSampledUntilTheNext(t *testing.T) {
	for seed := range resetSeeds {
		r := newResetRun(t, client{perSecond: 20, commitEvery: 5 * second, buffer: 100}, settings(150*second, -1, 15*second), seed)
		r.checkInterval = second
		r.runUntil(8 * minute)
		r.stopRetention()
		r.runUntil(10 * minute)
		r.wantCounted()
	}
}
