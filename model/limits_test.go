package model_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
)

func TestHugeLimitsCountAsNone(t *testing.T) {
	for _, c := range []struct {
		age     model.Millis
		size    model.Bytes
		limited bool
	}{
		{0, 0, true}, {model.UnlimitedAge - 1, model.UnlimitedSize - 1, true},
		{-1, -2, false}, {model.UnlimitedAge, model.UnlimitedSize, false}, {math.MaxInt64, math.MaxInt64, false},
	} {
		s := model.DefaultSettings()
		s.RetentionMs, s.RetentionBytes = c.age, c.size
		tiered := model.DefaultSettings()
		tiered.Tiered, tiered.LocalRetentionMs, tiered.LocalRetentionBytes = true, c.age, c.size
		for _, s := range []model.Settings{s, s.Normalized(), tiered.OnDisk()} {
			_, timed := s.TimeLimit()
			if _, sized := s.SizeLimit(); timed != c.limited || sized != c.limited {
				t.Errorf("%+v: limited by age %t, by size %t", c, timed, sized)
			}
		}
	}
}

func TestTheBrokersRulesStillApplyAHugeLimit(t *testing.T) {
	s := model.DefaultSettings()
	s.RetentionMs = model.UnlimitedAge
	now := model.Instant(model.UnlimitedAge + 2)
	local := model.Decide([]model.Segment{{Size: 1, Largest: 1, HasTimestamp: true}}, model.Marks{HighWatermark: 1, End: 1}, s, now, model.Release{})
	if local.Deleted != 1 {
		t.Errorf("the check gives %+v, want one deletion", local)
	}
}

func TestConversionsAndSumsSaturate(t *testing.T) {
	for f, want := range map[float64]int64{
		2.9: 2, -2.9: -2, 1 << 63: math.MaxInt64, math.Inf(1): math.MaxInt64, -1e30: math.MinInt64, math.NaN(): 0,
	} {
		if got := model.Saturate[int64](f); got != want {
			t.Errorf("Saturate(%g) = %d", f, got)
		}
	}
	if a, b, c := model.Sum[int64](math.MaxInt64, 1), model.Sum[int64](math.MinInt64, -1), model.Sum[int64](2, -3); a != math.MaxInt64 || b != math.MinInt64 || c != -1 {
		t.Errorf("sums are %d, %d and %d", a, b, c)
	}
}
