package admin

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
)

// These are the states of a group without members.
const (
	emptyState = "Empty"
	deadState  = "Dead"
)

// Members asks the coordinator for the members of a group, under any protocol.
func (r Recovery) Members(ctx context.Context, group string) (members recovery.Members, _ error) {
	response, err := askGroupCoordinator[*kmsg.DescribeGroupsResponse](ctx, r.Client, group, func() kmsg.Request {
		return &kmsg.DescribeGroupsRequest{Groups: []string{group}}
	})
	if err != nil {
		return members, explainOffsets(err, acl.DescribeGroups, group, "")
	}
	if len(response.Groups) != 1 {
		return members, errIncomplete
	}
	described := response.Groups[0]
	err = kerr.ErrorForCode(described.ErrorCode)
	isNotClassic := errors.Is(err, kerr.GroupIDNotFound) || err == nil && described.State == deadState
	switch {
	case isNotClassic:
		return r.listedMembers(ctx, group)
	case err != nil:
		return members, explainOffsets(err, acl.DescribeGroups, group, "")
	}
	members.Exist = described.State != emptyState
	for _, m := range described.Members {
		addMember(&members, m.ClientID, m.ClientHost, m.InstanceID)
	}
	return members, nil
}

// listedMembers looks for the group's state in its coordinator's ListGroups response, which covers all protocols. The
// names are only for a message, so they are left out if the request for them fails.
func (r Recovery) listedMembers(ctx context.Context, group string) (members recovery.Members, _ error) {
	response, err := askGroupCoordinator[*kmsg.ListGroupsResponse](ctx, r.Client, group, func() kmsg.Request { return kmsg.NewPtrListGroupsRequest() })
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return members, requestFailed(err)
	}
	i := slices.IndexFunc(response.Groups, func(g kmsg.ListGroupsResponseGroup) bool { return g.Group == group })
	members.Exist = i >= 0 && !slices.Contains([]string{emptyState, deadState, ""}, response.Groups[i].GroupState)
	if !members.Exist {
		return members, nil
	}
	described, _ := askGroupCoordinator[kmsg.Response](ctx, r.Client, group, func() kmsg.Request {
		if strings.EqualFold(response.Groups[i].GroupType, model.KindStreams.String()) {
			return &kmsg.StreamsGroupDescribeRequest{Groups: []string{group}}
		}
		return &kmsg.ConsumerGroupDescribeRequest{Groups: []string{group}}
	})
	switch described := described.(type) {
	case *kmsg.ConsumerGroupDescribeResponse:
		for _, g := range described.Groups {
			for _, m := range g.Members {
				addMember(&members, m.ClientID, m.ClientHost, m.InstanceID)
			}
		}
	case *kmsg.StreamsGroupDescribeResponse:
		for _, g := range described.Groups {
			for _, m := range g.Members {
				addMember(&members, m.ClientID, m.ClientHost, m.InstanceID)
			}
		}
	}
	return members, nil
}

// addMember keeps the names sorted. Kafka writes a host as /192.0.2.1.
func addMember(members *recovery.Members, clientID, host string, instanceID *string) {
	name := clientID + " on " + strings.TrimPrefix(host, "/")
	position, _ := slices.BinarySearch(members.Names, name)
	members.Names = slices.Insert(members.Names, position, name)
	members.SomeAreStatic = members.SomeAreStatic || instanceID != nil
}

// Commits returns a group's committed offsets on all topics that the login may describe.
func (r Recovery) Commits(ctx context.Context, group string) (map[model.PartitionKey]protect.Commit, error) {
	commits, _, err := r.fetchOffsets(ctx, kmsg.OffsetFetchRequest{Group: group})
	return commits, err
}

// Pending returns the partitions, among those given, on which an open transaction holds an offset of the group.
func (r Recovery) Pending(ctx context.Context, group string, partitions []model.PartitionKey) ([]model.PartitionKey, error) {
	_, pending, err := r.fetchOffsets(ctx, kmsg.OffsetFetchRequest{Group: group, Topics: offsetFetchTopics(partitions), RequireStable: true})
	return pending, err
}

func offsetFetchTopics(partitions []model.PartitionKey) []kmsg.OffsetFetchRequestTopic {
	topics := []kmsg.OffsetFetchRequestTopic{} // nil would ask for all topics.
	for topic, numbers := range byTopic(partitions) {
		topics = append(topics, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: numbers})
	}
	return topics
}

// Commit commits offsets for a group without members, in requests that are never retried, and returns the errors by
// partition. If the Read ACL is missing on a topic, it commits nothing, although the broker would accept the other topics.
func (r Recovery) Commit(ctx context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error {
	topics := slices.Sorted(maps.Keys(byTopic(slices.Collect(maps.Keys(commits)))))
	deniedTopics, err := r.unreadableTopics(ctx, topics)
	errs := map[model.PartitionKey]error{}
	if err == nil && len(deniedTopics) == 0 {
		for key, err := range r.commitOffsets(ctx, group, commits) {
			errs[key] = explainCommit(err, group, key.Topic)
		}
		return errs
	}
	for key := range commits {
		errs[key] = cmp.Or(err, execute.ErrNotSent)
		if slices.Contains(deniedTopics, key.Topic) {
			errs[key] = &DeniedError{acl.RecoverTopics, key.Topic}
		}
	}
	return errs
}

// explainCommit converts the error of a commit into an error for the operator, and returns nil for nil.
func explainCommit(err error, group, topic string) error {
	switch {
	case errors.Is(err, kerr.UnknownMemberID),
		errors.Is(err, kerr.IllegalGeneration),
		errors.Is(err, kerr.RebalanceInProgress),
		errors.Is(err, kerr.StaleMemberEpoch):
		return execute.ErrHasMembers
	case errors.Is(err, kerr.GroupAuthorizationFailed):
		return &DeniedError{acl.RecoverGroup, group}
	}
	return explain(err, acl.RecoverTopics, topic)
}
