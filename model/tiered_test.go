package model_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func release(minor int) model.Release { return model.Release{Major: 4, Minor: minor} }

func tiered(changes ...change) model.Settings {
	return with(append([]change{func(s *model.Settings) { s.Tiered = true }}, changes...)...)
}

func TestLimitsInForceUnderEveryPolicy(t *testing.T) {
	for _, c := range []struct {
		policy        model.Policy
		plain, tiered bool
	}{
		{model.PolicyDelete, true, true},
		{model.PolicyCompactDelete, true, true},
		{model.PolicyCompact, false, false},
		{model.PolicyNone, false, true},
	} {
		for name, got := range map[string]struct {
			settings model.Settings
			want     bool
		}{
			"plain":  {with(ms(1), bytes(2), policy(c.policy)), c.plain},
			"tiered": {tiered(ms(1), bytes(2), policy(c.policy)), c.tiered},
		} {
			_, timed := got.settings.TimeLimit()
			_, sized := got.settings.SizeLimit()
			if timed != got.want || sized != got.want {
				t.Errorf("%s %s: time %t, size %t, want %t", name, c.policy, timed, sized, got.want)
			}
		}
	}
}
