package pairstate

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestEachDeletedOffsetCountsAsLostOnce(t *testing.T) {
	type poll struct{ committed, logStart, wantLost model.Offset }
	var unknown model.Maybe[bool]
	for name, test := range map[string]struct {
		isMarker  model.Maybe[bool]
		polls     []poll
		wantBelow bool
	}{
		"a deletion behind the group":            {unknown, []poll{{10, 0, 0}, {10, 10, 0}}, false},
		"a deletion ahead of it":                 {unknown, []poll{{10, 0, 0}, {10, 30, 20}, {10, 30, 0}}, true},
		"a second deletion":                      {unknown, []poll{{10, 0, 0}, {10, 30, 20}, {10, 35, 5}}, true},
		"a deletion before the first poll":       {unknown, []poll{{10, 30, 0}, {10, 35, 5}}, true},
		"the group resumes":                      {unknown, []poll{{10, 0, 0}, {10, 30, 20}, {30, 30, 0}}, false},
		"it moves back to offsets that are gone": {unknown, []poll{{10, 0, 0}, {10, 30, 20}, {30, 30, 0}, {5, 30, 0}}, true},
		"one offset may be a marker":             {unknown, []poll{{10, 0, 0}, {10, 11, 0}}, false},
		"it counts once more are deleted":        {unknown, []poll{{10, 0, 0}, {10, 11, 0}, {10, 15, 5}}, true},
		"one offset is a record":                 {model.Known(false), []poll{{10, 0, 0}, {10, 11, 1}}, true},
		"a marker never counts":                  {model.Known(true), []poll{{10, 0, 0}, {10, 11, 0}, {10, 15, 4}}, true},
	} {
		var counter lossCounter
		for i, p := range test.polls {
			if lost := max(0, counter.observe(p.committed, p.logStart, test.isMarker, 1)); lost != p.wantLost {
				t.Errorf("%s, poll %d: %d offsets are lost, want %d", name, i+1, lost, p.wantLost)
			}
		}
		if counter.BelowLogStart() != test.wantBelow {
			t.Errorf("%s: below the log start is %t", name, counter.BelowLogStart())
		}
	}
}
