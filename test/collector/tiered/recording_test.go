package tiered_test

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

const (
	version = "4.3.1"
	task    = time.Second // remote.log.manager.task.interval.ms
	poll    = time.Second
	gap     = 200 * time.Millisecond // between records
	length  = 62 * time.Second
)

// startTiered runs a broker whose remote storage is a temporary directory.
func startTiered(t *testing.T) *kafkatest.Cluster {
	properties := tieredProperties("org.apache.kafka.server.log.remote.storage.LocalTieredStorage")
	properties["rsm.config.dir"] = filepath.Join(t.TempDir(), "remote")
	return kafkatest.Start(t, kafkatest.Options{
		Version:    version,
		Jars:       []string{"org.apache.kafka:kafka-storage:" + version + ":jar:test"},
		Properties: properties,
	})
}

// tieredProperties enable tiered storage with a RemoteStorageManager class.
func tieredProperties(class string) map[string]string {
	return map[string]string{
		"remote.log.storage.system.enable":                         "true",
		"remote.log.storage.manager.class.name":                    class,
		"remote.log.metadata.manager.listener.name":                "PLAINTEXT",
		"rlmm.config.remote.log.metadata.topic.replication.factor": "1",
		"rlmm.config.remote.log.metadata.topic.num.partitions":     "2",
		"remote.log.manager.task.interval.ms":                      fmt.Sprint(task.Milliseconds()),
	}
}

// tieredTopic creates a tiered topic with one-second segments.
func tieredTopic(ctx context.Context, c *kafkatest.Cluster, name string, configs map[string]string) {
	all := map[string]string{"remote.storage.enable": "true", "segment.ms": "1000", "file.delete.delay.ms": "500"}
	maps.Copy(all, configs)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name, Configs: all}))
}

// recording holds the polls and actual deletions of one run.
type recording struct {
	c          *kafkatest.Cluster
	truth      *kafkatest.Truth
	polls      []observation
	mu         sync.Mutex
	timestamps map[string][]time.Time // of every record
}

// observation is one poll and each topic's tier offsets just after it.
type observation struct {
	watch.Sight
	at, done time.Time // before and after the poll
	tiers    map[string]tiers
}

// record creates the topics and stopped groups, then polls while producing.
func record(t *testing.T, c *kafkatest.Cluster, topics map[string]map[string]string) *recording {
	ctx := c.Context(length + time.Minute)
	s := &recording{c: c, timestamps: map[string][]time.Time{}}
	var keys []kafkatest.Key
	for topic, configs := range topics {
		tieredTopic(ctx, c, topic, configs)
		keys = append(keys, kafkatest.Key{Topic: topic})
		s.produce(ctx, t, topic, early+3)
		c.Must(c.Commit(ctx, "early", topic, 0, early))
	}
	s.truth = c.Truth(100*time.Millisecond, keys...)
	running, stop := context.WithTimeout(ctx, length)
	defer stop()
	var records sync.WaitGroup
	defer records.Wait()
	for topic := range topics {
		records.Go(func() {
			for every := newTicker(running, gap); every.next(); {
				s.produce(ctx, t, topic, 1)
			}
		})
	}
	cl := c.Client()
	watcher := watch.New(t, c.Addresses(), poll)
	for every := newTicker(running, poll); every.next(); {
		if len(s.polls) == 20 {
			c.Must(c.Commit(ctx, "late", "aged", 0, late))
		}
		one := observation{at: time.Now(), Sight: watcher.Poll(ctx), tiers: map[string]tiers{}}
		one.done = time.Now()
		for topic := range topics {
			offsets, err := readTiers(ctx, cl, topic)
			c.Must(err)
			one.tiers[topic] = offsets
		}
		s.polls = append(s.polls, one)
	}
	return s
}

// produce appends single-record batches with the current time.
func (s *recording) produce(ctx context.Context, t *testing.T, topic string, records int) {
	for range records {
		now := time.Now()
		if _, err := s.c.Produce(ctx, topic, 0, 100, now); err != nil {
			t.Error(err)
		}
		s.mu.Lock()
		s.timestamps[topic] = append(s.timestamps[topic], now)
		s.mu.Unlock()
	}
}

// loss returns the change that moved the log start (not the local one) past an offset.
func (s *recording) loss(t *testing.T, topic string, offset int64) kafkatest.Change {
	t.Helper()
	change, ok := s.truth.Passed(kafkatest.Key{Topic: topic}, offset)
	if !ok {
		t.Fatalf("%s: offset %d was not deleted; changes: %+v", topic, offset, s.truth.Changes(kafkatest.Key{Topic: topic}))
	}
	return change
}

// pair is the forecast for a group that has committed.
func (s observation) pair(t *testing.T, group, topic string) forecast.Pair {
	t.Helper()
	f, ok := s.Pair(group, topic)
	if !ok {
		t.Fatalf("no forecast for %s on %s", group, topic)
	}
	return f
}

// ticker ticks until its context ends.
type ticker struct {
	ctx   context.Context
	ticks *time.Ticker
}

func newTicker(ctx context.Context, gap time.Duration) ticker {
	return ticker{ctx, time.NewTicker(gap)}
}

func (t ticker) next() bool {
	select {
	case <-t.ctx.Done():
		t.ticks.Stop()
		return false
	case <-t.ticks.C:
		return true
	}
}

func timeOf(at model.Instant) time.Time { return time.UnixMilli(int64(at)) }

// outside returns the distance from at to the change's time window.
func outside(at time.Time, w kafkatest.Change) time.Duration {
	return max(w.After.Sub(at), at.Sub(w.Before), 0)
}
