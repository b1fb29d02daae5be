package collector_test

import (
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// groupAt creates a group coordinated by node, with committed offset 1.
func (f *fake) groupAt(node int32) (group string) {
	for group = "g"; f.CoordinatorFor(group) != node; group += "g" {
	}
	f.commit(group, "orders", 0, 1)
	return group
}

// The group's partition of __consumer_offsets may be offline.
func TestUnlistedGroupStaysWithoutCoordinatorConfirmation(t *testing.T) {
	for name, c := range map[string]struct {
		inject  func(f *fake, group string)
		cause   string
		refused string
	}{
		"the coordinator left": {func(f *fake, _ string) {
			without := f.metadata()
			without.Brokers = slices.DeleteFunc(without.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == 2 })
			f.respond(kmsg.Metadata, func(kmsg.Request) kmsg.Response { return without })
		}, "COORDINATOR_NOT_AVAILABLE", ""},
		"there is no coordinator": {func(f *fake, _ string) {
			f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
			f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.FindCoordinator}, Err: kerr.CoordinatorNotAvailable, Count: -1})
		}, "COORDINATOR_NOT_AVAILABLE", ""},
		"access was revoked": {func(f *fake, _ string) {
			f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
			f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.FindCoordinator}, Err: kerr.GroupAuthorizationFailed, Count: -1})
		}, "GROUP_AUTHORIZATION_FAILED", "GROUP_AUTHORIZATION_FAILED"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFake(t)
			f.topic("orders", nil, 0)
			group := f.groupAt(2)
			source := newCollector(t, f.config())
			now := clock()
			pollOK(t, source, now)
			c.inject(f, group)
			for range 4 {
				s := poll(t, source, now)
				carried(t, "commit", s, offsetOf(s.Groups[group], key("orders", 0)))
				if p := problem(t, s, model.StageOffsets, c.cause); p.Group != group || p.Count != 1 {
					t.Errorf("problem: %+v", p)
				}
				if s.Groups[group].Refused != c.refused || s.GroupsSeen != 1 {
					t.Errorf("refused: %q, groups seen: %d", s.Groups[group].Refused, s.GroupsSeen)
				}
			}
		})
	}
}

// Only the coordinator's list counts. All unlisted groups together cost one FindCoordinator.
func TestDeletedGroupIsRemovedWhileAnotherBrokerHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		f.topic("orders", nil, 0)
		deleted, hidden := f.groupAt(0), f.groupAt(2)
		config := f.steady()
		config.BrokerDeadline = 500 * time.Millisecond
		c := newCollector(t, config)
		now := clock()
		pollOK(t, c, now)
		if _, err := f.admin.DeleteGroups(t.Context(), deleted); err != nil {
			t.Fatal(err)
		}
		f.silence(2)
		var s *model.Snapshot
		for range 2 {
			before := c.Requests()["FindCoordinator"]
			s = poll(t, c, now)
			if requested := c.Requests()["FindCoordinator"] - before; requested != 1 {
				t.Errorf("%d lookups of coordinators, want 1", requested)
			}
		}
		if _, there := s.Groups[deleted]; there {
			t.Error("the group remains two polls after its deletion")
		}
		carried(t, "commit of the unresponsive broker's group", s, offsetOf(s.Groups[hidden], key("orders", 0)))
	})
}

// Brokers that list an unauthorized group list all groups, so its absence is conclusive.
func TestDeletedUnauthorizedGroupIsRemoved(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	group := f.groupAt(1)
	f.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.OffsetFetch, kmsg.FindCoordinator}, Err: kerr.GroupAuthorizationFailed, Count: -1})
	c := newCollector(t, f.steady())
	now := clock()
	if s := poll(t, c, now); !slices.Equal(s.GroupsHidden, []string{group}) {
		t.Errorf("hidden groups: %v", s.GroupsHidden)
	}
	if _, err := f.admin.DeleteGroups(t.Context(), group); err != nil {
		t.Fatal(err)
	}
	poll(t, c, now)
	if s := pollOK(t, c, now); len(s.Groups) != 0 {
		t.Errorf("groups: %+v", s.Groups)
	}
}

// One loading partition of __consumer_offsets fails the broker's ListGroups, while OffsetFetch
// works for its other groups.
func TestCommitsAreReadWhenListGroupsFails(t *testing.T) {
	for name, partial := range map[string]bool{"error only": false, "error with a partial list": true} {
		t.Run(name, func(t *testing.T) {
			f := newFake(t)
			f.topic("orders", nil, 0)
			group := f.groupAt(2)
			c := newCollector(t, f.steady())
			now := clock()
			if !partial {
				pollOK(t, c, now)
			}
			f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response {
				if f.CurrentNode() != 2 {
					return nil
				}
				response := r.ResponseKind().(*kmsg.ListGroupsResponse)
				response.ErrorCode = kerr.CoordinatorLoadInProgress.Code
				if one := kmsg.NewListGroupsResponseGroup(); partial {
					one.Group = group
					response.Groups = append(response.Groups, one)
				}
				return response
			})
			f.commit(group, "orders", 0, 2)
			for range 3 {
				s := poll(t, c, now)
				fresh(t, "commit", s, offsetOf(s.Groups[group], key("orders", 0)))
				want(t, "commit", s.Groups[group].Offsets.Get(key("orders", 0)), model.Commit{Offset: 2, LeaderEpoch: -1})
				problem(t, s, model.StageGroups, "COORDINATOR_LOAD_IN_PROGRESS")
			}
		})
	}
}

func TestUnlistedGroupStaysWhileItHasOffsets(t *testing.T) {
	f := newFake(t, kfake.NumBrokers(1))
	f.topic("orders", nil, 0)
	f.commit("billing", "orders", 0, 1)
	var stopped atomic.Bool
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response {
		response := r.ResponseKind().(*kmsg.ListGroupsResponse)
		if !stopped.Load() {
			response.Groups = []kmsg.ListGroupsResponseGroup{{Group: "billing", ProtocolType: "consumer", GroupState: "Stable"}}
		}
		return response
	})
	c, now := newCollector(t, f.steady()), clock()
	pollOK(t, c, now)
	stopped.Store(true)
	for i, step := range []struct {
		offset          int64
		state, protocol string
	}{{2, "Stable", "consumer"}, {2, "Empty", "consumer"}, {2, "Empty", "consumer"}, {3, "Empty", ""}} {
		f.commit("billing", "orders", 0, step.offset)
		s := pollOK(t, c, now)
		g := s.Groups["billing"]
		fresh(t, "commit", s, offsetOf(g, key("orders", 0)))
		if g.State != step.state || g.ProtocolType != step.protocol || s.GroupsSeen != 1 {
			t.Errorf("poll %d: %+v, %d groups seen", i, g, s.GroupsSeen)
		}
	}
	if _, err := f.admin.DeleteGroups(t.Context(), "billing"); err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{1, 0} {
		if s := poll(t, c, now); len(s.Groups) != want {
			t.Errorf("after the deletion: %+v, want %d groups", s.Groups, want)
		}
	}
}

func TestNamedAndRestoredGroups(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	for _, group := range []string{"excluded-named", "excluded-restored", "restored", "other"} {
		f.commit(group, "orders", 0, 1)
	}
	f.respond(kmsg.ListGroups, func(r kmsg.Request) kmsg.Response { return r.ResponseKind() })
	config := f.steady()
	config.Groups, config.GroupExclude = []string{"excluded-named", "later"}, pattern("excluded")
	c, now := newCollector(t, config), clock()
	c.RestoreGroups([]string{"restored", "excluded-restored", "deleted"})
	for _, want := range [][]string{{"excluded-named", "restored"}, {"excluded-named", "later", "restored"}} {
		if got := slices.Sorted(maps.Keys(pollOK(t, c, now).Groups)); !slices.Equal(got, want) {
			t.Errorf("groups %v, want %v", got, want)
		}
		f.commit("later", "orders", 0, 1)
	}
	before := c.Requests()["FindCoordinator"]
	if pollOK(t, c, now); c.Requests()["FindCoordinator"] != before {
		t.Error("a steady poll looks up coordinators")
	}
}
