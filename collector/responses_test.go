package collector_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// respond overrides the responses of one API until end is called. If build returns nil, kfake
// responds.
func (f *fake) respond(api kmsg.Key, build func(kmsg.Request) kmsg.Response) (end func()) {
	ended := false
	f.ControlKey(int16(api), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.mu.Lock()
		defer f.mu.Unlock()
		if ended {
			f.DropControl()
			return nil, nil, false
		}
		response := build(r)
		if response == nil {
			return nil, nil, false
		}
		f.KeepControl()
		f.record(r) // overridden requests bypass the recorder in newFake
		response.SetVersion(r.GetVersion())
		return response, nil, true
	})
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		ended = true
	}
}

// metadata returns the cluster's real metadata, for a test to modify.
func (f *fake) metadata() *kmsg.MetadataResponse {
	f.t.Helper()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = nil
	response, err := request.RequestWith(f.t.Context(), f.client)
	if err != nil {
		f.t.Fatal(err)
	}
	return response
}

// fixOffsets makes ListOffsets return fixed offsets, keyed by the requested timestamp.
func (f *fake) fixOffsets(by map[int64]int64) (end func()) {
	return f.respond(kmsg.ListOffsets, func(r kmsg.Request) kmsg.Response {
		q := r.(*kmsg.ListOffsetsRequest)
		offset, known := by[q.Topics[0].Partitions[0].Timestamp]
		if !known {
			return nil
		}
		response := q.ResponseKind().(*kmsg.ListOffsetsResponse)
		for _, t := range q.Topics {
			topic := kmsg.NewListOffsetsResponseTopic()
			topic.Topic = t.Topic
			for _, p := range t.Partitions {
				one := kmsg.NewListOffsetsResponseTopicPartition()
				one.Partition, one.Offset = p.Partition, offset
				topic.Partitions = append(topic.Partitions, one)
			}
			response.Topics = append(response.Topics, topic)
		}
		return response
	})
}

func TestLeaderlessPartitionKeepsOldValues(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0, 1)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)

	changed := f.metadata()
	for i := range changed.Topics[0].Partitions {
		if p := &changed.Topics[0].Partitions[i]; p.Partition == 1 {
			p.Leader, p.ErrorCode = -1, kerr.LeaderNotAvailable.Code
		}
	}
	end := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return changed })
	s := poll(t, c, now)
	p := s.Partitions.Get(key("orders", 1))
	if p.LeaderKnown {
		t.Errorf("leader: %d", p.Leader)
	}
	carried(t, "log start", s, p.LogStart)
	carried(t, "end", s, p.End)
	fresh(t, "end of the other partition", s, s.Partitions.Get(key("orders", 0)).End)
	for _, stage := range []model.Stage{model.StageLogStarts, model.StageEnds} {
		if found := problem(t, s, stage, "LEADER_NOT_AVAILABLE"); found.Count != 1 || found.HasBroker {
			t.Errorf("problem: %+v", found)
		}
	}

	end()
	s = pollOK(t, c, now)
	fresh(t, "end", s, s.Partitions.Get(key("orders", 1)).End)
}

func TestLogStartAboveEndIsDiscarded(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 500, 600, 700)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	end := f.fixOffsets(map[int64]int64{-2: 120, -1: 110})
	s := poll(t, c, now)
	p := s.Partitions.Get(key("orders", 0))
	want(t, "log start", p.LogStart, 0)
	want(t, "end", p.End, 3)
	carried(t, "log start", s, p.LogStart)
	carried(t, "end", s, p.End)
	problem(t, s, model.StageEnds, "start_above_end")

	end()
	s = pollOK(t, c, now)
	fresh(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
}

func TestDecreasedEndRefreshesMetadata(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 500, 600, 700)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	defer f.fixOffsets(map[int64]int64{-1: 2})()
	before := c.Requests()["Metadata"]
	s := pollOK(t, c, now)
	want(t, "end", s.Partitions.Get(key("orders", 0)).End, 2)
	if after := c.Requests()["Metadata"]; after != before+1 {
		t.Errorf("%d metadata requests, want 1", after-before)
	}
}

func TestPartitionMissingFromResponseKeepsOldValue(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 500)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	defer f.respond(kmsg.ListOffsets, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })()
	s := poll(t, c, now)
	want(t, "end", s.Partitions.Get(key("orders", 0)).End, 1)
	carried(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
	problem(t, s, model.StageEnds, "missing_answer")
}

func TestOneEmptyMetadataResponseRemovesNoTopic(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)

	empty := f.metadata()
	empty.Topics = nil
	end := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return empty })
	s := poll(t, c, now)
	if len(s.Topics) != 1 || s.Partitions.Len() != 1 {
		t.Errorf("removed after one empty response: %v", s.Topics)
	}
	problem(t, s, model.StageMetadata, "empty_answer")
	end()
	if s := pollOK(t, c, now); len(s.Topics) != 1 {
		t.Errorf("topics: %v", s.Topics)
	}
}

func TestFailedMetadataRemovesNoTopic(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.config())
	now := clock()
	first := pollOK(t, c, now)
	if first.MetadataAsOf != model.Known(first.Started) || !slices.Contains(f.ListenAddrs(), first.Brokers[0].Address) {
		t.Errorf("the metadata is as of %v, and broker 0 is at %q", first.MetadataAsOf, first.Brokers[0].Address)
	}

	failed := f.metadata()
	failed.Topics, failed.ErrorCode = nil, kerr.UnknownServerError.Code
	defer f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return failed })()
	for range 3 {
		s := poll(t, c, now)
		problem(t, s, model.StageMetadata, "UNKNOWN_SERVER_ERROR")
		fresh(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
		if s.MetadataAsOf != first.MetadataAsOf {
			t.Errorf("metadata that cannot be read counts as current at %v", s.MetadataAsOf)
		}
	}
}

// A broker that has not heard from the controller yet lists neither brokers nor topics. A topic
// also stays while its leader returns offsets.
func TestRepeatedEmptyMetadataRemovesNoLiveTopic(t *testing.T) {
	for name, empty := range map[string]func(*kmsg.MetadataResponse){
		"no brokers": func(m *kmsg.MetadataResponse) { m.Brokers, m.Topics = nil, nil },
		"no topics":  func(m *kmsg.MetadataResponse) { m.Topics = nil },
	} {
		t.Run(name, func(t *testing.T) {
			f, c, now := polledOnce(t)

			response := f.metadata()
			empty(response)
			end := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return response })
			for range 4 {
				s := poll(t, c, now)
				if len(s.Topics) != 1 || s.Partitions.Len() != 1 || s.Groups["billing"].Offsets.Len() != 1 || len(s.Brokers) != 3 {
					t.Errorf("topics %v, groups %v, brokers %v", s.Topics, s.Groups, s.Brokers)
				}
				problem(t, s, model.StageMetadata, "empty_answer")
			}
			end()
			s := pollOK(t, c, now)
			fresh(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
		})
	}
}

func TestTopicDeniedInMetadataAffectsNoOther(t *testing.T) {
	for _, open := range [][]string{nil, {"open"}} {
		f := newFake(t)
		for _, topic := range append(open, "closed") {
			f.topic(topic, nil, 0)
		}
		all := f.metadata()
		f.respond(kmsg.Metadata, func(r kmsg.Request) kmsg.Response {
			if r.(*kmsg.MetadataRequest).Topics != nil {
				return nil
			}
			response := *all
			response.Topics = nil
			for _, topic := range all.Topics {
				if *topic.Topic == "closed" {
					topic.ErrorCode, topic.Partitions = kerr.TopicAuthorizationFailed.Code, nil
				}
				response.Topics = append(response.Topics, topic)
			}
			return &response
		})
		s := poll(t, newCollector(t, f.config()), clock())
		if p := problem(t, s, model.StageMetadata, "TOPIC_AUTHORIZATION_FAILED"); p.Topic != "closed" || !s.Reached {
			t.Errorf("reached %v, problem: %+v", s.Reached, p)
		}
		for _, topic := range open {
			fresh(t, "end", s, s.Partitions.Get(key(topic, 0)).End)
		}
	}
}
