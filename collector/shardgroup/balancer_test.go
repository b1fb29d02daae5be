package shardgroup

import (
	"maps"
	"math/rand/v2"
	"testing"
)

// rebalance replaces the members' claims by their new assignment, one millisecond later.
func rebalance(t *testing.T, members []claims, partitions int32) map[int32]int {
	t.Helper()
	owners := assign(members, partitions)
	if len(owners) != int(partitions) {
		t.Fatalf("%d of %d partitions are assigned", len(owners), partitions)
	}
	for partition, owner := range owners {
		members[owner][partition]++
	}
	for i, owned := range members {
		for partition := range owned {
			if owners[partition] != i {
				delete(owned, partition)
			}
		}
		if extra := len(owned) - int(partitions)/len(members); extra < 0 || extra > 1 {
			t.Fatalf("one of %d members has %d of %d partitions", len(members), len(owned), partitions)
		}
	}
	return owners
}

func TestMembersGetTheirShardsBackInAnyRejoinOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 500 {
		partitions := 1 + random.Int32N(50)
		var members []claims
		var want map[int32]int
		for range 2 + random.IntN(6) {
			members = append(members, claims{})
			want = rebalance(t, members, partitions)
		}
		for partition, owner := range want {
			members[owner][partition] += 60_000
		}
		var rejoined []claims
		for _, i := range random.Perm(len(members)) {
			rejoined = append(rejoined, members[i])
			rebalance(t, rejoined, partitions)
		}
		if got := rebalance(t, members, partitions); !maps.Equal(got, want) {
			t.Fatalf("owners %v, want %v", got, want)
		}
	}
}

func TestOnlyThePartitionsOfAJoiningOrLeavingMemberMove(t *testing.T) {
	members := []claims{{}, {}, {}}
	three := rebalance(t, members, 50)
	four := rebalance(t, append(members, claims{}), 50)
	again := rebalance(t, members, 50)
	for partition, owner := range four {
		if owner != 3 && (three[partition] != owner || again[partition] != owner) {
			t.Errorf("partition %d had the owners %d, %d, %d", partition, three[partition], owner, again[partition])
		}
	}
}
