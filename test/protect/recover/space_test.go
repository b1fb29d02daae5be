package recover

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wire"
)

func TestDiskSpace(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	s := &suite{binary: endtoend.Build(t), usual: kafkatest.Start(t, kafkatest.Options{})}
	s.scenes([]script{
		{"raises in turn share the free space", "turns", s.usual, groupsRecoverInTurn},
		{"a batch and an empty log give no rate", "young", s.usual, youngTopicsHaveNoRate},
	}).Run(t)
}

// groupsRecoverInTurn has three stopped groups on a topic each. No exporter remembers the earlier raises, and the free space
// holds only the first.
func groupsRecoverInTurn(s *scene) {
	const (
		free      = 640 << 10
		retention = time.Hour
		written   = 30 * time.Minute
	)
	for i := range 3 {
		s.topics = append(s.topics, topic{fmt.Sprintf("%s-%d", s.id, i), 1, retention})
	}
	s.create(s.topics...)
	began := time.Now().Add(-written)
	for _, after := range []time.Duration{0, written / 2, written} {
		s.write(s.topics, 2000, func(int) time.Time { return began.Add(after) })
	}
	s.limit(s.topics...)
	brokers := wire.Proxy(s.t, s.kafka.Addresses(), wire.AdmitAll, func(_ kmsg.Request, response kmsg.Response) bool {
		if described, isLogDirs := response.(*kmsg.DescribeLogDirsResponse); isLogDirs {
			described.Dirs[0].UsableBytes = free
		}
		return true
	})
	for _, l := range s.topics {
		var offsets kadm.Offsets
		offsets.AddOffset(l.name, 0, 1, -1)
		s.await("the group has an offset", func() bool { return s.kafka.Admin().CommitAllOffsets(s.t.Context(), l.name, offsets) == nil })
	}

	for _, l := range s.topics {
		s.runAt(brokers[0], fmt.Sprintf(`%s%s --kafka.brokers="$BOOTSTRAP" --execute`, harness.Recover, l.name))
	}

	dirs, err := s.kafka.Admin().DescribeBrokerLogDirs(s.t.Context(), 1, nil)
	s.kafka.Must(err)
	retentions, growth := s.retentions(), 0.0
	dirs.EachPartition(func(p kadm.DescribedLogDirPartition) {
		if raised, isOurs := retentions[p.Topic]; isOurs {
			growth += float64(p.Size) * float64(raised-retention) / float64(time.Since(began))
		}
	})
	s.t.Logf("the retentions %v add %.0f %% of the free space", retentions, 100*growth/free)
	if growth > 0.8*free || growth < 0.5*free {
		s.t.Error("want between 50 and 80 %")
	}
}

// youngTopicsHaveNoRate has a topic that got one batch, and one that gets records and is purged after its size was read as 0.
func youngTopicsHaveNoRate(s *scene) {
	s.describeLastingTopics(2, 1)
	s.create(s.topics...)
	s.limit(s.topics...)
	idle, purged := s.topics[:1], s.topics[1:]
	now := func(int) time.Time { return time.Now() }
	s.write(idle, 650, now)
	s.watch()
	for range 3 {
		s.write(purged, 100, now)
		ends, err := s.kafka.Admin().ListEndOffsets(s.t.Context(), purged[0].name)
		s.kafka.Must(err)
		_, err = s.kafka.Admin().DeleteRecords(s.t.Context(), ends.Offsets())
		s.kafka.Must(err)
		s.exporter.AwaitPolls(s.t, 1)
	}

	body, _ := s.exporter.Get("/api/v1/plan?set=retention.ms=30d")
	var plan answers.Plan
	harness.Must(s.t, json.Unmarshal(body, &plan))
	if len(plan.Topics) != 2 {
		s.t.Fatalf("the plan lacks a topic: %s", body)
	}
	ofIdle, ofPurged := plan.Topics[0], plan.Topics[1]
	if !ofIdle.Incomplete || !ofIdle.Partitions[0].RateUnknown || ofIdle.OnDisk != ofIdle.Now.Or(0) {
		s.t.Errorf("the idle topic needs %+v, want an unknown rate and its present size", ofIdle)
	}
	if !ofPurged.Incomplete || ofPurged.Now.IsKnown() {
		s.t.Errorf("the purged topic needs %+v, want an unknown rate and size", ofPurged)
	}
}
