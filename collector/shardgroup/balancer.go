package shardgroup

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// claims is how long a member has owned each of its partitions. It is the user data of JoinGroup, as JSON.
type claims map[int32]model.Millis

// balancer assigns each partition to the member that has owned it longest, since that one has its loss
// counters. Kafka's sticky assignors forget the partitions of a member whose session expired.
//
// Partitions move in one rebalance, without being revoked first: two owners for a moment do no harm.
type balancer struct{ claims func() claims }

// ProtocolName implements kgo.GroupBalancer.
func (balancer) ProtocolName() string { return "longest-owner" }

// IsCooperative implements kgo.GroupBalancer: members keep their partitions during a rebalance.
func (balancer) IsCooperative() bool { return true }

// JoinGroupMetadata implements kgo.GroupBalancer.
func (b balancer) JoinGroupMetadata(topics []string, _ map[string][]int32, _ int32) []byte {
	meta := kmsg.NewConsumerMemberMetadata()
	meta.Topics = topics
	meta.UserData, _ = json.Marshal(b.claims()) // a map of integers always encodes
	return meta.AppendTo(nil)
}

// ParseSyncAssignment implements kgo.GroupBalancer.
func (balancer) ParseSyncAssignment(assignment []byte) (map[string][]int32, error) {
	return kgo.ParseConsumerSyncAssignment(assignment)
}

// MemberBalancer implements kgo.GroupBalancer.
func (b balancer) MemberBalancer(members []kmsg.JoinGroupResponseMember) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	group, err := kgo.NewConsumerBalancer(b, members)
	return group, group.MemberTopics(), err
}

// Balance implements kgo.ConsumerBalancerBalance.
func (balancer) Balance(group *kgo.ConsumerBalancer, partitions map[string]int32) kgo.IntoSyncAssignment {
	all := make([]claims, len(group.Members()))
	for i := range all {
		_, meta := group.MemberAt(i)
		_ = json.Unmarshal(meta.UserData, &all[i]) // unreadable claims are none
	}
	plan := group.NewPlan()
	for partition, owner := range assign(all, partitions[Topic]) {
		member, _ := group.MemberAt(owner)
		plan.AddPartition(member, Topic, partition)
	}
	return plan
}

// assign returns the index of each partition's owner. Shard sizes differ by at most one; within that
// limit the oldest claims win. There must be at least one member.
func assign(members []claims, partitions int32) map[int32]int {
	type claim struct {
		member    int
		partition int32
		age       model.Millis
	}
	var byAge []claim
	for member, owned := range members {
		for partition := range partitions {
			age, claimed := owned[partition]
			if !claimed {
				age = -1 // any member takes what is left
			}
			byAge = append(byAge, claim{member, partition, age})
		}
	}
	slices.SortStableFunc(byAge, func(a, b claim) int { return cmp.Compare(b.age, a.age) })

	owners, sizes := map[int32]int{}, make([]int, len(members))
	share, spare := int(partitions)/len(members), int(partitions)%len(members)
	for _, c := range byAge {
		if _, taken := owners[c.partition]; taken || sizes[c.member] >= share+min(spare, 1) {
			continue
		}
		owners[c.partition] = c.member
		if sizes[c.member]++; sizes[c.member] > share {
			spare--
		}
	}
	return owners
}
