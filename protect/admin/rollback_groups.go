package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/rollback"
)

// groupsAtOnce is how many groups are read at the same time. Each needs requests of its own.
const groupsAtOnce = 32

// maxFetchPartitions is how many partitions one OffsetFetch request names. Its response then has about 20 kB.
const maxFetchPartitions = 1000

// stableState is the only state in which Kafka shows the subscriptions and assignments of a classic group.
const stableState = "Stable"

// listedGroup is a group with the broker that has listed it, which is its coordinator.
type listedGroup struct {
	kmsg.ListGroupsResponseGroup
	coordinator int32
}

func (g listedGroup) is(kind model.GroupKind) bool {
	return strings.EqualFold(g.GroupType, kind.String())
}

// Groups returns every group of the cluster, with its offsets on the partitions.
func (r Recovery) Groups(ctx context.Context, partitions []model.PartitionKey, asksPending func(group string) bool) ([]rollback.Group, error) {
	if err := r.checkSeesAllGroups(ctx); err != nil {
		return nil, err
	}
	listed, err := r.listGroups(ctx)
	if err != nil {
		return nil, err
	}
	wanted := byTopic(partitions)
	isElsewhere := func(key model.PartitionKey, _ model.Offset) bool { return wanted[key.Topic] == nil }
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	groups := make([]rollback.Group, len(listed))
	var running sync.WaitGroup
	for worker := range groupsAtOnce {
		running.Go(func() {
			for i := worker; i < len(listed) && ctx.Err() == nil; i += groupsAtOnce {
				group, err := r.readGroup(ctx, listed[i])
				if err == nil && asksPending(group.Name) && !listed[i].is(model.KindShare) {
					err = r.readPending(ctx, listed[i], partitions, group)
				}
				if err != nil {
					fail(err)
				}
				maps.DeleteFunc(group.Offsets, isElsewhere)
				groups[i] = group
			}
		})
	}
	running.Wait()
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	return groups, nil
}

// checkSeesAllGroups returns an error unless the login has Describe on the cluster. Without that, a broker silently leaves out
// of its list the groups that the login may not describe.
func (r Recovery) checkSeesAllGroups(ctx context.Context) error {
	response, err := firstResult(ctx, r.Client, nextBrokerAfter, func(ctx context.Context) (*kmsg.DescribeClusterResponse, error) {
		request := kmsg.NewPtrDescribeClusterRequest()
		request.IncludeClusterAuthorizedOperations = true
		return request.RequestWith(ctx, r.client)
	})
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	switch {
	case err != nil:
		return explain(err, acl.ListAllGroups, "")
	case response.ClusterAuthorizedOperations < 0:
		return errors.New("the brokers do not say whether the login has Describe on the cluster")
	case response.ClusterAuthorizedOperations&(1<<kmsg.ACLOperationDescribe) == 0:
		return &DeniedError{ACL: acl.ListAllGroups}
	}
	return nil
}

// listGroups asks each broker for the groups that it coordinates. Nobody lists those of a partition of __consumer_offsets
// without a leader, which shows if the login may describe that topic.
func (r Recovery) listGroups(ctx context.Context) (all []listedGroup, _ error) {
	m, err := r.metadata(ctx, []string{model.OffsetsTopic})
	if err != nil || len(m.brokers) == 0 {
		return nil, cmp.Or(err, errIncomplete)
	}
	for _, p := range m.topics[model.OffsetsTopic].Partitions {
		if _, isOnline := m.brokers[p.Leader]; !isOnline {
			return nil, fmt.Errorf("partition %d of %s has no leader", p.Partition, model.OffsetsTopic)
		}
	}
	for _, broker := range slices.Sorted(maps.Keys(m.brokers)) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		response, err := send[*kmsg.ListGroupsResponse](ctx, r.Client, broker, kmsg.NewPtrListGroupsRequest())
		cancel()
		if err == nil {
			err = kerr.ErrorForCode(response.ErrorCode)
		}
		if err != nil {
			return nil, fmt.Errorf("broker %d: %w", broker, explain(err, acl.ListAllGroups, ""))
		}
		for _, g := range response.Groups {
			all = append(all, listedGroup{g, broker})
		}
	}
	return all, nil
}

// readGroup reads the members of a group, and then all its offsets.
func (r Recovery) readGroup(ctx context.Context, listed listedGroup) (rollback.Group, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	group := rollback.Group{Name: listed.Group, Pending: map[string]bool{}, Offsets: map[model.PartitionKey]model.Offset{}}
	if listed.GroupState != emptyState && listed.GroupState != deadState {
		if err := r.readMembers(ctx, listed, &group); err != nil {
			return group, explainGroup(err, listed.Group)
		}
	}
	if listed.is(model.KindShare) {
		return group, r.readShareOffsets(ctx, listed, group.Offsets)
	}
	response, err := send[*kmsg.OffsetFetchResponse](ctx, r.Client, listed.coordinator, &kmsg.OffsetFetchRequest{Group: listed.Group})
	commits, _, err := commitsOf(listed.Group, response, err)
	for key, commit := range commits {
		group.Offsets[key] = commit.Offset
	}
	return group, err
}

// explainGroup converts the error of a request about a group into an error for the operator, and returns nil for nil.
func explainGroup(err error, group string) error {
	if errors.Is(err, kerr.GroupAuthorizationFailed) {
		return &DeniedError{acl.DescribeGroups, group}
	}
	return explain(err, acl.DescribeTopics, "that group "+group+" reads")
}

// readPending fills group.Pending. Kafka shows a first offset in an open transaction only to a request that has RequireStable
// and names the partition.
func (r Recovery) readPending(ctx context.Context, g listedGroup, partitions []model.PartitionKey, group rollback.Group) error {
	for batch := range slices.Chunk(partitions, maxFetchPartitions) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		request := &kmsg.OffsetFetchRequest{Group: g.Group, Topics: offsetFetchTopics(batch), RequireStable: true}
		response, err := send[*kmsg.OffsetFetchResponse](ctx, r.Client, g.coordinator, request)
		cancel()
		_, pending, err := commitsOf(g.Group, response, err)
		if err != nil {
			return err
		}
		for _, key := range pending {
			if _, isCommitted := group.Offsets[key]; !isCommitted {
				group.Pending[key.Topic] = true
			}
		}
	}
	return nil
}

// readShareOffsets reads the start offsets of a share group.
func (r Recovery) readShareOffsets(ctx context.Context, g listedGroup, offsets map[model.PartitionKey]model.Offset) error {
	request := &kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: g.Group}}}
	response, err := send[*kmsg.DescribeShareGroupOffsetsResponse](ctx, r.Client, g.coordinator, request)
	if err != nil || len(response.Groups) != 1 {
		return explainGroup(cmp.Or(err, errIncomplete), g.Group)
	}
	err = kerr.ErrorForCode(response.Groups[0].ErrorCode)
	for _, t := range response.Groups[0].Topics {
		for _, p := range t.Partitions {
			err = cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
			if p.StartOffset >= 0 {
				offsets[model.PartitionKey{Topic: t.Topic, Partition: p.Partition}] = model.Offset(p.StartOffset)
			}
		}
	}
	return explainGroup(err, g.Group)
}

// readMembers notes in group whether it has members, and which topics they read.
func (r Recovery) readMembers(ctx context.Context, listed listedGroup, group *rollback.Group) error {
	names := []string{listed.Group}
	var request kmsg.Request = &kmsg.DescribeGroupsRequest{Groups: names}
	switch {
	case listed.is(model.KindConsumer):
		request = &kmsg.ConsumerGroupDescribeRequest{Groups: names}
	case listed.is(model.KindStreams):
		request = &kmsg.StreamsGroupDescribeRequest{Groups: names}
	case listed.is(model.KindShare):
		request = &kmsg.ShareGroupDescribeRequest{GroupIDs: names}
	}
	response, err := send[kmsg.Response](ctx, r.Client, listed.coordinator, request)
	if err != nil {
		return err
	}
	switch response := response.(type) {
	case *kmsg.DescribeGroupsResponse:
		return onlyGroup(response.Groups, group, addClassicMembers)
	case *kmsg.ConsumerGroupDescribeResponse:
		return onlyGroup(response.Groups, group, addConsumerMembers)
	case *kmsg.StreamsGroupDescribeResponse:
		return onlyGroup(response.Groups, group, addStreamsMembers)
	case *kmsg.ShareGroupDescribeResponse:
		return onlyGroup(response.Groups, group, addShareMembers)
	}
	return errIncomplete
}

// onlyGroup passes the one group of a response to add, which returns its error code.
func onlyGroup[D any](described []D, group *rollback.Group, add func(*rollback.Group, D) int16) error {
	if len(described) != 1 {
		return errIncomplete
	}
	return kerr.ErrorForCode(add(group, described[0]))
}

// addClassicMembers leaves out the members of other protocols than that of consumers, such as the workers of Kafka Connect.
func addClassicMembers(group *rollback.Group, described kmsg.DescribeGroupsResponseGroup) int16 {
	group.HasMembers = len(described.Members) > 0
	if described.ProtocolType != "consumer" {
		return described.ErrorCode
	}
	group.TopicsUnknown = group.HasMembers && described.State != stableState
	for _, member := range described.Members {
		var subscription kmsg.ConsumerMemberMetadata
		hasSubscription := subscription.ReadFrom(member.ProtocolMetadata) == nil
		group.Topics = append(group.Topics, subscription.Topics...)
		var assignment kmsg.ConsumerMemberAssignment
		if assignment.ReadFrom(member.MemberAssignment) == nil {
			for _, t := range assignment.Topics {
				group.Topics = append(group.Topics, t.Topic)
			}
		} else if !hasSubscription {
			group.TopicsUnknown = true
		}
	}
	return described.ErrorCode
}

func addConsumerMembers(group *rollback.Group, described kmsg.ConsumerGroupDescribeResponseGroup) int16 {
	group.HasMembers = len(described.Members) > 0
	for _, member := range described.Members {
		group.Topics = append(group.Topics, member.SubscribedTopics...)
		if pattern := member.SubscribedTopicRegex; pattern != nil {
			group.Patterns = append(group.Patterns, *pattern)
		}
		for _, t := range slices.Concat(member.Assignment.TopicPartitions, member.TargetAssignment.TopicPartitions) {
			group.Topics = append(group.Topics, t.Topic)
		}
	}
	return described.ErrorCode
}

func addStreamsMembers(group *rollback.Group, described kmsg.StreamsGroupDescribeResponseGroup) int16 {
	group.HasMembers = len(described.Members) > 0
	if described.Topology == nil {
		group.TopicsUnknown = group.HasMembers
		return described.ErrorCode
	}
	for _, part := range described.Topology.Subtopologies {
		group.Topics = append(group.Topics, part.SourceTopics...)
		for _, t := range part.RepartitionSourceTopics {
			group.Topics = append(group.Topics, t.Topic)
		}
	}
	return described.ErrorCode
}

func addShareMembers(group *rollback.Group, described kmsg.ShareGroupDescribeResponseGroup) int16 {
	group.HasMembers = len(described.Members) > 0
	for _, member := range described.Members {
		group.Topics = append(group.Topics, member.SubscribedTopicNames...)
	}
	return described.ErrorCode
}
