package score_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/track"
)

func TestFloor(t *testing.T) {
	// The committed offset is deleted after ten hours.
	floorAt := func(at model.Millis) track.Poll {
		return with(poll(0), func(p *track.Poll) { p.Gone, p.Said.IfStopped.Floor = in(10*hour), in(at) })
	}
	event := func(cause track.Cause, at model.Millis) func(*track.Track) {
		return func(t *track.Track) { t.Events = []track.Event{{At: begin.Add(at), Cause: cause}} }
	}
	nothing, bySize := func(*track.Track) {}, func(t *track.Track) { t.Rule = track.BySize }
	for _, c := range []struct {
		what     string
		poll     track.Poll
		change   func(*track.Track)
		labelled int64
		late     int64
		excused  track.Cause // 0: none
		worst    float64
		tight    float64 // negative if unknown
	}{
		{"early", floorAt(9 * hour), nothing, 1, 0, 0, 0, 0.9},
		{"to the instant", floorAt(10 * hour), nothing, 1, 0, 0, 0, 1},
		{"a millisecond late", floorAt(10*hour + 1), nothing, 1, 1, 0, 1 / 86_400_000.0, -1},
		{"late", floorAt(16 * hour), nothing, 1, 1, 0, 0.25, -1},
		{"an infinite floor", with(floorAt(0), func(p *track.Poll) { p.Said.IfStopped.Floor = never }), nothing, 1, 1, 0, math.Inf(1), -1},
		{"in the past", floorAt(-hour), nothing, 1, 0, 0, 0, 0},
		{"truth unknown", with(floorAt(9*hour), func(p *track.Poll) { p.Gone = maybe{} }), nothing, 0, 0, 0, 0, -1},
		{"lost", with(floorAt(9*hour), func(p *track.Poll) { p.States = []forecast.State{forecast.Lost} }), nothing, 0, 0, 0, 0, -1},

		{"late by a change of settings", floorAt(16 * hour), event(track.ConfigChanged, hour), 1, 0, track.ConfigChanged, 0, -1},
		{"late by DeleteRecords", floorAt(16 * hour), event(track.RecordsDeleted, hour), 1, 0, track.RecordsDeleted, 0, -1},
		{"late by a re-creation", floorAt(16 * hour), event(track.Recreated, hour), 1, 0, track.Recreated, 0, -1},
		{"late by a failover", floorAt(16 * hour), event(track.Failover, hour), 1, 0, track.Failover, 0, -1},
		{"an earlier change, already read", floorAt(16 * hour), event(track.ConfigChanged, -minute), 1, 1, 0, 0.25, -1},
		{"an earlier change, not yet read", floorAt(16 * hour), event(track.ConfigChanged, 1-minute), 1, 0, track.ConfigChanged, 0, -1},
		{"an earlier re-creation, not yet read", floorAt(16 * hour), event(track.Recreated, 1-minute), 1, 0, track.Recreated, 0, -1},
		{"a failover before", floorAt(16 * hour), event(track.Failover, 0), 1, 1, 0, 0.25, -1},
		{"a change after", floorAt(16 * hour), event(track.ConfigChanged, 10*hour+1), 1, 1, 0, 0.25, -1},
		{"a failover after the inputs were read", with(floorAt(16*hour), func(p *track.Poll) { p.Said.Quality.InputsAt = in(-minute) }), event(track.Failover, 0), 1, 0, track.Failover, 0, -1},
		{"a producer that stops is no excuse", floorAt(16 * hour), event(track.ProducerStopped, hour), 1, 1, 0, 0.25, -1},
		{"a future timestamp is no excuse", floorAt(16 * hour), event(track.FutureTimestamp, hour), 1, 1, 0, 0.25, -1},
		{"a reset is no excuse", floorAt(16 * hour), event(track.Reset, hour), 1, 1, 0, 0.25, -1},
		{"a backfill is no excuse by time", floorAt(16 * hour), event(track.Backfill, hour), 1, 1, 0, 0.25, -1},
		{"a backfill is an excuse by size", floorAt(16 * hour), func(t *track.Track) { event(track.Backfill, hour)(t); t.Rule = track.BySize }, 1, 0, track.Backfill, 0, -1},
		{"tightness not across events", floorAt(9 * hour), event(track.Backfill, hour), 1, 0, 0, 0, -1},
		{"a surge is no excuse by time", with(floorAt(16*hour), func(p *track.Poll) { p.Surge = model.Known(1.6) }), nothing, 1, 1, 0, 0.25, -1},
		{"a small surge is no excuse by size", with(floorAt(16*hour), func(p *track.Poll) { p.Surge = model.Known(1.5) }), bySize, 1, 1, 0, 0.25, -1},
		{"a large surge is an excuse by size", with(floorAt(16*hour), func(p *track.Poll) { p.Surge = model.Known(1.6) }), bySize, 1, 0, 0, 0, -1},
		{"compacted too", floorAt(16 * hour), func(t *track.Track) { t.Compacts = true }, 1, 1, 0, 0.25, -1},
	} {
		t.Run(c.what, func(t *testing.T) {
			one := newTrack(c.poll)
			c.change(one)
			f := sheetOf(one).Floors[ours]
			if f.Labelled != c.labelled || f.Late != c.late || f.Broken != int(c.late) {
				t.Errorf("labelled %d, late %d, broken %d", f.Labelled, f.Late, f.Broken)
			}
			if want := c.what == "a large surge is an excuse by size"; (f.Surged == 1) != want {
				t.Errorf("%d surges", f.Surged)
			}
			for cause, n := range f.Excused {
				if (n == 1) != (c.excused != 0 && int(c.excused) == cause) {
					t.Errorf("cause %d excused %d", cause, n)
				}
			}
			if math.Abs(f.Worst-c.worst) > 1e-9 && f.Worst < 1e6 {
				t.Errorf("worst %v", f.Worst)
			}
			if c.tight < 0 {
				isUnknown(t, "tight", f.Tight)
			} else {
				is(t, "tight", f.Tight, c.tight)
			}
		})
	}
}

// Warm starts when a record written after the first poll is deleted, Begun at the second log start
// advance.
func TestFloorOnceWarm(t *testing.T) {
	f := sheetOf(newTrack(every(8, func(i int, p *track.Poll) {
		p.Seen.Start = []model.Offset{0, 0, 10, 10, 20, 20, 1000, 1001}[i]
		p.Seen.Committed = 5000
		share := model.Millis(i / 7) // 0 before the eighth poll, 1 at it
		p.Gone, p.Said.IfStopped.Floor = model.Known(p.At.Add(10*hour)), model.Known(p.At.Add(share*10*hour))
	})...)).Floors[ours]
	is(t, "tight", f.Tight, 0)
	is(t, "tight once warm", f.Warm, 1)
	is(t, "tight after two advances", f.Begun, 0)
}

func TestFloorPresence(t *testing.T) {
	// The first poll, one without a commit and one after a loss need no floor. One of the other two
	// has one.
	s := sheetOf(newTrack(every(5, func(i int, p *track.Poll) {
		switch i {
		case 1:
			p.Seen.Committed = -1
		case 2:
			p.States = []forecast.State{forecast.Lost}
		case 3:
			p.Said.IfStopped.Floor = in(hour)
		}
	})...))
	is(t, "present", s.Floors[ours].Present, 0.5)

	tiered := newTrack(poll(0), poll(hour))
	tiered.Settings.Tiered, tiered.Rule = true, track.BySize
	isUnknown(t, "present where bytes are in remote storage", sheetOf(tiered).Floors[ours].Present)
}

func TestBaselineAsFloor(t *testing.T) {
	late := with(poll(0), func(p *track.Poll) { p.Gone = in(5 * hour) })
	f := sheetOf(newTrack(late)).Floors[rule("R - age")]
	if f.Late != 1 || math.Abs(f.Worst-1.0/24) > 1e-9 {
		t.Errorf("late %d, worst %v", f.Late, f.Worst)
	}
	if f := sheetOf(newTrack(late)).Floors[rule("two-anchor line")]; f.Labelled != 0 {
		t.Error("floors were scored for a rule without floors")
	}
}

func TestBreaksAndLimit(t *testing.T) {
	var tracks []*track.Track
	for i := range 300 {
		one := newTrack(poll(0), with(poll(6*hour), func(p *track.Poll) { p.Gone, p.Said.IfStopped.Floor = in(10*hour), in(9*hour) }))
		one.Episode, one.Seed = i, 7
		tracks = append(tracks, one)
	}
	if f := sheetOf(tracks...).Floors[ours]; f.Limit != 0.01 || len(f.Breaks) != 0 {
		t.Errorf("limit %v, breaks %v", f.Limit, f.Breaks)
	}
	tracks[42].Polls[1].Said.IfStopped.Floor = in(16 * hour)
	f := sheetOf(tracks...).Floors[ours]
	if len(f.Breaks) != 1 {
		t.Fatalf("breaks %v", f.Breaks)
	}
	if b := f.Breaks[0]; b.Family != "made" || b.Episode != 42 || b.Seed != 7 || b.By != 0.25 || b.After != 0.25 || b.Rule != track.ByTime {
		t.Errorf("got %+v", b)
	}
	// Wilson's one-sided limit of 1 in 300.
	if math.Abs(f.Limit-0.0148) > 0.0001 {
		t.Errorf("limit %v", f.Limit)
	}
}
