package collector_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

// patience is the broker deadline in real time, where it only guards against a hang. A test in which a deadline
// passes uses newVirtualFake.
const patience = 30 * time.Second

// fake is an in-process cluster with a setup client and a request recorder.
type fake struct {
	*kfake.Cluster
	t       *testing.T
	client  *kgo.Client
	admin   *kadm.Client
	network *kfaketest.Network // nil for TCP

	mu       sync.Mutex
	watching bool
	seen     []request
}

// request is one request as the cluster received it.
type request struct {
	node int32
	key  kmsg.Key
	body kmsg.Request
}

func newFake(t *testing.T, options ...kfake.Opt) *fake {
	t.Helper()
	return newFakeOn(t, nil, options...)
}

// newVirtualFake is newFake for a synctest bubble.
func newVirtualFake(t *testing.T, options ...kfake.Opt) *fake {
	t.Helper()
	return newFakeOn(t, kfaketest.NewNetwork(t), options...)
}

func newFakeOn(t *testing.T, network *kfaketest.Network, options ...kfake.Opt) *fake {
	t.Helper()
	defaults := []kfake.Opt{kfake.NumBrokers(3), kfaketest.CheckInterval(time.Second)}
	clientOptions := []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableClientMetrics()}
	if network != nil {
		defaults = append(defaults, kfake.ListenFn(network.Listen))
		clientOptions = append(clientOptions, kgo.Dialer(network.Dial))
	}
	cluster := kfaketest.Start(t, append(defaults, options...)...)
	f := &fake{Cluster: cluster, t: t, network: network}
	client, err := kgo.NewClient(append(clientOptions, kgo.SeedBrokers(cluster.ListenAddrs()...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	f.client = client
	f.admin = kadm.NewClient(client)
	cluster.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.record(r)
		return nil, nil, false
	})
	return f
}

// record records a request during watch. The caller holds f.mu.
func (f *fake) record(r kmsg.Request) {
	if f.watching {
		f.seen = append(f.seen, request{f.CurrentNode(), kmsg.Key(r.Key()), r})
	}
}

// watch returns the requests received while during ran, except ApiVersions.
func (f *fake) watch(during func()) []request {
	f.mu.Lock()
	f.watching, f.seen = true, nil
	f.mu.Unlock()
	during()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.watching = false
	return slices.DeleteFunc(f.seen, func(r request) bool { return r.key == kmsg.ApiVersions })
}

// topic creates an unreplicated topic with one partition per given leader.
func (f *fake) topic(name string, configs map[string]string, leaders ...int32) {
	f.t.Helper()
	values := map[string]*string{}
	for k, v := range configs {
		values[k] = &v
	}
	if _, err := f.admin.CreateTopic(f.t.Context(), int32(len(leaders)), 1, values, name); err != nil {
		f.t.Fatal(err)
	}
	for p, leader := range leaders {
		if err := f.MoveTopicPartition(name, int32(p), leader); err != nil {
			f.t.Fatal(err)
		}
	}
}

// produce appends records with the given timestamps to a partition.
func (f *fake) produce(topic string, partition int32, timestamps ...model.Instant) {
	f.t.Helper()
	for _, timestamp := range timestamps {
		record := &kgo.Record{Topic: topic, Partition: partition, Value: []byte("0123456789"), Timestamp: time.UnixMilli(int64(timestamp))}
		if err := f.client.ProduceSync(f.t.Context(), record).FirstErr(); err != nil {
			f.t.Fatal(err)
		}
	}
}

// commit commits for a group without members.
func (f *fake) commit(group, topic string, partition int32, offset int64) {
	f.t.Helper()
	offsets := kadm.Offsets{}
	offsets.Add(kadm.Offset{Topic: topic, Partition: partition, At: offset, LeaderEpoch: -1})
	if err := f.admin.CommitAllOffsets(f.t.Context(), group, offsets); err != nil {
		f.t.Fatal(err)
	}
}

// deleteRecords moves the log start.
func (f *fake) deleteRecords(topic string, partition int32, start int64) {
	f.t.Helper()
	if err := f.DeleteRecords(topic, partition, start); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fake) deleteTopic(name string) {
	f.t.Helper()
	if _, err := f.admin.DeleteTopics(f.t.Context(), name); err != nil {
		f.t.Fatal(err)
	}
}

// tick passes before each poll, so that a refresh with this interval comes due in virtual time too.
const tick = time.Nanosecond

// config returns a configuration that refreshes everything at every poll.
func (f *fake) config() collector.Config {
	c := collector.Default()
	c.Brokers = f.ListenAddrs()
	c.BrokerDeadline = patience
	if f.network != nil {
		c.Dial, c.BrokerDeadline = f.network.Dial, 5*time.Second
	}
	c.MetadataEvery, c.ConfigsEvery, c.SizesEvery = tick, tick, tick
	c.ReplicasEvery, c.DescribeEvery = tick, tick
	return c
}

// steady returns a configuration in which no periodic refresh comes due.
func (f *fake) steady() collector.Config {
	c := f.config()
	c.MetadataEvery, c.ConfigsEvery, c.SizesEvery = time.Hour, time.Hour, time.Hour
	c.ReplicasEvery, c.DescribeEvery = time.Hour, time.Hour
	return c
}

func newCollector(t *testing.T, config collector.Config) *collector.Collector {
	t.Helper()
	c, err := collector.New(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// clock advances 1 ms per call, so that all read times differ.
func clock() func() model.Instant {
	var mu sync.Mutex
	at := model.Instant(1_000)
	return func() model.Instant {
		mu.Lock()
		defer mu.Unlock()
		at++
		return at
	}
}

func poll(t *testing.T, c *collector.Collector, now func() model.Instant) *model.Snapshot {
	t.Helper()
	time.Sleep(tick)
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	return c.Poll(ctx, now)
}

// pollOK polls and fails the test on any problem.
func pollOK(t *testing.T, c *collector.Collector, now func() model.Instant) *model.Snapshot {
	t.Helper()
	s := poll(t, c, now)
	if len(s.Problems) > 0 {
		t.Fatalf("problems of a healthy cluster: %+v", s.Problems)
	}
	return s
}

func key(topic string, partition int32) model.PartitionKey {
	return model.PartitionKey{Topic: topic, Partition: partition}
}

// value returns the value of r, or fails the test if it was never read.
func value[T any](t *testing.T, what string, r model.Read[T]) T {
	t.Helper()
	v, ok := r.Get()
	if !ok {
		t.Fatalf("%s was never read", what)
	}
	return v
}

// want compares one value that was read.
func want[T comparable](t *testing.T, what string, r model.Read[T], expected T) {
	t.Helper()
	if v := value(t, what, r); v != expected {
		t.Errorf("%s: have %v, want %v", what, v, expected)
	}
}

// fresh checks that r was read in the snapshot's poll, and carried that it was read earlier.
func fresh[T any](t *testing.T, what string, s *model.Snapshot, r model.Read[T]) {
	t.Helper()
	if _, ok := r.FreshSince(s.Started); !ok {
		t.Errorf("%s was not read in this poll", what)
	}
}

func carried[T any](t *testing.T, what string, s *model.Snapshot, r model.Read[T]) {
	t.Helper()
	value(t, what, r)
	if _, ok := r.FreshSince(s.Started); ok {
		t.Errorf("%s was read in this poll, want it carried over", what)
	}
}

// offsetOf returns a group's offset with the time at which it was last read.
func offsetOf(g model.Group, k model.PartitionKey) model.Read[model.Commit] {
	return g.LastRead(g.Offsets.Get(k))
}

// problem finds the problem of a stage and cause, or fails the test.
func problem(t *testing.T, s *model.Snapshot, stage model.Stage, cause string) model.Problem {
	t.Helper()
	for _, p := range s.Problems {
		if p.Stage == stage && p.Cause == cause {
			if p.Detail == "" || strings.ContainsAny(p.Detail, "\n\r") || p.Count < 1 {
				t.Errorf("want a one-line detail and a count: %+v", p)
			}
			return p
		}
	}
	t.Fatalf("no problem of %s with cause %s among %+v", stage, cause, s.Problems)
	return model.Problem{}
}

func pattern(text string) *regexp.Regexp { return regexp.MustCompile(text) }

// polledOnce returns a cluster in which group billing has committed on topic orders, and a
// collector that has polled it.
func polledOnce(t *testing.T) (f *fake, c *collector.Collector, now func() model.Instant) {
	t.Helper()
	f = newFake(t)
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 0)
	c, now = newCollector(t, f.config()), clock()
	pollOK(t, c, now)
	return f, c, now
}
