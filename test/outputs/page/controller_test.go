package page

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
)

// controllerOf returns the real controller of protect, which changes the simulated cluster.
func controllerOf(t *testing.T, c *cluster) *protect.Controller {
	t.Helper()
	rules, err := policy.Decode([]byte(c.policy))
	if err != nil {
		t.Fatal(err)
	}
	return &protect.Controller{
		Policy: rules, Cluster: c, Store: stateTopic{}, Instance: "page",
		Logger: slog.New(slog.DiscardHandler), Clock: c.clock, Sleep: func(time.Duration) {},
	}
}

// Describe implements protect.Cluster. All limits are overrides.
func (c *cluster) Describe(_ context.Context, topics []string) map[string]protect.Description {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := map[string]protect.Description{}
	for _, name := range topics {
		s := c.topics[name].settings
		out[name] = protect.Description{ID: model.TopicID{1}, Replicas: map[model.BrokerID]map[topicconfig.Key]protect.Config{1: {
			topicconfig.RetentionMs:    {Setting: topicconfig.Setting{Value: int64(s.RetentionMs), Source: model.SourceTopic}, Default: int64(hour)},
			topicconfig.RetentionBytes: {Setting: topicconfig.Setting{Value: int64(s.RetentionBytes), Source: model.SourceTopic}, Default: -1},
		}}}
	}
	return out
}

// LogDirs implements protect.Cluster with one large volume.
func (c *cluster) LogDirs(_ context.Context, topics []string) ([]protect.LogDir, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	dir := protect.LogDir{Broker: 1, Path: "/var/lib/kafka", Total: 4 << 40, Usable: 3 << 40, Sizes: map[model.PartitionKey]model.Bytes{}}
	for _, name := range topics {
		t := c.topics[name]
		for i := range t.partitions {
			dir.Sizes[model.PartitionKey{Topic: name, Partition: i}] = model.Bytes(float64(t.offsetAt(c.now)-t.logStart(c.now)) * t.recordSize)
		}
	}
	return []protect.LogDir{dir}, nil
}

// Alter implements protect.Cluster. The tests use it for changes by hand too.
func (c *cluster) Alter(_ context.Context, changes map[string]map[topicconfig.Key]topicconfig.Setting) map[string]error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for name, settings := range changes {
		t := c.topics[name]
		t.deletedTo = t.logStart(c.now)
		if s, changed := settings[topicconfig.RetentionMs]; changed {
			t.settings.RetentionMs = model.Millis(s.Value)
		}
		if s, changed := settings[topicconfig.RetentionBytes]; changed {
			t.settings.RetentionBytes = model.Bytes(s.Value)
		}
		c.topics[name] = t
	}
	return nil
}

// stateTopic is a protect.Store with one writer.
type stateTopic map[string][]byte

func (s stateTopic) Load(context.Context) (map[string][]byte, error) { return maps.Clone(s), nil }

func (s stateTopic) Acquire(ctx context.Context) (map[string][]byte, error) { return s.Load(ctx) }

func (s stateTopic) Commit(_ context.Context, values map[string][]byte) error {
	maps.Copy(s, values)
	maps.DeleteFunc(s, func(_ string, value []byte) bool { return value == nil })
	return nil
}

// FetchOffsets and CommitOffsets are not needed, because no offset expires.
func (*cluster) FetchOffsets(context.Context, string, string) (map[int32]protect.Commit, error) {
	return nil, errors.ErrUnsupported
}

func (*cluster) DeniedCommits(context.Context, []string, []string) (groups, topics []string, _ error) {
	return nil, nil, nil
}

func (*cluster) CommitOffsets(context.Context, string, string, map[int32]protect.Commit) error {
	return errors.ErrUnsupported
}
