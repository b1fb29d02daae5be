package collector_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

const tieredPartitions = 100

// slowRemote is one broker in virtual time with the topics "plain" and "tiered".
type slowRemote struct {
	*fake
	collector *collector.Collector

	lock     sync.Mutex
	requests []remoteRequest // with timestamp lookups on "tiered"
}

type remoteRequest struct {
	at      time.Time
	lookups int
}

func withSlowRemote(t *testing.T, latency time.Duration, test func(*testing.T, *slowRemote)) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		cluster := kfaketest.Start(t, kfake.Ports(1), kfake.ListenFn(network.Listen), kfaketest.CheckInterval(time.Second))
		t.Cleanup(func() { time.Sleep(latency) })
		client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.DialContext), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(client.Close)
		s := &slowRemote{fake: &fake{Cluster: cluster, t: t, client: client, admin: kadm.NewClient(client)}}
		s.topic("plain", nil, 0)
		s.createTiered()
		s.produce("plain", 0, 500)
		s.produce("tiered", 0, 500, 600)
		cluster.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
			cluster.KeepControl()
			for _, topic := range r.(*kmsg.ListOffsetsRequest).Topics {
				if topic.Topic == "tiered" && topic.Partitions[0].Timestamp >= 0 {
					s.lock.Lock()
					s.requests = append(s.requests, remoteRequest{time.Now(), len(topic.Partitions)})
					s.lock.Unlock()
					synctest.Wait() // kfake races with itself if the goroutine of its previous SleepControl is still running
					cluster.SleepControl(func() { time.Sleep(latency) })
				}
			}
			return nil, nil, false
		})
		config := collector.Default()
		config.Brokers, config.Dial = cluster.ListenAddrs(), network.DialContext
		s.collector = newCollector(t, config)
		test(t, s)
	})
}

func (s *slowRemote) createTiered() {
	s.topic("tiered", map[string]string{"remote.storage.enable": "true"}, make([]int32, tieredPartitions)...)
}

func (s *slowRemote) sent() []remoteRequest {
	s.lock.Lock()
	defer s.lock.Unlock()
	return slices.Clone(s.requests)
}

// checkBudget requires small requests, one at a time, and at most 10 lookups a second after the first 40.
func (s *slowRemote) checkBudget(latency time.Duration) {
	s.t.Helper()
	requests, total := s.sent(), 0
	for i, r := range requests {
		total += r.lookups
		elapsed := r.at.Sub(requests[0].at)
		if r.lookups > 4 || total > 40+int(elapsed/(100*time.Millisecond)) || i > 0 && r.at.Sub(requests[i-1].at) < latency {
			s.t.Fatalf("request %d after %v has %d lookups, %d in total", i, elapsed, r.lookups, total)
		}
	}
}

func allTiered(at model.Instant) (lookups []model.TimestampLookup) {
	for p := range int32(tieredPartitions) {
		lookups = append(lookups, lookup("tiered", p, at))
	}
	return lookups
}

func TestPollMakesNoTimestampLookupOnTieredTopics(t *testing.T) {
	withSlowRemote(t, time.Minute, func(t *testing.T, s *slowRemote) {
		first := pollOK(t, s.collector, wall)
		want(t, "oldest", first.Partitions.Get(key("plain", 0)).Oldest, model.OffsetAndTimestamp{Timestamp: 500, Found: true})
		s.deleteRecords("tiered", 0, 1)
		pollOK(t, s.collector, wall)
		if sent := s.sent(); len(sent) > 0 {
			t.Errorf("lookups: %v", sent)
		}
	})
}

func TestRemoteLookupsAllFinishWithinTheBudget(t *testing.T) {
	for _, latency := range []time.Duration{time.Millisecond, 5 * time.Second} {
		withSlowRemote(t, latency, func(t *testing.T, s *slowRemote) {
			pollOK(t, s.collector, wall)
			results, problems := s.collector.AwaitRecordTimes(t.Context(), wall, allTiered(0))
			if len(results) != tieredPartitions || len(problems) > 0 {
				t.Errorf("%d results, problems %v", len(results), problems)
			}
			s.checkBudget(latency)
			want(t, "oldest", pollOK(t, s.collector, wall).Partitions.Get(key("tiered", 0)).Oldest, model.OffsetAndTimestamp{Timestamp: 500, Found: true})
		})
	}
}

func TestSlowRemoteLookupsDelayNothingAndStarveNoPartition(t *testing.T) {
	const latency = 7 * time.Second
	withSlowRemote(t, latency, func(t *testing.T, s *slowRemote) {
		completed := map[model.PartitionKey]int{}
		const polls = 7
		for range polls {
			began := time.Now()
			pollOK(t, s.collector, wall)
			results, _ := s.collector.RecordTimes(t.Context(), wall, append(allTiered(550), lookup("plain", 0, 1)))
			if waited := time.Since(began) - tick; waited > 0 {
				t.Errorf("waited %v of virtual time", waited)
			}
			for _, a := range results {
				completed[a.Key]++
			}
			time.Sleep(30 * time.Second)
		}
		if len(completed) != tieredPartitions+1 || completed[key("plain", 0)] != polls {
			t.Errorf("results: %v", completed)
		}
		s.checkBudget(latency)
	})
}

func TestRemoteLookupsBackOffAfterErrorsAndRecover(t *testing.T) {
	withSlowRemote(t, 0, func(t *testing.T, s *slowRemote) {
		pollOK(t, s.collector, wall)
		s.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "tiered", Err: kerr.UnknownServerError, Count: 8})
		results, problems := s.collector.AwaitRecordTimes(t.Context(), wall, allTiered(550))
		problem(t, &model.Snapshot{Problems: problems}, model.StageTimes, "UNKNOWN_SERVER_ERROR")
		if len(results) > 0 {
			t.Errorf("waited for a failing broker: %d results", len(results))
		}
		time.Sleep(10 * time.Minute)
		sent := s.sent()
		for i := range 4 {
			if pause := sent[i+1].at.Sub(sent[i].at); pause != time.Second<<i || sent[i+1].lookups != 1 {
				t.Errorf("after failure %d: pause %v, then %d lookups", i+1, pause, sent[i+1].lookups)
			}
		}
		if results, _ = s.collector.AwaitRecordTimes(t.Context(), wall, allTiered(550)); len(results) != tieredPartitions {
			t.Errorf("%d results after the recovery", len(results))
		}
	})
}

func TestAwaitedLookupFollowsAnEarlierOneOrEndsWithItsContext(t *testing.T) {
	withSlowRemote(t, 5*time.Second, func(t *testing.T, s *slowRemote) {
		pollOK(t, s.collector, wall)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if results, _ := s.collector.AwaitRecordTimes(ctx, wall, allTiered(1)[:1]); len(results) > 0 {
			t.Errorf("waited beyond the deadline for %v", results)
		}
		if results, _ := s.collector.AwaitRecordTimes(t.Context(), wall, allTiered(550)[:1]); len(results) != 2 || results[1].Timestamp != 600 {
			t.Errorf("results: %v", results)
		}
	})
}

func TestRemoteResultForADeletedTopicIsDiscarded(t *testing.T) {
	withSlowRemote(t, time.Second, func(t *testing.T, s *slowRemote) {
		pollOK(t, s.collector, wall)
		s.collector.RecordTimes(t.Context(), wall, allTiered(550)[:1])
		time.Sleep(time.Minute)
		s.deleteTopic("tiered")
		s.createTiered()
		pollOK(t, s.collector, wall)
		if results, _ := s.collector.AwaitRecordTimes(t.Context(), wall, allTiered(550)[:1]); len(results) != 1 || results[0].Found {
			t.Errorf("results about an empty log: %v", results)
		}
	})
}

func TestTopicsWithDeniedConfigsUseTheRemoteBudget(t *testing.T) {
	withSlowRemote(t, time.Second, func(t *testing.T, s *slowRemote) {
		s.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		poll(t, s.collector, wall)
		time.Sleep(time.Minute)
		want(t, "oldest", poll(t, s.collector, wall).Partitions.Get(key("tiered", 0)).Oldest, model.OffsetAndTimestamp{Timestamp: 500, Found: true})
		s.checkBudget(time.Second)
	})
}

func TestRemoteLogMetadataTopicIsInternal(t *testing.T) {
	f := newFake(t)
	f.topic("__remote_log_metadata", nil, 0)
	for _, internal := range []bool{false, true} {
		config := f.config()
		config.InternalTopics = internal
		topic, watched := pollOK(t, newCollector(t, config), clock()).Topics["__remote_log_metadata"]
		if watched != internal || topic.Internal != internal {
			t.Errorf("InternalTopics %v: watched %v, %+v", internal, watched, topic)
		}
	}
}
