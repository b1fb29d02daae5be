package collector_test

import (
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func TestSampleOffsetsBatchesAllPairsOfABroker(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0, 0)
	for partition := range int32(2) {
		f.produce("orders", partition, 1, 2, 3, 4, 5)
		f.commit("billing", "orders", partition, 1)
	}
	f.commit("audit", "orders", 1, 4)
	c, now := newCollector(t, f.config()), clock()
	pollOK(t, c, now)
	f.deleteRecords("orders", 0, 3)
	f.commit("billing", "orders", 0, 2)

	pairs := []model.PairKey{
		{Group: "billing", PartitionKey: key("orders", 0)},
		{Group: "audit", PartitionKey: key("orders", 1)},
		{Group: "audit", PartitionKey: key("orders", 0)}, // no committed offset
		{Group: "unknown", PartitionKey: key("orders", 0)},
		{Group: "billing", PartitionKey: key("unknown", 0)},
	}
	var got []model.OffsetSample
	var sent []kmsg.Key
	for _, r := range f.watch(func() { got = c.SampleOffsets(t.Context(), now, pairs) }) {
		sent = append(sent, r.key)
	}
	if want := []kmsg.Key{kmsg.ListOffsets, kmsg.OffsetFetch, kmsg.ListOffsets}; !slices.Equal(sent, want) {
		t.Errorf("requests are %v, want %v", sent, want)
	}
	for i := range got {
		got[i].At = 0
	}
	want := []model.OffsetSample{{Key: pairs[0], LogStart: 3, Committed: 2, End: 5}, {Key: pairs[1], Committed: 4, End: 5}}
	if !slices.Equal(got, want) {
		t.Errorf("samples are %+v, want %+v", got, want)
	}
}

func TestSampleOffsetsSkipsAFailedBrokerUntilTheNextPoll(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 0)
	c, now := newCollector(t, f.config()), clock()
	pollOK(t, c, now)
	sample := func() int {
		return len(c.SampleOffsets(t.Context(), now, []model.PairKey{{Group: "billing", PartitionKey: key("orders", 0)}}))
	}
	var recovered atomic.Bool
	f.ControlKey(int16(kmsg.ListOffsets), func(kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		return nil, io.EOF, !recovered.Load()
	})
	if n := sample(); n != 0 {
		t.Errorf("%d samples from a failed broker", n)
	}
	recovered.Store(true)
	if sent := f.watch(func() { sample() }); len(sent) != 0 {
		t.Errorf("%d more requests to the failed broker", len(sent))
	}
	if found := c.Poll(t.Context(), now).Problems; len(found) != 1 || found[0].Stage != model.StageOffsets || !found[0].HasBroker {
		t.Errorf("the next poll reports %+v, want the failed sample", found)
	}
	if n := sample(); n != 1 {
		t.Errorf("%d samples after a good poll, want 1", n)
	}
}

func TestSampleOffsetsReadsAShareGroupsStartOffset(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.produce("orders", 0, 1, 2, 3, 4, 5)
	f.listGroups(map[string]string{"workers": "share"})
	f.respond(kmsg.DescribeShareGroupOffsets, func(kmsg.Request) kmsg.Response {
		return &kmsg.DescribeShareGroupOffsetsResponse{Groups: []kmsg.DescribeShareGroupOffsetsResponseGroup{{
			GroupID: "workers",
			Topics: []kmsg.DescribeShareGroupOffsetsResponseGroupTopic{{
				Topic: "orders", Partitions: []kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{{StartOffset: 2, Lag: 3}},
			}},
		}}}
	})
	c, now := newCollector(t, f.config()), clock()
	pollOK(t, c, now)
	got := c.SampleOffsets(t.Context(), now, []model.PairKey{{Group: "workers", PartitionKey: key("orders", 0)}})
	if len(got) != 1 || got[0].Committed != 2 || got[0].End != 5 {
		t.Errorf("samples are %+v, want offset 2 of 5", got)
	}
}

func TestPollThatWaitsForASlowBrokerReturnsItsSamples(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t, kfake.NumBrokers(2))
		fast := f.CoordinatorFor("billing")
		f.topic("orders", nil, fast)
		f.produce("orders", 0, 1, 2, 3)
		f.commit("billing", "orders", 0, 1)
		f.ControlKey(int16(kmsg.ListGroups), func(kmsg.Request) (kmsg.Response, error, bool) {
			f.KeepControl()
			if f.CurrentNode() != fast {
				f.SleepControl(func() { time.Sleep(3 * time.Second) })
			}
			return nil, nil, false
		})
		config := f.steady()
		config.BrokerDeadline, config.SlowBrokerDeadline = time.Second, 20*time.Second
		c, now := newCollector(t, config), clock()
		poll(t, c, now)
		pair := model.PairKey{Group: "billing", PartitionKey: key("orders", 0)}
		c.SampleOffsets(t.Context(), now, []model.PairKey{pair})

		s := poll(t, c, now)
		if len(s.Samples) == 0 {
			t.Fatalf("the poll has no samples; its problems are %+v", s.Problems)
		}
		for _, got := range s.Samples {
			if want := (model.OffsetSample{Key: pair, At: got.At, Committed: 1, End: 3}); got != want || got.At < s.Started {
				t.Errorf("sample %+v, want %+v after %v", got, want, s.Started)
			}
		}
		if got := c.SampleOffsets(t.Context(), now, nil); len(got) > 0 {
			t.Errorf("a call without pairs returns %+v", got)
		}
		if got := poll(t, c, now).Samples; len(got) > 0 {
			t.Errorf("the next poll repeats %+v", got)
		}
	})
}
