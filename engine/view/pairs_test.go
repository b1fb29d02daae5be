package view_test

import (
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestTimeToLossIsNeverNegative(t *testing.T) {
	for name, c := range map[string]struct {
		state forecast.State
		loss  func(now model.Instant) model.Instant
		want  string
	}{
		"ahead":         {forecast.Progressing, func(now model.Instant) model.Instant { return now + 1500 }, "1.5"},
		"overdue":       {forecast.Stalled, func(now model.Instant) model.Instant { return now - 1500 }, "0"},
		"lost":          {forecast.Lost, func(now model.Instant) model.Instant { return now - 90_000 }, "0"},
		"never":         {forecast.CaughtUp, func(model.Instant) model.Instant { return model.Forever }, "+Inf"},
		"in 1000 years": {forecast.Stalled, func(now model.Instant) model.Instant { return now + 365*86_400_000_000 }, "3.1536e+10"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
				r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
					at := model.Known(c.loss(now))
					f := forecast.Pair{
						Key: model.PairKey{Group: "g"}, State: model.Known(c.state), Quality: forecast.Quality{InputsAt: model.Known(now)},
					}
					f.AtItsRate.At, f.AtItsRate.Earliest, f.AtItsRate.Latest, f.IfStopped.At, f.IfStopped.Floor = at, at, at, at, at
					return &reporttest.Draft{At: now, Pairs: []forecast.Pair{f}}
				}
				r.Start()
				synctest.Wait()
				exportertest.Has(t, r.Scrape(), `kafka_retention_group_time_to_loss_seconds{consumergroup="g",partition="0",topic=""} `+c.want)
			})
		})
	}
}

func TestUnknownForecastsAreCountedByReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			pair := func(group string, why forecast.Reason) forecast.Pair {
				return forecast.Pair{
					Key: model.PairKey{Group: group}, Quality: forecast.Quality{Reason: model.Known(why), InputsAt: model.Known(now)},
				}
			}
			return &reporttest.Draft{
				At:            now,
				Pairs:         []forecast.Pair{pair("a", forecast.NoCommit), pair("b", forecast.BeyondEnd), pair("c", forecast.NoCommit)},
				UnknownGroups: map[string]forecast.Reason{"s": forecast.UnsupportedGroup},
			}
		}
		r.Start()
		synctest.Wait()
		exportertest.Has(t, r.Scrape(), `kafka_retention_forecasts_unknown{reason="no_commit"} 2`, `kafka_retention_forecasts_unknown{reason="beyond_end"} 1`,
			`kafka_retention_forecasts_unknown{reason="unsupported_group"} 1`, `kafka_retention_forecasts_unknown{reason="stale"} 0`)
	})
}
