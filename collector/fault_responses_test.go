package collector_test

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
)

// If all brokers return NOT_LEADER, a poll costs two rounds and two metadata reads for any number
// of partitions, and keeps the old values.
func TestNotLeaderRetriesAreBounded(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0, 1, 2, 0, 1, 2)
	f.commit("billing", "orders", 0, 0)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	storm := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.NotLeaderForPartition, Count: -1})
	var s *model.Snapshot
	counts := map[kmsg.Key]int{}
	for _, r := range f.watch(func() { s = poll(t, c, now) }) {
		counts[r.key]++
	}
	if counts[kmsg.Metadata] > 2 || counts[kmsg.ListOffsets] > 2*2*3 {
		t.Errorf("requests in the storm: %v", counts)
	}
	if p := problem(t, s, model.StageEnds, "NOT_LEADER_FOR_PARTITION"); p.Count != 2 {
		t.Errorf("problem: %+v", p)
	}
	carried(t, "end", s, s.Partitions.Get(key("orders", 3)).End)
	checkLogStartCurrent(t, s, key("orders", 3), false)
	fresh(t, "commit", s, offsetOf(s.Groups["billing"], key("orders", 0)))

	storm.Remove()
	s = pollOK(t, c, now)
	fresh(t, "end", s, s.Partitions.Get(key("orders", 3)).End)
	fresh(t, "log start", s, s.Partitions.Get(key("orders", 3)).LogStart)
}

// kgo sends nothing while throttled. That must not be reported as a timeout or affect other
// brokers.
func TestThrottlingIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		f.threeTopics()
		config := f.steady()
		config.BrokerDeadline = 500 * time.Millisecond
		c := newCollector(t, config)
		now := clock()
		pollOK(t, c, now)

		end := f.respond(kmsg.ListOffsets, func(r kmsg.Request) kmsg.Response {
			if f.CurrentNode() != 1 {
				return nil
			}
			response := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			response.ThrottleMillis = 3_000
			return response
		})
		s := poll(t, c, now)
		problem(t, s, model.StageGroups, "throttled")
		end()
		fresh(t, "end elsewhere", s, s.Partitions.Get(key("a", 0)).End)
		carried(t, "end", s, s.Partitions.Get(key("b", 0)).End)
		if s.Brokers[1].Up {
			t.Error("a throttling broker counts as up")
		}
		pollUntil(t, c, now, "the end of the throttling", func(s *model.Snapshot) bool { return len(s.Problems) == 0 })
	})
}

// The coordinator already lists its groups but has not loaded their offsets.
func TestLoadingCoordinatorKeepsItsCommits(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 0)
	f.commit("other", "orders", 0, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	loading := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetFetch}, Group: "billing", Err: kerr.CoordinatorLoadInProgress, Count: -1})
	s := poll(t, c, now)
	carried(t, "commit", s, offsetOf(s.Groups["billing"], key("orders", 0)))
	fresh(t, "commit of another group", s, offsetOf(s.Groups["other"], key("orders", 0)))
	if p := problem(t, s, model.StageOffsets, "COORDINATOR_LOAD_IN_PROGRESS"); p.Group != "billing" || p.Count != 1 {
		t.Errorf("problem: %+v", p)
	}
	loading.Remove()
	s = pollOK(t, c, now)
	fresh(t, "commit", s, offsetOf(s.Groups["billing"], key("orders", 0)))
}

// A response that claims to be 2 GB is neither read nor allocated.
func TestOversizedResponseIsRejected(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 1024))
			_, _ = conn.Write([]byte{0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0})
		}
	}()
	config := collector.Default()
	config.BrokerDeadline = patience
	config.Brokers = []string{listener.Addr().String()}
	s := poll(t, newCollector(t, config), clock())
	problem(t, s, model.StageMetadata, "too_large")
}

func TestUnrequestedPartitionsAreIgnored(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 0)
	defer f.respond(kmsg.ListOffsets, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.ListOffsetsResponse)
		for _, topic := range []string{"orders", "unheard-of"} {
			one := kmsg.NewListOffsetsResponseTopic()
			one.Topic = topic
			for p := range int32(3) {
				part := kmsg.NewListOffsetsResponseTopicPartition()
				part.Partition, part.Offset = p, 7
				one.Partitions = append(one.Partitions, part)
			}
			response.Topics = append(response.Topics, one)
		}
		return response
	})()
	s := poll(t, newCollector(t, f.steady()), clock())
	if s.Partitions.Len() != 1 || len(s.Topics) != 1 {
		t.Errorf("partitions: %v", s.Partitions)
	}
	want(t, "end", s.Partitions.Get(key("orders", 0)).End, 7)
}

func TestNegativeOffsetIsRejected(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)
	defer f.fixOffsets(map[int64]int64{-1: -1, -2: -1})()
	s := poll(t, c, now)
	problem(t, s, model.StageEnds, "missing_answer")
	problem(t, s, model.StageLogStarts, "missing_answer")
	want(t, "end", s.Partitions.Get(key("orders", 0)).End, 0)
	want(t, "log start", s.Partitions.Get(key("orders", 0)).LogStart, 0)
}

// Read times and schedules from a clock that ran ahead are ignored once it is corrected.
func TestClockSetBackDelaysNoRead(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	ahead, correct := clock(), clock()
	const day = model.Millis(86_400_000)
	s := pollOK(t, c, func() model.Instant { return ahead().Add(day) })
	deferred := s.At.Add(60_000)
	c.Attend(model.ReadSchedule{LogStarts: map[model.PartitionKey]model.Instant{key("orders", 0): deferred}})

	s = pollOK(t, c, correct)
	fresh(t, "log start", s, s.Partitions.Get(key("orders", 0)).LogStart)
	if at, _ := s.Partitions.Get(key("orders", 0)).LogStartAsOf(); at > s.At {
		t.Errorf("log start is current as of %v, after the poll at %v", at, s.At)
	}
}

func TestConfigsMissingFromResponseAreRetried(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	end := f.respond(kmsg.DescribeConfigs, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
	s := poll(t, c, now)
	if p := problem(t, s, model.StageConfigs, "missing_answer"); p.Count != 2 {
		t.Errorf("problem: %+v", p)
	}
	end()
	s = pollOK(t, c, now)
	fresh(t, "settings", s, s.Topics["orders"].Settings[0])
	value(t, "broker settings", s.Brokers[0].Settings)
}

// Brokers before 3.2 return no log dirs if the ACL is missing.
func TestEmptyLogDirsResponseIsReported(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", map[string]string{"retention.bytes": "1000"}, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	end := f.respond(kmsg.DescribeLogDirs, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
	s := poll(t, c, now)
	problem(t, s, model.StageLogDirs, "empty_answer")
	carried(t, "size", s, s.Partitions.Get(key("orders", 0)).Size)
	fresh(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
	end()
	fresh(t, "size", pollOK(t, c, now), poll(t, c, now).Partitions.Get(key("orders", 0)).Size)
}

func TestDeniedBrokerConfigsDoNotAffectTopics(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Resource: "0", Err: kerr.ClusterAuthorizationFailed, Count: -1})
	s := poll(t, newCollector(t, f.steady()), clock())
	if p := problem(t, s, model.StageConfigs, "CLUSTER_AUTHORIZATION_FAILED"); !p.HasBroker || p.Topic != "" {
		t.Errorf("problem: %+v", p)
	}
	if _, ok := s.Brokers[0].Settings.Get(); ok || s.Topics["orders"].Unreadable {
		t.Errorf("broker: %+v, topic: %+v", s.Brokers[0], s.Topics["orders"])
	}
	fresh(t, "settings", s, s.Topics["orders"].Settings[0])
}
