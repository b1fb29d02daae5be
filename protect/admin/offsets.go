package admin

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
)

const (
	// maxCommitBytes limits the records that one OffsetCommit request causes. The coordinator writes them as one batch,
	// which may have 1 MB by default.
	maxCommitBytes = 500_000
	// commitRecordOverhead is more than the record of one offset has beside the group, the topic and the metadata.
	commitRecordOverhead = 100
)

// FetchOffsets returns a group's committed offsets on a topic, by partition. A group that does not exist has none.
// FetchOffsets implements [protect.Cluster].
func (c *Client) FetchOffsets(ctx context.Context, group, topic string) (map[int32]protect.Commit, error) {
	commits, _, err := c.fetchOffsets(ctx, kmsg.OffsetFetchRequest{Group: group})
	offsets := map[int32]protect.Commit{}
	for key, commit := range commits {
		if key.Topic == topic {
			offsets[key.Partition] = commit
		}
	}
	return offsets, err
}

// fetchOffsets returns the committed offsets on the request's topics, or on all if those are nil. If the request requires
// stable offsets, the partitions on which an open transaction holds one are in pending instead.
func (c *Client) fetchOffsets(ctx context.Context, request kmsg.OffsetFetchRequest) (commits map[model.PartitionKey]protect.Commit, pending []model.PartitionKey, _ error) {
	response, err := askGroupCoordinator[*kmsg.OffsetFetchResponse](ctx, c, request.Group, func() kmsg.Request { return new(request) })
	return commitsOf(request.Group, response, err)
}

// commitsOf returns the result of fetchOffsets from a response, or from the error of its request.
func commitsOf(group string, response *kmsg.OffsetFetchResponse, err error) (commits map[model.PartitionKey]protect.Commit, pending []model.PartitionKey, _ error) {
	if err == nil && response.ErrorCode != kerr.GroupIDNotFound.Code {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nil, nil, explainOffsets(err, acl.DescribeGroups, group, "")
	}
	commits = map[model.PartitionKey]protect.Commit{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			key := model.PartitionKey{Topic: t.Topic, Partition: p.Partition}
			switch err := kerr.ErrorForCode(p.ErrorCode); {
			case errors.Is(err, kerr.UnstableOffsetCommit):
				pending = append(pending, key)
			case err != nil:
				return nil, nil, explain(err, acl.DescribeTopics, t.Topic)
			case p.Offset >= 0: // A negative offset means that the group has not committed on the partition.
				commits[key] = protect.Commit{Offset: model.Offset(p.Offset), Metadata: *cmp.Or(p.Metadata, new(""))}
			}
		}
	}
	return commits, pending, nil
}

// groupCoordinator asks any broker that responds for a group's coordinator. Unlike kgo, it remembers no answer.
func (c *Client) groupCoordinator(ctx context.Context, group string) (*kmsg.FindCoordinatorResponse, error) {
	response, err := firstResult(ctx, c, nextBrokerAfter, func(ctx context.Context) (*kmsg.FindCoordinatorResponse, error) {
		return (&kmsg.FindCoordinatorRequest{CoordinatorKey: group}).RequestWith(ctx, c.client)
	})
	if err != nil {
		return nil, err
	}
	return response, kerr.ErrorForCode(response.ErrorCode)
}

// askGroupCoordinator sends a request that changes nothing to a group's coordinator. Each call of request must return a new value.
func askGroupCoordinator[R kmsg.Response](ctx context.Context, c *Client, group string, request func() kmsg.Request) (R, error) {
	return firstResult(ctx, c, askAgainAfter, func(ctx context.Context) (none R, _ error) {
		coordinator, err := c.groupCoordinator(ctx, group)
		if err != nil {
			return none, err
		}
		return send[R](ctx, c, coordinator.NodeID, request())
	})
}

// CommitOffsets commits offsets on a topic for a group that has no members. CommitOffsets implements [protect.Cluster].
func (c *Client) CommitOffsets(ctx context.Context, group, topic string, offsets map[int32]protect.Commit) error {
	commits := map[model.PartitionKey]protect.Commit{}
	for partition, commit := range offsets {
		commits[model.PartitionKey{Topic: topic, Partition: partition}] = commit
	}
	errs := c.commitOffsets(ctx, group, commits)
	if len(errs) == 0 {
		return nil
	}
	first := slices.MinFunc(slices.Collect(maps.Keys(errs)), model.PartitionKey.Compare)
	return explainOffsets(errs[first], acl.CommitGroups, group, topic)
}

// commitOffsets commits offsets for a group that has no members, and returns Kafka's errors by partition.
func (c *Client) commitOffsets(ctx context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	largestRecord := commitRecordOverhead
	for key, commit := range commits {
		largestRecord = max(largestRecord, len(group)+len(key.Topic)+len(commit.Metadata)+commitRecordOverhead)
	}
	keys := slices.SortedFunc(maps.Keys(commits), model.PartitionKey.Compare)
	errs := map[model.PartitionKey]error{}
	for batch := range slices.Chunk(keys, max(1, maxCommitBytes/largestRecord)) {
		answered, err := c.sendCommit(ctx, commitRequest(group, batch, commits))
		for _, key := range batch {
			if code, isAnswered := answered[key]; !isAnswered || code != 0 {
				errs[key] = cmp.Or(err, kerr.ErrorForCode(code), errIncomplete)
			}
		}
	}
	return errs
}

// sendCommit sends a request once, straight to the coordinator, and returns the error codes by partition.
func (c *Client) sendCommit(ctx context.Context, request *kmsg.OffsetCommitRequest) (map[model.PartitionKey]int16, error) {
	coordinator, err := c.groupCoordinator(ctx, request.Group)
	if err != nil {
		return nil, err
	}
	writer, err := c.newWriter(net.JoinHostPort(coordinator.Host, strconv.Itoa(int(coordinator.Port))))
	if err != nil {
		return nil, err
	}
	defer writer.Close()
	response, err := request.RequestWith(ctx, writer.SeedBrokers()[0])
	if err != nil {
		return nil, err
	}
	codes := map[model.PartitionKey]int16{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			codes[model.PartitionKey{Topic: t.Topic, Partition: p.Partition}] = p.ErrorCode
		}
	}
	return codes, nil
}

// commitRequest returns the OffsetCommit request of a client that is no member, for some of the commits. Each offset has
// the leader epoch -1, so that no consumer checks it against the epoch of another offset.
func commitRequest(group string, partitions []model.PartitionKey, commits map[model.PartitionKey]protect.Commit) *kmsg.OffsetCommitRequest {
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = group
	for topic, numbers := range byTopic(partitions) {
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

// explainOffsets converts the error of an offset fetch or commit into an error for the operator, and returns nil for
// nil. onGroup is the ACL that is reported as missing if access to the group was denied.
func explainOffsets(err error, onGroup acl.ACL, group, topic string) error {
	if errors.Is(err, kerr.GroupAuthorizationFailed) {
		return &DeniedError{onGroup, group}
	}
	return explain(err, acl.CommitTopics, topic)
}

// DeniedCommits returns the groups and the topics, among those given, that lack the Read ACL that CommitOffsets needs.
// It asks the brokers for the authorized operations, and writes nothing.
func (c *Client) DeniedCommits(ctx context.Context, groups, topics []string) (deniedGroups, deniedTopics []string, err error) {
	if err := c.connect(); err != nil {
		return nil, nil, err
	}
	groupsRequest := &kmsg.DescribeGroupsRequest{Groups: groups, IncludeAuthorizedOperations: true}
	described, err := groupsRequest.RequestWith(ctx, c.client)
	if err != nil {
		return nil, nil, requestFailed(err)
	}
	for _, g := range described.Groups {
		describeDenied := g.ErrorCode == kerr.GroupAuthorizationFailed.Code
		readDenied := g.ErrorCode == 0 && lacksRead(g.AuthorizedOperations)
		if describeDenied || readDenied {
			deniedGroups = append(deniedGroups, g.Group)
		}
	}
	deniedTopics, err = c.unreadableTopics(ctx, topics)
	return deniedGroups, deniedTopics, err
}

// unreadableTopics returns the topics, among those given, that lack the Read ACL.
func (c *Client) unreadableTopics(ctx context.Context, topics []string) ([]string, error) {
	request := metadataRequest(append([]string{}, topics...)) // nil would ask for all topics.
	request.IncludeTopicAuthorizedOperations = true
	m, err := c.askMetadata(ctx, *request)
	return slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return m.checkTopic(topic) != nil || !lacksRead(m.topics[topic].AuthorizedOperations)
	}), err
}

// lacksRead reports whether a bit field of authorized operations is known to exclude Read. A broker that does not report
// the operations sends a negative value.
func lacksRead(operations int32) bool {
	reported := operations >= 0
	return reported && operations&(1<<kmsg.ACLOperationRead) == 0
}
