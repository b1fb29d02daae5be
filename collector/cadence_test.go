package collector_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

func TestRefreshIntervals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		cluster := kfaketest.Start(t, kfake.NumBrokers(2), kfake.Ports(1, 2), kfake.ListenFn(network.Listen), kfake.SeedTopics(1, "orders"), kfaketest.CheckInterval(time.Second))
		var followers atomic.Int64
		cluster.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
			cluster.KeepControl()
			if r.(*kmsg.ListOffsetsRequest).ReplicaID == -2 {
				followers.Add(1)
			}
			return nil, nil, false
		})
		config := collector.Default()
		config.Brokers, config.Dial = cluster.ListenAddrs(), network.DialContext
		c := newCollector(t, config)
		defer c.Close() // before the bubble ends

		pollOK(t, c, wall)
		first, requested := c.Requests(), followers.Load()
		const minutes = 20
		for range 2 * minutes {
			time.Sleep(30 * time.Second)
			pollOK(t, c, wall)
		}
		now := c.Requests()
		const brokers = 2 // one is a follower
		for api, expected := range map[string]int64{
			"ListGroups": 2 * minutes * brokers, "DescribeConfigs": minutes * brokers, "DescribeLogDirs": minutes / 10 * brokers,
		} {
			if got := now[api] - first[api]; got != expected {
				t.Errorf("%s: %d in %d minutes, want %d", api, got, minutes, expected)
			}
		}
		if got := followers.Load() - requested; got != minutes/5 {
			t.Errorf("followers were queried %d times in %d minutes, want one in five", got, minutes)
		}
		// kgo refreshes metadata by itself every five minutes.
		if got := now["Metadata"] - first["Metadata"]; got < minutes || got > minutes+minutes/5 {
			t.Errorf("Metadata: %d in %d minutes, want one a minute", got, minutes)
		}
		// kgo sometimes sends Metadata to a bootstrap address, over a separate connection.
		if got := now["ApiVersions"] - first["ApiVersions"]; got > 2 {
			t.Errorf("reconnected between polls: %d more ApiVersions requests", got)
		}
	})
}
