package protect

import (
	"context"
	"errors"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Config is a topic's retention.ms or retention.bytes, as one broker resolves it.
type Config struct {
	topicconfig.Setting
	// Default is the value that applies without an override.
	Default int64
}

// Description is a topic's ID and retention limits, as the brokers report them.
type Description struct {
	ID model.TopicID
	// Replicas has retention.ms and retention.bytes from each broker that hosts a replica and responded.
	Replicas map[model.BrokerID]map[topicconfig.Key]Config
	// Err is set if the ID is unknown or no replica responded. It is ErrNoTopic if the topic does not exist.
	Err error
}

// LogDir is a log directory. Its Sizes are only those of the requested topics.
type LogDir = disks.LogDir

// Cluster reads and changes topics and committed offsets. It caches nothing: each call asks the brokers.
type Cluster interface {
	// Describe reads the ID and limits of the topics. The result has an entry for each topic, even after an error.
	Describe(ctx context.Context, topics []string) map[string]Description
	// LogDirs returns the log directories whose free space could be read. The error explains why others are missing.
	LogDirs(ctx context.Context, topics []string) ([]LogDir, error)
	// Alter changes retention.ms and retention.bytes of a topic together, for each topic in changes, and returns the
	// errors by topic. For an inherited setting, it deletes the topic's override. Alter sends nothing after ctx has
	// ended.
	Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error
	// FetchOffsets returns a group's committed offsets on a topic, by partition. The result is empty if the group does
	// not exist.
	FetchOffsets(ctx context.Context, group, topic string) (map[int32]Commit, error)
	// CommitOffsets commits offsets for a group without members. It sends nothing after ctx has ended.
	CommitOffsets(ctx context.Context, group, topic string, offsets map[int32]Commit) error
	// DeniedCommits checks the ACLs that CommitOffsets needs, and returns the groups and topics that lack an ACL.
	DeniedCommits(ctx context.Context, groups, topics []string) (deniedGroups, deniedTopics []string, err error)
}

// Commit is a committed offset with its metadata. The JSON tags are part of the state topic's format.
type Commit struct {
	Offset   model.Offset `json:"offset"`
	Metadata string       `json:"metadata,omitempty"`
}

// Store reads and writes the state topic, the Kafka topic in which protect keeps its own state. It presents that topic
// as a map from each message key to the last value that a transaction has committed for it.
type Store interface {
	// Load returns the state topic's values by key, and writes nothing. The result may lack the latest transactions.
	Load(ctx context.Context) (map[string][]byte, error)
	// Acquire fences all other writers of the state topic, and then returns the last committed value of every key.
	Acquire(ctx context.Context) (map[string][]byte, error)
	// Commit writes all values or none. A nil value deletes its key. After an error, the values may or may not have
	// been written, and Acquire must precede the next Commit.
	Commit(ctx context.Context, values map[string][]byte) error
}

var (
	// ErrNoTopic says that a topic does not exist.
	ErrNoTopic = errors.New("the topic does not exist")
	// ErrFenced says that another writer has acquired the Store.
	ErrFenced = errors.New("another instance has taken over")
)

// RefusedError says that a broker has answered a config change with a refusal, so that the change cannot arrive later.
type RefusedError struct{ Reason error }

func (e RefusedError) Error() string { return e.Reason.Error() }
func (e RefusedError) Unwrap() error { return e.Reason }
