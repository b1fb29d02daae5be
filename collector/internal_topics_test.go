package collector_test

import (
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// internalTopic is internal by its name, so the fake cluster can create it.
const internalTopic = "__remote_log_metadata"

func TestInternalTopicsAreReadApartFromTheWatchedOnes(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic(internalTopic, map[string]string{"retention.ms": "-1"}, 0, 1)
	f.produce(internalTopic, 1, 1, 2, 3)
	f.deleteRecords(internalTopic, 1, 1)
	f.commit("auditor", internalTopic, 1, 2)
	var s *model.Snapshot
	requests := f.watch(func() { s = pollOK(t, newCollector(t, f.config()), clock()) })

	if len(s.Topics) != 1 || s.Partitions.Len() != 1 || s.Groups["auditor"].Offsets.Len() != 0 {
		t.Errorf("watched are %v, with the offsets %v", s.Topics, s.Groups["auditor"].Offsets)
	}
	part := s.Internal.Partitions.Get(key(internalTopic, 1))
	if s.Internal.Topics[internalTopic].Partitions != 2 || part.Leader != 1 || len(part.Replicas) != 1 || len(part.ISR) != 1 {
		t.Errorf("the internal topics are %+v", s.Internal)
	}
	want(t, "log start", part.LogStart, 1)
	want(t, "high watermark", part.End, 3)
	if commit := value(t, "commit", s.Internal.Offsets["auditor"].Get(part.Key)); commit.Offset != 2 {
		t.Errorf("the committed offset is %d, want 2", commit.Offset)
	}
	for _, r := range requests {
		if slices.Contains(namesIn(r.body), internalTopic) && !asksOnlyForBounds(r.body, internalTopic) {
			t.Errorf("a request names the internal topic: %+v", r.body)
		}
	}
}

// asksOnlyForBounds reports whether a request asks a leader for no more than the log starts or high watermarks of a topic.
func asksOnlyForBounds(r kmsg.Request, topic string) bool {
	list, isList := r.(*kmsg.ListOffsetsRequest)
	return isList && list.ReplicaID == -1 && !slices.ContainsFunc(list.Topics, func(t kmsg.ListOffsetsRequestTopic) bool {
		return t.Topic == topic && t.Partitions[0].Timestamp >= 0
	})
}

func TestTopicFiltersApplyToInternalTopics(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic(internalTopic, nil, 0)
	included, excluded, watched := f.config(), f.config(), f.config()
	included.TopicInclude, excluded.TopicExclude, watched.InternalTopics = pattern("^orders$"), pattern("^__"), true
	for name, s := range map[string]*model.Snapshot{
		"not included": pollOK(t, newCollector(t, included), clock()),
		"excluded":     pollOK(t, newCollector(t, excluded), clock()),
		"watched":      pollOK(t, newCollector(t, watched), clock()),
	} {
		if len(s.Internal.Topics) > 0 || s.Internal.Partitions.Len() > 0 {
			t.Errorf("%s: the internal topics are %+v", name, s.Internal)
		}
	}
}

func TestInternalTopicsNeedNoMoreRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		f.topic("orders", nil, 0, 1, 2)
		f.topic(internalTopic, nil, 0, 1, 2)
		requestsWithout := func(exclude string) (map[string]int64, *model.Snapshot) {
			config := f.steady()
			config.TopicExclude = pattern(exclude)
			c, now := newCollector(t, config), clock()
			s := pollOK(t, c, now)
			c.Attend(model.ReadSchedule{LogStarts: map[model.PartitionKey]model.Instant{
				key("orders", 0): model.Forever, key("orders", 1): model.Forever, key("orders", 2): model.Forever,
			}})
			for range 3 {
				time.Sleep(30 * time.Second)
				s = pollOK(t, c, now)
			}
			requests := c.Requests()
			delete(requests, "ApiVersions") // one for each connection
			return requests, s
		}
		without, _ := requestsWithout("^__")
		with, s := requestsWithout("^$")
		if !maps.Equal(with, without) || with["ListOffsets"] == 0 {
			t.Errorf("the requests are %v with internal topics, and %v without", with, without)
		}
		part := s.Internal.Partitions.Get(key(internalTopic, 2))
		fresh(t, "high watermark", s, part.End)
		carried(t, "log start", s, part.LogStart)
		if at, ok := part.LogStartAsOf(); !ok || at < s.Started {
			t.Errorf("the log start holds as of %d, before the poll at %d", at, s.Started)
		}
	})
}

func TestAnUnreadableInternalTopicIsNoProblem(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic(internalTopic, nil, 0, 1)
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: internalTopic, Err: kerr.TopicAuthorizationFailed, Count: -1})
	s := pollOK(t, newCollector(t, f.config()), clock())
	fresh(t, "high watermark of orders", s, s.Partitions.Get(key("orders", 0)).End)
	part := s.Internal.Partitions.Get(key(internalTopic, 0))
	if _, hasEnd := part.End.Get(); hasEnd || !part.LeaderKnown {
		t.Errorf("want a leader and no high watermark: %+v", part)
	}
}

func TestAHangingLeaderOfOnlyInternalTopicsIsReportedWithoutThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		f.topic("orders", nil, 0)
		f.topic(internalTopic, nil, 1)
		f.ControlKey(int16(kmsg.ListOffsets), func(kmsg.Request) (kmsg.Response, error, bool) {
			f.KeepControl()
			return nil, nil, f.CurrentNode() == 1
		})
		s := poll(t, newCollector(t, f.config()), clock())
		if p := problem(t, s, model.StageLogStarts, "deadline"); p.Broker != 1 || p.Topic != "" {
			t.Errorf("want broker 1 and no topic: %+v", p)
		}
		fresh(t, "high watermark of orders", s, s.Partitions.Get(key("orders", 0)).End)
	})
}
