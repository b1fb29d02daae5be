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

// readGroups lists groups and reads their committed offsets.
func (p *poll) readGroups() map[string]listedGroup {
	listed, complete := p.listGroups()
	p.noteNameConflicts(listed, len(complete) == len(p.brokers))
	p.unwatched = slices.DeleteFunc(slices.Collect(maps.Keys(listed)), p.c.config.watchesGroup)
	slices.Sort(p.unwatched)
	p.applyGroups(listed)
	p.resolveUnlistedGroups(listed, complete)
	p.readCommits(listed)
	return listed
}

// listedGroup is a group as its coordinator lists it.
type listedGroup struct {
	coordinator model.BrokerID
	group       model.Group // name, kind, state and protocol type
}

// listGroups queries every broker. Each lists only the groups it coordinates, so no FindCoordinator
// is needed. complete holds the brokers that returned no error; a loading coordinator returns a
// partial list with its error.
func (p *poll) listGroups() (listed map[string]listedGroup, complete map[model.BrokerID]bool) {
	work := map[model.BrokerID]struct{}{}
	for id := range p.brokers {
		work[id] = struct{}{}
	}
	listed, complete = map[string]listedGroup{}, map[model.BrokerID]bool{}
	for _, o := range fanOut(p, work, requestGroups) {
		if o.err != nil {
			p.problems.add(model.StageGroups, o.err, scope{broker: o.broker})
		} else {
			complete[o.broker.id] = true
		}
		for _, g := range o.result {
			if !p.c.config.isShardGroup(g.Name) {
				listed[g.Name] = listedGroup{o.broker.id, g}
			}
		}
	}
	return listed, complete
}

// requestGroups sends ListGroups.
//
// Raw request: kadm queries all brokers under one deadline, and drops the partial list of a loading coordinator.
func requestGroups(ctx context.Context, b *brokerClient, now func() model.Instant, _ struct{}) ([]model.Group, error) {
	response, _, err := send[*kmsg.ListGroupsResponse](ctx, b, now, kmsg.NewPtrListGroupsRequest())
	if err != nil {
		return nil, err
	}
	groups := make([]model.Group, 0, len(response.Groups))
	for _, g := range response.Groups {
		groups = append(groups, model.Group{Name: g.Group, Kind: platform.GroupKind(g.GroupType, g.ProtocolType), State: g.GroupState, ProtocolType: g.ProtocolType})
	}
	return groups, kerr.ErrorForCode(response.ErrorCode)
}

// applyGroups updates the watched groups. Brokers before 2.6 list no states, so the members of
// their groups are unknown.
func (p *poll) applyGroups(listed map[string]listedGroup) {
	for name, l := range listed {
		if !p.watchesGroup(name) {
			continue
		}
		g := l.group
		if old := p.groups[name]; old != nil && old.Kind != model.KindExternal {
			g.Offsets, g.OffsetsRead, g.Refused, g.Unsupported = old.Offsets, old.OffsetsRead, old.Refused, old.Unsupported
			g.Assigned, g.Subscribed, g.Members = old.Assigned, old.Subscribed, old.Members
		}
		if !g.HasMembers() {
			g.Assigned, g.Subscribed, g.Members = nil, nil, nil
		}
		p.groups[name] = &g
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
