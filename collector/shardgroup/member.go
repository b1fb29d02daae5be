// Package shardgroup shards a cluster across several exporters. They join one consumer group that
// subscribes to __consumer_offsets but fetches nothing. The owner of a partition watches the groups
// stored in it, and the topics whose names hash to it. The group coordinator handles membership,
// failure detection and rebalancing.
//
// The group uses the classic protocol, in which the client sets the session timeout: 6 s, the
// default of group.min.session.timeout.ms. Under KIP-848 the broker sets it, to 45 s by default. A
// member whose session expired keeps watching its shard until it has rejoined, and is then assigned
// the same shard, so an outage resets no counters.
//
// The only additional ACL is Read on that group. Nothing is committed.
package shardgroup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
)

// Topic is the topic whose partitions define the shards.
const Topic = "__consumer_offsets"

// SessionTimeout is how long a member may miss heartbeats before its shard is reassigned.
const SessionTimeout = 6 * time.Second

const heartbeatInterval = time.Second

// leaveTimeout bounds LeaveGroup. If that fails, the other members wait for the session timeout.
const leaveTimeout = 2 * time.Second

// Member is one exporter in the group. It is safe for concurrent use.
type Member struct {
	client *kgo.Client

	mu         sync.Mutex
	ownedSince map[int32]time.Time // since when each partition is owned
	lost       bool                // the session ended, and the member has not rejoined
	lastErr    error               // why it ended
	assigned   chan struct{}
	once       sync.Once
}

var _ kgo.HookGroupManageError = (*Member)(nil)

// Join joins the group in the background, using the given connection options.
func Join(group string, connection ...kgo.Opt) (*Member, error) {
	m := &Member{ownedSince: map[int32]time.Time{}, assigned: make(chan struct{})}
	client, err := kgo.NewClient(append(slices.Clone(connection),
		kgo.ConsumerGroup(group),
		kgo.ConsumeTopics(Topic),
		kgo.DisableAutoCommit(),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()),
		kgo.Balancers(balancer{m.claims}),
		kgo.SessionTimeout(SessionTimeout),
		kgo.HeartbeatInterval(heartbeatInterval),
		kgo.OnPartitionsAssigned(m.onAssigned),
		kgo.OnPartitionsRevoked(m.onRevoked),
		kgo.OnPartitionsLost(m.onLost),
		kgo.WithHooks(m),
	)...)
	if err != nil {
		return nil, fmt.Errorf("configure membership in group %s: %w", group, err)
	}
	// Pause before the first assignment, so that nothing is ever fetched.
	client.PauseFetchTopics(Topic)
	m.client = client
	return m, nil
}

// Shard returns the member's current shard, given the partition count of Topic.
func (m *Member) Shard(of int32) model.Shard {
	m.mu.Lock()
	defer m.mu.Unlock()
	return model.ShardOf(of, slices.Collect(maps.Keys(m.ownedSince)))
}

func (m *Member) claims() claims {
	m.mu.Lock()
	defer m.mu.Unlock()
	now, owned := time.Now(), claims{}
	for partition, since := range m.ownedSince {
		owned[partition] = model.MillisOf(now.Sub(since))
	}
	return owned
}

// Err returns the last group error, or nil if there was none since the last assignment.
func (m *Member) Err() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lastErr
}

// Await blocks until the first assignment or until ctx ends.
func (m *Member) Await(ctx context.Context) {
	select {
	case <-m.assigned:
	case <-ctx.Done():
	}
}

// Close leaves the group, so that the others need not wait for the session to end.
func (m *Member) Close() {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	_ = m.client.LeaveGroupContext(ctx) // the session timeout covers a failure
	m.client.Close()
}

func (m *Member) onAssigned(_ context.Context, _ *kgo.Client, added map[string][]int32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.lost { // after a rejoin, added is the whole assignment
		maps.DeleteFunc(m.ownedSince, func(partition int32, _ time.Time) bool { return !slices.Contains(added[Topic], partition) })
	}
	m.lost, m.lastErr = false, nil
	now := time.Now()
	for _, partition := range added[Topic] {
		if _, owned := m.ownedSince[partition]; !owned {
			m.ownedSince[partition] = now
		}
	}
	m.once.Do(func() { close(m.assigned) })
}

func (m *Member) onRevoked(_ context.Context, _ *kgo.Client, revoked map[string][]int32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, partition := range revoked[Topic] {
		delete(m.ownedSince, partition)
	}
}

func (m *Member) onLost(context.Context, *kgo.Client, map[string][]int32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lost = true
}

// OnGroupManageError records the error for Err. kgo rejoins by itself.
func (m *Member) OnGroupManageError(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lastErr = err
}
