package admin

import (
	"cmp"
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
)

// FetchOffsets returns a group's committed offsets on a topic, by partition. A group that does not exist has none.
// FetchOffsets implements [protect.Cluster].
func (c *Client) FetchOffsets(ctx context.Context, group, topic string) (map[int32]protect.Commit, error) {
	if err := c.connect(); err != nil {
		return nil, err
	}
	fetched, err := kadm.NewClient(c.client).FetchOffsets(ctx, group)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return nil, explainOffsets(err, acl.DescribeGroups, group, topic)
	}
	offsets := map[int32]protect.Commit{}
	for partition, o := range fetched[topic] {
		if o.Err != nil {
			return nil, requestFailed(o.Err)
		}
		if o.At >= 0 { // A negative offset means that the group has not committed on the partition.
			offsets[partition] = protect.Commit{Offset: model.Offset(o.At), Metadata: o.Metadata}
		}
	}
	return offsets, nil
}

// CommitOffsets commits offsets on a topic for a group that has no members. It uses a short-lived client that never
// retries, so that the commit is not sent after ctx has ended. CommitOffsets implements [protect.Cluster].
func (c *Client) CommitOffsets(ctx context.Context, group, topic string, offsets map[int32]protect.Commit) error {
	client, err := c.newWriter()
	if err != nil {
		return err
	}
	defer client.Close()
	var commits kadm.Offsets
	for partition, commit := range offsets {
		commits.Add(kadm.Offset{Topic: topic, Partition: partition, At: int64(commit.Offset), LeaderEpoch: -1, Metadata: commit.Metadata})
	}
	responses, err := kadm.NewClient(client).CommitOffsets(ctx, group, commits)
	return explainOffsets(cmp.Or(err, responses.Error()), acl.CommitGroups, group, topic)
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
	topicsRequest := &kmsg.MetadataRequest{IncludeTopicAuthorizedOperations: true}
	for _, topic := range topics {
		topicsRequest.Topics = append(topicsRequest.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	metadata, err := topicsRequest.RequestWith(ctx, c.client)
	if err != nil {
		return nil, nil, requestFailed(err)
	}
	for _, t := range metadata.Topics {
		if t.Topic != nil && t.ErrorCode == 0 && lacksRead(t.AuthorizedOperations) {
			deniedTopics = append(deniedTopics, *t.Topic)
		}
	}
	return deniedGroups, deniedTopics, nil
}

// lacksRead reports whether a bit field of authorized operations is known to exclude Read. A broker that does not report
// the operations sends a negative value.
func lacksRead(operations int32) bool {
	reported := operations >= 0
	return reported && operations&(1<<kmsg.ACLOperationRead) == 0
}
