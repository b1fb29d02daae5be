package lag

import (
	"math/rand/v2"
	"testing"

	"kafka-retention-exporter/internal/engine"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

const poll, minute, hour model.Millis = 30_000, 60_000, 3_600_000

// watch records the polls of one pair.
type watch struct {
	*History
	now  model.Instant
	age  model.Millis
	pair predictor.Forecast
}

func newWatch(age model.Millis) *watch {
	return &watch{History: NewHistory(poll), now: 1_700_000_000_000, age: age}
}

// run lets the lag change by a step at each poll.
func (w *watch) run(length, step model.Millis) {
	for range length / poll {
		w.age += step
		w.pair.Age = model.Known(w.age)
		w.record(true, verdict.Verdict{Group: "g", Topic: "t", To: 1})
	}
}

func (w *watch) record(reached bool, verdicts ...verdict.Verdict) {
	w.now = w.now.Add(poll)
	w.Record(&engine.Result{
		Snapshot: &model.Snapshot{Started: w.now, Reached: reached}, Verdicts: verdicts,
		Report: &predictor.Report{At: w.now, Pairs: []predictor.Forecast{w.pair}},
	})
}

func (w *watch) trend() Trend { return w.Of("g", "t").Trend(Of(&w.pair, verdict.ByEvidence), poll) }

func TestTrendFollowsTheLatestChange(t *testing.T) {
	w := newWatch(0)
	for _, step := range []struct {
		length, change model.Millis
		want           Trend
	}{
		{hour, 0, NoTrend}, {5 * hour, poll, Growing}, {2 * minute, -poll, Shrinking}, {20 * minute, 0, NoTrend},
		{15 * minute, poll / 10, Growing}, {15 * minute, -poll / 10, Shrinking},
	} {
		if w.run(step.length, step.change); w.trend() != step.want {
			t.Errorf("%+v: %q", step, w.trend())
		}
	}
}

func TestABetterEstimateIsNoTrend(t *testing.T) {
	w := newWatch(9 * hour)
	for _, margin := range []model.Millis{4 * hour, 10 * minute, 0} {
		w.age, w.pair.AgeMargin = 5*hour+margin, margin
		for range 6 {
			if w.run(poll, 0); w.trend() != NoTrend {
				t.Errorf("with a margin of %v: %q", margin.Duration(), w.trend())
			}
		}
	}
}

func TestATimeThatNoPollSawIsAGap(t *testing.T) {
	for name, miss := range map[string]func(*watch){
		"a failed poll":      func(w *watch) { w.record(false) },
		"a suspended host":   func(w *watch) { w.now = w.now.Add(hour) },
		"a missing group":    func(w *watch) { w.record(true) },
		"unreadable offsets": func(w *watch) { w.pair.PositionAt = model.Known(w.now); w.run(poll, 0) },
	} {
		w := newWatch(hour)
		w.run(hour, poll)
		miss(w)
		w.pair = predictor.Forecast{}
		w.run(hour, poll)
		if s := w.Of("g", "t"); len(s) != 4 || s[1].AfterGap || !s[2].AfterGap || s[3].AfterGap {
			t.Errorf("%s: %+v, want two lines", name, s)
		}
	}
}

func TestHistoryIsBounded(t *testing.T) {
	w, random := newWatch(hour), rand.New(rand.NewPCG(1, 1))
	for range 3000 {
		w.run(poll, model.Millis(random.Int64N(int64(poll))))
	}
	if s := w.Of("g", "t"); len(s) > maxPoints || w.now.Sub(s[0].At) != span {
		t.Errorf("%d points cover %v", len(s), w.now.Sub(s[0].At).Duration())
	}
	w.age = 0
	if w.run(span+minute, 0); len(w.series) > 0 {
		t.Errorf("six hours after the recovery: %v", w.series)
	}
	w.run(hour, poll)
	for range maxAbsence/poll + 2 {
		w.record(true)
	}
	if len(w.series) > 0 {
		t.Errorf("an hour after the group's deletion: %v", w.series)
	}
}

func TestAGroupThatCommitsRarelyIsCatchingUpBetweenItsCommits(t *testing.T) {
	w := newWatch(2 * hour)
	for i := range 100 {
		step := poll
		w.pair.PositionAt = model.Known(w.now.Add(poll))
		if i%10 == 0 {
			step, w.pair.ProgressAt = poll-10*minute, w.pair.PositionAt
		}
		if w.run(poll, step); i >= 10 && w.trend() != Shrinking {
			t.Fatalf("poll %d: %q", i, w.trend())
		}
	}
}

func TestAStoppedGroupThatResumesIsCatchingUp(t *testing.T) {
	w := newWatch(0)
	w.pair.Status = predictor.StatusStopped
	if w.run(hour, poll); w.trend() != Growing || len(w.Of("g", "t")) != 2 {
		t.Errorf("while stopped: %q in %+v", w.trend(), w.Of("g", "t"))
	}
	w.pair.Status = predictor.StatusActive
	if w.run(2*minute, -poll); w.trend() != Shrinking {
		t.Errorf("two minutes later: %q", w.trend())
	}
}

func TestAGroupIsFallingBehindBeforeItCountsAsStopped(t *testing.T) {
	w := newWatch(0)
	w.pair.ProgressAt = model.Known(w.now)
	for range 8 {
		w.pair.PositionAt = model.Known(w.now.Add(poll))
		w.run(poll, poll)
	}
	if w.trend() != Growing {
		t.Errorf("after four minutes without a commit: %q", w.trend())
	}
}
