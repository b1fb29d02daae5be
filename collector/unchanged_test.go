package collector_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

func shareOffsets(a, b model.Group) bool {
	return a.Offsets == b.Offsets
}

func TestUnchangedOffsetsAreShared(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0, 0)
	f.topic("other", nil, 0)
	f.commit("billing", "orders", 0, 1)
	f.commit("billing", "other", 0, 1)
	config := f.steady()
	config.TopicExclude = pattern("^other$")
	c, now := newCollector(t, config), clock()
	first, second := pollOK(t, c, now), pollOK(t, c, now)
	g := second.Groups["billing"]
	if shared := shareOffsets(first.Groups["billing"], g); !shared || !g.OffsetsUnchanged {
		t.Errorf("shared %v, OffsetsUnchanged %v", shared, g.OffsetsUnchanged)
	}
	fresh(t, "the offset", second, g.LastRead(g.Offsets.Get(key("orders", 0))))
}

func TestChangedOffsetsLeaveEarlierSnapshotsAlone(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0, 0)
	f.commit("billing", "orders", 0, 1)
	c, now := newCollector(t, f.steady()), clock()
	pollOK(t, c, now)
	for _, partition := range []int32{0, 1} { // an offset moves, then one is added
		before := pollOK(t, c, now).Groups["billing"]
		old := before.Offsets.Get(key("orders", partition))
		f.commit("billing", "orders", partition, 2)
		s := pollOK(t, c, now)
		read := s.Groups["billing"].Offsets.Get(key("orders", partition))
		fresh(t, "the new offset", s, read)
		if got := value(t, "the new offset", read).Offset; got != 2 || before.Offsets.Get(key("orders", partition)) != old {
			t.Errorf("partition %d: offset %d, earlier snapshot %v", partition, got, before.Offsets)
		}
	}
}

func TestSharedOffsetThatFailsKeepsItsLastReadTime(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 1)
	c, now := newCollector(t, f.steady()), clock()
	pollOK(t, c, now)
	before := pollOK(t, c, now).Groups["billing"]
	f.ControlKey(int16(kmsg.OffsetFetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		response := r.ResponseKind().(*kmsg.OffsetFetchResponse)
		response.Groups = []kmsg.OffsetFetchResponseGroup{{Group: "billing", Topics: []kmsg.OffsetFetchResponseGroupTopic{{
			Topic: "orders", Partitions: []kmsg.OffsetFetchResponseGroupTopicPartition{{Offset: -1, ErrorCode: kerr.UnstableOffsetCommit.Code}},
		}}}}
		return response, nil, true
	})
	s := poll(t, c, now)
	problem(t, s, model.StageOffsets, kerr.UnstableOffsetCommit.Message)
	g, k := s.Groups["billing"], key("orders", 0)
	if got, want := g.LastRead(g.Offsets.Get(k)), before.LastRead(before.Offsets.Get(k)); got != want {
		t.Errorf("offset %v, want %v", got, want)
	}
}
