package exporter_test

import (
	"html"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// asSidecar leaves two further partitions of orders to a second broker.
func asSidecar(s *model.Snapshot) {
	topic := s.Topics["orders"]
	topic.Partitions = 3
	s.Topics["orders"], s.Brokers[2], s.Beside = topic, model.Broker{ID: 2, Up: true}, model.Known[model.BrokerID](1)
}

func TestEveryOutputNamesItsPart(t *testing.T) {
	const sidecar, shard = "only the 1 of 3 partitions that broker 1 leads", "only a part of the groups"
	belowLogStart := func(f *forecast.Pair) {
		f.State, f.Position.Offset, f.Losses.Lost, f.Losses.Last = model.Known(forecast.Lost), 4, 6, f.Position.ReadAt
	}
	expired := func(f *forecast.Pair) {
		*f = forecast.Pair{
			Key: f.Key, Quality: forecast.Quality{Reason: model.Known(forecast.ExpiredPosition)},
			Standing: forecast.Standing{SeenReading: true}, Expiry: forecast.Expiry{At: f.Position.ReadAt},
			Position: forecast.Position{Kind: forecast.Expired, Offset: f.Position.Offset}, Backlog: forecast.Backlog{Offsets: f.Lag()},
			IfStopped: logs.Deletion{At: f.AtItsRate.At},
		}
	}
	type texts map[string][]string // The key is a path.
	for name, c := range map[string]struct {
		cluster        func(*model.Snapshot)
		pair           func(*forecast.Pair)
		want, unwanted texts
	}{
		"the sidecar of the only broker": {
			cluster: func(s *model.Snapshot) { s.Beside = model.Known[model.BrokerID](1) }, pair: belowLogStart,
			want:     texts{"/metrics": {"recover 'billing'"}},
			unwanted: texts{"/": {"sidecar"}, "/api/v1/losses": {`"part"`}, "/metrics": {"each sidecar", "All figures"}},
		},
		"a shard": {
			cluster: func(s *model.Snapshot) {
				s.Shard = model.ShardOf(50, []int32{model.OffsetsPartition("billing", 50)})
			}, pair: expired,
			want: texts{"/": {shard}, "/api/v1/losses": {shard}, "/metrics": {"recover 'billing'"}, "/group?name=billing": {"orders,0,60"}},
		},
		"a reset": {
			cluster: asSidecar, pair: belowLogStart,
			want: texts{
				"/metrics": {"All figures are for the 1 of 3 partitions", "do what it says, at each sidecar:", "recover 'billing'"},
				"/":        {sidecar}, "/group?name=billing": {sidecar}, "/api/v1/losses": {sidecar},
			},
			unwanted: texts{"/metrics": {"--reset-offsets"}},
		},
		"a restore": {
			cluster: asSidecar, pair: expired,
			want: texts{
				"/metrics":            {"Do not start or restart it", "do what it says, at each sidecar:"},
				"/group?name=billing": {"orders,0,60", "Each other sidecar has the plan"},
				"/api/v1/forecasts":   {sidecar, "Do that at each sidecar."},
			},
			unwanted: texts{"/metrics": {"--to-offset"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				rig := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
					s := exportertest.HealthyCluster(now)
					c.cluster(s)
					return s
				})
				rig.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
					report := exportertest.SimpleReport(s, now)
					c.pair(&report.Pairs[0])
					return report
				}
				rig.Start()
				synctest.Wait()
				for wanted, byPath := range map[bool]texts{true: c.want, false: c.unwanted} {
					for path, all := range byPath {
						body := html.UnescapeString(rig.Get(path).Body.String())
						for _, text := range all {
							if strings.Contains(body, text) != wanted {
								t.Errorf("%s has %q: %t", path, text, !wanted)
							}
						}
					}
				}
			})
		})
	}
}
