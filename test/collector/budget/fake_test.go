package budget

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	topics     = 20
	partitions = 6
	groups     = 40
)

// On a quiet cluster a plain poll sends four requests per broker, and the mean is at most 5.5,
// regardless of the number of topics and groups. Stopped groups add one ListOffsets for log starts.
func TestSteadyStateRequestBudget(t *testing.T) {
	tier.Run(t)
	for _, c := range []struct {
		brokers  int
		interval time.Duration
		stopped  bool
	}{
		{1, 10 * time.Second, true}, {1, 30 * time.Second, true}, {3, 10 * time.Second, true}, {3, 30 * time.Second, true},
		{1, 30 * time.Second, false}, {3, 30 * time.Second, false},
	} {
		t.Run(fmt.Sprintf("%d brokers, every %v, stopped %t", c.brokers, c.interval, c.stopped), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				config := quietCluster(t, c.brokers)
				plain := int64(5)
				if !c.stopped {
					plain = 4
					catchUp(t, config)
				}
				m, stop := Start(t, config, c.interval)
				time.Sleep(40 * time.Minute)
				synctest.Wait()
				stop()
				b := int64(c.brokers)
				polls := m.PerPoll(int(10 * time.Minute / c.interval))
				fast := 0
				for _, p := range polls {
					if p["ListGroups"] != b || p["OffsetFetch"] != b || p["ListOffsets"] < b {
						t.Fatalf("a poll lacks a required request: %v", p)
					}
					if Requests(p) <= plain*b && (!c.stopped || p["DescribeConfigs"] == b) {
						fast++
					}
				}
				sum := Total(polls)
				mean := float64(Requests(sum)) / float64(len(polls))
				t.Logf("%d of %d polls sent %d requests, mean %.2f: %v", fast, len(polls), plain*b, mean, sum)
				if limit := (float64(plain) + 1.5) * float64(b); mean > limit {
					t.Errorf("%.2f requests per poll, want at most %g", mean, limit)
				}
				if want := len(polls) / 3; fast < want {
					t.Errorf("%d of %d polls sent %d requests per broker, want at least %d", fast, len(polls), plain, want)
				}
				for i, s := range m.snapshots {
					if age := oldestStart(s); age > 300_000+model.MillisOf(c.interval) {
						t.Errorf("poll %d: a log start is %d ms old", i, age)
					}
				}
			})
		})
	}
}

// quietCluster starts kfake with a day of records under mixed retention configs. No group is near a
// loss.
func quietCluster(t *testing.T, brokers int) collector.Config {
	t.Helper()
	var network kfake.VirtualNetwork
	ports := make([]int, brokers)
	for i := range ports {
		ports[i] = 9092 + i
	}
	cluster := kfaketest.Start(t, kfake.NumBrokers(brokers), kfake.Ports(ports...), kfake.ListenFn(network.Listen), kfaketest.CheckInterval(5*time.Minute))
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.DialContext),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableClientMetrics())
	if err != nil {
		t.Fatal(err)
	}
	fill(t, client, nil)
	client.Close()
	config := collector.Default()
	config.Brokers, config.Dial = cluster.ListenAddrs(), network.DialContext
	return config
}

// catchUp moves the groups of fill to the log ends.
func catchUp(t *testing.T, config collector.Config) {
	t.Helper()
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(config.Brokers...), kgo.Dialer(config.Dial), kgo.DisableClientMetrics())
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	for g := range groups {
		ends, err := admin.ListEndOffsets(t.Context(), fmt.Sprintf("topic-%d", g%topics), fmt.Sprintf("topic-%d", (g+7)%topics))
		if err == nil {
			err = admin.CommitAllOffsets(t.Context(), fmt.Sprintf("group-%d", g), ends.Offsets())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// fill creates topics and groups. It calls created, if not nil, after each topic.
func fill(t *testing.T, client *kgo.Client, created func(topic string)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	admin := kadm.NewClient(client)
	week, sizeLimit, compact := "604800000", "1000000000", "compact"
	kinds := []map[string]*string{{"retention.ms": &week}, {"retention.ms": &week, "retention.bytes": &sizeLimit}, {"cleanup.policy": &compact}}
	var records []*kgo.Record
	for i := range topics {
		name := fmt.Sprintf("topic-%d", i)
		if _, err := admin.CreateTopic(ctx, partitions, 1, kinds[i%len(kinds)], name); err != nil {
			t.Fatal(err)
		}
		if created != nil {
			created(name)
		}
		for p := range int32(partitions) {
			for hour := range 24 {
				timestamp := time.Now().Add(-time.Duration(24-hour) * time.Hour)
				records = append(records, &kgo.Record{Topic: name, Partition: p, Key: []byte("k"), Value: []byte("0123456789"), Timestamp: timestamp})
			}
		}
	}
	if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for g := range groups {
		offsets := kadm.Offsets{}
		for p := range int32(partitions) {
			for _, topic := range []int{g % topics, (g + 7) % topics} {
				offsets.Add(kadm.Offset{Topic: fmt.Sprintf("topic-%d", topic), Partition: p, At: int64(g % 24), LeaderEpoch: -1})
			}
		}
		if err := admin.CommitAllOffsets(ctx, fmt.Sprintf("group-%d", g), offsets); err != nil {
			t.Fatal(err)
		}
	}
}
