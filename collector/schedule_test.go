package collector_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// checkLogStartCurrent checks whether a log start offset counts as current in this poll.
func checkLogStartCurrent(t *testing.T, s *model.Snapshot, k model.PartitionKey, current bool) {
	t.Helper()
	at, ok := s.Partitions.Get(k).LogStartAsOf()
	if !ok || at >= s.Started != current {
		t.Errorf("the log start of %v is current as of %v (%v), in a poll that began at %v", k, at, ok, s.Started)
	}
}

func TestLogStartFollowsReadSchedule(t *testing.T) {
	f := newFake(t)
	f.topic("quiet", nil, 0)
	f.topic("near", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	c.Attend(deferAll(pollOK(t, c, now)))
	deferred := model.ReadSchedule{LogStarts: map[model.PartitionKey]model.Instant{key("quiet", 0): model.Forever}}
	c.Attend(deferred)

	s := pollOK(t, c, now)
	carried(t, "deferred log start", s, s.Partitions.Get(key("quiet", 0)).LogStart)
	checkLogStartCurrent(t, s, key("quiet", 0), true)
	fresh(t, "log start that is not deferred", s, s.Partitions.Get(key("near", 0)).LogStart)
	checkLogStartCurrent(t, s, key("near", 0), true)

	deferred.LogStarts[key("quiet", 0)] = s.At // due at the next poll
	s = pollOK(t, c, now)
	fresh(t, "log start that became due", s, s.Partitions.Get(key("quiet", 0)).LogStart)
}

func TestLogStartIsReadAtOnceUnderANewLeader(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	c.Attend(deferAll(pollOK(t, c, now)))
	if err := f.MoveTopicPartition("orders", 0, 2); err != nil {
		t.Fatal(err)
	}
	s := pollOK(t, c, now) // discovers the new leader when it reads the high watermark
	checkLogStartCurrent(t, s, key("orders", 0), false)
	s = pollOK(t, c, now)
	fresh(t, "log start of the new leader", s, s.Partitions.Get(key("orders", 0)).LogStart)
	s = pollOK(t, c, now)
	carried(t, "log start", s, s.Partitions.Get(key("orders", 0)).LogStart)
}

func TestFailedLogStartIsStaleAndRetried(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)
	starts := func(r kmsg.Request) bool {
		q, ok := r.(*kmsg.ListOffsetsRequest)
		return ok && q.Topics[0].Partitions[0].Timestamp == -2
	}
	denial := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "orders", Err: kerr.TopicAuthorizationFailed, Count: -1, When: starts})
	s := poll(t, c, now) // nothing is deferred
	problem(t, s, model.StageLogStarts, "TOPIC_AUTHORIZATION_FAILED")
	checkLogStartCurrent(t, s, key("orders", 0), false)
	c.Attend(deferAll(s))
	s = poll(t, c, now)
	problem(t, s, model.StageLogStarts, "TOPIC_AUTHORIZATION_FAILED")
	checkLogStartCurrent(t, s, key("orders", 0), false)
	fresh(t, "end", s, s.Partitions.Get(key("orders", 0)).End)

	denial.Remove()
	s = pollOK(t, c, now)
	fresh(t, "log start", s, s.Partitions.Get(key("orders", 0)).LogStart)
}

func TestDeferredLogStartIsStaleWhileLeaderFails(t *testing.T) {
	f := newFake(t)
	f.threeTopics()
	c := newCollector(t, f.steady())
	now := clock()
	c.Attend(deferAll(pollOK(t, c, now)))
	end := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "b", Err: kerr.TopicAuthorizationFailed, Count: -1})
	s := poll(t, c, now)
	checkLogStartCurrent(t, s, key("a", 0), true)
	checkLogStartCurrent(t, s, key("b", 0), false)
	end.Remove()
	s = pollOK(t, c, now)
	checkLogStartCurrent(t, s, key("b", 0), true)
}

func TestSizeFollowsReadSchedule(t *testing.T) {
	f := newFake(t)
	f.topic("limited", map[string]string{"retention.bytes": "1000"}, 0)
	f.produce("limited", 0, 500, 501)
	c := newCollector(t, f.steady())
	now := clock()
	c.Attend(deferAll(pollOK(t, c, now)))
	s := pollOK(t, c, now)
	carried(t, "deferred size", s, s.Partitions.Get(key("limited", 0)).Size)

	f.deleteRecords("limited", 0, 1)
	a := deferAll(s)
	delete(a.LogStarts, key("limited", 0))
	c.Attend(a)
	s = pollOK(t, c, now)
	fresh(t, "size after the log start moved", s, s.Partitions.Get(key("limited", 0)).Size)
	s = pollOK(t, c, now)
	carried(t, "size", s, s.Partitions.Get(key("limited", 0)).Size)
}

func TestLastStableOffsetIsReadOnlyWhereScheduled(t *testing.T) {
	f := newFake(t)
	f.topic("blocked", nil, 0)
	f.topic("calm", nil, 0)
	f.produce("blocked", 0, 1, 2)
	producer, err := kgo.NewClient(kgo.SeedBrokers(f.ListenAddrs()...), kgo.TransactionalID("open"))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	if err := producer.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := producer.ProduceSync(t.Context(), &kgo.Record{Topic: "blocked"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	c, now := newCollector(t, f.steady()), clock()
	var s *model.Snapshot
	asked := func() (topics []string) {
		for _, r := range f.watch(func() { s = pollOK(t, c, now) }) {
			if list, ok := r.body.(*kmsg.ListOffsetsRequest); ok && list.IsolationLevel != 0 {
				for _, topic := range list.Topics {
					topics = append(topics, topic.Topic)
				}
			}
		}
		return topics
	}
	if got := asked(); got != nil {
		t.Errorf("without a schedule, read_committed was asked on %v", got)
	}
	c.Attend(model.ReadSchedule{LastStable: map[model.PartitionKey]bool{key("blocked", 0): true, key("deleted", 0): true}})
	if got := asked(); !slices.Equal(got, []string{"blocked"}) {
		t.Errorf("read_committed was asked on %v, want blocked", got)
	}
	want(t, "last stable offset", s.Partitions.Get(key("blocked", 0)).LastStable, 2)
	want(t, "high watermark", s.Partitions.Get(key("blocked", 0)).End, 3)

	f.respond(kmsg.ListOffsets, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
	s = poll(t, c, now)
	carried(t, "last stable offset after a failure", s, s.Partitions.Get(key("blocked", 0)).LastStable)
}
