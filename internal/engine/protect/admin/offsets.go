package admin

import (
	"cmp"
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/model"
)

// FetchOffsets implements protect.Cluster.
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
			return nil, failure(o.Err)
		}
		if o.At >= 0 {
			offsets[partition] = protect.Commit{Offset: model.Offset(o.At), Metadata: o.Metadata}
		}
	}
	return offsets, nil
}

// CommitOffsets implements protect.Cluster. Like Alter, it uses a client of its own that never retries.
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

func explainOffsets(err error, onGroup acl.ACL, group, topic string) error {
	if errors.Is(err, kerr.GroupAuthorizationFailed) {
		return &DeniedError{onGroup, group}
	}
	return explain(err, acl.CommitTopics, topic)
}

// DeniedCommits returns the groups and the topics on which an ACL for CommitOffsets is missing. It writes nothing.
func (c *Client) DeniedCommits(ctx context.Context, groups, topics []string) (deniedGroups, deniedTopics []string, err error) {
	if err := c.connect(); err != nil {
		return nil, nil, err
	}
	// Brokers set the sign bit if they do not say which operations are allowed.
	lacksRead := func(operations int32) bool { return operations >= 0 && operations&(1<<kmsg.ACLOperationRead) == 0 }
	described, err := (&kmsg.DescribeGroupsRequest{Groups: groups, IncludeAuthorizedOperations: true}).RequestWith(ctx, c.client)
	if err != nil {
		return nil, nil, failure(err)
	}
	for _, g := range described.Groups {
		if g.ErrorCode == kerr.GroupAuthorizationFailed.Code || g.ErrorCode == 0 && lacksRead(g.AuthorizedOperations) {
			deniedGroups = append(deniedGroups, g.Group)
		}
	}
	request := &kmsg.MetadataRequest{IncludeTopicAuthorizedOperations: true}
	for _, topic := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	metadata, err := request.RequestWith(ctx, c.client)
	if err != nil {
		return nil, nil, failure(err)
	}
	for _, t := range metadata.Topics {
		if t.Topic != nil && t.ErrorCode == 0 && lacksRead(t.AuthorizedOperations) {
			deniedTopics = append(deniedTopics, *t.Topic)
		}
	}
	return deniedGroups, deniedTopics, nil
}
