package shardgroup

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/wait"
)

// releasedBalancer has the protocol name of release 0.12.0, which also offers cooperative-sticky.
type releasedBalancer struct{ balancer }

func (releasedBalancer) ProtocolName() string { return "longest-owner" }

func TestRollingUpgradeFindsACommonProtocol(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := kfaketest.NewNetwork(t)
		cluster := kfaketest.Start(t, kfake.ListenFn(network.Listen), kfake.SeedTopics(6, Topic))
		seeds, dialer := kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.Dial)
		released := releasedBalancer{balancer{func() claims { return nil }}}
		old, err := kgo.NewClient(seeds, dialer, kgo.ConsumerGroup("exporters"), kgo.ConsumeTopics(Topic),
			kgo.Balancers(released, kgo.CooperativeStickyBalancer()), kgo.HeartbeatInterval(100*time.Millisecond))
		if err != nil {
			t.Fatal(err)
		}
		defer old.Close()
		m, err := Join("exporters", seeds, dialer)
		if err != nil {
			t.Fatal(err)
		}
		defer m.Close()
		await := func(partitions int) {
			t.Helper()
			if !wait.Holds(time.Minute, func() bool { return len(m.claims()) == partitions }) {
				t.Fatalf("the member owns %v, want %d partitions (%v)", m.claims(), partitions, m.Err())
			}
		}
		await(3)
		old.LeaveGroup()
		await(6)
	})
}
