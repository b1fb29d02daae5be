package admin

import (
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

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
				groups, err := k.recovery(t).Groups(t.Context(), []model.PartitionKey{firstOfOrders})
				if err != nil || len(groups) != 1 || len(groups[0].Offsets) != 1 || groups[0].Offsets[firstOfOrders] != 7 {
					t.Fatalf("the groups are %+v, %v", groups, err)
				}
				disturb(k)
				_, err = k.recovery(t).Groups(t.Context(), []model.PartitionKey{firstOfOrders})
				wantError(t, err, want)
			})
		})
	}
}
