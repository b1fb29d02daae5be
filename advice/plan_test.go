package advice_test

import (
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// The formula must match a model.Log under a constant produce rate.
func TestSteadyStateMatchesSimulation(t *testing.T) {
	const (
		batch = model.Bytes(1000)
		every = model.Millis(100)
		check = 5 * second
	)
	for name, c := range map[string]struct {
		age    model.Millis
		limit  model.Bytes
		rollMs model.Millis
		roll   model.Bytes
		rule   model.Rule
	}{
		"time, rolled by time":  {120 * second, -1, 7 * second, 1 << 30, model.RuleTime},
		"time, rolled by bytes": {120 * second, -1, day, 90_000, model.RuleTime},
		"size, rolled by bytes": {-1, 1_000_000, day, 90_000, model.RuleSize},
		"size, rolled by time":  {-1, 1_000_000, 7 * second, 1 << 30, model.RuleSize},
		"both, time first":      {120 * second, 2_000_000, 7 * second, 1 << 30, model.RuleTime},
		"both, size first":      {120 * second, 600_000, 7 * second, 1 << 30, model.RuleSize},
	} {
		t.Run(name, func(t *testing.T) {
			s := model.DefaultSettings()
			s.RetentionMs, s.RetentionBytes, s.SegmentMs, s.SegmentBytes = c.age, c.limit, c.rollMs, c.roll
			mean, most := simulate(t, s, batch, every, check)
			plan, ok := advice.SteadyState(s, float64(batch)*1000/float64(every), check)
			if !ok || plan.Rule != c.rule {
				t.Fatalf("%+v (%t)", plan, ok)
			}
			if off := float64(plan.Mean)/mean - 1; off > 0.02 || off < -0.02 {
				t.Errorf("mean %d, simulated %.0f", plan.Mean, mean)
			}
			if over := most - plan.Most; over > batch || -over > plan.Most/20 {
				t.Errorf("maximum %d, simulated %d", plan.Most, most)
			}
		})
	}
}

// simulate produces for an hour and returns the mean and maximum log size of the second half.
func simulate(t *testing.T, s model.Settings, batch model.Bytes, every, check model.Millis) (mean float64, most model.Bytes) {
	t.Helper()
	log := model.NewLog(s, noon)
	sum, n := 0.0, 0
	for d := model.Millis(0); d < hour; d += every {
		now := noon.Add(d)
		if err := log.Append(now, model.Batch{Base: log.End(), Last: log.End(), Size: batch, MaxTimestamp: now, HasTimestamp: true}); err != nil {
			t.Fatal(err)
		}
		log.SetHighWatermark(log.End())
		if d > hour/2 {
			sum, n, most = sum+float64(log.Size()), n+1, max(most, log.Size())
		}
		if (d+37*every)%check == 0 {
			log.CheckRetention(now)
		}
	}
	return sum / float64(n), most
}

func TestNoSteadyStateWithoutALimit(t *testing.T) {
	s := model.DefaultSettings()
	s.RetentionMs = -1
	if plan, ok := advice.SteadyState(s, 1, 1); ok {
		t.Errorf("%+v", plan)
	}
}

// At 1 GiB/h, a limit of 8 GiB applies before one of 7 days.
func TestEffectiveRetention(t *testing.T) {
	s := model.DefaultSettings()
	s.RetentionBytes = 8 * gib
	plan, ok := advice.SteadyState(s, float64(gib)/3600, 300*second)
	if !ok || plan.Rule != model.RuleSize || plan.Least != 8*gib || plan.Most < 9*gib || plan.Most > 9*gib+gib/8 {
		t.Errorf("%+v (%t)", plan, ok)
	}
}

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
	report := c.report().With(c.pairs, map[model.PartitionKey]forecast.Outlook{c.part.Key: c.outlook, other: {ByteRate: model.Known(1000.0)}})
	first, _ := advice.SteadyState(c.settings[0], 1000, 300*second)
	room := first.OnDisk - 100*mib
	// The first log stops growing at its limit; the other fills the rest.
	want := noon.Add(model.Millis(50*gib - max(0, room)))
	full, ok := reviewedVolumes(s, report, noon)[0].Full.Get()
	if off := full.Sub(want); !ok || off > 2 || off < -2 {
		t.Errorf("full %v, want %v", full, want)
	}
}

func TestRisks(t *testing.T) {
	pair := func(name string, f forecast.Forecast) forecast.Forecast {
		f.Key.Group = name
		return f
	}
	known := func(d model.Millis) model.Maybe[model.Instant] { return model.Known(noon.Add(d)) }
	report := reporttest.Draft{At: noon, Pairs: []forecast.Forecast{
		pair("later", forecast.Forecast{Loss: known(20 * hour), Stopped: known(hour)}),
		pair("lost", forecast.Forecast{Loss: known(-hour), State: model.Known(forecast.Lost)}),
		pair("never", forecast.Forecast{Loss: model.Known(model.Forever), Stopped: known(hour)}),
		pair("far", forecast.Forecast{Loss: known(30 * hour)}),
		pair("stopped", forecast.Forecast{Stopped: known(2 * hour), Reason: model.Known(forecast.NotEnoughHistory)}),
		pair("stopped far", forecast.Forecast{Stopped: known(48 * hour), Reason: model.Known(forecast.NotEnoughHistory)}),
		pair("unknown", forecast.Forecast{Reason: model.Known(forecast.NoCommit)}),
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
