package collector_test

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
)

func TestBrokerThatRefusesConnectionsIsDownNotGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		f.topic("orders", nil, 0, 1)
		c := newCollector(t, f.config())
		now := clock()

		// List a fourth broker on a closed port.
		changed := f.metadata()
		dead := kmsg.NewMetadataResponseBroker()
		dead.NodeID, dead.Host, dead.Port = 9, "127.0.0.1", 9092
		changed.Brokers = append(changed.Brokers, dead)
		for i := range changed.Topics[0].Partitions {
			if p := &changed.Topics[0].Partitions[i]; p.Partition == 1 {
				p.Leader, p.Replicas = 9, []int32{9}
			}
		}
		end := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return changed })
		started := time.Now()
		s := poll(t, c, now)
		if took := time.Since(started); took > f.config().BrokerDeadline {
			t.Errorf("a refusal took %v", took)
		}
		fresh(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
		if _, ok := s.Partitions.Get(key("orders", 1)).End.Get(); ok || s.Brokers[9].Up {
			t.Errorf("broker: %+v, partition: %+v", s.Brokers[9], s.Partitions.Get(key("orders", 1)))
		}
		if p := problem(t, s, model.StageEnds, "refused"); p.Broker != 9 || p.Count != 1 {
			t.Errorf("problem: %+v", p)
		}

		end()
		s = pollOK(t, c, now)
		fresh(t, "end on the live leader", s, s.Partitions.Get(key("orders", 1)).End)
	})
}

func TestBrokerThatLeftIsListedWhileItHoldsReplicas(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	changed := f.metadata()
	changed.Brokers = slices.DeleteFunc(changed.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID != 0 })
	changed.Topics[0].Partitions[0].Replicas = []int32{0, 2}
	defer f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return changed })()

	s := poll(t, c, now)
	if _, there := s.Brokers[1]; there {
		t.Error("broker 1 left and has no replicas, but is still listed")
	}
	b, there := s.Brokers[2]
	if !there || b.Up {
		t.Errorf("broker 2 left and holds a replica: %+v", b)
	}
	carried(t, "last response", s, b.LastAnswer)
}

func TestRefusingSeedIsSkipped(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	config := f.config()
	config.Brokers = append([]string{net.JoinHostPort("127.0.0.1", strconv.Itoa(freePort(t)))}, config.Brokers...)
	pollOK(t, newCollector(t, config), clock())
}

func TestUnresponsiveSeedIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		f.topic("orders", nil, 0)
		silent := newFakeOn(t, f.network, kfake.NumBrokers(1))
		silent.silence(0)
		config := f.config()
		config.BrokerDeadline = time.Second
		config.Brokers = append(silent.ListenAddrs(), config.Brokers...)
		pollOK(t, newCollector(t, config), clock())
	})
}

func TestClusterStartsAfterCollector(t *testing.T) {
	port := freePort(t)
	config := collector.Default()
	config.BrokerDeadline = patience
	config.Brokers = []string{net.JoinHostPort("127.0.0.1", strconv.Itoa(port))}
	c := newCollector(t, config)
	now := clock()
	for range 2 {
		s := poll(t, c, now)
		if s.Reached || len(s.Brokers) != 0 {
			t.Errorf("snapshot without a cluster: %+v", s)
		}
		if p := problem(t, s, model.StageMetadata, "refused"); len(s.Problems) != 1 || !strings.Contains(p.Detail, "127.0.0.1") {
			t.Errorf("problems: %+v", s.Problems)
		}
	}

	f := newFake(t, kfake.NumBrokers(1), kfake.Ports(port))
	f.topic("orders", nil, 0)
	s := pollOK(t, c, now)
	if !s.Reached || s.Partitions.Len() != 1 {
		t.Errorf("snapshot after the cluster started: %+v", s)
	}

	f.Close()
	s = poll(t, c, now)
	if s.Reached || s.Brokers[0].Up {
		t.Error("Reached is set after the cluster stopped")
	}
	carried(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
}

// All brokers get new addresses behind the bootstrap name, and packets to the old ones are dropped.
func TestReplacedBrokersAreFoundByTheConfiguredAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const name = "bootstrap:9092"
		old := newVirtualFake(t, kfake.NumBrokers(12))
		replaced := newFakeOn(t, old.network)
		old.topic("orders", nil, 0)
		replaced.topic("orders", nil, 0)
		var moved atomic.Bool
		before, after := old.ListenAddrs(), replaced.ListenAddrs()
		config := old.steady()
		config.Brokers, config.BrokerDeadline = []string{name}, 600*time.Millisecond
		config.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			switch {
			case address == name && moved.Load():
				address = after[0]
			case address == name:
				address = before[0]
			case moved.Load() && slices.Contains(before, address):
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return old.network.Dial(ctx, network, address)
		}
		c := newCollector(t, config)
		now := clock()
		pollOK(t, c, now)
		moved.Store(true)
		old.Close()
		if s := poll(t, c, now); s.Reached {
			t.Fatal("Reached is set after the brokers stopped")
		}
		s := poll(t, c, now)
		fresh(t, "end in the second poll", s, s.Partitions.Get(key("orders", 0)).End)
	})
}

func freePort(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}
