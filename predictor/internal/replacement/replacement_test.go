package replacement

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestNamesThatDifferOnlyInAGeneratedPart(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"cache-3f2b8c1e-9d4a-4e7b-a1c6-5b0e7d92f814", "cache-B71D04AA-62C3-4F19-8E5D-C09A3E6F2B77", true},
		{"anonymous.3f2b8c1e-9d4a-4e7b-a1c6-5b0e7d92f814.in", "anonymous.b71d04aa-62c3-4f19-8e5d-c09a3e6f2b77.in", true},
		{"cache_3f2b8c1e9d4a4e7ba1c65b0e7d92f814", "cache_b71d04aa62c34f198e5dc09a3e6f2b77", true},
		{"cache-5d4f8c7b9-x2k4q", "cache-7f9c6d5b48-mn8zp", true},
		{"cache-1798231398000", "cache-1798317798000", true},
		{"cache-01JFZ3K8Q2V7X9M4T6B1N5R0WD", "cache-01JG1P6H3C8Y2D7F9K4S0A5EZM", true},
		{"orders-v1", "orders-v2", false},
		{"tenant-10000001", "tenant-10000002", false},
		{"report-20261224", "report-20261225", false},
		{"cache-0", "cache-1", false},
		{"cache-deadbeef", "cache-decafbad", false},
		{"eu-3f2b8c1e", "us-b71d04aa", false},
		{"3f2b8c1e-9d4a-4e7b-a1c6-5b0e7d92f814", "b71d04aa-62c3-4f19-8e5d-c09a3e6f2b77", false}, // nothing shows that it is one service
	} {
		a, okA := Pattern(c.a)
		b, okB := Pattern(c.b)
		if got := okA && okB && a == b; got != c.want {
			t.Errorf("%s and %s: %t, want %t", c.a, c.b, got, c.want)
		}
	}
}

func TestASuccessorReadsEveryTopic(t *testing.T) {
	on := func(topics ...string) *model.Group {
		g := &model.Group{Offsets: &model.Offsets{}}
		for _, topic := range topics {
			g.Offsets.Put(model.PartitionKey{Topic: topic}, model.Read[model.Commit]{})
		}
		return g
	}
	old, next := Group{Group: on("a", "b"), Active: 1000, Stopped: true}, Group{Group: on("a"), Active: 2000, Began: model.Known[model.Instant](1000)}
	if replaces(next, old) {
		t.Error("a group that lacks a topic is a successor")
	}
	next.Subscribed = map[string]bool{"b": true}
	if !replaces(next, old) {
		t.Error("a group that subscribes to the idle topic is no successor")
	}
}

// replacedPairwise is the definition of Replaced: it compares every group with every other.
func replacedPairwise(groups []Group) (names []string) {
	slices.SortFunc(groups, lastActiveFirst)
	succeeds, doubtful := map[string]string{}, map[string]bool{}
	for _, old := range groups {
		candidates := slices.DeleteFunc(slices.Clone(groups), func(next Group) bool { return !replaces(next, old) })
		slices.SortStableFunc(candidates, func(a, b Group) int { return cmp.Compare(handoverGap(a, old), handoverGap(b, old)) })
		i := slices.IndexFunc(candidates, func(next Group) bool { return succeeds[next.Name] == "" })
		if i >= 0 {
			succeeds[candidates[i].Name] = old.Name
			continue
		}
		for _, next := range candidates {
			doubtful[next.Name] = true
		}
	}
	for next, old := range succeeds {
		if !doubtful[next] {
			names = append(names, old)
		}
	}
	return names
}

// randomGroups begin and stop in the given number of polls over half an hour, and read up to two topics.
func randomGroups(r *rand.Rand, n, polls int) (groups []Group) {
	step := 2 * model.Instant(Window) / model.Instant(polls)
	topic := func() string { return []string{"a", "a", "a", "b"}[r.IntN(4)] }
	for i := range n {
		g := &model.Group{
			Name: fmt.Sprint("g", i), Subscribed: map[string]bool{topic(): r.IntN(2) == 0},
			Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{{Topic: topic()}: {}, {Topic: topic(), Partition: 1}: {}}),
		}
		began := step * model.Instant(r.IntN(polls))
		active := began + step*model.Instant(r.IntN(polls))
		groups = append(groups, Group{Group: g, Began: model.MaybeOf(began, r.IntN(4) > 0), Active: active, Stopped: r.IntN(3) == 0})
	}
	return groups
}

func TestCohortsFindTheSameGroupsAsPairwiseComparison(t *testing.T) {
	r, total := rand.New(rand.NewPCG(1, 2)), 0
	for range 1000 {
		groups := randomGroups(r, 1+r.IntN(30), 1+r.IntN(6))
		got, want := slices.Sorted(maps.Keys(Successors(groups))), replacedPairwise(groups)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("%v are replaced, want %v", got, want)
		}
		total += len(want)
	}
	if total < 1000 {
		t.Errorf("only %d groups were replaced in all", total)
	}
}

func BenchmarkSuccessors(b *testing.B) {
	for _, n := range []int{1000, 10_000} {
		b.Run(fmt.Sprint("groups=", n), func(b *testing.B) {
			groups := randomGroups(rand.New(rand.NewPCG(1, 2)), n, 60)
			for b.Loop() {
				Successors(groups)
			}
		})
	}
}
