package recovery

import (
	"cmp"
	"context"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Kafka reads and changes a cluster. It caches nothing, and each call handles all its topics or partitions at once.
type Kafka interface {
	// ClusterID returns "" if the brokers report no ID.
	ClusterID(ctx context.Context) (string, error)
	// Limits reads the retention limits. The result has an entry for each topic.
	Limits(ctx context.Context, topics []string) map[string]TopicLimits
	// Alter sets retention limits, and returns the errors by topic.
	Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error
	// Members describes the members of a group. A group that does not exist has none.
	Members(ctx context.Context, group string) (Members, error)
	// Commits returns all committed offsets of a group.
	Commits(ctx context.Context, group string) (map[model.PartitionKey]protect.Commit, error)
	// Pending returns the partitions, among those given, on which an open transaction holds an offset of the group.
	Pending(ctx context.Context, group string, partitions []model.PartitionKey) ([]model.PartitionKey, error)
	// Logs reads where the logs start and end. The result has an entry for each partition.
	Logs(ctx context.Context, partitions []model.PartitionKey) map[model.PartitionKey]execute.Log
	// Commit commits offsets for a group without members, and returns the errors by partition.
	Commit(ctx context.Context, group string, commits map[model.PartitionKey]protect.Commit) map[model.PartitionKey]error
}

// Members describes the members of a group.
type Members struct {
	Exist bool
	// Names has the client ID and the host of each member, sorted. It is empty if the coordinator does not describe them.
	Names []string
	// SomeAreStatic is set if a member has a group.instance.id.
	SomeAreStatic bool
}

// TopicLimits are a topic's retention limits. Brokers can differ, because of their defaults or because a change has not
// reached all of them.
type TopicLimits struct {
	// OnLeaders has the lowest values of the leaders that answered.
	OnLeaders topicconfig.Limits
	// Highest has the highest values of the replicas that answered.
	Highest topicconfig.Limits
	// Partitions is how many partitions the topic has.
	Partitions int32
	// Unanswered is the reason why one of the leaders did not answer.
	Unanswered error
	// Err is set if no leader answered. The other fields then mean nothing.
	Err error
}

// failure returns why the limits of some leader are unknown, or nil.
func (l TopicLimits) failure() error { return cmp.Or(l.Err, l.Unanswered) }

// Plans is the source of one group's plans.
type Plans interface {
	// Latest returns the plan from the latest poll.
	Latest(ctx context.Context) (Answer, error)
}

// Answer is a plan with the poll from which it was made. It may come from another host, so none of it is trusted.
type Answer struct {
	Plan      verdict.GroupPlan
	ClusterID string
	// PollStarted is when that poll began, and Now is when the answer was given. Both are by the exporter's clock.
	PollStarted, Now model.Instant
	// Interval is the time between polls.
	Interval time.Duration
	Stale    bool
}
