package admin

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func noGroup(string) bool { return false }

func TestGroupsFailsUnlessItsListIsWhole(t *testing.T) {
	clusterAllows := func(operations int32) func(*cluster) {
		return func(k *cluster) {
			respond(k, kmsg.DescribeCluster, func(_ kmsg.Request, r *kmsg.DescribeClusterResponse) { r.ClusterAuthorizedOperations = operations })
		}
	}
	for want, disturb := range map[string]func(*cluster){
		"Describe on the cluster is missing": clusterAllows(1 << kmsg.ACLOperationDescribeConfigs),
		"do not say whether":                 clusterAllows(-1 << 31),
		"COORDINATOR_LOAD_IN_PROGRESS": func(k *cluster) {
			respond(k, kmsg.ListGroups, func(_ kmsg.Request, r *kmsg.ListGroupsResponse) { r.ErrorCode = kerr.CoordinatorLoadInProgress.Code })
		},
		"Describe on group billing is missing": func(k *cluster) {
			respond(k, kmsg.OffsetFetch, func(_ kmsg.Request, r *kmsg.OffsetFetchResponse) { r.ErrorCode = kerr.GroupAuthorizationFailed.Code })
		},
	} {
		t.Run(want, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := newVirtualFake(t, kfake.SeedTopics(1, "orders", "clicks"))
				must(t, k.Commit(t.Context(), "billing", "orders", 0, 7))
				must(t, k.Commit(t.Context(), "billing", "clicks", 0, 8))
				groups, err := k.recovery(t).Groups(t.Context(), []model.PartitionKey{firstOfOrders}, noGroup)
				if err != nil || len(groups) != 1 || len(groups[0].Offsets) != 1 || groups[0].Offsets[firstOfOrders] != 7 {
					t.Fatalf("the groups are %+v, %v", groups, err)
				}
				disturb(k)
				_, err = k.recovery(t).Groups(t.Context(), []model.PartitionKey{firstOfOrders}, noGroup)
				wantError(t, err, want)
			})
		})
	}
}

func TestGroupsNamesNoPartitionAndHasThePatterns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newVirtualFake(t, kfake.NumBrokers(1))
		respond(k, kmsg.ListGroups, func(_ kmsg.Request, r *kmsg.ListGroupsResponse) {
			r.Groups = []kmsg.ListGroupsResponseGroup{{Group: "audit", GroupState: stableState, GroupType: "consumer"}}
		})
		respond(k, kmsg.ConsumerGroupDescribe, func(_ kmsg.Request, r *kmsg.ConsumerGroupDescribeResponse) {
			r.Groups = []kmsg.ConsumerGroupDescribeResponseGroup{{Members: []kmsg.ConsumerGroupDescribeResponseGroupMember{{}, {SubscribedTopicRegex: new("ord.*")}}}}
		})
		respond(k, kmsg.OffsetFetch, func(request kmsg.Request, _ *kmsg.OffsetFetchResponse) {
			if fetch := request.(*kmsg.OffsetFetchRequest); fetch.Topics != nil || fetch.RequireStable {
				t.Errorf("the request is %+v", fetch)
			}
		})
		groups, err := k.recovery(t).Groups(t.Context(), []model.PartitionKey{firstOfOrders}, noGroup)
		if err != nil || len(groups) != 1 || !slices.Equal(groups[0].Patterns, []string{"ord.*"}) {
			t.Errorf("the groups are %+v, %v", groups, err)
		}
	})
}

func TestGroupsAsksTheSelectedGroupsForPendingOffsetsInBoundedRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := newVirtualFake(t, kfake.SeedTopics(1, "clicks"))
		must(t, k.Commit(t.Context(), "billing", "clicks", 0, 7))
		must(t, k.Commit(t.Context(), "audit", "clicks", 0, 7))
		var partitions []model.PartitionKey
		for p := range int32(2*maxFetchPartitions + 1) {
			partitions = append(partitions, model.PartitionKey{Topic: "orders", Partition: p})
		}
		last := partitions[len(partitions)-1]
		var named atomic.Int32
		respond(k, kmsg.OffsetFetch, func(request kmsg.Request, r *kmsg.OffsetFetchResponse) {
			fetch := request.(*kmsg.OffsetFetchRequest)
			if fetch.Topics == nil {
				return
			}
			numbers := fetch.Topics[0].Partitions
			if named.Add(int32(len(numbers))); fetch.Group != "audit" || !fetch.RequireStable || len(numbers) > maxFetchPartitions {
				t.Errorf("a request of %s names %d partitions, and has RequireStable %t", fetch.Group, len(numbers), fetch.RequireStable)
			}
			if slices.Contains(numbers, last.Partition) {
				unstable := kmsg.OffsetFetchResponseTopicPartition{Partition: last.Partition, ErrorCode: kerr.UnstableOffsetCommit.Code}
				r.Topics = []kmsg.OffsetFetchResponseTopic{{Topic: last.Topic, Partitions: []kmsg.OffsetFetchResponseTopicPartition{unstable}}}
			}
		})
		groups, err := k.recovery(t).Groups(t.Context(), partitions, func(group string) bool { return group == "audit" })
		if err != nil || len(groups) != 2 || int(named.Load()) != len(partitions) {
			t.Fatalf("got %+v, %v after %d partitions", groups, err, named.Load())
		}
		for _, g := range groups {
			if g.Pending["orders"] != (g.Name == "audit") {
				t.Errorf("got %+v", g)
			}
		}
	})
}
