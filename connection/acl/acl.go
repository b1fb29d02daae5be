// Package acl lists the Kafka ACLs that the exporter uses, and finds the missing ones in a poll's
// errors. docs/reference/permissions.md has the same list.
package acl

import "kafka-retention-exporter/model"

// Operation is an ACL operation, spelled as for kafka-acls.sh.
type Operation string

// The operations that the exporter uses.
const (
	Describe        Operation = "Describe"
	DescribeConfigs Operation = "DescribeConfigs"
	Read            Operation = "Read"
	Write           Operation = "Write"
	AlterConfigs    Operation = "AlterConfigs"
)

// Resource is a resource type, spelled as the option of kafka-acls.sh.
type Resource string

// The resource types that the exporter uses.
const (
	Topic           Resource = "topic"
	Group           Resource = "group"
	Cluster         Resource = "cluster"
	TransactionalID Resource = "transactional-id"
)

// ACL is one permission.
type ACL struct {
	Name      string // as in the docs
	Operation Operation
	Resource  Resource
	MSKAction string // the equivalent IAM action, without "kafka-cluster:"
	Impact    string // of its absence
}

// The ACLs. Only optional features need Read.
var (
	DescribeTopics = ACL{"Describe on a topic", Describe, Topic, "DescribeTopic",
		"these topics are not monitored"}
	DescribeGroups = ACL{"Describe on a group", Describe, Group, "DescribeGroup",
		"no committed offsets or forecasts for these groups (reason unreadable)"}
	DescribeCluster = ACL{"Describe on the cluster", Describe, Cluster, "DescribeCluster",
		"no log sizes or volumes, and retention.bytes is forecast only by offsets"}
	TopicConfigs = ACL{"DescribeConfigs on a topic", DescribeConfigs, Topic, "DescribeTopicDynamicConfiguration",
		"no configs or forecasts for these topics (reason config_unreadable)"}
	ClusterConfigs = ACL{"DescribeConfigs on the cluster", DescribeConfigs, Cluster, "DescribeClusterDynamicConfiguration",
		"a retention check interval of 300 s is assumed (the earliest possible loss time does not depend on it); offset expiry times are unknown"}
	ReadShardGroup = ACL{"Read on the group of --cluster.group", Read, Group, "AlterGroup",
		"this exporter gets no shard and serves only cluster-level metrics"}
	ReadOffsetsTopic = ACL{"Read on " + model.OffsetsTopic + " for --offsets.topic", Read, Topic, "ReadData",
		"no commit times, so some offset expiry times and the consumption rates at startup are unknown"}
	ReadConnectTopic = ACL{"Read on a connect-topic", Read, Topic, "ReadData",
		"its external offsets are unreadable or stale"}
)

// The ACLs that protect needs in addition. It also requires DescribeCluster and ClusterConfigs.
var (
	AlterTopics = ACL{"AlterConfigs on a topic of the policy", AlterConfigs, Topic, "AlterTopicDynamicConfiguration",
		"the retention of these topics is neither raised nor restored"}
	ReadState         = ACL{"Read on the state topic", Read, Topic, "ReadData", protectStops}
	WriteState        = ACL{"Write on the state topic", Write, Topic, "WriteData", protectStops}
	StateConfigs      = ACL{"DescribeConfigs on the state topic", DescribeConfigs, Topic, "DescribeTopicDynamicConfiguration", protectStops}
	WriteTransactions = ACL{"Write on the transactional ID", Write, TransactionalID, "AlterTransactionalId and kafka-cluster:DescribeTransactionalId", protectStops}
	CommitGroups      = ACL{"Read on a group with restore_offsets", Read, Group, "AlterGroup", offsetsStayExpired}
	CommitTopics      = ACL{"Read on a topic with restore_offsets", Read, Topic, "ReadData", offsetsStayExpired}
)

// The ACLs that recover --execute needs, besides TopicConfigs on the topics that it raises.
var (
	RaiseTopics   = ACL{"AlterConfigs on a topic to raise", AlterConfigs, Topic, "AlterTopicDynamicConfiguration", "the retention of these topics is not raised"}
	RecoverGroup  = ACL{"Read on the group to recover", Read, Group, "AlterGroup", noOffsetMoves}
	RecoverTopics = ACL{"Read on each topic of that group", Read, Topic, "ReadData", noOffsetMoves}
)

// ListAllGroups is what rollback --execute needs beside the ACLs to read and change its topics, their groups and the state topic.
var ListAllGroups = ACL{"Describe on the cluster, to list all groups", Describe, Cluster, "DescribeCluster", "rollback restores nothing"}

const (
	noOffsetMoves      = "recover moves no offset"
	protectStops       = "protect changes nothing"
	offsetsStayExpired = "expired offsets are not committed again"
)

// All returns every ACL of the exporter, in the order of reporting.
func All() []ACL {
	return []ACL{DescribeTopics, DescribeGroups, DescribeCluster, TopicConfigs, ClusterConfigs, ReadShardGroup, ReadOffsetsTopic, ReadConnectTopic}
}
