package predictor_test

import (
	"reflect"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

func TestUnsetConfigUsesDefaults(t *testing.T) {
	forecast := func(cfg predictor.Config) predictor.Forecast {
		s := newScene(t, settings(7*day, 10*mib, 7*day))
		s.pred = predictor.New(cfg)
		g := s.reads("g", 0)
		s.during(hour, hour+10*minute, func(at model.Millis) {
			s.end = model.Offset(at / second)
			g.position = s.end / 2
		})
		return s.of("g").Forecast
	}
	want := forecast(predictor.Config{Poll: 30 * second})
	for _, cfg := range []predictor.Config{{}, {Poll: -second, ClockTolerance: -hour}} {
		if got := forecast(cfg); !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: forecast %+v, want %+v", cfg, got, want)
		}
	}
}
