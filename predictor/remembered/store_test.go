package remembered

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

const day = model.Instant(retention.Day)

var byName = Rules{
	IsRequired:     func(group, _ string) bool { return group == "required" },
	IsExempt:       func(group, _ string) bool { return group == "exempt" },
	HasGeneratedID: func(group string) bool { return strings.HasSuffix(group, "-id") },
}

func add(s *Store, group string, since model.Instant, outlook ReturnOutlook) {
	s.Edit(group, func(g *Group) {
		g.Topics = append(g.Topics, Topic{Name: "orders", KeptSince: since, Outlook: outlook})
	})
}

func wantGroups(t *testing.T, s *Store, want ...string) {
	t.Helper()
	var got []string
	for _, g := range s.List().Groups {
		got = append(got, g.Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the groups are %q, want %q", got, want)
	}
}

func TestEachKindOfGroupHasItsTime(t *testing.T) {
	s := NewStore(MaxPairs)
	for name, outlook := range map[string]ReturnOutlook{
		"reader": MayReturn, "abandoned": SeemsAbandoned, "exempt": MayReturn,
		"visitor": OnlyVisited, "left": HasLeft, "required": WasReplaced,
		"reader-id": MayReturn, "visitor-id": OnlyVisited, "replaced-id": WasReplaced,
	} {
		add(s, name, day, outlook)
	}
	s.Trim(byName, 8*day)
	wantGroups(t, s, "abandoned", "exempt", "left", "reader", "reader-id", "replaced-id", "required", "visitor", "visitor-id")
	s.Trim(byName, 31*day)
	wantGroups(t, s, "abandoned", "left", "reader", "reader-id", "required", "visitor")
	s.Trim(byName, 32*day)
	wantGroups(t, s, "required")
}

func TestTheLimitDropsTheOldestThatAreNotRequired(t *testing.T) {
	s := NewStore(2)
	add(s, "required", day, MayReturn)
	add(s, "old", 2*day, MayReturn)
	s.Trim(byName, 3*day)
	before := s.List()
	add(s, "new", 3*day, MayReturn)
	s.Trim(byName, 3*day)
	wantGroups(t, s, "new", "required")
	if before.DroppedAt != 0 || before.Group("old") == nil {
		t.Errorf("the earlier list has changed to %+v", before)
	}

	restarted := NewStore(2)
	restarted.Restore(s.Save())
	wantGroups(t, restarted, "new", "required")
	if got := restarted.List().DroppedAt; got != 3*day {
		t.Errorf("after a restart, groups were dropped at %v", got)
	}
	if restarted.Trim(byName, 34*day); restarted.List().DroppedAt != 0 {
		t.Error("the list is still incomplete when the dropped groups would be too old")
	}
}

func TestOnlyGroupsWithNewsAreVisited(t *testing.T) {
	s := NewStore(MaxPairs)
	wantVisits := func(logStarts model.Offset, want ...string) {
		t.Helper()
		var got []string
		for group := range s.WithNews(func(string) TopicState { return TopicState{LogStarts: logStarts} }) {
			got = append(got, group)
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("the poll visits %q, want %q", got, want)
		}
	}
	add(s, "a", day, MayReturn)
	wantVisits(5, "a")
	wantVisits(5)
	add(s, "b", day, MayReturn)
	wantVisits(5, "b")
	wantVisits(9, "a", "b")
}
