package score_test

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

// Tracks here have a retention of one day, checks every 300 s and polls every 300 s.
const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour

	begin = model.Instant(1_000_000_000_000)

	ours, oracle = 0, 1
)

type maybe = model.Maybe[model.Instant]

// in returns the time d after the start of a track.
func in(d model.Millis) maybe { return model.Known(begin.Add(d)) }

var never = model.Known(model.Forever)

// rule returns the player index of a baseline.
func rule(name string) int {
	for i, p := range score.Players() {
		if p.Name == name {
			return i
		}
	}
	panic("no player " + name)
}

func newTrack(polls ...track.Poll) *track.Track {
	return &track.Track{
		Family: "made", Axis: track.GroupAxis, Rule: track.ByTime, Retention: day, Check: 300 * second, Poll: 300 * second,
		Settings: model.Settings{Policy: model.PolicyDelete, RetentionMs: day, RetentionBytes: -1},
		Polls:    polls,
	}
}

// poll returns a poll of a group at offset 500 of a log from 0 to 1000. Its next record is 18 hours
// old.
func poll(at model.Millis) track.Poll {
	return track.Poll{At: begin.Add(at), Seen: track.Seen{
		At: begin.Add(at), Start: 0, End: 1000, Committed: 500,
		Next: in(at - 18*hour), Oldest: in(at - 20*hour),
	}}
}

func with(p track.Poll, change func(*track.Poll)) track.Poll {
	change(&p)
	return p
}

// every returns n polls 300 s apart, each passed to change.
func every(n int, change func(i int, p *track.Poll)) []track.Poll {
	polls := make([]track.Poll, n)
	for i := range polls {
		polls[i] = poll(model.Millis(i) * 300 * second)
		change(i, &polls[i])
	}
	return polls
}

// sheetOf returns the pooled scores of held-out tracks.
func sheetOf(tracks ...*track.Track) score.Sheet {
	return result(tracks...).Held.All
}

func result(tracks ...*track.Track) score.Result {
	s := score.New(1)
	for _, t := range tracks {
		s.Add(t)
	}
	return s.Result()
}

func state(s forecast.State) model.Maybe[forecast.State] { return model.Known(s) }
