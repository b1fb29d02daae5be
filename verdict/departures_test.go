package verdict

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestAGroupIsRebalancingOnceItHasLostItsMembersTwiceIn10Minutes(t *testing.T) {
	for name, test := range map[string]struct {
		lostAt []model.Millis
		now    model.Millis
		want   bool
	}{
		"once":                 {[]model.Millis{minute}, minute, false},
		"twice":                {[]model.Millis{minute, 11 * minute}, 11 * minute, true},
		"twice, but far apart": {[]model.Millis{minute, 12 * minute}, 12 * minute, false},
		"twice, but long ago":  {[]model.Millis{minute, 2 * minute}, 13 * minute, false},
	} {
		var v Verdict
		for _, at := range test.lostAt {
			s := situation{evaluation: &evaluation{snapshot: &model.Snapshot{}, now: model.Instant(at)}}
			s.trackDepartures(&v, &Verdict{hasMembers: true, departures: v.departures})
		}
		if got := v.departures.areRecurring(model.Instant(test.now)); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
