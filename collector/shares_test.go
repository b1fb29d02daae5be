package collector_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kafka-retention-exporter/model"
)

// listGroups makes coordinators list the given groups, a map from name to type, as stable.
func (f *fake) listGroups(groups map[string]string) {
	nodes := map[string]int32{}
	for name := range groups {
		nodes[name] = f.CoordinatorFor(name)
	}
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.ListGroupsResponse)
		for name, kind := range groups {
			if nodes[name] == f.CurrentNode() {
				one := kmsg.NewListGroupsResponseGroup()
				one.Group, one.ProtocolType, one.GroupType, one.GroupState = name, kind, kind, "Stable"
				response.Groups = append(response.Groups, one)
			}
		}
		return response
	})
}

// offerStreamsDescribe adds StreamsGroupDescribe to kfake's ApiVersions.
func (f *fake) offerStreamsDescribe() {
	f.t.Helper()
	versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(f.t.Context(), f.client)
	if err != nil {
		f.t.Fatal(err)
	}
	describe := kmsg.NewApiVersionsResponseApiKey()
	describe.ApiKey, describe.MaxVersion = int16(kmsg.StreamsGroupDescribe), 0
	versions.ApiKeys = append(versions.ApiKeys, describe)
	f.respond(kmsg.ApiVersions, func(kmsg.Request) kmsg.Response {
		one := *versions // kfake modifies responses concurrently
		return &one
	})
}

// enableStreamsDescribe adds StreamsGroupDescribe to kfake. Each group has one member with an active task on
// partition 1.
func (f *fake) enableStreamsDescribe() {
	f.t.Helper()
	f.offerStreamsDescribe()
	f.respond(kmsg.StreamsGroupDescribe, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.StreamsGroupDescribeResponse)
		for _, name := range r.(*kmsg.StreamsGroupDescribeRequest).Groups {
			one := kmsg.NewStreamsGroupDescribeResponseGroup()
			one.Group, one.State, one.Topology = name, "Stable", &kmsg.StreamsGroupDescribeResponseGroupTopology{
				Subtopologies: []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{
					{SubtopologyID: "0", SourceTopics: []string{"orders"}, RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "by-key"}}},
					{SubtopologyID: "1", SourceTopics: []string{"idle"}},
				}}
			member := kmsg.NewStreamsGroupDescribeResponseGroupMember()
			member.Assignment.ActiveTasks = []kmsg.TaskIDs{{SubtopologyID: "0", Partitions: []int32{1}}}
			member.Assignment.StandbyTasks = []kmsg.TaskIDs{{SubtopologyID: "1", Partitions: []int32{0}}}
			one.Members = append(one.Members, member)
			response.Groups = append(response.Groups, one)
		}
		return response
	})
}

func TestStreamsGroupAssignment(t *testing.T) {
	f := newFake(t)
	for _, topic := range []string{"orders", "by-key", "idle"} {
		f.topic(topic, nil, 0, 1)
	}
	f.listGroups(map[string]string{"flows": "streams"})
	f.commit("flows", "orders", 0, 0)
	f.enableStreamsDescribe()
	g := pollOK(t, newCollector(t, f.config()), clock()).Groups["flows"]
	if want := (model.PartitionSet{"orders": {1}, "by-key": {1}}); !maps.EqualFunc(g.Assigned, want, slices.Equal) {
		t.Errorf("assigned: %v", g.Assigned)
	}
	if want := map[string]bool{"orders": true, "by-key": true, "idle": true}; !maps.Equal(g.Subscribed, want) {
		t.Errorf("subscribed: %v", g.Subscribed)
	}
}

func TestStreamsGroupHasOffsetsWithoutDescribeAPI(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.listGroups(map[string]string{"flows": "streams"})
	f.commit("flows", "orders", 0, 0)
	g := pollOK(t, newCollector(t, f.config()), clock()).Groups["flows"]
	if _, ok := g.Offsets.Get(key("orders", 0)).Get(); !ok || g.Kind != model.KindStreams || g.Subscribed != nil {
		t.Errorf("group: %+v", g)
	}
}

// shareState is one partition of a DescribeShareGroupOffsets response.
type shareState struct {
	start, lag int64
	code       int16
}

// setShareOffsets sets the state of every share group on topic orders.
func (f *fake) setShareOffsets(states ...shareState) (end func()) {
	f.t.Helper()
	id := f.metadata().Topics[0].TopicID
	return f.respond(kmsg.DescribeShareGroupOffsets, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
		for _, g := range r.(*kmsg.DescribeShareGroupOffsetsRequest).Groups {
			one := kmsg.NewDescribeShareGroupOffsetsResponseGroup()
			one.GroupID = g.GroupID
			topic := kmsg.NewDescribeShareGroupOffsetsResponseGroupTopic()
			topic.Topic, topic.TopicID = "orders", id
			for i, s := range states {
				p := kmsg.NewDescribeShareGroupOffsetsResponseGroupTopicPartition()
				p.Partition, p.StartOffset, p.Lag, p.ErrorCode = int32(i), s.start, s.lag, s.code
				topic.Partitions = append(topic.Partitions, p)
			}
			one.Topics = append(one.Topics, topic)
			response.Groups = append(response.Groups, one)
		}
		return response
	})
}

// Kafka returns start offsets since 4.1 and lag since 4.2.
func TestShareGroupOffsetsByVersion(t *testing.T) {
	for version, test := range map[string]struct{ hasStart, hasLag bool }{
		"4.0": {}, "4.1": {hasStart: true}, "4.2": {hasStart: true, hasLag: true}, "4.4": {hasStart: true, hasLag: true},
	} {
		t.Run(version, func(t *testing.T) {
			f := newFake(t, kfake.NumBrokers(1), kfake.MaxVersions(kversion.FromString(version)))
			f.topic("orders", nil, 0, 0)
			f.listGroups(map[string]string{"a": "share", "b": "share"})
			f.setShareOffsets(shareState{start: 5, lag: 3}, shareState{start: -1, lag: -1})
			c := newCollector(t, f.config())
			s := pollOK(t, c, clock())
			g := s.Groups["b"]
			if g.Kind != model.KindShare || g.Unsupported == test.hasStart || g.Refused != "" {
				t.Errorf("group: %+v", g)
			}
			requests := map[bool]int64{true: 2}[test.hasStart] // There is one for each group.
			if n := c.Requests()["DescribeShareGroupOffsets"]; n != requests || c.Requests()["OffsetFetch"] > 0 {
				t.Errorf("requests: %v", c.Requests())
			}
			if !test.hasStart {
				return
			}
			at := value(t, "start", g.Offsets.Get(key("orders", 0)))
			if n, ok := at.Unfinished.Get(); at.Offset != 5 || ok != test.hasLag || ok && n != 3 {
				t.Errorf("start: %+v", at)
			}
			if _, started := g.Offsets.Lookup(key("orders", 1)); started || !g.Assigned.Has(key("orders", 1)) || !g.Subscribed["orders"] {
				t.Errorf("partition without a start offset: %+v", g)
			}
		})
	}
}

func TestShareGroupHasNoOffsetOnRecreatedTopic(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.listGroups(map[string]string{"a": "share"})
	f.setShareOffsets(shareState{start: 5, lag: 3})
	c := newCollector(t, f.config())
	now := clock()
	pollOK(t, c, now)
	f.deleteTopic("orders")
	f.topic("orders", nil, 0)
	for range 2 {
		poll(t, c, now)
	}
	if g := poll(t, c, now).Groups["a"]; g.Offsets.Len() > 0 || len(g.Assigned) > 0 {
		t.Errorf("group: %+v", g)
	}
}

func TestShareGroupIsRetriedAfterCoordinatorMove(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.listGroups(map[string]string{"a": "share"})
	f.setShareOffsets(shareState{start: 5, lag: 3})
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeShareGroupOffsets}, Err: kerr.NotCoordinator, Count: 1})
	s := pollOK(t, newCollector(t, f.config()), clock())
	fresh(t, "start", s, offsetOf(s.Groups["a"], key("orders", 0)))
}

func TestHiddenShareGroupIsAProblem(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.listGroups(map[string]string{"a": "share"})
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeShareGroupOffsets}, Err: kerr.GroupAuthorizationFailed, Count: -1})
	s := poll(t, newCollector(t, f.config()), clock())
	problem(t, s, model.StageOffsets, "GROUP_AUTHORIZATION_FAILED")
	if g := s.Groups["a"]; g.Refused == "" {
		t.Errorf("group: %+v", g)
	}
}
