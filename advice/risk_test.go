package advice_test

import (
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
)

const (
	hour = model.Millis(3_600_000)
	day  = 24 * hour
	noon = model.Instant(1_700_000_000_000)
)

func TestRisks(t *testing.T) {
	pair := func(name string, f forecast.Pair) forecast.Pair {
		f.Key.Group = name
		return f
	}
	known := func(d model.Millis) model.Maybe[model.Instant] { return model.Known(noon.Add(d)) }
	report := reporttest.Draft{At: noon, Pairs: []forecast.Pair{
		pair("later", forecast.Pair{AtItsRate: forecast.Loss{At: known(20 * hour)}, IfStopped: logs.Deletion{At: known(hour)}}),
		pair("lost", forecast.Pair{AtItsRate: forecast.Loss{At: known(-hour)}, State: model.Known(forecast.Lost)}),
		pair("never", forecast.Pair{AtItsRate: forecast.Loss{At: model.Known(model.Forever)}, IfStopped: logs.Deletion{At: known(hour)}}),
		pair("far", forecast.Pair{AtItsRate: forecast.Loss{At: known(30 * hour)}}),
		pair("stopped", forecast.Pair{
			IfStopped: logs.Deletion{At: known(2 * hour)}, Quality: forecast.Quality{Reason: model.Known(forecast.NotEnoughHistory)},
		}),
		pair("stopped far", forecast.Pair{
			IfStopped: logs.Deletion{At: known(48 * hour)}, Quality: forecast.Quality{Reason: model.Known(forecast.NotEnoughHistory)},
		}),
		pair("unknown", forecast.Pair{Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)}}),
	}}.Pack()
	var got []string
	for _, f := range report.All() {
		switch r, atRisk, unknown := advice.RiskOf(*f, noon, day); {
		case atRisk:
			got = append(got, fmt.Sprintf("%s: in %v, lost %t, paced %t", r.Key.Group, r.Deadline.Sub(noon).Duration(), r.Lost, r.RateKnown))
		case unknown:
			got = append(got, r.Key.Group+": unknown")
		}
	}
	want := []string{
		"later: in 20h0m0s, lost false, paced true", "lost: in -1h0m0s, lost true, paced true",
		"stopped: in 2h0m0s, lost false, paced false", "unknown: unknown",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
