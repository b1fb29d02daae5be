package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// sharePoll is the input and the expected result of one poll of a share group.
type sharePoll struct {
	shareStart, unfinished model.Offset // unfinished is -1 if the broker does not report it
	start, end             model.Offset
	state                  forecast.State // 0: any but lost
	lost                   int64
}

// pollShare runs the poll with the given index and returns the forecast.
func (s *fixture) pollShare(r *fakeGroup, poll int, l sharePoll) checkedForecast {
	r.committed, s.start, s.end = l.shareStart, l.start, l.end
	r.unfinished = model.Maybe[model.Offset]{}
	if l.unfinished >= 0 {
		r.unfinished = model.Known(l.unfinished)
	}
	s.pollAt(pollInterval * model.Millis(poll))
	return s.forecast("g")
}

func shareFixture(t *testing.T) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(day, -1, hour))
	r := &fakeGroup{state: "Stable", proto: "share", kind: model.KindShare}
	s.groups["g"] = r
	return s, r
}

// A share start offset below the log start is a loss only if more records are unfinished than the
// log holds.
func TestShareGroupLossCount(t *testing.T) {
	for name, polls := range map[string][]sharePoll{
		"as on a broker": {
			{0, 95, 0, 100, 0, 0}, {5, 94, 0, 100, 0, 0},
			{5, 94, 20, 100, forecast.Lost, 15}, // 14 to 15
			{10, 80, 20, 100, 0, 15}, {20, 80, 20, 100, 0, 15},
			{20, 80, 60, 100, forecast.Lost, 55},
			{20, 80, 60, 120, forecast.Lost, 55}, // new records add no loss
		},
		"everything read, start offset stays 0": {
			{0, 0, 0, 100, forecast.CaughtUp, 0}, {0, 0, 50, 100, forecast.CaughtUp, 0}, {0, 0, 100, 100, forecast.CaughtUp, 0},
		},
		"everything read, then it stops": {
			{0, 0, 0, 100, forecast.CaughtUp, 0}, {0, 0, 0, 100, forecast.CaughtUp, 0},
			{0, 50, 50, 150, 0, 0},
			{0, 50, 120, 150, forecast.Lost, 20},
		},
		"deleted records may have been read": {{0, 50, 0, 100, 0, 0}, {0, 50, 40, 100, 0, 0}, {0, 50, 70, 100, forecast.Lost, 50}},
		"one offset":                         {{50, 50, 50, 100, 0, 0}, {50, 50, 51, 100, 0, 0}, {50, 50, 60, 100, forecast.Lost, 10}},
		"first seen with a loss":             {{0, 90, 50, 100, forecast.Lost, 0}, {0, 90, 60, 100, forecast.Lost, 10}},
		"resumes at the log start":           {{0, 100, 0, 100, 0, 0}, {0, 100, 50, 100, forecast.Lost, 50}, {50, 50, 50, 100, 0, 50}},
		"offset reset by an operator":        {{0, 0, 0, 100, forecast.CaughtUp, 0}, {50, 50, 0, 100, 0, 0}, {50, 50, 80, 100, forecast.Lost, 30}},
		"rewound by an operator":             {{0, 0, 0, 100, forecast.CaughtUp, 0}, {80, 20, 0, 100, 0, 0}, {10, 90, 0, 100, 0, 0}, {10, 90, 30, 100, forecast.Lost, 20}},
	} {
		t.Run(name, func(t *testing.T) {
			s, r := shareFixture(t)
			for i, l := range polls {
				f := s.pollShare(r, i, l)
				state, known := f.State.Get()
				if l.state != 0 && state != l.state || l.state == 0 && known && state == forecast.Lost {
					t.Errorf("poll %d: state %v (known %t), want %v", i, state, known, l.state)
				}
				if f.Losses.Lost != l.lost {
					t.Errorf("poll %d: %d lost, want %d", i, f.Losses.Lost, l.lost)
				}
				if at, ok := f.Position.Committed().Get(); !ok || at != l.shareStart {
					t.Errorf("poll %d: committed offset %d, want %d", i, at, l.shareStart)
				}
			}
		})
	}
}

// Kafka 4.1 does not report the number of unfinished records.
func TestShareGroupBelowTheLogStartIsUnknownWithoutLag(t *testing.T) {
	s, r := shareFixture(t)
	if f := s.pollShare(r, 0, sharePoll{shareStart: 40, unfinished: -1, end: 100}); !f.IfStopped.Floor.IsKnown() {
		t.Error("no floor for a start that is in the log")
	}
	f := s.pollShare(r, 1, sharePoll{shareStart: 40, unfinished: -1, start: 60, end: 100})
	f.wantUnknown(forecast.UnsupportedGroup)
	if f.Losses.Lost != 0 || f.State == model.Known(forecast.Lost) {
		t.Errorf("%d lost, state %v; want no loss", f.Losses.Lost, f.State)
	}
	if f = s.pollShare(r, 2, sharePoll{shareStart: 70, unfinished: -1, start: 60, end: 100}); !f.IfStopped.Floor.IsKnown() {
		t.Error("no floor after the start offset passed the log start")
	}
}

// A share group can have state for a partition before it has a start offset.
func TestShareGroupWithoutAStartHasNoCommit(t *testing.T) {
	s, r := shareFixture(t)
	r.noCommit, s.end = true, 10
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Assigned = model.PartitionSet{key.Topic: {key.Partition}}
		snap.Groups["g"] = g
	}
	s.pollAt(0)
	s.forecast("g").wantUnknown(forecast.NoCommit)
	r.noCommit, r.unfinished = false, model.Known(model.Offset(5))
	s.pollAt(pollInterval)
	r.noCommit = true
	s.pollAt(2 * pollInterval)
	s.forecast("g").wantUnknown(forecast.NoCommit)
}

// Only the unfinished records of the old topic are lost.
func TestShareGroupOnARecreatedTopic(t *testing.T) {
	s, r := shareFixture(t)
	s.pollShare(r, 0, sharePoll{shareStart: 0, unfinished: 30, end: 100})
	s.id = model.TopicID{2}
	f := s.pollShare(r, 1, sharePoll{shareStart: 0, unfinished: 10, end: 10})
	if f.Losses.Lost != 30 || !f.IfStopped.Floor.IsKnown() {
		t.Errorf("%d lost, floor known %t", f.Losses.Lost, f.IfStopped.Floor.IsKnown())
	}
}

// The finished offset and the loss counter are restored.
func TestShareGroupSurvivesARestart(t *testing.T) {
	s, r := shareFixture(t)
	for i := range 2 {
		s.pollShare(r, i, sharePoll{shareStart: 0, unfinished: 0, end: 100})
	}
	s.restart()
	f := s.pollShare(r, 2, sharePoll{shareStart: 0, unfinished: 50, start: 120, end: 150})
	if state, _ := f.State.Get(); state != forecast.Lost || f.Losses.Lost != 20 {
		t.Errorf("state %v, %d lost", state, f.Losses.Lost)
	}
	s.restart()
	if f = s.pollShare(r, 3, sharePoll{shareStart: 0, unfinished: 50, start: 125, end: 150}); f.Losses.Lost != 25 {
		t.Errorf("%d lost, want 25", f.Losses.Lost)
	}
}
