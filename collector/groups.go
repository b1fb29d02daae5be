package collector

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// readGroups lists groups and reads what they committed.
func (p *poll) readGroups() map[string]listedGroup {
	listed, heard := p.listGroups()
	p.noteTaken(listed, len(heard) == len(p.peers))
	p.unwatched = slices.DeleteFunc(slices.Collect(maps.Keys(listed)), p.c.config.watchesGroup)
	slices.Sort(p.unwatched)
	p.applyGroups(listed)
	p.missingGroups(listed, heard)
	p.readCommits(listed)
	return listed
}

// listedGroup is a group as its coordinator lists it.
type listedGroup struct {
	coordinator model.BrokerID
	group       model.Group // name, kind, state and protocol type
}

// listGroups asks every broker. A broker lists the groups that it coordinates, so the answers
// tell the coordinators as well. heard are the brokers that told all of theirs: one that still loads
// some tells the others beside its error.
func (p *poll) listGroups() (listed map[string]listedGroup, heard map[model.BrokerID]bool) {
	work := map[model.BrokerID]struct{}{}
	for id := range p.peers {
		work[id] = struct{}{}
	}
	listed, heard = map[string]listedGroup{}, map[model.BrokerID]bool{}
	for _, o := range fanOut(p, work, askGroups) {
		if o.err != nil {
			p.problems.add(model.StageGroups, o.err, about{broker: o.peer})
		} else {
			heard[o.peer.id] = true
		}
		for _, g := range o.result {
			if !p.c.config.divides(g.Name) {
				listed[g.Name] = listedGroup{o.peer.id, g}
			}
		}
	}
	return listed, heard
}

func askGroups(ctx context.Context, b *peer, now func() model.Instant, _ struct{}) ([]model.Group, error) {
	answer, _, err := ask[*kmsg.ListGroupsResponse](ctx, b, now, kmsg.NewPtrListGroupsRequest())
	if err != nil {
		return nil, err
	}
	groups := make([]model.Group, 0, len(answer.Groups))
	for _, g := range answer.Groups {
		groups = append(groups, model.Group{Name: g.Group, Kind: kindOf(g.GroupType, g.ProtocolType), State: g.GroupState, ProtocolType: g.ProtocolType})
	}
	return groups, kerr.ErrorForCode(answer.ErrorCode)
}

// kindOf reads a group's type; brokers before 3.8 do not give one, and have only classic groups
// and, from 3.7 on, early consumer groups that answer like them.
func kindOf(groupType, protocolType string) model.GroupKind {
	kinds := []model.GroupKind{model.KindClassic, model.KindConsumer, model.KindShare, model.KindStreams}
	for _, k := range kinds {
		if strings.EqualFold(groupType, k.String()) {
			return k
		}
	}
	if protocolType == model.KindShare.String() {
		return model.KindShare
	}
	return model.KindClassic
}

// applyGroups takes over the watched groups. Brokers before 2.6 list no states; such a group's
// members are not known.
func (p *poll) applyGroups(listed map[string]listedGroup) {
	for name, l := range listed {
		if !p.watchesGroup(name) {
			continue
		}
		g := l.group
		if old := p.groups[name]; old != nil && old.Kind != model.KindExternal {
			g.Offsets, g.OffsetsRead, g.Refused, g.Unsupported = old.Offsets, old.OffsetsRead, old.Refused, old.Unsupported
			g.Assigned, g.Subscribed = old.Assigned, old.Subscribed
		}
		if !g.HasMembers() {
			g.Assigned, g.Subscribed = nil, nil
		}
		p.groups[name] = &g
	}
}

// missingGroups decides about groups that nobody lists: a broker that does not answer hides its own, as
// does a coordinator that has gone for good. So it is looked up who coordinates them. One is gone when
// that broker's list lacks it twice in a row, since a coordinator that is still loading may list nothing
// without saying so. Where the list failed the positions are asked for all the same.
func (p *poll) missingGroups(listed map[string]listedGroup, heard map[model.BrokerID]bool) {
	p.seen = len(listed)
	var missing []string
	for name, g := range p.groups {
		if _, have := listed[name]; !have && g.Kind != model.KindExternal {
			missing = append(missing, name)
		}
	}
	p.seen += len(missing)
	before, nobody, lost := p.c.memory.unlisted, len(listed) == 0, 0
	p.c.memory.unlisted = map[string]bool{}
	for _, c := range p.findCoordinators(missing) {
		switch {
		case p.groups[c.group] == nil: // not asked for
		case !p.toldOf(c, heard):
			if p.located(c) {
				listed[c.group] = listedGroup{c.broker, *p.groups[c.group]}
			}
		case before[c.group]:
			delete(p.groups, c.group)
			p.seen--
		default:
			p.c.memory.unlisted[c.group] = true
			lost++
		}
	}
	if lost > 0 && nobody {
		p.problems.addCause(model.StageGroups, causeSuspicious, "no broker lists any group, where there were some", about{count: lost})
	}
}

// toldOf tells whether a group would have been listed if it were there. Where we may not know its
// coordinator it would, if groups that we may not describe are listed at all, and every broker was heard.
func (p *poll) toldOf(c coordinatorAnswer, heard map[model.BrokerID]bool) bool {
	if c.code == kerr.GroupAuthorizationFailed.Code {
		return p.c.memory.listsAll && len(heard) == len(p.peers)
	}
	return c.code == 0 && heard[c.broker]
}

// byCoordinator sorts names under the brokers that coordinate them, in a stable order.
func byCoordinator(listed map[string]listedGroup, names []string) map[model.BrokerID][]string {
	slices.Sort(names)
	work := map[model.BrokerID][]string{}
	for _, name := range names {
		b := listed[name].coordinator
		work[b] = append(work[b], name)
	}
	return work
}
