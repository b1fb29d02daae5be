package expiry

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestUncommittedTopicsOutlastTheMembersAndARestart(t *testing.T) {
	groups, now := NewGroups(), model.Instant(1000)
	poll := func(state string, committed []string, want ...string) {
		t.Helper()
		g := model.Group{Name: "billing", Kind: model.KindClassic, State: state, Offsets: model.NewOffsets(0)}
		if g.HasMembers() {
			g.Subscribed = map[string]bool{"orders": true, "refunds": true}
		}
		for _, topic := range committed {
			g.Offsets.Put(model.PartitionKey{Topic: topic}, model.ReadAt(model.Commit{}, now))
		}
		now++
		groups.Observe(&model.Snapshot{Started: now, At: now, Groups: map[string]model.Group{g.Name: g}}, 1, nil)
		if got := groups.Uncommitted(g.Name); !slices.Equal(got, want) {
			t.Errorf("%s with offsets on %v: got %v, want %v", state, committed, got, want)
		}
	}
	poll("Stable", []string{"orders"}, "refunds")
	poll("Empty", []string{"orders"}, "refunds")
	saved := groups.Save(nil)
	groups = NewGroups()
	groups.Restore(saved[0])
	poll("Empty", []string{"orders"}, "refunds")
	poll("Empty", []string{"orders", "refunds"})
	poll("Empty", nil) // Offsets that were deleted do not make a topic uncommitted.
}
