package largebudget

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/test/collector/budget"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
)

// With 10,000 partitions and 200 stopped groups, most polls after the timestamp lookups send only
// ListGroups, OffsetFetch, two ListOffsets and DescribeConfigs (for topics with lag).
func TestLargeClusterRequestBudget(t *testing.T) {
	tier.Full(t)
	// After the first ten polls, the logs of lagging groups are studied 200 at a time. That takes a few more lookups.
	const interval, startPolls, studyPolls = 10 * time.Second, 10, 12
	synctest.Test(t, func(t *testing.T) {
		m, stop := budget.Start(t, largeCluster(t), interval)
		time.Sleep(17 * time.Minute)
		synctest.Wait()
		stop()
		for _, p := range m.PerPoll(startPolls)[:studyPolls] {
			if budget.Requests(p) > 8 {
				t.Errorf("a poll that studies logs sent more than 8 requests: %v", p)
			}
		}
		polls := m.PerPoll(startPolls + studyPolls)
		others := map[string]int64{}
		fast := 0
		for _, p := range polls {
			n := budget.Requests(p)
			if n < 3 || p["ListGroups"] != 1 || p["OffsetFetch"] != 1 || p["ListOffsets"] < 1 {
				t.Fatalf("a poll lacks a required request: %v", p)
			}
			if n == 5 && p["DescribeConfigs"] == 1 {
				fast++
				continue
			}
			for api, n := range p {
				others[api] += n
			}
		}
		t.Logf("%d of %d polls sent 5 requests; total of the others: %v", fast, len(polls), others)
		if len(polls) < 75 || fast*10 < len(polls)*7 {
			t.Errorf("%d of %d polls sent 5 requests, want at least 7 in 10", fast, len(polls))
		}
		if mean := float64(budget.Requests(budget.Total(polls))) / float64(len(polls)); mean > 5.5 {
			t.Errorf("%.2f requests per poll, want at most 5.5", mean)
		}
	})
}

// largeCluster starts kfake with 1,000 topics of ten partitions and default configs.
func largeCluster(t *testing.T) collector.Config {
	t.Helper()
	var network kfake.VirtualNetwork
	cluster := kfaketest.Start(t, kfake.Ports(9092), kfake.ListenFn(network.Listen), kfaketest.CheckInterval(5*time.Minute))
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.DialContext),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableClientMetrics())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	fillLarge(t, client)
	config := collector.Default()
	config.Brokers, config.Dial = cluster.ListenAddrs(), network.DialContext
	return config
}

func fillLarge(t *testing.T, client *kgo.Client) {
	t.Helper()
	const topics, each, groups = 1000, 10, 200
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	admin := kadm.NewClient(client)
	names := make([]string, topics)
	for i := range names {
		names[i] = fmt.Sprintf("topic-%d", i)
	}
	for some := range slices.Chunk(names, 100) {
		if _, err := admin.CreateTopics(ctx, each, 1, nil, some...); err != nil {
			t.Fatal(err)
		}
		var records []*kgo.Record
		for _, name := range some {
			for p := range int32(each) {
				for hour := range 6 {
					timestamp := time.Now().Add(-time.Duration(24-4*hour) * time.Hour)
					records = append(records, &kgo.Record{Topic: name, Partition: p, Value: []byte("0123456789"), Timestamp: timestamp})
				}
			}
		}
		if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	for g := range groups {
		offsets := kadm.Offsets{}
		for i := range 5 * each {
			offsets.Add(kadm.Offset{Topic: names[(5*g+i/each)%topics], Partition: int32(i % each), At: int64(g % 6), LeaderEpoch: -1})
		}
		if err := admin.CommitAllOffsets(ctx, fmt.Sprintf("group-%d", g), offsets); err != nil {
			t.Fatal(err)
		}
	}
}
