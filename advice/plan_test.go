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
	"kafka-retention-exporter/verdict/disks"
)

func TestPlanCountsReplicas(t *testing.T) {
	c := healthy()
	need := advice.Plan(c.snapshot(), c.report(), model.Select("t"), model.Maybe[float64]{}, nil, noon)
	if len(need.Topics) != 1 || len(need.Topics[0].Partitions) != 1 || len(need.Unsure) > 0 {
		t.Fatalf("%+v", need)
	}
	p := need.Topics[0].Partitions[0]
	if p.Replicas != 2 || need.Cluster != 2*p.OnDisk || p.Least != 86_400_000 {
		t.Errorf("%+v, cluster %d", p, need.Cluster)
	}
	given := advice.Plan(c.snapshot(), c.report(), model.Select("t"), model.Known(2000.0), nil, noon)
	if got := given.Topics[0].Partitions[0].Least; got != 2*p.Least {
		t.Errorf("at twice the rate %d, want %d", got, 2*p.Least)
	}
	if missing := advice.Plan(c.snapshot(), c.report(), model.Select("other"), model.Maybe[float64]{}, nil, noon); len(missing.Unsure) != 1 {
		t.Errorf("no such topic: %+v", missing)
	}
}

func TestVolumes(t *testing.T) {
	for name, c := range map[string]struct {
		mutate func(*cluster)
		full   model.Maybe[model.Instant]
	}{
		"retention frees it in time": {func(*cluster) {}, model.Known(model.Forever)},
		"no limit": {func(c *cluster) { c.configure(func(s *model.Settings) { s.RetentionMs = -1 }) },
			model.Known(noon.Add(model.Millis(50 * gib)))}, // 1000 B/s: one byte a millisecond
		"full before the steady state": {func(c *cluster) {
			c.outlook.ByteRate, c.volume.Usable = model.Known(1e6), model.ReadAt(gib, noon)
		}, model.Known(noon.Add(model.Millis(gib / 1000)))},
		"rate unknown":    {func(c *cluster) { c.outlook.ByteRate = model.Maybe[float64]{} }, model.Maybe[model.Instant]{}},
		"content unknown": {func(c *cluster) { c.volume.Replicas = nil }, model.Maybe[model.Instant]{}},
		"nothing arrives": {func(c *cluster) { c.outlook.ByteRate = model.Known(0.0) }, model.Known(model.Forever)},
	} {
		t.Run(name, func(t *testing.T) {
			k := healthy()
			c.mutate(k)
			all := reviewedVolumes(k.snapshot(), k.report(), noon)
			if len(all) != 2 || all[0].Broker != 1 || all[1].Broker != 2 || all[0].Dir != "/data" {
				t.Fatalf("%+v", all)
			}
			have, known := all[0].Full.Get()
			want, ok := c.full.Get()
			if off := have.Sub(want); known != ok || off > 1 || off < -1 {
				t.Errorf("full %v (%t), want %v (%t)", have, known, want, ok)
			}
		})
	}
}

func TestVolumeWithOneLogThatStopsGrowing(t *testing.T) {
	c := healthy()
	s := c.snapshot()
	other := model.PartitionKey{Topic: "u"}
	unlimited := c.settings[0]
	unlimited.RetentionMs = -1
	s.Topics["u"] = model.Topic{Name: "u", Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(unlimited, noon), 2: model.ReadAt(unlimited, noon)}}
	s.Partitions.Put(other, model.Partition{Key: other, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1}})
	c.volume.Replicas[other] = 0
	report := c.report().With(c.pairs, map[model.PartitionKey]logs.Outlook{c.part.Key: c.outlook, other: {ByteRate: model.Known(1000.0)}})
	first, _ := disks.Log{Settings: c.settings[0], Rate: model.Known(1000.0), CheckInterval: 300 * second}.Steady()
	room := first.OnDisk - 100*mib
	// The first log stops growing at its limit; the other fills the rest.
	want := noon.Add(model.Millis(50*gib - max(0, room)))
	full, ok := reviewedVolumes(s, report, noon)[0].Full.Get()
	if off := full.Sub(want); !ok || off > 2 || off < -2 {
		t.Errorf("full %v, want %v", full, want)
	}
}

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
