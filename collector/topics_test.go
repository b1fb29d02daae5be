package collector_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func TestDeletedTopicIsGoneWithinTwoPolls(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("other", nil, 0)
	f.commit("billing", "orders", 0, 0)
	f.commit("billing", "other", 0, 0)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	f.deleteTopic("orders")
	s := poll(t, c, now)
	if _, there := s.Topics["orders"]; there {
		s = poll(t, c, now)
	}
	if len(s.Topics) != 1 || s.Partitions.Len() != 1 || s.Groups["billing"].Offsets.Len() != 1 {
		t.Errorf("two polls after the deletion: topics %v, offsets %v", s.Topics, s.Groups["billing"].Offsets)
	}
	fresh(t, "end of the other topic", s, s.Partitions.Get(key("other", 0)).End)
	pollOK(t, c, now)
}

func TestTopicThatIsHiddenIsNotGone(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)

	hidden := f.metadata()
	hidden.Topics = nil
	defer f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return hidden })()
	forbidden := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.TopicAuthorizationFailed, Count: -1})
	for range 4 {
		s := poll(t, c, now)
		if len(s.Topics) != 1 {
			t.Fatal("an unauthorized topic was removed")
		}
		carried(t, "end", s, s.Partitions.Get(key("orders", 0)).End)
		problem(t, s, model.StageEnds, "TOPIC_AUTHORIZATION_FAILED")
	}

	forbidden.Remove()
	f.deleteTopic("orders")
	if s := poll(t, c, now); len(s.Topics) != 0 {
		t.Errorf("topics: %v", s.Topics)
	}
}

func TestTopicDeletedBetweenTwoRequestsOfAPoll(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("other", nil, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)

	deleted := false
	f.ControlKey(int16(kmsg.ListGroups), func(kmsg.Request) (kmsg.Response, error, bool) {
		if !deleted {
			deleted = true
			f.SleepControl(func() { f.deleteTopic("orders") })
		}
		return nil, nil, false
	})
	s := poll(t, c, now)
	if !deleted {
		t.Fatal("nothing was deleted in the poll")
	}
	if _, there := s.Topics["orders"]; there {
		t.Error("the topic remains although its leader and metadata confirmed the deletion")
	}
	fresh(t, "end of the other topic", s, s.Partitions.Get(key("other", 0)).End)
}

func TestRecreatedTopicLosesItsState(t *testing.T) {
	f := newFake(t)
	f.topic("orders", map[string]string{"retention.ms": "1000"}, 0)
	f.produce("orders", 0, 500, 600, 700)
	f.deleteRecords("orders", 0, 2)
	f.commit("billing", "orders", 0, 1)
	config := f.config()
	c := newCollector(t, config)
	now := clock()
	old := pollOK(t, c, now)

	f.deleteTopic("orders")
	f.topic("orders", map[string]string{"retention.ms": "2000"}, 1)
	s := poll(t, c, now)
	if s.Topics["orders"].ID == old.Topics["orders"].ID {
		t.Fatal("the topic has its old id")
	}
	p := s.Partitions.Get(key("orders", 0))
	if p.TopicID != s.Topics["orders"].ID {
		t.Errorf("partition: %+v", p)
	}
	want(t, "log start", p.LogStart, 0)
	want(t, "end", p.End, 0)
	want(t, "oldest", p.Oldest, model.OffsetAndTimestamp{})
	if got := value(t, "settings", s.Topics["orders"].Settings[1]).RetentionMs; got != 2000 {
		t.Errorf("retention: %d", got)
	}
	if offsets := s.Groups["billing"].Offsets; offsets.Len() != 0 {
		t.Errorf("commits on the old topic: %v", offsets)
	}
}

func TestRecreatedTopicIsSeenBetweenMetadataReads(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 500, 600, 700)
	c := newCollector(t, f.steady())
	now := clock()
	old := pollOK(t, c, now)

	f.deleteTopic("orders")
	f.topic("orders", nil, 0)
	s := poll(t, c, now)
	if s.Topics["orders"].ID == old.Topics["orders"].ID {
		t.Error("an end that went back did not lead to the new topic id")
	}
	if end, ok := s.Partitions.Get(key("orders", 0)).End.Get(); ok && end != 0 {
		t.Errorf("end of the old topic: %d", end)
	}
	s = pollOK(t, c, now)
	want(t, "end", s.Partitions.Get(key("orders", 0)).End, 0)
}

func TestNewPartitionsAppear(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	if _, err := f.admin.CreatePartitions(t.Context(), 2, "orders"); err != nil {
		t.Fatal(err)
	}
	s := pollOK(t, c, now)
	if s.Topics["orders"].Partitions != 3 || s.Partitions.Len() != 3 {
		t.Errorf("topic: %+v", s.Topics["orders"])
	}
	fresh(t, "end", s, s.Partitions.Get(key("orders", 2)).End)
}

func TestCommitOnAnUnknownTopicBringsMetadataForward(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	f.topic("new", nil, 1)
	f.commit("billing", "new", 0, 0)
	pollOK(t, c, now) // sees the unknown topic
	s := pollOK(t, c, now)
	want(t, "commit on the new topic", s.Groups["billing"].Offsets.Get(key("new", 0)), model.Commit{Offset: 0, LeaderEpoch: -1})
	fresh(t, "settings of the new topic", s, s.Topics["new"].Settings[1])
}

// Metadata omits unauthorized topics, but DescribeLogDirs lists them.
func TestHiddenTopicsAreCounted(t *testing.T) {
	f := newFake(t)
	f.topic("open", nil, 0)
	f.topic("closed", nil, 0)
	f.topic("left-out", nil, 1)
	config := f.config()
	config.TopicExclude = pattern("^left-out$")
	less := f.metadata()
	less.Topics = slices.DeleteFunc(less.Topics, func(m kmsg.MetadataResponseTopic) bool { return *m.Topic != "open" })
	end := f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return less })
	denial := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "closed", Err: kerr.TopicAuthorizationFailed, Count: -1})
	c := newCollector(t, config)
	now := clock()
	if s := pollOK(t, c, now); !slices.Equal(s.TopicsHidden, []string{"closed"}) || len(s.Topics) != 1 {
		t.Errorf("%v hidden, %d there", s.TopicsHidden, len(s.Topics))
	}
	end()
	denial.Remove()
	pollOK(t, c, now)
	f.deleteTopic("closed") // a topic that was known is gone, not hidden
	for range 3 {
		if s := poll(t, c, now); len(s.TopicsHidden) != 0 {
			t.Errorf("%v hidden", s.TopicsHidden)
		}
	}
}

// During an upgrade to 2.8 only some brokers return topic IDs. Without one, only fewer partitions
// show a recreated topic.
func TestMissingTopicIDKeepsTheTopic(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0, 0)
	f.commit("billing", "orders", 0, 0)
	c := newCollector(t, f.config())
	now := clock()
	id := pollOK(t, c, now).Topics["orders"].ID

	silent := f.metadata()
	silent.Topics[0].TopicID = model.TopicID{}
	f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return silent })
	for range 2 {
		s := pollOK(t, c, now)
		if s.Topics["orders"].ID != id || s.Partitions.Get(key("orders", 0)).TopicID != id || s.Groups["billing"].Offsets.Len() != 1 {
			t.Errorf("topic: %+v, groups: %+v", s.Topics["orders"], s.Groups)
		}
	}
	silent.Topics[0].Partitions = silent.Topics[0].Partitions[:1]
	if s := pollOK(t, c, now); s.Topics["orders"].ID != (model.TopicID{}) || s.Partitions.Len() != 1 {
		t.Errorf("topic with fewer partitions: %+v", s.Topics["orders"])
	}
}
