package score_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

func TestStates(t *testing.T) {
	s := sheetOf(newTrack(every(4, func(i int, p *track.Poll) {
		switch i {
		case 0:
			p.States, p.Said.State = []forecast.State{forecast.Stalled, forecast.CaughtUp}, state(forecast.CaughtUp)
		case 1:
			p.States, p.Said.State = []forecast.State{forecast.Stalled}, state(forecast.CaughtUp)
		case 2:
			p.States = []forecast.State{forecast.Stalled}
		case 3:
			p.Said.State = state(forecast.CaughtUp) // no correct state is listed, so it is not scored
		}
	})...))
	is(t, "states", s.States, 1.0/3)
}

func TestLostCountAndCost(t *testing.T) {
	var tracks []*track.Track
	for _, c := range []struct{ truth, said int64 }{{100, 90}, {0, 0}, {100, 130}, {0, 0}} {
		one := newTrack(poll(0), poll(hour))
		one.LostTrue, one.LostSaid, one.Spent = c.truth, c.said, 5
		tracks = append(tracks, one)
	}
	s := sheetOf(tracks...)
	is(t, "off", s.Lost.Off, 0.2)
	is(t, "exact", s.Lost.Exact, 0.5)
	is(t, "cost", s.Cost, 2.5)
}

func TestColdStart(t *testing.T) {
	// Five hours are left at every poll. The warm error, from the third poll on, is 12 checks, so the
	// threshold is 24.
	begins := func(offChecks ...float64) *track.Track {
		return newTrack(every(len(offChecks), func(i int, p *track.Poll) {
			p.Gone = model.Known(p.At.Add(5 * hour))
			p.Seen.Start, p.Seen.Committed = []model.Offset{0, 10, 1020, 1020, 1020}[i], 1500
			if offChecks[i] >= 0 {
				p.Said.IfStopped.At = model.Known(p.At.Add(5*hour + model.Millis(offChecks[i]*300_000)))
			}
			if i >= 1 {
				p.Said.IfStopped.Floor = model.Known(p.At.Add(hour))
			}
		})...)
	}
	s := sheetOf(begins(-1, 30, 12, 12, 12))
	is(t, "sound", s.Cold.Sound, 2)
	is(t, "estimate", s.Cold.Estimate, 3)
	is(t, "failed", s.Cold.Failed, 0)
	is(t, "within half a check", sheetOf(begins(-1, 30, 12, 0.5, 0.6)).Cold.WithoutTiming, 4)
	is(t, "estimate within twice", sheetOf(begins(-1, 24, 12, 12, 12)).Cold.Estimate, 2)
	is(t, "neither", sheetOf(begins(-1, 30, 0, 0, 30), begins(-1, -1, -1, -1, -1)).Cold.Failed, 0.5)

	// The threshold comes from the warm error of all families.
	exact, other := begins(-1, 6, 1, 1, 1), begins(-1, 30, 12, 12, 12)
	other.Family = "other"
	is(t, "alone", sheetOf(exact).Cold.Estimate, 3)
	for _, f := range result(exact, other).Held.Families {
		if f.Name == exact.Family {
			is(t, "beside another", f.All.Cold.Estimate, 2)
		}
	}

	unsound := begins(12, 12, 12, 12, 12)
	unsound.Polls[1].Said.IfStopped.Floor = model.Known(unsound.Polls[1].At.Add(6 * hour))
	is(t, "a late floor does not count", sheetOf(unsound).Cold.Sound, 3)
}

func TestEvents(t *testing.T) {
	// The event precedes the third poll. The deletion time is then wrong, right, wrong, and right
	// from the sixth poll on, 16 minutes after the event.
	one := newTrack(every(9, func(i int, p *track.Poll) {
		p.Gone = in(10 * hour)
		p.Said.IfStopped.At = in(10 * hour)
		if i == 2 || i == 4 {
			p.Said.IfStopped.At = in(13 * hour)
		}
		p.Said.IfStopped.Floor = in(9 * hour)
		if i <= 1 || i == 3 {
			p.Said.IfStopped.Floor = in(11 * hour)
		}
		p.States, p.Said.State = []forecast.State{forecast.Stalled}, state(forecast.Stalled)
		if i == 2 {
			p.Said.State = state(forecast.CaughtUp)
		}
	})...)
	one.Events = []track.Event{{At: begin.Add(9 * minute), Cause: track.ConfigChanged}}
	r := result(one)
	if len(r.Events) != 1 {
		t.Fatalf("got %+v", r.Events)
	}
	e := r.Events[0]
	if e.Cause != track.ConfigChanged || e.Episodes != 1 || e.Excused != 2 || e.Late != 1 || e.Labelled != 7 {
		t.Errorf("got %+v", e)
	}
	is(t, "states", e.States, 6.0/7)
	is(t, "recovered", e.Recovered, 1)
	is(t, "after", e.After50, 16/1440.0)

	// A second event leaves no forecast that depends on the first alone.
	one.Events = append(one.Events, track.Event{At: begin.Add(21 * minute), Cause: track.Reset})
	r = result(one)
	if len(r.Events) != 2 || r.Events[1].Cause != track.Reset {
		t.Fatalf("got %+v", r.Events)
	}
	isUnknown(t, "recovered from the first", r.Events[0].Recovered)
	is(t, "recovered from the second", r.Events[1].Recovered, 1)
	is(t, "after the second", r.Events[1].After50, 4/1440.0)
}

// A family keeps a bounded number of episodes, and counts all.
func TestMemoryIsBounded(t *testing.T) {
	s := score.New(1)
	for range 1000 {
		s.Add(newTrack(poll(0), with(poll(hour), func(p *track.Poll) { p.Gone, p.Said.IfStopped.Floor = in(5*hour), in(6*hour) })))
	}
	sheet := s.Result().Held.All
	if sheet.Episodes != 1000 || sheet.Floors[ours].Late != 1000 || sheet.Floors[ours].Broken != 1000 || len(sheet.Floors[ours].Breaks) != 5 {
		t.Errorf("%d episodes, %d late, %d broken, %d listed", sheet.Episodes, sheet.Floors[ours].Late, sheet.Floors[ours].Broken, len(sheet.Floors[ours].Breaks))
	}
	if n := sheet.Deadline[score.Mid][ours].Present.N; n != 400 {
		t.Errorf("%d episodes kept", n)
	}
}

func TestResultIsDeterministic(t *testing.T) {
	tracks := func() []*track.Track {
		var all []*track.Track
		for i := range 700 {
			all = append(all, newTrack(with(poll(0), func(p *track.Poll) {
				p.Gone, p.Said.IfStopped.At = in(6*hour), in(6*hour+model.Millis(i)*second)
			})))
		}
		return all
	}
	a, b := sheetOf(tracks()...), sheetOf(tracks()...)
	if x, y := a.Deadline[score.Mid][ours].Median, b.Deadline[score.Mid][ours].Median; x != y {
		t.Errorf("got %+v, then %+v", x, y)
	}
}
