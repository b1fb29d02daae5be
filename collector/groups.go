package collector

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/model"
)

// groupReader holds the watched groups. It lists them, reads their committed offsets and decides when one
// counts as deleted.
type groupReader struct {
	config      *Config
	brokers     *brokerInfo
	shard       *sharding
	topology    *topology
	commitTimes *commitTimes
	members     *memberReader

	groups      map[string]*group
	restored    map[string]bool // from RestoreGroups, and their offsets are neither read nor ruled out yet
	excluded    []string        // from RestoreGroups, and hidden by the filters
	listsDenied bool            // ListGroups includes groups without the Describe ACL

	// Of the current poll.
	seen      int
	unwatched []string // see model.Snapshot.GroupsUnwatched
}

// group is the working copy of a watched group. Snapshots share its slices and maps: replace them, never
// modify them.
type group struct {
	model.Group
	internalOffsets *model.Offsets              // on the topics of internalTopics
	coordinator     model.Maybe[model.BrokerID] // as of its last OffsetFetch
	unlisted        unlistedStatus
	emptied         uint8 // consecutive responses without any offset
	filter          groupFilterMatch
}

// lastCoordinator accepts a nil group.
func (g *group) lastCoordinator() (model.BrokerID, bool) {
	if g == nil {
		return 0, false
	}
	return g.coordinator.Get()
}

// noteDenied sets Refused if code is GROUP_AUTHORIZATION_FAILED. It accepts a nil group.
func (g *group) noteDenied(code int16) {
	if g != nil && code == kerr.GroupAuthorizationFailed.Code {
		g.Refused = kerr.GroupAuthorizationFailed.Message
	}
}

// filterMatch records whether a set of topics has any that the filters exclude, and any that they include.
type filterMatch struct{ excluded, included bool }

func (m *filterMatch) add(included bool) {
	m.included = m.included || included
	m.excluded = m.excluded || !included
}

// groupFilterMatch holds the filterMatch of a group's latest committed offsets and latest subscriptions.
type groupFilterMatch struct{ committed, subscribed filterMatch }

func (r groupFilterMatch) anyExcluded() bool { return r.committed.excluded || r.subscribed.excluded }

func (r groupFilterMatch) onlyExcluded() bool {
	return r.anyExcluded() && !r.committed.included && !r.subscribed.included
}

func (gr *groupReader) beginPoll() { gr.seen, gr.unwatched = 0, nil }

// copyTo also clears each group's commit history, which is delivered once.
func (gr *groupReader) copyTo(s *model.Snapshot) {
	s.GroupsSeen, s.GroupsUnwatched, s.GroupsNamed = gr.seen, gr.unwatched, gr.config.Groups
	s.Groups = make(map[string]model.Group, len(gr.groups))
	for name, g := range gr.groups {
		g.Elsewhere, g.HasExcludedTopics = g.filter.onlyExcluded(), g.filter.anyExcluded()
		s.Groups[name] = g.Group
		g.Earlier = nil
		if g.internalOffsets != nil {
			s.Internal.Offsets = with(s.Internal.Offsets, name, g.internalOffsets)
		}
		if g.Refused != "" {
			s.GroupsHidden = append(s.GroupsHidden, name)
		}
	}
	slices.Sort(s.GroupsHidden)
}

// read applies the result of list and reads the committed offsets.
func (gr *groupReader) read(p *poll, listed map[string]listedGroup, complete map[model.BrokerID]bool) {
	for name := range listed {
		if !gr.config.watchesGroup(name) {
			gr.unwatched = append(gr.unwatched, name)
		}
	}
	gr.unwatched = append(gr.unwatched, gr.excluded...)
	slices.Sort(gr.unwatched)
	gr.unwatched = slices.Compact(gr.unwatched)
	gr.applyGroups(listed)
	gr.resolveUnlistedGroups(p, listed, complete)
	gr.readCommits(p, listed)
}

// readNew reads the offsets and members of the groups that are not watched yet.
func (gr *groupReader) readNew(p *poll) {
	listed, _ := gr.list(p)
	for name := range gr.groups {
		delete(listed, name)
	}
	gr.applyGroups(listed)
	gr.readCommits(p, listed)
	gr.members.read(p, gr.groups, listed)
}

// listedGroup is a group as its coordinator lists it.
type listedGroup struct {
	coordinator                   model.BrokerID
	*kmsg.ListGroupsResponseGroup // nil if only FindCoordinator knows it
}

// list queries every broker. Each lists only the groups it coordinates, so no FindCoordinator
// is needed. complete holds the brokers that returned no error; a loading coordinator returns a
// partial list with its error.
func (gr *groupReader) list(p *poll) (listed map[string]listedGroup, complete map[model.BrokerID]bool) {
	listed, complete = make(map[string]listedGroup, len(gr.groups)), map[model.BrokerID]bool{}
	for _, o := range fanOut(p, p.brokers, requestGroups) {
		if o.err != nil {
			p.problems.add(model.StageGroups, o.err, scope{broker: o.broker})
		} else {
			complete[o.broker.id] = true
		}
		for i := range o.result {
			if g := &o.result[i]; !gr.config.isShardGroup(g.Group) {
				listed[g.Group] = listedGroup{o.broker.id, g}
			}
		}
	}
	return listed, complete
}

// requestGroups sends ListGroups.
//
// Raw request: kadm queries all brokers under one deadline, and drops the partial list of a loading coordinator.
func requestGroups(ctx context.Context, b *brokerClient, now func() model.Instant, _ *brokerClient) ([]kmsg.ListGroupsResponseGroup, error) {
	response, _, err := send[*kmsg.ListGroupsResponse](ctx, b, now, kmsg.NewPtrListGroupsRequest())
	if err != nil {
		return nil, err
	}
	return response.Groups, kerr.ErrorForCode(response.ErrorCode)
}

// applyGroups updates the watched groups. Brokers before 2.6 list no states, so the members of
// their groups are unknown.
func (gr *groupReader) applyGroups(listed map[string]listedGroup) {
	for name, l := range listed {
		if !gr.shard.watchesGroup(name) {
			continue
		}
		g := gr.groups[name]
		if g == nil || g.Kind == model.KindExternal {
			g = &group{Name: name}
			gr.groups[name] = g
		}
		g.Kind, g.State, g.ProtocolType = platform.GroupKind(l.GroupType, l.ProtocolType), l.GroupState, l.ProtocolType
		g.unlisted = 0
		if !g.HasMembers() {
			g.Assigned, g.Subscribed, g.Members, g.Assignments = nil, nil, nil, nil
		}
	}
}

// byCoordinator groups names by coordinator. It sorts names in place.
func byCoordinator(listed map[string]listedGroup, names []string) map[model.BrokerID][]string {
	slices.Sort(names)
	work := map[model.BrokerID][]string{}
	for _, name := range names {
		b := listed[name].coordinator
		work[b] = append(work[b], name)
	}
	return work
}

// dropOtherShards drops the groups that moved to other exporters.
func (gr *groupReader) dropOtherShards() {
	maps.DeleteFunc(gr.groups, func(name string, g *group) bool {
		if g.Kind == model.KindExternal { // group filters do not apply to external sources
			return !gr.shard.owned.Owns(name)
		}
		return !gr.shard.watchesGroup(name)
	})
}

// dropTopics drops the committed offsets on removed topics, as the coordinator does. The next OffsetFetch
// restores any that are still valid.
func (gr *groupReader) dropTopics(removed map[string]bool) {
	for _, g := range gr.groups {
		g.Offsets = g.Offsets.Without(func(k model.PartitionKey) bool { return removed[k.Topic] })
	}
}

// consumedTopics returns the topics on which a watched group has offsets, assignments or subscriptions.
func (gr *groupReader) consumedTopics() map[string]bool {
	read := map[string]bool{}
	for _, g := range gr.groups {
		for topic := range g.Offsets.Topics {
			read[topic] = true
		}
		for topic := range g.Assigned {
			read[topic] = true
		}
		for topic := range g.Subscribed {
			read[topic] = true
		}
	}
	return read
}

// external returns the group of an external source, which it adds if necessary.
func (gr *groupReader) external(name string) *model.Group {
	if gr.groups[name] == nil {
		gr.groups[name] = &group{Name: name, Kind: model.KindExternal}
	}
	return &gr.groups[name].Group
}

func (gr *groupReader) removeExternal(name string) {
	if g := gr.groups[name]; g != nil && g.Kind == model.KindExternal {
		delete(gr.groups, name)
	}
}
