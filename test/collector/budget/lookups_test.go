package budget

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/test/helpers/tier"
)

// Timestamp lookups send one request per broker and round, with at most 16 rounds in each of the
// first five polls and 3 later. They stop once forecasts are precise enough.
func TestTimestampLookupBudget(t *testing.T) {
	tier.Run(t)
	for _, brokers := range []int{1, 3} {
		t.Run(fmt.Sprintf("%d brokers", brokers), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				config := quietCluster(t, brokers)
				m, stop := Start(t, config, 10*time.Second)
				time.Sleep(10 * time.Minute)
				synctest.Wait()
				later := len(m.snapshots)
				addTopic(t, config)
				time.Sleep(10 * time.Minute)
				synctest.Wait()
				stop()

				rounds, total, largest, laterRounds := map[int]int64{}, 0, 0, int64(0)
				for _, l := range m.lookupRounds {
					rounds[l.poll]++
					total += l.lookups
					largest = max(largest, l.lookups)
					if l.sent < 1 || l.sent > int64(brokers) {
						t.Errorf("poll %d: %d requests in a round to %d brokers", l.poll, l.sent, brokers)
					}
				}
				for poll, n := range rounds {
					if poll > later {
						laterRounds += n
					}
					if allowed := map[bool]int64{true: 16, false: 3}[poll <= 5]; n > allowed {
						t.Errorf("poll %d: %d rounds, want at most %d", poll, n, allowed)
					}
				}
				t.Logf("%d lookups in %d rounds, at most %d per round, in %d of %d polls", total, len(m.lookupRounds), largest, len(rounds), len(m.snapshots))
				if largest < 20 || laterRounds < 4 {
					t.Errorf("too few lookups: at most %d per round, %d rounds for the new topic", largest, laterRounds)
				}
				if late := rounds[len(m.snapshots)]; late > 0 {
					t.Errorf("%d rounds after the last poll of a quiet cluster", late)
				}
			})
		})
	}
}

// addTopic creates a topic with ten days of records and a group halfway through them.
func addTopic(t *testing.T, config collector.Config) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(config.Brokers...), kgo.Dialer(config.Dial), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableClientMetrics())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin, month := kadm.NewClient(client), "2592000000"
	if _, err := admin.CreateTopic(t.Context(), 1, 1, map[string]*string{"retention.ms": &month}, "late"); err != nil {
		t.Fatal(err)
	}
	const hours = 240
	var records []*kgo.Record
	for hour := range hours {
		records = append(records, &kgo.Record{Topic: "late", Value: []byte("0123456789"), Timestamp: time.Now().Add(-time.Duration(hours-hour) * time.Hour)})
	}
	if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	offsets := kadm.Offsets{}
	offsets.Add(kadm.Offset{Topic: "late", At: hours / 2, LeaderEpoch: -1})
	if err := admin.CommitAllOffsets(t.Context(), "late", offsets); err != nil {
		t.Fatal(err)
	}
}
