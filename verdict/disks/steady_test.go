package disks_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
	"kafka-retention-exporter/verdict/disks"
)

const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
	noon   = model.Instant(1_800_000_000_000)
	gib    = model.Bytes(1 << 30)
)

// The formula must match a kafkalog.Log under a constant produce rate.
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
			plan, ok := steadyAt(s, float64(batch)*1000/float64(every), check)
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

func steadyAt(s model.Settings, rate float64, check model.Millis) (disks.Steady, bool) {
	return disks.Log{Settings: s, Rate: model.Known(rate), CheckInterval: check}.Steady()
}

// simulate produces for an hour and returns the mean and maximum log size of the second half.
func simulate(t *testing.T, s model.Settings, batch model.Bytes, every, check model.Millis) (mean float64, most model.Bytes) {
	t.Helper()
	log := kafkalog.NewLog(s, noon)
	sum, n := 0.0, 0
	for d := model.Millis(0); d < hour; d += every {
		now := noon.Add(d)
		if err := log.Append(now, kafkalog.Batch{Base: log.End(), Last: log.End(), Size: batch, MaxTimestamp: now, HasTimestamp: true}); err != nil {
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
	if plan, ok := steadyAt(s, 1, 1); ok {
		t.Errorf("%+v", plan)
	}
}

// At 1 GiB/h, a limit of 8 GiB applies before one of 7 days.
func TestEffectiveRetention(t *testing.T) {
	s := model.DefaultSettings()
	s.RetentionBytes = 8 * gib
	plan, ok := steadyAt(s, float64(gib)/3600, 300*second)
	if !ok || plan.Rule != model.RuleSize || plan.Least != 8*gib || plan.Most < 9*gib || plan.Most > 9*gib+gib/8 {
		t.Errorf("%+v (%t)", plan, ok)
	}
}
