package command_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

// staleCluster has two brokers. Until caughtUp is set, the second reports the default retention.ms,
// like a broker that has lost the controller. A real broker cannot be held in that state.
type staleCluster struct {
	*kfake.Cluster
	config   collector.Config
	client   *kgo.Client
	caughtUp atomic.Bool
}

func newStaleCluster(t *testing.T) *staleCluster {
	t.Helper()
	network := kfaketest.NewNetwork(t)
	cluster := kfaketest.Start(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(2), kfaketest.CheckInterval(time.Second))
	b := &staleCluster{Cluster: cluster, config: collector.Default()}
	b.config.Brokers, b.config.Dial = cluster.ListenAddrs(), network.Dial
	var err error
	if b.client, err = kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.Dial)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.client.Close)
	retention := "86400000"
	if _, err := kadm.NewClient(b.client).CreateTopic(t.Context(), 1, 2, map[string]*string{"retention.ms": &retention}, "orders"); err != nil {
		t.Fatal(err)
	}
	cluster.ControlKey(int16(kmsg.DescribeConfigs), b.describe)
	return b
}

// describe serves the second broker's DescribeConfigs: the first broker's response with
// retention.ms reset.
func (b *staleCluster) describe(r kmsg.Request) (response kmsg.Response, err error, handled bool) {
	b.KeepControl()
	if b.CurrentNode() != 1 || b.caughtUp.Load() {
		return nil, nil, false
	}
	b.SleepControl(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		response, err = b.client.Broker(0).Request(ctx, r)
	})
	if err != nil {
		return nil, err, true
	}
	configs := response.(*kmsg.DescribeConfigsResponse)
	for i := range configs.Resources {
		for j := range configs.Resources[i].Configs {
			if c := &configs.Resources[i].Configs[j]; c.Name == "retention.ms" {
				week := "604800000"
				c.Value, c.Source = &week, kmsg.ConfigSourceDefaultConfig
			}
		}
	}
	return configs, nil, true
}

func notAppliedFindings(t *testing.T, b *staleCluster) []answers.Finding {
	t.Helper()
	polled, err := command.Look(t.Context(), b.config, time.Second, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer polled.Close()
	out, err := polled.Check(t.Context(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(out.Findings, func(f answers.Finding) bool { return f.Finding != "not_applied" })
}

func TestCheckFindsStaleReplicaConfig(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newStaleCluster(t)
		found := notAppliedFindings(t, b)
		if len(found) != 1 || !strings.Contains(found[0].Evidence, "broker 1 applies retention.ms=604800000") || !strings.Contains(found[0].Cure[0], "HOST_OF_BROKER_1") {
			t.Errorf("%+v", found)
		}
		b.caughtUp.Store(true)
		if still := notAppliedFindings(t, b); len(still) > 0 {
			t.Errorf("findings after the broker caught up: %+v", still)
		}
	})
}
