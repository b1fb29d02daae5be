package consumer

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestOneStallIsNoBatchSchedule(t *testing.T) {
	for _, c := range []struct {
		name   string
		starts []model.Millis // of runs, in hours
		batch  bool
	}{
		{"each night", []model.Millis{0, 24, 48}, true},
		{"one night skipped", []model.Millis{0, 24, 48, 96}, true},
		{"one night skipped, before the schedule is known", []model.Millis{0, 24, 72}, false},
		{"a short pause, then a stall of any length", []model.Millis{0, 2, 19}, false},
		{"short pauses, then a long stall", []model.Millis{0, 2, 4, 30}, true},
		{"two runs", []model.Millis{0, 24}, false},
	} {
		var r runs
		for _, hour := range c.starts {
			at := model.Instant(0).Add(hour * 3_600_000)
			r.begin(at, model.Maybe[model.Offset]{})
			r.advance(at)
			for i := range model.Millis(3) {
				r.advance(at.Add(i * 60_000))
			}
		}
		if _, batch := r.schedule(); batch != c.batch {
			t.Errorf("%s: batch is %v, want %v", c.name, batch, c.batch)
		}
	}
}

func TestTentativeScheduleFromTwoRuns(t *testing.T) {
	const hour, minute = model.Millis(3_600_000), int32(60_000)
	one := func(at model.Millis, length int32, advances int32) run {
		return run{start: model.Instant(0).Add(at), length: length, advances: advances}
	}
	for _, c := range []struct {
		name   string
		runs   runs
		period model.Millis // 0: none
	}{
		{"two nights", runs{one(0, 30*minute, 9), one(24*hour, 30*minute, 9)}, 24 * hour},
		{"an unobserved run and two nights", runs{one(-20*hour, unobserved, 2), one(0, 30*minute, 9), one(23*hour, 30*minute, 9)}, 23 * hour},
		{"an unobserved run and one night", runs{one(-23*hour, unobserved, 2), one(0, 60*minute, 9)}, 24 * hour},
		{"one", runs{one(0, 30*minute, 9)}, 0},
		{"a long one, and a stall", runs{one(0, 4*60*minute, 90), one(24*hour, 30*minute, 9)}, 0},
		{"a stall, and a long run", runs{one(0, 30*minute, 9), one(24*hour, 4*60*minute, 90)}, 0},
		{"a single commit", runs{one(0, 0, 1), one(24*hour, 30*minute, 9)}, 0},
		{"three irregular runs", runs{one(0, 30*minute, 9), one(2*hour, 15*minute, 9), one(24*hour, 30*minute, 9)}, 0},
	} {
		got, ok := c.runs.tentativeSchedule()
		if ok != (c.period > 0) || got.period != c.period || got.longest != c.period {
			t.Errorf("%s: %v, %v, want a period of %v", c.name, got, ok, c.period)
		}
	}
}

// Only the end of a run before the first poll is known. Taking it for the start would make a long
// job overdue too early.
func TestScheduleWithUnobservedRun(t *testing.T) {
	const hour = model.Millis(3_600_000)
	var r runs
	r.addUnobserved(model.Instant(0).Add(-18 * hour))
	for _, start := range []model.Millis{0, 24 * hour} {
		r.begin(model.Instant(0).Add(start), model.Maybe[model.Offset]{})
		r.advance(model.Instant(0).Add(start))
		r.advance(model.Instant(0).Add(start + 6*hour))
	}
	if got, ok := r.schedule(); !ok || got.period != 24*hour || got.longest != 24*hour {
		t.Errorf("schedule %+v (known %v), want one of 24 h", got, ok)
	}
}

// If runs last a poll or two, half of all commit intervals are the pauses between them.
func TestShortRunsAreSeparated(t *testing.T) {
	const poll, period = model.Millis(300_000), model.Millis(8 * 3_600_000)
	var p Tracker
	offset := model.Offset(0)
	for at := model.Millis(0); at < 5*period; at += poll {
		if into := (at + period/2) % period; into < 2*poll {
			offset += 100
		}
		p.observeOffset(Reading{At: model.Instant(0).Add(at), Offset: offset}, poll, poll, 4*poll)
	}
	if r, ok := p.runs.schedule(); !ok || r.period != period || len(p.runs) != 5 {
		t.Errorf("%d runs, schedule %v (known %v)", len(p.runs), r, ok)
	}
}
