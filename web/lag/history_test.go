package lag

import (
	"math/rand/v2"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict"
)

const poll, minute, hour model.Millis = 30_000, 60_000, 3_600_000

// watch records the polls of one pair.
type watch struct {
	*History
	now  model.Instant
	age  model.Millis
	pair forecast.Pair
}

func newWatch(age model.Millis) *watch {
	return &watch{History: NewHistory(poll), now: 1_700_000_000_000, age: age}
}

// run lets the lag change by a step at each poll.
func (w *watch) run(length, step model.Millis) {
	for range length / poll {
		w.age += step
		w.pair.Backlog.Age = model.Known(w.age)
		w.pair.Key.Group, w.pair.Key.Topic = "g", "t"
		w.record(true, w.pair)
	}
}

func (w *watch) record(reached bool, pairs ...forecast.Pair) {
	w.now = w.now.Add(poll)
	snapshot, report := &model.Snapshot{Started: w.now, Reached: reached}, reporttest.Draft{At: w.now, Pairs: pairs}.Pack()
	verdicts := new(verdict.Judge).Evaluate(verdict.Input{Snapshot: snapshot, Report: report, Poll: poll})
	w.Record(&engine.Result{Snapshot: snapshot, Report: report, Verdicts: verdicts})
}

func TestATimeThatNoPollSawIsAGap(t *testing.T) {
	for name, miss := range map[string]func(*watch){
		"a failed poll":      func(w *watch) { w.record(false) },
		"a suspended host":   func(w *watch) { w.now = w.now.Add(hour) },
		"a missing group":    func(w *watch) { w.record(true) },
		"unreadable offsets": func(w *watch) { w.pair.Position.ReadAt = model.Known(w.now); w.run(poll, 0) },
	} {
		w := newWatch(hour)
		w.run(hour, poll)
		miss(w)
		w.pair = forecast.Pair{}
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
