package admin

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/recovery"
)

// These are the states of a group without members.
const (
	emptyState = "Empty"
	deadState  = "Dead"
)

// lastCommitVersionByName is the last version of OffsetCommit that names topics. Later ones need their IDs.
const lastCommitVersionByName = 9

// Members asks the coordinator whether a group has members, under any protocol.
func (r Recovery) Members(ctx context.Context, group string) (members recovery.Members, _ error) {
	ctx, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	if err := r.client.connect(); err != nil {
		return members, err
	}
	shard := r.client.client.RequestSharded(ctx, &kmsg.DescribeGroupsRequest{Groups: []string{group}})[0]
	if shard.Err != nil {
		return members, explainOffsets(shard.Err, acl.DescribeGroups, group, "")
	}
	groups := shard.Resp.(*kmsg.DescribeGroupsResponse).Groups
	if len(groups) != 1 {
		return members, errIncomplete
	}
	err := kerr.ErrorForCode(groups[0].ErrorCode)
	isNotClassic := errors.Is(err, kerr.GroupIDNotFound) || err == nil && groups[0].State == deadState
	switch {
	case isNotClassic:
		members.Exist, err = r.isListedWithMembers(ctx, shard.Meta.NodeID, group)
		return members, err
	case err != nil:
		return members, explainOffsets(err, acl.DescribeGroups, group, "")
	}
	return recovery.Members{Exist: groups[0].State != emptyState}, nil
}

// isListedWithMembers looks for the group's state in its coordinator's ListGroups response, which covers all protocols.
func (r Recovery) isListedWithMembers(ctx context.Context, coordinator int32, group string) (bool, error) {
	response, err := send[*kmsg.ListGroupsResponse](ctx, r.client, coordinator, kmsg.NewPtrListGroupsRequest())
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return false, requestFailed(err)
	}
	return slices.ContainsFunc(response.Groups, func(g kmsg.ListGroupsResponseGroup) bool {
		return g.Group == group && !slices.Contains([]string{emptyState, deadState, ""}, g.GroupState)
	}), nil
}

// Commits returns a group's committed offsets on all topics that the login may describe.
func (r Recovery) Commits(ctx context.Context, group string) (map[model.PartitionKey]protect.Commit, error) {
	ctx, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	if err := r.client.connect(); err != nil {
		return nil, err
	}
	fetched, err := kadm.NewClient(r.client.client).FetchOffsets(ctx, group)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return nil, explainOffsets(err, acl.DescribeGroups, group, "")
	}
	commits := map[model.PartitionKey]protect.Commit{}
	for _, o := range fetched.Sorted() {
		if o.Err != nil {
			return nil, explain(o.Err, acl.DescribeTopics, o.Topic)
		}
		if o.At >= 0 { // A negative offset means that the group has not committed on the partition.
			commits[model.PartitionKey{Topic: o.Topic, Partition: o.Partition}] = protect.Commit{Offset: model.Offset(o.At), Metadata: o.Metadata}
		}
	}
	return commits, nil
}

// Pending returns the partitions, among those given, on which an open transaction holds an offset of the group.
func (r Recovery) Pending(ctx context.Context, group string, partitions []model.PartitionKey) (pending []model.PartitionKey, _ error) {
	ctx, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	if err := r.client.connect(); err != nil {
		return nil, err
	}
	request := &kmsg.OffsetFetchRequest{Group: group, RequireStable: true}
	for topic, numbers := range byTopic(partitions) {
		request.Topics = append(request.Topics, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: numbers})
	}
	response, err := request.RequestWith(ctx, r.client.client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nil, explainOffsets(err, acl.DescribeGroups, group, "")
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode == kerr.UnstableOffsetCommit.Code {
				pending = append(pending, model.PartitionKey{Topic: t.Topic, Partition: p.Partition})
			}
		}
	}
	return pending, nil
}

// Commit commits offsets for a group without members, in one request that is never retried, and returns the errors by
// partition. If the Read ACL is missing on a topic, it commits nothing, although the broker would accept the other topics.
func (r Recovery) Commit(ctx context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error {
	ctx, cancel := context.WithTimeout(ctx, recoveryTimeout)
	defer cancel()
	partitions := byTopic(slices.Collect(maps.Keys(commits)))
	_, deniedTopics, err := r.client.DeniedCommits(ctx, []string{group}, slices.Sorted(maps.Keys(partitions)))
	var response *kmsg.OffsetCommitResponse
	switch {
	case err != nil:
	case len(deniedTopics) > 0:
		err = recovery.ErrNotSent
	default:
		response, err = r.sendCommit(ctx, commitRequest(group, partitions, commits))
		err = explainCommit(err, group, "")
	}
	errs := map[model.PartitionKey]error{}
	for key := range commits {
		errs[key] = cmp.Or(err, errIncomplete)
		if slices.Contains(deniedTopics, key.Topic) {
			errs[key] = &DeniedError{acl.RecoverTopics, key.Topic}
		}
	}
	if err != nil {
		return errs
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			errs[model.PartitionKey{Topic: t.Topic, Partition: p.Partition}] = explainCommit(kerr.ErrorForCode(p.ErrorCode), group, t.Topic)
		}
	}
	maps.DeleteFunc(errs, func(_ model.PartitionKey, err error) bool { return err == nil })
	return errs
}

func (r Recovery) sendCommit(ctx context.Context, request *kmsg.OffsetCommitRequest) (*kmsg.OffsetCommitResponse, error) {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.OffsetCommit.Int16(), lastCommitVersionByName)
	client, err := r.client.newWriter(kgo.MaxVersions(versions))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	return request.RequestWith(ctx, client)
}

// commitRequest returns the OffsetCommit request of a client that is no member. Each offset has the leader epoch -1, so
// that no consumer checks it against the epoch of another offset.
func commitRequest(group string, partitions map[string][]int32, commits map[model.PartitionKey]protect.Commit) *kmsg.OffsetCommitRequest {
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = group
	for topic, numbers := range partitions {
		t := kmsg.OffsetCommitRequestTopic{Topic: topic}
		for _, number := range numbers {
			commit := commits[model.PartitionKey{Topic: topic, Partition: number}]
			p := kmsg.NewOffsetCommitRequestTopicPartition()
			p.Partition, p.Offset, p.LeaderEpoch, p.Metadata = number, int64(commit.Offset), -1, &commit.Metadata
			t.Partitions = append(t.Partitions, p)
		}
		request.Topics = append(request.Topics, t)
	}
	return request
}

// explainCommit converts the error of a commit into an error for the operator, and returns nil for nil.
func explainCommit(err error, group, topic string) error {
	switch {
	case errors.Is(err, kerr.UnknownMemberID),
		errors.Is(err, kerr.IllegalGeneration),
		errors.Is(err, kerr.RebalanceInProgress),
		errors.Is(err, kerr.StaleMemberEpoch):
		return recovery.ErrHasMembers
	case errors.Is(err, kerr.GroupAuthorizationFailed):
		return &DeniedError{acl.RecoverGroup, group}
	}
	return explain(err, acl.RecoverTopics, topic)
}
