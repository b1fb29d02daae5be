package expiry

import (
	"regexp"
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

func TestAStoppedGroupsPatternCoversANewTopicAlsoAfterARestart(t *testing.T) {
	groups, now := NewGroups(), model.Instant(1000)
	poll := func(state string, topics ...string) {
		now++
		g := model.Group{Name: "billing", Kind: model.KindConsumer, State: state, Offsets: model.NewOffsets(0)}
		g.Offsets.Put(model.PartitionKey{Topic: "day1"}, model.ReadAt(model.Commit{}, now))
		if g.HasMembers() {
			g.Subscribed, g.Pattern = map[string]bool{"day1": true}, regexp.MustCompile("^(?:day.*)$")
		}
		s := &model.Snapshot{Started: now, At: now, Groups: map[string]model.Group{g.Name: g}, Topics: map[string]model.Topic{}}
		for _, topic := range topics {
			s.Topics[topic] = model.Topic{Name: topic}
		}
		groups.Observe(s, 1, nil)
	}
	poll("Stable", "day1")
	poll("Empty", "day1", "day2", "night")
	saved := groups.Save(nil)
	groups = NewGroups()
	groups.Restore(saved[0])
	poll("Empty", "day1", "day2", "day3", "night")
	if got, want := groups.Uncommitted("billing"), []string{"day2", "day3"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
