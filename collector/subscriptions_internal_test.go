package collector

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
)

func TestGroupIsDescribedAgainWhenItsCommitsContradictItsSubscriptions(t *testing.T) {
	for name, c := range map[string]struct {
		subscribed bool
		committed  func(second int) int
		want       []int // the seconds at which it is described
	}{
		"commits once a minute": {true, func(s int) int { return s / 60 }, []int{0, 300}},
		"has read everything":   {true, func(int) int { return 1000 }, []int{0, 300}},
		"stops":                 {true, func(int) int { return 5 }, []int{0, 60, 90, 150, 240, 360}},
		"has left":              {false, func(int) int { return 5 }, []int{0, 300}},
		"comes back":            {false, func(s int) int { return min(s/120, 1) }, []int{0, 120}},
	} {
		synctest.Test(t, func(t *testing.T) {
			key := model.PartitionKey{Topic: "orders"}
			config := Default()
			mr := newMemberReader(&config, nil, &topology{})
			mr.topology.parts.Put(key, &partition{End: model.ReadAt[model.Offset](1000, 0)})
			g := &group{Name: "g", State: stateStable, Subscribed: map[string]bool{"other": true, "orders": c.subscribed}}
			var got []int
			for second := 0; second <= 360; second += 30 {
				g.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: model.Offset(c.committed(second))}, 0)})
				if mr.describeDue(&poll{}, g) {
					mr.recordDescribe(g, 0)
					got = append(got, second)
				}
				time.Sleep(30 * time.Second)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: described at %v, want %v", name, got, c.want)
			}
		})
	}
}
