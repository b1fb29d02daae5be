package recover

// This file runs a rollback against a real broker without an exporter, to see what its looks at Kafka cost and find.

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wire"
	"kafka-retention-exporter/verdict/topicconfig"
)

// meteredKafka notes the bytes of the responses to each look at the groups.
type meteredKafka struct {
	admin.Recovery
	t     *testing.T
	bytes atomic.Int64
	looks []int64
	// afterLook runs after each look.
	afterLook func()
}

func newMeteredKafka(t *testing.T, cluster *kafkatest.Cluster) *meteredKafka {
	m := &meteredKafka{t: t, afterLook: func() {}}
	brokers := wire.Proxy(t, cluster.Addresses(), wire.AdmitAll, func(_ kmsg.Request, response kmsg.Response) bool {
		m.bytes.Add(int64(len(response.AppendTo(nil))))
		return true
	})
	connector, err := kafkaconn.New(kafkaconn.Config{Brokers: brokers, BrokerDeadline: time.Minute, MaxResponseBytes: kafkaconn.DefaultMaxResponseBytes})
	harness.Must(t, err)
	m.Recovery = admin.NewRecovery(connector)
	t.Cleanup(m.Close)
	return m
}

func (m *meteredKafka) Groups(ctx context.Context, partitions []model.PartitionKey, asksPending func(string) bool) ([]rollback.Group, error) {
	began := time.Now()
	m.bytes.Store(0)
	groups, err := m.Recovery.Groups(ctx, partitions, asksPending)
	m.looks = append(m.looks, m.bytes.Load())
	m.t.Logf("look %d: %d bytes in %v", len(m.looks), m.bytes.Load(), time.Since(began).Round(time.Millisecond))
	m.afterLook()
	return groups, err
}

// rollBack runs the rollback of one topic, with an exporter that calls it safe and has judged some readers.
func (m *meteredKafka) rollBack(topic kafkatest.Topic, readers ...raised.Reader) rollback.Outcome {
	clusterID, err := m.ClusterID(m.t.Context())
	harness.Must(m.t, err)
	unlimited := topicconfig.NewSetting(topicconfig.Unlimited, true)
	restore := raised.Restore{Topic: topic.Name, Partitions: topic.Partitions, Readers: readers, Limits: [...]raised.Limit{
		{Raised: true, Present: topicconfig.NewSetting(raisedRetention.Milliseconds(), false), Old: topicconfig.NewSetting(oldRetention.Milliseconds(), false)},
		{Present: unlimited, Old: unlimited},
	}}
	raises := func(context.Context, rollback.Scope) (rollback.Raises, error) {
		now := model.InstantOf(time.Now())
		return rollback.Raises{Restores: []raised.Restore{restore}, ClusterID: clusterID, PollStarted: now, Now: now}, nil
	}
	result := rollback.Executor{Kafka: m, Raises: raises, Clock: execute.SystemClock{}}.Run(m.t.Context(), rollback.Scope{})
	if len(result.Errors) > 0 {
		m.t.Fatal(result.Errors)
	}
	return result.Topics[0]
}

func startWithRaisedTopic(t *testing.T, partitions int32) (*kafkatest.Cluster, kafkatest.Topic) {
	tier.Full(t)
	kafkatest.Require(t)
	cluster := kafkatest.Start(t, kafkatest.Options{})
	orders := kafkatest.Topic{Name: "orders", Partitions: partitions, Configs: map[string]string{"retention.ms": millis(raisedRetention)}}
	cluster.Must(cluster.CreateTopic(cluster.Context(patience), orders))
	cluster.Must(cluster.CreateTopic(cluster.Context(patience), kafkatest.Topic{Name: "clicks"}))
	return cluster, orders
}

// The reader of the raised topic commits its last records only after the third look.
func TestRollbackBesideTenThousandGroups(t *testing.T) {
	const (
		groups, partitions, writers = 10_000, 1000, 16
		looksWithoutProof           = 3
		maxLookBytes                = 2_000_000
	)
	cluster, orders := startWithRaisedTopic(t, partitions)
	ctx, now := t.Context(), time.Now()
	_, err := cluster.Produce(ctx, orders.Name, 0, 10, now, now, now)
	cluster.Must(err)
	cluster.Must(cluster.Commit(ctx, "billing", orders.Name, 0, 0))
	var running sync.WaitGroup
	for writer := range writers {
		running.Go(func() {
			for i := writer; i < groups && !t.Failed(); i += writers {
				if err := cluster.Commit(ctx, fmt.Sprintf("service-%05d", i), "clicks", 0, 0); err != nil {
					t.Error(err)
				}
			}
		})
	}
	running.Wait()

	kafka := newMeteredKafka(t, cluster)
	kafka.afterLook = func() {
		if len(kafka.looks) == looksWithoutProof {
			cluster.Must(cluster.Commit(ctx, "billing", orders.Name, 0, 3))
		}
	}
	billing := raised.Reader{Group: "billing", Positions: []raised.Position{{Committed: model.Known[model.Offset](0), Proof: raised.ReachesEnd}}}
	if outcome := kafka.rollBack(orders, billing); outcome.Status != execute.Done {
		t.Errorf("the status is %s: %s", outcome.Status, outcome.Detail())
	}
	var costly []int
	for i, bytes := range kafka.looks {
		if bytes > maxLookBytes {
			costly = append(costly, i)
		}
	}
	if len(kafka.looks) != looksWithoutProof+3 || !slices.Equal(costly, []int{len(kafka.looks) - 2}) {
		t.Errorf("the looks have read %d bytes, want only the last but one to ask for pending offsets", kafka.looks)
	}
}

// A KIP-848 member subscribes to a pattern before the topic exists. The broker resolves it again only at the next heartbeat,
// which the member never sends, so no assignment shows the topic.
func TestRollbackFindsAPattern(t *testing.T) {
	cluster, orders := startWithRaisedTopic(t, 1)
	cluster.Must(cluster.AwaitGroups(t.Context()))
	join := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	join.Group, join.MemberID, join.RebalanceTimeoutMillis = "audit", "AAAAAAAAAAAAAAAAAAAAAQ", int32(patience.Milliseconds())
	join.SubscribedTopicRegex, join.Topics = new("refund.*"), []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	joined, err := join.RequestWith(t.Context(), cluster.Client())
	cluster.Must(err)
	cluster.Must(kerr.ErrorForCode(joined.ErrorCode))
	refunds := orders
	refunds.Name = "refunds"
	cluster.Must(cluster.CreateTopic(t.Context(), refunds))

	kafka := newMeteredKafka(t, cluster)
	if outcome := kafka.rollBack(refunds); !strings.Contains(outcome.Refusal, "members of group audit on it") {
		t.Errorf("the topic that matches is %s: %s", outcome.Status, outcome.Detail())
	}
	if outcome := kafka.rollBack(orders); outcome.Status != execute.Done {
		t.Errorf("the other topic is %s: %s", outcome.Status, outcome.Detail())
	}
}
