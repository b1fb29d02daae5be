package protect

import (
	"context"
	"errors"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// Config is a Key of a topic as one broker resolves it.
type Config struct {
	topicconfig.Setting
	// Default is the value that applies without an override.
	Default int64
}

// Description is a topic's identity and limits.
type Description struct {
	ID model.TopicID
	// Replicas has both keys from each broker with a replica that responded.
	Replicas map[model.BrokerID]map[topicconfig.Key]Config
	// Err is set if the ID is unknown or no replica responded. It is ErrNoTopic if the topic does not exist.
	Err error
}

// LogDir is a log directory and its file system.
type LogDir struct {
	Broker        model.BrokerID
	Host, Path    string
	Total, Usable model.Bytes
	// Sizes covers the replicas of the requested topics.
	Sizes map[model.PartitionKey]model.Bytes
}

// Cluster reads and changes topics and committed offsets. Each call sends its requests anew.
type Cluster interface {
	// Describe returns an entry for each topic.
	Describe(ctx context.Context, topics []string) map[string]Description
	// LogDirs returns those whose free space could be read. The error explains why others are missing.
	LogDirs(ctx context.Context, topics []string) ([]LogDir, error)
	// Alter changes each topic's keys together, and returns the errors by topic. An inherited setting deletes the
	// override. It sends nothing after ctx has ended.
	Alter(ctx context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error
	// FetchOffsets returns a group's committed offsets on a topic, by partition. A group that does not exist has none.
	FetchOffsets(ctx context.Context, group, topic string) (map[int32]Commit, error)
	// CommitOffsets commits for a group without members. It sends nothing after ctx has ended.
	CommitOffsets(ctx context.Context, group, topic string, offsets map[int32]Commit) error
	// DeniedCommits returns those of some groups and topics on which an ACL for CommitOffsets is missing.
	DeniedCommits(ctx context.Context, groups, topics []string) (deniedGroups, deniedTopics []string, err error)
}

// Commit is a committed offset. The JSON tags are those of the state topic.
type Commit struct {
	Offset   model.Offset `json:"offset"`
	Metadata string       `json:"metadata,omitempty"`
}

// Store is the state topic: the last committed value of each key.
type Store interface {
	// Load may miss the latest commits. It writes nothing.
	Load(ctx context.Context) (map[string][]byte, error)
	// Acquire fences all other writers, and then returns everything that was committed.
	Acquire(ctx context.Context) (map[string][]byte, error)
	// Commit writes all values or none; nil deletes a key. After an error it is unknown which, and Acquire must
	// precede the next Commit.
	Commit(ctx context.Context, values map[string][]byte) error
}

var (
	// ErrNoTopic says that a topic does not exist.
	ErrNoTopic = errors.New("the topic does not exist")
	// ErrFenced says that another writer has acquired the Store.
	ErrFenced = errors.New("another instance has taken over")
)
