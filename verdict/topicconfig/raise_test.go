package topicconfig_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/verdict/topicconfig"
)

func TestRaisedTriplesTheLimitsInForce(t *testing.T) {
	type limits = topicconfig.Limits
	const none = topicconfig.Unlimited
	for name, c := range map[string]struct {
		present, atLeast, want limits
		used                   float64
	}{
		"time":                        {present: limits{Age: 86_400_000, Size: none}, want: limits{Age: 259_200_000}},
		"size":                        {present: limits{Age: none, Size: 1 << 30}, want: limits{Size: 3 << 30}},
		"both":                        {present: limits{Age: 600_000, Size: 1 << 30}, want: limits{Age: 1_800_000, Size: 3 << 30}},
		"lowered":                     {present: limits{Age: 600_000, Size: none}, used: 2.5, want: limits{Age: 4_500_000}},
		"another broker keeps more":   {present: limits{Age: 600_000, Size: none}, atLeast: limits{Age: 604_800_000}, want: limits{Age: 604_800_000}},
		"another broker is unlimited": {present: limits{Age: 600_000, Size: none}, atLeast: limits{Age: none}, want: limits{Age: none}},
		"no limit":                    {present: limits{Age: none, Size: none}},
		"whole days":                  {present: limits{Age: 604_800_000, Size: none}, used: 1.1, want: limits{Age: 2_073_600_000}},
		"whole hours":                 {present: limits{Age: 3_000_000, Size: none}, want: limits{Age: 10_800_000}},
		"whole MiB":                   {present: limits{Age: none, Size: 1_000_000}, want: limits{Size: 3 << 20}},
		"nothing is kept":             {present: limits{Age: 0, Size: none}, want: limits{Age: 60_000}},
		"the largest":                 {present: limits{Age: math.MaxInt64, Size: none}, want: limits{Age: math.MaxInt64}},
		"a lag of decades":            {present: limits{Age: 86_400_000, Size: 1 << 30}, used: 54 * 365, want: limits{Age: none, Size: 3 << 30}},
	} {
		if got := c.present.Raised(c.used, c.atLeast); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
