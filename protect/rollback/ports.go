package rollback

import (
	"context"
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Kafka reads and changes a cluster for a rollback. Its first three methods are those that recover uses.
type Kafka interface {
	ClusterID(ctx context.Context) (string, error)
	Logs(ctx context.Context, partitions []model.PartitionKey) map[model.PartitionKey]execute.Log
	Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error
	// Settings reads the limits from each replica. The result has an entry for each topic.
	Settings(ctx context.Context, topics []string) map[string]TopicSettings
	// Groups returns every group of the cluster, with its offsets on the partitions. It fails unless the list is known to be whole.
	// The login must have Describe on their topics, which Settings shows. It is costly to fill Pending, so that is done only for
	// the groups that asksPending selects. Several goroutines may call that function at once.
	Groups(ctx context.Context, partitions []model.PartitionKey, asksPending func(group string) bool) ([]Group, error)
	// ProtectState reads a state topic of protect. One that does not exist is empty.
	ProtectState(ctx context.Context, stateTopic string) (protect.State, error)
}

// TopicSettings are the limits that all replicas of a topic report. If Err is set, the other fields mean nothing.
type TopicSettings struct {
	ID         model.TopicID // ID is zero if the brokers report none.
	Partitions int32
	// Replicas has one entry for each broker with a replica, and at least one.
	Replicas []map[topicconfig.Key]protect.Config
	// DefaultsErr is set if the brokers' defaults in Replicas are unknown.
	DefaultsErr error
	// Local has the highest local.retention.* of a tiered topic, for each limit whose local value does not follow the total.
	Local map[topicconfig.Key]int64
	Err   error
}

// Group is a group as its coordinator shows it.
type Group struct {
	Name    string
	Offsets map[model.PartitionKey]model.Offset
	// Pending has the topics with a partition on which the group's first offset is in an open transaction.
	Pending    map[string]bool
	HasMembers bool
	// Topics has those that its members subscribe to or are assigned, and Patterns the subscriptions in RE2 syntax that the broker
	// resolves. TopicsUnknown is set if some member does not show them, as during a rebalance.
	Topics, Patterns []string
	TopicsUnknown    bool
}

// RaiseSource asks an exporter for the raises in a scope.
type RaiseSource func(context.Context, Scope) (Raises, error)

// Raises has the ways back from some raises, and the poll that has judged them.
type Raises struct {
	Restores []raised.Restore
	// Part says in a clause why the exporter may not know all raises, or is empty.
	Part string
	// StateTopic is empty unless the exporter runs protect.
	StateTopic string
	// NeedsLogin is set if the exporter uses TLS or SASL.
	NeedsLogin bool
	// WatchingSince is the earliest time at which the exporter remembers to have watched the cluster.
	WatchingSince model.Maybe[model.Instant]
	// EndlessRebalances has the groups that it has seen in a rebalance throughout the last hour.
	EndlessRebalances []string

	// These fields describe the poll. PollStarted and Now are by the exporter's clock.
	ClusterID        string
	PollStarted, Now model.Instant
	Interval         time.Duration
	Stale            bool
}

// Scope selects the topics that were raised for a group, among some topics. An empty field stands for all.
type Scope struct {
	Group  string
	Topics model.Selection
	// Unjudged selects nothing. It has groups that only Kafka shows, and the answer has those that the overrides exempt.
	Unjudged []string
	// AcceptLoss has the groups whose unread records the operator gives up.
	AcceptLoss []string
}
