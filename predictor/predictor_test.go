package predictor_test

import (
	"reflect"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
)

func TestUnsetConfigUsesDefaults(t *testing.T) {
	forecast := func(cfg predictor.Config) forecast.Pair {
		s := newFixture(t, settings(7*day, 10*mib, 7*day))
		s.pred = predictor.New(cfg)
		g := s.addGroup("g", 0)
		s.pollRange(hour, hour+10*minute, func(at model.Millis) {
			s.end = model.Offset(at / second)
			g.committed = s.end / 2
		})
		return s.forecast("g").Pair
	}
	want := forecast(predictor.Config{Poll: 30 * second})
	for _, cfg := range []predictor.Config{{}, {Poll: -second, ClockTolerance: -hour}} {
		if got := forecast(cfg); !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: forecast %+v, want %+v", cfg, got, want)
		}
	}
}

// The exporter's clock is a day ahead for four polls. No loss is counted, and the forecasts soon
// recover.
func TestClockThatJumps(t *testing.T) {
	s := newFixture(t, settings(hour, -1, 10*minute))
	g := s.addGroup("g", 0)
	const ahead = day
	at := func(elapsed, shown model.Millis) {
		s.end = model.Offset(elapsed / second)
		g.committed = model.Offset(elapsed / second / 2)
		s.pollAt(shown)
	}
	elapsed := model.Millis(0)
	for ; elapsed < 20*minute; elapsed += pollInterval {
		at(elapsed, elapsed)
	}
	before, _ := s.forecast("g").AtItsRate.At.Get()
	for range 4 {
		at(elapsed, elapsed+ahead)
		elapsed += pollInterval
		if f := s.forecast("g"); f.Losses.Lost != 0 {
			t.Fatalf("%d offsets counted as lost after a clock jump", f.Losses.Lost)
		}
	}
	for range 10 {
		at(elapsed, elapsed)
		elapsed += pollInterval
	}
	f := s.forecast("g")
	f.wantNotLost()
	f.wantState(forecast.Progressing)
	after, ok := f.AtItsRate.At.Get()
	if off := after.Sub(before); !ok || max(off, -off) > 10*minute {
		t.Errorf("the loss was expected at %v, and is now at %v (%v)", before, after, ok)
	}
	if rate, ok := f.Log.ProduceRate.Get(); !ok || rate < 0.9 || rate > 1.1 {
		t.Errorf("produce rate is %v/s (known %v), want 1", rate, ok)
	}
}
