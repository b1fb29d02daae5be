package collector_test

import (
	"os"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/model"
)

// freezeMetadata makes Metadata give its present answer, so that a poll sees each later change as if it came in its middle.
func (f *fake) freezeMetadata() (end func()) {
	frozen := f.metadata()
	return f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return frozen })
}

// listDirs makes DescribeLogDirs return some log dirs.
func (f *fake) listDirs(dirs ...kmsg.DescribeLogDirsResponseDir) {
	f.respond(kmsg.DescribeLogDirs, func(kmsg.Request) kmsg.Response { return &kmsg.DescribeLogDirsResponse{Dirs: dirs} })
}

func expectNoMissingACL(t *testing.T, s *model.Snapshot) {
	t.Helper()
	missing := acl.Denied(s.Problems)
	missing.AddHidden(s)
	if len(missing) > 0 {
		t.Errorf("these ACLs are said to be missing: %v", missing)
	}
}

func TestTopicCreatedDuringAPollIsNotHidden(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	end := f.freezeMetadata()
	f.topic("new", nil, 1)
	config := f.config()
	config.MetadataEvery = f.steady().MetadataEvery
	c, now := newCollector(t, config), clock()
	expectNoMissingACL(t, pollOK(t, c, now))
	end()
	if s := pollOK(t, c, now); s.Topics["new"].Partitions != 1 {
		t.Errorf("the next poll has only %v", s.Topics)
	}
}

func TestFilesOfADeletedTopicAreNotHidden(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.listDirs(kmsg.DescribeLogDirsResponseDir{Dir: "/data", Topics: []kmsg.DescribeLogDirsResponseDirTopic{
		{Topic: "deleted", Partitions: make([]kmsg.DescribeLogDirsResponseDirTopicPartition, 1)},
	}})
	expectNoMissingACL(t, pollOK(t, newCollector(t, f.config()), clock()))
}

// Some brokers deny DescribeLogDirs with an empty response, which is also what they give if they store nothing.
func TestDeletingTheLastTopicOfABrokerIsNoDenial(t *testing.T) {
	for _, isDeleted := range []bool{false, true} {
		f := newFake(t, kfake.NumBrokers(1))
		f.topic("orders", nil, 0)
		f.respond(kmsg.DescribeLogDirs, func(kmsg.Request) kmsg.Response { return &kmsg.DescribeLogDirsResponse{} })
		if isDeleted {
			f.freezeMetadata()
			f.deleteTopic("orders")
		}
		s := poll(t, newCollector(t, f.config()), clock())
		if isBlamed := slices.ContainsFunc(s.Problems, func(p model.Problem) bool { return p.Stage == model.StageLogDirs }); isBlamed == isDeleted {
			t.Errorf("deleted: %t, problems: %v", isDeleted, s.Problems)
		}
	}
}

func TestExternalOffsetsOnATopicCreatedDuringAPoll(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.freezeMetadata()
	f.topic("new", nil, 1)
	file := newCheckpoint(t)
	if err := os.WriteFile(file.path, []byte(`{"at": "1970-01-01T00:00:50Z", "positions": [{"topic": "new", "partition": 0, "offset": 0}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	s := pollOK(t, newCollector(t, file.addTo(f.config(), "job")), clock())
	if unknown := s.Groups["job"].UnknownPartitions; len(unknown) > 0 {
		t.Errorf("unknown partitions: %v", unknown)
	}
}

func TestOnlyAllBrokersTogetherMakeATopicAbsent(t *testing.T) {
	f := newFake(t, kfake.AllowAutoTopicCreation())
	f.topic("orders", nil, 0)
	config := f.config()
	config.TopicExclude = pattern("^excluded$")
	c, now := newCollector(t, config), clock()
	if c.LacksTopic(t.Context(), now, "absent") {
		t.Error("a topic is absent before any broker is known")
	}
	pollOK(t, c, now)
	f.topic("new", nil, 2)
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "denied", Err: kerr.TopicAuthorizationFailed, Count: -1})
	for topic, want := range map[string]bool{"absent": true, "orders": false, "new": false, "denied": false, "excluded": false} {
		if got := c.LacksTopic(t.Context(), now, topic); got != want {
			t.Errorf("%s is absent: %t", topic, got)
		}
	}
	// A broker that has just started knows no topic.
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "new", Err: kerr.UnknownTopicOrPartition, Count: 1})
	if c.LacksTopic(t.Context(), now, "new") {
		t.Error("one broker's word makes a topic absent")
	}
	if topics := f.metadata().Topics; slices.ContainsFunc(topics, func(m kmsg.MetadataResponseTopic) bool { return *m.Topic == "absent" }) {
		t.Error("the question has created the topic")
	}
}
