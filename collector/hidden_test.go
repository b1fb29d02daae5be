package collector_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// hide simulates revoking Describe on a topic: listings omit it and its leader returns an
// authorization error.
func (f *fake) hide(topic string) (end func()) {
	hidden := f.metadata()
	hidden.Topics = slices.DeleteFunc(hidden.Topics, func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == topic })
	metadata := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return hidden })
	commits := f.respond(kmsg.OffsetFetch, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.OffsetFetchResponse)
		for _, g := range r.(*kmsg.OffsetFetchRequest).Groups {
			one := kmsg.NewOffsetFetchResponseGroup()
			one.Group = g.Group
			response.Groups = append(response.Groups, one)
		}
		return response
	})
	denial := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets, kmsg.DescribeConfigs}, Topic: topic, Err: kerr.TopicAuthorizationFailed, Count: -1})
	return func() { metadata(); commits(); denial.Remove() }
}

func TestCommitsOnHiddenTopicsAreKept(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 1, 2, 3)
	f.commit("billing", "orders", 0, 3)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	end := f.hide("orders")
	for range 4 {
		s := poll(t, c, now)
		if _, has := s.Groups["billing"].Offsets.Lookup(key("orders", 0)); !has {
			t.Fatal("the committed offset was removed")
		}
	}
	end()
	pollUntil(t, c, now, "a fresh committed offset", func(s *model.Snapshot) bool {
		_, fresh := offsetOf(s.Groups["billing"], key("orders", 0)).FreshSince(s.Started)
		return fresh
	})
}

// Both metadata responses of a poll may come from a broker that has just started.
func TestTopicMissingInOnePollStays(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("moving", nil, 1)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	old := f.metadata()
	old.Topics = slices.DeleteFunc(old.Topics, func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == "orders" })
	end := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return old })
	if err := f.MoveTopicPartition("moving", 0, 2); err != nil { // metadata is read again within the poll
		t.Fatal(err)
	}
	s := poll(t, c, now)
	end()
	if s.Topics["orders"].Name == "" {
		t.Error("a topic is gone after one poll without it")
	}
	if s = pollOK(t, c, now); len(s.Topics) != 2 {
		t.Errorf("topics: %v", s.Topics)
	}
}
