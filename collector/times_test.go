package collector_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func lookup(topic string, partition int32, at model.Instant) model.TimestampLookup {
	return model.TimestampLookup{Key: key(topic, partition), At: at}
}

func TestRecordTimesSendsOneRequestPerLeaderAndRound(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0, 0, 1)
	f.produce("orders", 0, 500, 600, 700)
	f.produce("orders", 1, 800)
	f.produce("orders", 2, 900)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	var results []model.LookupResult
	requests := f.watch(func() {
		var problems []model.Problem
		results, problems = c.RecordTimes(t.Context(), now, []model.TimestampLookup{
			lookup("orders", 0, 550), lookup("orders", 0, 700), lookup("orders", 0, 701),
			lookup("orders", 1, 0), lookup("orders", 2, 900),
		})
		if len(problems) > 0 {
			t.Errorf("problems: %+v", problems)
		}
	})

	found := map[model.TimestampLookup]model.OffsetAndTimestamp{}
	for _, a := range results {
		found[a.TimestampLookup] = a.OffsetAndTimestamp
		if a.Asked == 0 {
			t.Errorf("result without a read time: %+v", a)
		}
	}
	for q, expected := range map[model.TimestampLookup]model.OffsetAndTimestamp{
		lookup("orders", 0, 550): {Offset: 1, Timestamp: 600, Found: true},
		lookup("orders", 0, 700): {Offset: 2, Timestamp: 700, Found: true},
		lookup("orders", 0, 701): {},
		lookup("orders", 1, 0):   {Offset: 0, Timestamp: 800, Found: true},
		lookup("orders", 2, 900): {Offset: 0, Timestamp: 900, Found: true},
	} {
		if got, completed := found[q]; !completed || got != expected {
			t.Errorf("%+v: have %+v (completed %v), want %+v", q, got, completed, expected)
		}
	}
	// The first round goes to both leaders, the other two only to the leader of the partition with
	// three lookups.
	var sizes []int
	for _, r := range requests {
		q := r.body.(*kmsg.ListOffsetsRequest)
		sizes = append(sizes, len(q.Topics[0].Partitions))
	}
	slices.Sort(sizes)
	if want := []int{1, 1, 1, 2}; !slices.Equal(sizes, want) {
		t.Errorf("partitions per request: %v, want %v", sizes, want)
	}
}

func TestRecordTimesReportsFailedLookups(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("tiered", nil, 0)
	f.produce("orders", 0, 500)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: "tiered", Err: kerr.ReplicaNotAvailable, Count: -1})
	results, problems := c.RecordTimes(t.Context(), now, []model.TimestampLookup{
		lookup("orders", 0, 0), lookup("tiered", 0, 0), lookup("unheard-of", 0, 0),
	})
	if len(results) != 1 || results[0].Key != key("orders", 0) {
		t.Errorf("results: %+v", results)
	}
	s := &model.Snapshot{Problems: problems}
	problem(t, s, model.StageTimes, "REPLICA_NOT_AVAILABLE")
	problem(t, s, model.StageTimes, "LEADER_NOT_AVAILABLE")
}

func TestRecordTimesBeforeTheFirstPollAreProblems(t *testing.T) {
	c := newCollector(t, newFake(t).config())
	results, problems := c.RecordTimes(t.Context(), clock(), []model.TimestampLookup{lookup("orders", 0, 0)})
	if len(results) != 0 || len(problems) != 1 {
		t.Errorf("results %+v, problems %+v", results, problems)
	}
}

func TestOldestRecordIsReadOnlyWhenLogStartAdvances(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	c := newCollector(t, f.steady())
	now := clock()
	requested := func() int {
		n := 0
		for _, r := range f.watch(func() { pollOK(t, c, now) }) {
			if stageOf(r) == "times" {
				n++
			}
		}
		return n
	}
	steps := []struct {
		name   string
		change func()
		want   int
	}{
		{"first poll", func() {}, 1},
		{"still empty", func() {}, 0},
		{"first records", func() { f.produce("orders", 0, 500, 600) }, 1},
		{"more records", func() { f.produce("orders", 0, 700) }, 0},
		{"log start moved", func() { f.deleteRecords("orders", 0, 1) }, 1},
		{"nothing new", func() {}, 0},
	}
	for _, step := range steps {
		step.change()
		if got := requested(); got != step.want {
			t.Errorf("%s: %d requests, want %d", step.name, got, step.want)
		}
	}
	s := pollOK(t, c, now)
	want(t, "oldest", s.Partitions.Get(key("orders", 0)).Oldest, model.OffsetAndTimestamp{Offset: 1, Timestamp: 600, Found: true})
}

// After DeleteRecords, a broker searches a segment below the log start until a retention check removes it.
func TestOldestRecordIsAskedForAgainAfterDeleteRecords(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 500, 600, 700)
	c := newCollector(t, f.steady())
	now := clock()
	pollOK(t, c, now)

	f.deleteRecords("orders", 0, 1)
	retentionCheck := f.fixOffsets(map[int64]int64{0: -1})
	for range 3 {
		want(t, "oldest", pollOK(t, c, now).Partitions.Get(key("orders", 0)).Oldest, model.OffsetAndTimestamp{})
	}
	retentionCheck()
	want(t, "oldest", pollOK(t, c, now).Partitions.Get(key("orders", 0)).Oldest, model.OffsetAndTimestamp{Offset: 1, Timestamp: 600, Found: true})
}
