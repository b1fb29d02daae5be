package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const offsetsTopic = "__consumer_offsets"

// AwaitGroups waits until every group coordinator responds. The first request creates
// __consumer_offsets; until that is loaded, groups get NOT_COORDINATOR or
// COORDINATOR_LOAD_IN_PROGRESS. It fetches offsets of nonexistent groups, which creates no group.
func (o *Ops) AwaitGroups(ctx context.Context) error {
	var partitions int
	err := await(ctx, "topic "+offsetsTopic, func(ctx context.Context) (bool, error) {
		if err := o.admin.FindGroupCoordinators(ctx, "kafka-test-ready").Error(); err != nil {
			return false, err
		}
		t, err := o.topic(ctx, offsetsTopic)
		partitions = len(t.Partitions)
		return err == nil && partitions > 0, err
	})
	if err != nil {
		return err
	}
	names := groupPerPartition(partitions)
	return await(ctx, "group coordinators", func(ctx context.Context) (bool, error) {
		for _, resp := range o.admin.FetchManyOffsets(ctx, names...) {
			if resp.Err != nil {
				return false, resp.Err
			}
		}
		return true, nil
	})
}

// AlterGroup sets a group config, such as share.auto.offset.reset.
func (o *Ops) AlterGroup(ctx context.Context, group, name, value string) error {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}},
	}}
	resp, err := req.RequestWith(ctx, o.client)
	if err == nil {
		err = kerr.ErrorForCode(resp.Resources[0].ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("alter group %s: %w", group, err)
	}
	return nil
}

// MoveCoordinator makes another broker the coordinator of a group.
func (o *Ops) MoveCoordinator(ctx context.Context, group string, to int32) error {
	t, err := o.topic(ctx, offsetsTopic)
	if err != nil {
		return err
	}
	return o.MoveLeader(ctx, offsetsTopic, (javaHash(group)&0x7fffffff)%int32(len(t.Partitions)), to)
}

// groupPerPartition returns one group name for each partition of __consumer_offsets. Kafka maps a
// group to abs(name.hashCode()) % partitions.
func groupPerPartition(partitions int) []string {
	names := make([]string, 0, partitions)
	taken := map[int]bool{}
	for i := 0; len(names) < partitions; i++ {
		name := fmt.Sprintf("kafka-test-ready-%d", i)
		if p := int(javaHash(name)&0x7fffffff) % partitions; !taken[p] {
			taken[p] = true
			names = append(names, name)
		}
	}
	return names
}

// javaHash is String.hashCode for ASCII.
func javaHash(s string) int32 {
	var h int32
	for i := range len(s) {
		h = 31*h + int32(s[i])
	}
	return h
}
