package collector_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func TestSizeIsBracketedByTwoEnds(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", map[string]string{"retention.bytes": "1000"}, 0)
	f.produce("orders", 0, 500, 600)
	c := newCollector(t, f.steady())
	now := clock()
	first := value(t, "size", pollOK(t, c, now).Partitions.Get(key("orders", 0)).Size)
	if first.EndBefore != 2 || first.EndAfter != 2 || !first.Still {
		t.Errorf("size of an idle log: %+v", first)
	}

	f.ControlKey(int16(kmsg.DescribeLogDirs), func(kmsg.Request) (kmsg.Response, error, bool) {
		f.DropControl()
		f.SleepControl(func() {
			f.produce("orders", 0, 700)
			f.deleteRecords("orders", 0, 1)
		})
		return nil, nil, false
	})
	s := pollOK(t, c, now)
	size := value(t, "size", s.Partitions.Get(key("orders", 0)).Size)
	if size.EndBefore != 2 || size.EndAfter != 3 || size.LogStart != 0 || size.Still {
		t.Errorf("size of a log that moves: %+v", size)
	}
	want(t, "log start", s.Partitions.Get(key("orders", 0)).LogStart, 0) // as read before the committed offsets
}

func TestSizesAreReadAtEveryPollOnlyUnderRetentionBytes(t *testing.T) {
	f := newFake(t)
	f.topic("limited", map[string]string{"retention.bytes": "1000"}, 0)
	f.topic("limited-compact", map[string]string{"retention.bytes": "1000", "cleanup.policy": "compact"}, 1)
	f.topic("unlimited", nil, 2)
	c := newCollector(t, f.steady())
	now := clock()
	s := pollOK(t, c, now)
	for _, topic := range []string{"limited", "limited-compact", "unlimited"} {
		fresh(t, "first size of "+topic, s, s.Partitions.Get(key(topic, 0)).Size)
	}

	requests := f.watch(func() { s = pollOK(t, c, now) })
	fresh(t, "size under a limit", s, s.Partitions.Get(key("limited", 0)).Size)
	carried(t, "size under a limit that is inert", s, s.Partitions.Get(key("limited-compact", 0)).Size)
	carried(t, "size without a limit", s, s.Partitions.Get(key("unlimited", 0)).Size)
	for _, r := range requests {
		q, ok := r.body.(*kmsg.DescribeLogDirsRequest)
		if ok && (r.node != 0 || len(q.Topics) != 1 || q.Topics[0].Topic != "limited") {
			t.Errorf("broker %d got DescribeLogDirs for %+v", r.node, q.Topics)
		}
	}
}

func TestOnlyTheLeadersOwnLogCounts(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 1)
	defer f.respond(kmsg.DescribeLogDirs, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
		size := int64(100)
		if f.CurrentNode() == 1 {
			size = 200
		}
		response.Dirs = []kmsg.DescribeLogDirsResponseDir{
			dir("/data/1", "orders", size, false), dir("/data/2", "orders", 300, true), dir("remote://bucket", "orders", 400, false),
		}
		return response
	})()
	s := pollOK(t, newCollector(t, f.config()), clock())
	if size := value(t, "size", s.Partitions.Get(key("orders", 0)).Size); size.Bytes != 200 {
		t.Errorf("size: %+v", size)
	}
	var dirs []string
	for path := range s.Brokers[1].Dirs {
		dirs = append(dirs, path)
	}
	slices.Sort(dirs)
	if want := []string{"/data/1", "/data/2"}; !slices.Equal(dirs, want) {
		t.Errorf("log dirs: %v, want %v", dirs, want)
	}
	volume := s.Brokers[1].Dirs["/data/1"]
	want(t, "volume", volume.Total, 1<<40)
	if _, ok := volume.Usable.Get(); ok {
		t.Error("usable bytes are known although the broker returned -1")
	}
}

func dir(path, topic string, size int64, future bool) kmsg.DescribeLogDirsResponseDir {
	partition := kmsg.NewDescribeLogDirsResponseDirTopicPartition()
	partition.Size, partition.IsFuture = size, future
	one := kmsg.NewDescribeLogDirsResponseDirTopic()
	one.Topic, one.Partitions = topic, []kmsg.DescribeLogDirsResponseDirTopicPartition{partition}
	d := kmsg.NewDescribeLogDirsResponseDir()
	d.Dir, d.Topics, d.TotalBytes, d.UsableBytes = path, []kmsg.DescribeLogDirsResponseDirTopic{one}, 1<<40, -1
	return d
}

func TestOfflineLogDirIsAProblemOfItsOwn(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	defer f.respond(kmsg.DescribeLogDirs, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
		offline := kmsg.NewDescribeLogDirsResponseDir()
		offline.Dir, offline.ErrorCode = "/data/broken", 56
		response.Dirs = []kmsg.DescribeLogDirsResponseDir{dir("/data/1", "orders", 100, false), offline}
		return response
	})()
	s := poll(t, newCollector(t, f.config()), clock())
	if size := value(t, "size", s.Partitions.Get(key("orders", 0)).Size); size.Bytes != 100 {
		t.Errorf("size: %+v", size)
	}
	problem(t, s, model.StageLogDirs, "KAFKA_STORAGE_ERROR")
}

// After any failure, DescribeLogDirs and its ListOffsets pause, but every poll reports the problem.
func TestFailedLogDirsBackOff(t *testing.T) {
	for name, c := range map[string]struct {
		make  func(*fake)
		cause string
	}{
		"refused": {func(f *fake) {
			f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeLogDirs}, TopLevel: true, Err: kerr.ClusterAuthorizationFailed, Count: -1})
		}, "CLUSTER_AUTHORIZATION_FAILED"},
		"refused before Kafka 3.2": {func(f *fake) {
			f.respond(kmsg.DescribeLogDirs, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
		}, "empty_answer"},
		"advertised but unsupported": {func(f *fake) {
			f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeLogDirs}, TopLevel: true, Err: kerr.UnsupportedVersion, Count: -1})
		}, "UNSUPPORTED_VERSION"},
		"a dead mount": {func(f *fake) {
			f.ControlKey(int16(kmsg.DescribeLogDirs), func(kmsg.Request) (kmsg.Response, error, bool) {
				f.KeepControl()
				return nil, nil, true
			})
		}, "deadline"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newVirtualFake(t, kfake.NumBrokers(1))
				f.topic("orders", map[string]string{"retention.bytes": "1000"}, 0)
				f.commit("billing", "orders", 0, 0)
				c.make(f)
				config := f.steady()
				config.BrokerDeadline = 500 * time.Millisecond
				source := newCollector(t, config)
				now := clock()
				for range 2 {
					s := poll(t, source, now)
					problem(t, s, model.StageLogDirs, c.cause)
					source.Attend(deferAll(s))
				}
				var s *model.Snapshot
				if requested := f.watch(func() { s = poll(t, source, now) }); len(requested) != 3 {
					t.Errorf("%d requests to one broker in a poll with all reads deferred, want 3", len(requested))
				}
				problem(t, s, model.StageLogDirs, c.cause)
			})
		})
	}
}

// The deletion is noticed after the sizes were planned.
func TestTopicUnderRetentionBytesIsDeleted(t *testing.T) {
	f := newFake(t)
	f.topic("limited", map[string]string{"retention.bytes": "1000"}, 0)
	f.topic("other", nil, 1)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)
	f.deleteTopic("limited")
	s := poll(t, c, now)
	fresh(t, "end of the other topic", s, s.Partitions.Get(key("other", 0)).End)
}

// The problem lasts until a retry succeeds, and retries happen even if no size is due.
func TestLogDirsRecoverAfterDenial(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", map[string]string{"retention.bytes": "1000"}, 0)
	config := f.steady()
	config.ConfigsEvery = time.Nanosecond
	c := newCollector(t, config)
	now := clock()
	pollOK(t, c, now)
	denial := f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeLogDirs}, TopLevel: true, Err: kerr.ClusterAuthorizationFailed, Count: -1})
	for range 3 {
		s := poll(t, c, now)
		problem(t, s, model.StageLogDirs, "CLUSTER_AUTHORIZATION_FAILED")
		c.Attend(deferAll(s))
	}
	denial.Remove()
	pollOK(t, c, now)
}
