package collector

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/internal/kafkaconn"
	"kafka-retention-exporter/model"
)

// ListGroups may omit a group that exists: its coordinator is down or loading, or the platform lists
// only groups with members, as Event Hubs does. OffsetFetch therefore decides whether a group is gone.

// unlistedStatus is what the last poll found for a group that its coordinator did not list.
type unlistedStatus uint8

const (
	unlistedWithOffsets unlistedStatus = iota + 1
	unlistedWithoutOffsets
)

// RestoreGroups names the groups of an earlier run. Those that still have committed offsets are
// watched even if no broker lists them.
func (c *Collector) RestoreGroups(names []string) {
	c.polling.Lock()
	defer c.polling.Unlock()
	for _, name := range names {
		c.state.restoredGroups[name] = true
	}
}

// resolveUnlistedGroups handles the known, named and restored groups that no broker listed. A known
// group whose coordinator's list failed is added to listed, so that its offsets are still fetched.
func (p *poll) resolveUnlistedGroups(listed map[string]listedGroup, complete map[model.BrokerID]bool) {
	st := &p.c.state
	maps.DeleteFunc(st.unlistedGroups, func(name string, _ unlistedStatus) bool { _, ok := listed[name]; return ok })
	names, nListed := p.unlistedNames(listed), len(listed)
	work, gone := p.routeUnlisted(names, listed, complete)
	unconfirmed := p.removeConfirmed(append(gone, p.fetchUnlisted(work)...))
	if unconfirmed > 0 && nListed == 0 && !p.describePlatform().Lacks.Has(model.EmptyGroups) {
		p.problems.addCause(model.StageGroups, kafkaconn.CauseEmpty, "all groups have disappeared from ListGroups", scope{count: unconfirmed})
	}
	p.groupsSeen = nListed + len(slices.DeleteFunc(names, func(name string) bool { return p.groups[name] == nil }))
}

// unlistedNames returns the groups to look for, sorted.
func (p *poll) unlistedNames(listed map[string]listedGroup) (names []string) {
	for name, g := range p.groups {
		if _, ok := listed[name]; !ok && g.Kind != model.KindExternal {
			names = append(names, name)
		}
	}
	for _, name := range slices.AppendSeq(slices.Clone(p.c.config.Groups), maps.Keys(p.c.state.restoredGroups)) {
		external := slices.ContainsFunc(p.c.sources, func(r *positions.Reader) bool { return r.Name == name })
		if p.groups[name] == nil && !external && p.watchesGroup(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// routeUnlisted returns the groups whose offsets to fetch, by coordinator, and those for which the
// list alone decides: OffsetFetch serves neither unauthorized groups nor share groups.
func (p *poll) routeUnlisted(names []string, listed map[string]listedGroup, complete map[model.BrokerID]bool) (work map[model.BrokerID][]string, gone []string) {
	work = map[model.BrokerID][]string{}
	for _, c := range p.unlistedCoordinators(names, complete) {
		g, omitted := p.groups[c.group], p.wouldBeListed(c, complete)
		switch {
		case g == nil:
			if p.mayAddUnlisted(c, omitted) {
				work[c.broker] = append(work[c.broker], c.group)
			}
		case !omitted:
			delete(p.c.state.unlistedGroups, c.group)
			if p.checkCoordinator(c) {
				listed[c.group] = listedGroup{c.broker, *g}
			}
		case c.code != 0 || g.Kind == model.KindShare:
			gone = append(gone, c.group)
		default:
			work[c.broker] = append(work[c.broker], c.group)
		}
	}
	return work, gone
}

// mayAddUnlisted reports whether to fetch the offsets of a group that is not watched yet. A restored
// one waits for its coordinator's list, and is dropped if unauthorized.
func (p *poll) mayAddUnlisted(c groupCoordinator, omitted bool) bool {
	if slices.Contains(p.c.config.Groups, c.group) {
		return p.checkCoordinator(c)
	}
	if c.code == kerr.GroupAuthorizationFailed.Code {
		delete(p.c.state.restoredGroups, c.group)
	}
	return omitted && p.c.state.restoredGroups[c.group]
}

// unlistedCoordinators is findCoordinators without a lookup for groups that had offsets in the last poll.
func (p *poll) unlistedCoordinators(names []string, complete map[model.BrokerID]bool) (found []groupCoordinator) {
	var unknown []string
	for _, name := range names {
		if id, ok := p.c.state.coordinators[name]; ok && complete[id] && p.c.state.unlistedGroups[name] == unlistedWithOffsets {
			found = append(found, groupCoordinator{group: name, broker: id})
		} else {
			unknown = append(unknown, name)
		}
	}
	return append(found, p.findCoordinators(unknown)...)
}

// wouldBeListed reports whether Apache Kafka would have listed the group if it existed. For an unauthorized
// group that requires complete lists from all brokers, and that they list such groups at all.
func (p *poll) wouldBeListed(c groupCoordinator, complete map[model.BrokerID]bool) bool {
	if c.code == kerr.GroupAuthorizationFailed.Code {
		return p.c.state.listsDeniedGroups && len(complete) == len(p.brokers)
	}
	return c.code == 0 && complete[c.broker]
}

// fetchUnlisted updates the groups that have offsets and returns those that have none.
func (p *poll) fetchUnlisted(work map[model.BrokerID][]string) (gone []string) {
	for _, o := range fanOut(p, work, partitionFilter(nil).requestCommits) {
		if o.err != nil {
			p.problems.add(model.StageOffsets, o.err, scope{broker: o.broker, group: o.work[0], count: len(o.work)})
		} else if missing := len(o.work) - len(o.result); missing > 0 {
			p.problems.addCause(model.StageOffsets, causeMissing, detailMissingGroups, scope{broker: o.broker, count: missing})
		}
		for i := range o.result {
			switch r := &o.result[i]; {
			case r.code != 0 && r.code != kerr.GroupIDNotFound.Code:
				delete(p.c.state.coordinators, r.name)
				p.problems.addCode(model.StageOffsets, r.code, scope{broker: o.broker, group: r.name})
				p.noteGroupDenied(r.name, r.code)
			case slices.ContainsFunc(r.commits, p.mayBeWatchedOffset):
				p.keepUnlisted(o.broker, r)
			default:
				gone = append(gone, r.name)
			}
		}
	}
	return gone
}

func (p *poll) mayBeWatchedOffset(c partitionCommit) bool {
	return (c.code != 0 || c.commit.Offset >= 0) && p.c.config.watchesTopic(c.key.Topic, false)
}

// keepUnlisted stores the offsets of an unlisted group. It counts as empty from the second omission,
// since a loading coordinator may return an empty list without an error. If its offsets still change
// after that, or it was never listed, it is judged by its commits like a group that never has members.
func (p *poll) keepUnlisted(b *brokerClient, r *groupCommits) {
	g := p.groups[r.name]
	if g == nil {
		g = &model.Group{Name: r.name, Kind: model.KindClassic, State: stateEmpty}
		p.groups[r.name] = g
	}
	before := g.Offsets
	p.applyCommits(b, r)
	if p.c.state.unlistedGroups[r.name] != 0 {
		g.State = stateEmpty
		g.Assigned, g.Subscribed, g.Members = nil, nil, nil
		delete(p.c.state.described, r.name)
		if !maps.EqualFunc(before, g.Offsets, sameOffset) {
			g.ProtocolType = ""
		}
	}
	p.c.state.unlistedGroups[r.name] = unlistedWithOffsets
}

const stateEmpty = "Empty"

func sameOffset(a, b model.Read[model.Commit]) bool {
	x, _ := a.Get()
	y, _ := b.Get()
	return x.Offset == y.Offset
}

// removeConfirmed removes the groups that were gone in the last poll too, and counts the others.
func (p *poll) removeConfirmed(gone []string) (unconfirmed int) {
	st := &p.c.state
	for _, name := range gone {
		switch {
		case p.groups[name] == nil:
			delete(st.restoredGroups, name)
		case st.unlistedGroups[name] == unlistedWithoutOffsets:
			delete(p.groups, name)
			delete(st.restoredGroups, name)
		default:
			st.unlistedGroups[name] = unlistedWithoutOffsets
			unconfirmed++
		}
	}
	return unconfirmed
}
