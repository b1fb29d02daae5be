package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

func TestLogsDescribeHowEachGroupProgresses(t *testing.T) {
	for _, retention := range []model.Millis{day, -1} {
		s := newFixture(t, settings(retention, -1, day))
		s.addGroup("stopped", 5).state = "Empty"
		slow, live := s.addGroup("slow", 0), s.addGroup("live", 0)
		s.pollRange(hour, 2*hour, func(now model.Millis) {
			s.end = model.Offset(now / second)
			slow.committed, live.committed = s.end/2, s.end-3
		})
		want := map[string]forecast.Progress{
			"stopped": {Status: forecast.StatusStopped, Rate: model.Known(0.0)},
			"slow":    {Rate: model.Known(0.5), FallsBehind: true},
			"live":    {KeepsUp: true},
		}
		l := s.pred.Logs("t", s.now)[0]
		if l.ActiveSince != model.Known(epoch) || len(l.Readers) != len(want) {
			t.Errorf("retention %d: %+v", retention, l)
		}
		for _, r := range l.Readers {
			if r.Progress != want[r.Group] {
				t.Errorf("retention %d, %s: %+v, want %+v", retention, r.Group, r.Progress, want[r.Group])
			}
		}
	}
}

func TestProgressFollowsTheSlowestOfAlternatingConsumers(t *testing.T) {
	s := newFixture(t, settings(day, -1, day))
	g := s.addGroup("g", 0)
	s.pollRange(hour, 2*hour, func(now model.Millis) {
		s.end = model.Offset(now / second)
		g.committed = s.end / model.Offset(1+now/pollInterval%2)
	})
	if got := s.pred.Logs("t", s.now)[0].Readers[0].Progress; got.KeepsUp || !got.FallsBehind {
		t.Errorf("progress is %+v, want a group that falls behind", got)
	}
}
