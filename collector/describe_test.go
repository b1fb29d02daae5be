package collector_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// describedAs lists the group billing as stable, with an offset on orders, and describes it as given.
func describedAs(t *testing.T, groupType string, api kmsg.Key, build func(kmsg.Request) kmsg.Response) *fake {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.topic("other", nil, 0)
	f.commit("billing", "orders", 0, 0)
	coordinator := f.CoordinatorFor("billing")
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.ListGroupsResponse)
		if f.CurrentNode() == coordinator {
			response.Groups = []kmsg.ListGroupsResponseGroup{{Group: "billing", GroupState: "Stable", ProtocolType: "consumer", GroupType: groupType}}
		}
		return response
	})
	f.respond(api, build)
	return f
}

func classicMembers(topics ...string) []kmsg.DescribeGroupsResponseGroupMember {
	return []kmsg.DescribeGroupsResponseGroupMember{{ProtocolMetadata: (&kmsg.ConsumerMemberMetadata{Topics: topics}).AppendTo(nil)}}
}

// A group has left a topic if its subscriptions are known and lack it.
func TestOnlyAMemberShowsThatAGroupLeftATopic(t *testing.T) {
	type member = kmsg.ConsumerGroupDescribeResponseGroupMember
	other := member{SubscribedTopics: []string{"other"}}
	for name, c := range map[string]struct {
		classic  *kmsg.DescribeGroupsResponseGroup
		consumer kmsg.ConsumerGroupDescribeResponseGroup
		want     map[string]bool
	}{
		"the last member has exited": {classic: &kmsg.DescribeGroupsResponseGroup{State: "Empty"}},
		"the group is dead":          {classic: &kmsg.DescribeGroupsResponseGroup{State: "Dead"}},
		"a member names no topic":    {classic: &kmsg.DescribeGroupsResponseGroup{State: "Stable", Members: classicMembers()}},
		"a member reads another topic": {
			classic: &kmsg.DescribeGroupsResponseGroup{State: "Stable", Members: classicMembers("other")}, want: map[string]bool{"other": true},
		},
		"KIP-848, the last member has exited": {consumer: kmsg.ConsumerGroupDescribeResponseGroup{State: "Empty"}},
		"KIP-848, a rebalance has begun":      {consumer: kmsg.ConsumerGroupDescribeResponseGroup{State: "Reconciling", Members: []member{other}}},
		"KIP-848, a pattern without an assignment": {
			consumer: kmsg.ConsumerGroupDescribeResponseGroup{State: "Stable", Members: []member{other, {SubscribedTopicRegex: new("ord.*")}}},
			want:     map[string]bool{"other": true, "orders": true},
		},
		"KIP-848, a pattern that matches part of the name": {
			consumer: kmsg.ConsumerGroupDescribeResponseGroup{State: "Stable", Members: []member{other, {SubscribedTopicRegex: new("ord")}}},
			want:     map[string]bool{"other": true},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var f *fake
			if c.classic != nil {
				c.classic.Group = "billing"
				f = describedAs(t, "classic", kmsg.DescribeGroups, func(kmsg.Request) kmsg.Response {
					return &kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{*c.classic}}
				})
			} else {
				c.consumer.Group = "billing"
				f = describedAs(t, "consumer", kmsg.ConsumerGroupDescribe, func(kmsg.Request) kmsg.Response {
					return &kmsg.ConsumerGroupDescribeResponse{Groups: []kmsg.ConsumerGroupDescribeResponseGroup{c.consumer}}
				})
			}
			got := pollOK(t, newCollector(t, f.config()), clock()).Groups["billing"].Subscribed
			if (got == nil) != (c.want == nil) || !maps.Equal(got, c.want) {
				t.Errorf("subscribed to %#v, want %#v", got, c.want)
			}
		})
	}
}

func TestACommitVoidsADescriptionThatLacksItsTopic(t *testing.T) {
	described := kmsg.DescribeGroupsResponseGroup{Group: "billing", State: "Stable", Members: classicMembers("other")}
	f := describedAs(t, "classic", kmsg.DescribeGroups, func(kmsg.Request) kmsg.Response {
		return &kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{described}}
	})
	c, now := newCollector(t, f.steady()), clock()
	pollOK(t, c, now)
	if got := pollOK(t, c, now).Groups["billing"].Subscribed; !got["other"] {
		t.Fatalf("subscribed to %v, want other", got)
	}
	f.mu.Lock()
	described.ErrorCode = kerr.CoordinatorLoadInProgress.Code
	f.mu.Unlock()
	f.commit("billing", "orders", 0, 5)
	if got := poll(t, c, now).Groups["billing"].Subscribed; got != nil {
		t.Errorf("subscribed to %v after a commit on orders, want it unknown", got)
	}
}

func TestMembersOfEachKindOfGroup(t *testing.T) {
	for groupType, response := range map[string]kmsg.Response{
		"classic": &kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{{
			Group: "billing", State: "Stable",
			Members: []kmsg.DescribeGroupsResponseGroupMember{{ClientHost: "/10.0.0.2", ClientID: "a"}, {ClientHost: "/10.0.0.1", ClientID: "b"}},
		}}},
		"consumer": &kmsg.ConsumerGroupDescribeResponse{Groups: []kmsg.ConsumerGroupDescribeResponseGroup{{
			Group: "billing", State: "Stable",
			Members: []kmsg.ConsumerGroupDescribeResponseGroupMember{{ClientHost: "/10.0.0.2", ClientID: "a"}, {ClientHost: "/10.0.0.1", ClientID: "b"}},
		}}},
		"streams": &kmsg.StreamsGroupDescribeResponse{Groups: []kmsg.StreamsGroupDescribeResponseGroup{{
			Group: "billing", State: "Stable",
			Members: []kmsg.StreamsGroupDescribeResponseGroupMember{{ClientHost: "/10.0.0.2", ClientID: "a"}, {ClientHost: "/10.0.0.1", ClientID: "b"}},
		}}},
	} {
		t.Run(groupType, func(t *testing.T) {
			f := describedAs(t, groupType, kmsg.Key(response.Key()), func(kmsg.Request) kmsg.Response { return response })
			f.offerStreamsDescribe()
			c, now := newCollector(t, f.steady()), clock()
			want := []model.Member{{Host: "10.0.0.1", ClientID: "b"}, {Host: "10.0.0.2", ClientID: "a"}}
			for range 2 { // the second poll describes nothing
				if got := pollOK(t, c, now).Groups["billing"].Members; !slices.Equal(got, want) {
					t.Errorf("members are %v, want %v", got, want)
				}
			}
		})
	}
}

func TestMembersFollowTheGroupsState(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 0)
	coordinator := f.CoordinatorFor("billing")
	var state, client string
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.ListGroupsResponse)
		if f.CurrentNode() == coordinator {
			response.Groups = []kmsg.ListGroupsResponseGroup{{Group: "billing", GroupState: state, ProtocolType: "consumer", GroupType: "classic"}}
		}
		return response
	})
	f.respond(kmsg.DescribeGroups, func(kmsg.Request) kmsg.Response {
		members := classicMembers("orders")
		members[0].ClientID = client
		return &kmsg.DescribeGroupsResponse{Groups: []kmsg.DescribeGroupsResponseGroup{{Group: "billing", State: state, Members: members}}}
	})
	c, now := newCollector(t, f.steady()), clock()
	for _, step := range []struct{ state, client, want string }{
		{"Stable", "a", "a"},
		{"PreparingRebalance", "b", "a"},
		{"Stable", "b", "b"},
		{"PreparingRebalance", "c", "b"},
		{"PreparingRebalance", "c", "c"},
		{"Empty", "", ""},
		{"Stable", "d", "d"},
	} {
		f.mu.Lock()
		state, client = step.state, step.client
		f.mu.Unlock()
		var want []model.Member
		if step.want != "" {
			want = []model.Member{{ClientID: step.want}}
		}
		if got := pollOK(t, c, now).Groups["billing"].Members; !slices.Equal(got, want) {
			t.Errorf("%+v: members are %v", step, got)
		}
	}
}
