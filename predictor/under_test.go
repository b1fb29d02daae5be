package predictor_test

import (
	"reflect"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// stoppedLog has a record a minute for two days, and a group that stopped after the first 1,000.
func stoppedLog(t *testing.T, age model.Millis, size model.Bytes) *fixture {
	t.Helper()
	s := newFixture(t, settings(age, size, hour))
	s.maxTimestamp = evenTimestamps(-2*day, minute)
	s.addGroup("stopped", 1000).state = "Empty"
	reader := s.addGroup("reading", 0)
	s.pollRange(0, hour, func(at model.Millis) {
		s.end = model.Offset((at + 2*day) / minute)
		reader.committed = s.end
	})
	return s
}

func TestReportUnderOtherLimitsAgreesWithATopicThatHasThem(t *testing.T) {
	for name, c := range map[string]struct {
		age  model.Millis
		size model.Bytes
	}{
		"by time": {2 * day, -1}, "past due": {day, -1}, "by size": {-1, 250 * kib}, "both": {2 * day, 200 * kib},
	} {
		t.Run(name, func(t *testing.T) {
			want := stoppedLog(t, c.age, c.size).forecast("stopped")
			raised := stoppedLog(t, max(-1, 4*c.age), max(-1, 4*c.size))
			pairs := raised.pred.ReportUnder(key.Topic, c.age, c.size, nil, raised.now).Pairs
			if len(pairs) != 2 || pairs[0].Key.Group != "reading" || pairs[1].Key.Group != "stopped" {
				t.Fatalf("the pairs are %+v", pairs)
			}
			got := pairs[1]
			if apart := got.AtItsRate.At.Or(0).Sub(want.AtItsRate.At.Or(model.Forever)); max(apart, -apart) > 10*minute {
				t.Errorf("the loss is at %v, want %v", got.AtItsRate.At, want.AtItsRate.At)
			}
			if apart := got.Backlog.Used.Or(0) - want.Backlog.Used.Or(9); max(apart, -apart) > 0.02 {
				t.Errorf("the used ratio is %v, want %v", got.Backlog.Used, want.Backlog.Used)
			}
			if got.IfStopped.Floor.Or(model.Forever) > want.AtItsRate.At.Or(0) {
				t.Errorf("the floor %v is after the loss at %v", got.IfStopped.Floor, want.AtItsRate.At)
			}
			if loss := pairs[0].AtItsRate.At; loss != model.Known(model.Forever) {
				t.Errorf("the reading group loses records at %v", loss)
			}
		})
	}
}

func TestReportUnderChangesNoForecast(t *testing.T) {
	asked, other := stoppedLog(t, 7*day, gib), stoppedLog(t, 7*day, gib)
	if same := asked.pred.ReportUnder(key.Topic, 7*day, gib, nil, asked.now); !reflect.DeepEqual(same.Pairs, reporttest.Pairs(asked.report)) {
		t.Errorf("under its own limits:\n got %+v\nwant %+v", same.Pairs, reporttest.Pairs(asked.report))
	}
	for at := hour + minute; at < 2*hour; at += minute {
		asked.pred.ReportUnder(key.Topic, minute, kib, nil, asked.now)
		if got, want := asked.pollAt(at), other.pollAt(at); !reflect.DeepEqual(got, want) {
			t.Fatalf("at %d ms:\n got %+v\nwant %+v", at, got, want)
		}
	}
}
