package disks

import (
	"math"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestTheRateToPlanWithFollowsARiseButNoNightlyBurst(t *testing.T) {
	hours := func(count int, perSecond model.Bytes) []model.Bytes {
		return slices.Repeat([]model.Bytes{3600 * perSecond}, count)
	}
	night := slices.Concat(hours(23, 0), hours(1, 240))
	for name, c := range map[string]struct {
		hourly []model.Bytes
		want   float64
	}{
		"steady traffic":             {hours(100, 10), 10},
		"the end of a nightly burst": {slices.Repeat(night, 3), 10},
		"a burst and no earlier day": {night, 240},
		"two hours after a rise":     {slices.Concat(hours(48, 12), hours(2, 240)), 31 + 228},
		"two days after a rise":      {slices.Concat(hours(48, 12), hours(48, 240)), 240},
		"a quiet weekend":            {slices.Concat(hours(5*24, 14), hours(48, 0)), 10},
	} {
		r := Traffic{Hours: SumUp(c.hourly), Shares: []float64{1}}.watchedRate(0)
		if got := max(r.Mean, r.Planned.Or(0)); math.Abs(got-c.want) > 0.01 {
			t.Errorf("%s: %g bytes a second, want %g", name, got, c.want)
		}
	}
}

func TestALogHoldsItsBusiestStretch(t *testing.T) {
	const burst = 24 * 3600
	night := append(make([]model.Bytes, 23), burst)
	r := Traffic{Hours: SumUp(slices.Repeat(night, 2)), Shares: []float64{1}}.watchedRate(0)
	for retention, bursts := range map[model.Millis]model.Bytes{6 * hour: 1, day: 1, 36 * hour: 2, 84 * hour: 4, 30 * day: 30} {
		log := Log{Settings: model.DefaultSettings(), Rate: r.Planned, Busiest: r.Busiest}
		log.Settings.RetentionMs = retention
		if steady, _ := log.Steady(); steady.Least != bursts*burst {
			t.Errorf("%v keep %d bytes, want %d bursts", retention.Duration(), steady.Least, bursts)
		}
	}
}
