package compacted_test

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

// fixture is a fake cluster with the three-partition topic "kept", and the records read from it.
type fixture struct {
	*kfake.Cluster
	t      *testing.T
	client *kgo.Client
	admin  *kadm.Client
	topic  *compacted.Topic
	have   map[string]string // by key
	from   map[string]int32
	wanted func(int32) bool
}

func newFixture(t *testing.T) *fixture {
	cluster := kfaketest.Start(t, kfake.NumBrokers(2))
	s := &fixture{Cluster: cluster, t: t, have: map[string]string{}, from: map[string]int32{}}
	s.client = s.connect()
	s.admin, s.topic = kadm.NewClient(s.client), compacted.NewTopic(s.connect(), "kept")
	s.create()
	return s
}

func (s *fixture) connect() *kgo.Client {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableClientMetrics())
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(client.Close)
	return client
}

func (s *fixture) create() {
	s.t.Helper()
	if _, err := s.admin.CreateTopic(s.t.Context(), 3, 1, nil, "kept"); err != nil {
		s.t.Fatal(err)
	}
}

func (s *fixture) write(partition int32, key, value string) {
	s.t.Helper()
	r := &kgo.Record{Topic: "kept", Partition: partition, Key: []byte(key), Value: []byte(value)}
	if value == "" {
		r.Value = nil
	}
	if err := s.client.ProduceSync(s.t.Context(), r).FirstErr(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *fixture) read() error {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	return s.topic.Read(ctx, compacted.Sink{
		Wanted: s.wanted,
		Take: func(r compacted.Record) {
			if r.Value == nil {
				delete(s.have, string(r.Key))
				return
			}
			s.have[string(r.Key)], s.from[string(r.Key)] = string(r.Value), r.Partition
		},
		Forget: func(partition int32) {
			maps.DeleteFunc(s.have, func(key, _ string) bool { return s.from[key] == partition })
		},
	})
}

// expect reads and compares the accumulated records.
func (s *fixture) expect(what string, want map[string]string) {
	s.t.Helper()
	if err := s.read(); err != nil {
		s.t.Errorf("%s: %v", what, err)
	}
	if !maps.Equal(s.have, want) {
		s.t.Errorf("%s: have %v, want %v", what, s.have, want)
	}
}

func TestReadIsIncremental(t *testing.T) {
	s := newFixture(t)
	s.expect("empty", map[string]string{})
	if !s.topic.Complete() {
		t.Error("an empty topic is not complete after one read")
	}
	s.write(0, "a", "1")
	s.write(1, "b", "1")
	s.expect("first", map[string]string{"a": "1", "b": "1"})
	s.write(0, "a", "2")
	s.write(1, "b", "")
	s.write(2, "c", "1")
	s.expect("then", map[string]string{"a": "2", "c": "1"})
}

func TestOnlyWantedPartitionsAreRead(t *testing.T) {
	s := newFixture(t)
	s.write(0, "a", "1")
	s.write(1, "b", "1")
	s.wanted = func(partition int32) bool { return partition == 0 }
	s.expect("one partition", map[string]string{"a": "1"})
	s.wanted = func(partition int32) bool { return partition == 1 }
	s.expect("another", map[string]string{"b": "1"})
	if s.topic.Current(0) || !s.topic.Current(1) {
		t.Error("want only the wanted partition to be current")
	}
	s.wanted = nil
	s.expect("all", map[string]string{"a": "1", "b": "1"})
}

func TestOffsetOutOfRangeResetsThePartition(t *testing.T) {
	s := newFixture(t)
	s.write(0, "a", "1")
	s.write(0, "b", "1")
	if err := s.DeleteRecords("kept", 0, 1); err != nil {
		t.Fatal(err)
	}
	s.expect("a log that begins later", map[string]string{"b": "1"})
	s.write(0, "c", "1")
	s.write(0, "d", "1")
	if err := s.DeleteRecords("kept", 0, 3); err != nil {
		t.Fatal(err)
	}
	s.expect("a log whose start passed us", map[string]string{"d": "1"})
	if err := s.DeleteRecords("kept", 0, 4); err != nil {
		t.Fatal(err)
	}
	s.expect("a log that is empty", map[string]string{"d": "1"})
	if !s.topic.Current(0) {
		t.Error("the empty partition is not current")
	}
}

func TestRecreatedTopic(t *testing.T) {
	s := newFixture(t)
	s.write(0, "a", "1")
	s.expect("first", map[string]string{"a": "1"})
	if _, err := s.admin.DeleteTopics(t.Context(), "kept"); err != nil {
		t.Fatal(err)
	}
	s.create()
	s.client = s.connect() // without the old topic's metadata
	s.write(1, "b", "1")
	for range 2 { // the first read fails on the old topic ID
		_ = s.read()
	}
	s.expect("the new one", map[string]string{"b": "1"})
}

func TestLeadersThatMove(t *testing.T) {
	s := newFixture(t)
	s.write(0, "a", "1")
	s.expect("first", map[string]string{"a": "1"})
	for leader := range int32(2) {
		if err := s.MoveTopicPartition("kept", 0, leader); err != nil {
			t.Fatal(err)
		}
		_ = s.read() // fails if the leader moved
	}
	s.write(0, "a", "2")
	_ = s.read()
	s.expect("elsewhere", map[string]string{"a": "2"})
}

func TestAuthorizationErrorIsReturned(t *testing.T) {
	s := newFixture(t)
	s.write(0, "a", "1")
	s.write(1, "b", "1")
	s.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: "kept", Partitions: []int32{1}, Err: kerr.TopicAuthorizationFailed})
	if err := s.read(); !errors.Is(err, kerr.TopicAuthorizationFailed) {
		t.Errorf("error %v", err)
	}
	s.expect("allowed again", map[string]string{"a": "1", "b": "1"})
}
