package collector

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/internal/platform"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/connection/kafkaconn"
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

func (gr *groupReader) restore(names []string) {
	for _, name := range names {
		if gr.config.watchesGroup(name) {
			gr.restored[name] = true
		} else {
			gr.excluded = append(gr.excluded, name)
		}
	}
}

// resolveUnlistedGroups handles the known, named and restored groups that no broker listed. A known
// group whose coordinator's list failed is added to listed, so that its offsets are still fetched.
func (gr *groupReader) resolveUnlistedGroups(p *poll, listed map[string]listedGroup, complete map[model.BrokerID]bool) {
	names, nListed := gr.unlistedNames(listed), len(listed)
	work, gone := gr.routeUnlisted(p, names, listed, complete)
	unconfirmed := gr.removeConfirmed(append(gone, gr.fetchUnlisted(p, work)...))
	if unconfirmed > 0 && nListed == 0 && !gr.brokers.platform(p).Lacks.Has(model.EmptyGroups) {
		p.problems.addCause(model.StageGroups, kafkaconn.CauseEmpty, "all groups have disappeared from ListGroups", scope{count: unconfirmed})
	}
	gr.seen = nListed + len(slices.DeleteFunc(names, func(name string) bool { return gr.groups[name] == nil }))
}

// unlistedNames returns the groups to look for, sorted.
func (gr *groupReader) unlistedNames(listed map[string]listedGroup) (names []string) {
	for name, g := range gr.groups {
		if _, ok := listed[name]; !ok && g.Kind != model.KindExternal {
			names = append(names, name)
		}
	}
	for _, name := range slices.AppendSeq(slices.Clone(gr.config.Groups), maps.Keys(gr.restored)) {
		external := slices.ContainsFunc(gr.config.Positions, func(s positions.Source) bool { return s.Name == name })
		if gr.groups[name] == nil && !external && gr.shard.watchesGroup(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// routeUnlisted returns the groups whose offsets to fetch, by coordinator, and those for which the
// list alone decides: OffsetFetch serves neither unauthorized groups nor share groups.
func (gr *groupReader) routeUnlisted(p *poll, names []string, listed map[string]listedGroup, complete map[model.BrokerID]bool) (work map[model.BrokerID][]string, gone []string) {
	work = map[model.BrokerID][]string{}
	for _, c := range gr.unlistedCoordinators(p, names, complete) {
		g, omitted := gr.groups[c.group], gr.wouldBeListed(p, c, complete)
		switch {
		case g == nil:
			if gr.mayAddUnlisted(p, c, omitted) {
				work[c.broker] = append(work[c.broker], c.group)
			}
		case !omitted:
			g.unlisted = 0
			if gr.checkCoordinator(p, c) {
				listed[c.group] = listedGroup{coordinator: c.broker}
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
func (gr *groupReader) mayAddUnlisted(p *poll, c groupCoordinator, omitted bool) bool {
	if slices.Contains(gr.config.Groups, c.group) {
		return gr.checkCoordinator(p, c)
	}
	if c.code == kerr.GroupAuthorizationFailed.Code {
		delete(gr.restored, c.group)
	}
	return gr.restored[c.group] && gr.checkCoordinator(p, c) && omitted
}

// unlistedCoordinators is findCoordinators without a lookup for groups that had offsets in the last poll.
func (gr *groupReader) unlistedCoordinators(p *poll, names []string, complete map[model.BrokerID]bool) (found []groupCoordinator) {
	var unknown []string
	for _, name := range names {
		g := gr.groups[name]
		if id, ok := g.lastCoordinator(); ok && complete[id] && g.unlisted == unlistedWithOffsets {
			found = append(found, groupCoordinator{group: name, broker: id})
		} else {
			unknown = append(unknown, name)
		}
	}
	return append(found, p.findCoordinators(unknown)...)
}

// wouldBeListed reports whether Apache Kafka would have listed the group if it existed. For an unauthorized
// group that requires complete lists from all brokers, and that they list such groups at all.
func (gr *groupReader) wouldBeListed(p *poll, c groupCoordinator, complete map[model.BrokerID]bool) bool {
	if c.code == kerr.GroupAuthorizationFailed.Code {
		return gr.listsDenied && len(complete) == len(p.brokers)
	}
	return c.code == 0 && complete[c.broker]
}

// fetchUnlisted updates the groups that have offsets and returns those that have none.
func (gr *groupReader) fetchUnlisted(p *poll, work map[model.BrokerID][]string) (gone []string) {
	mayBeWatched := func(c partitionCommit) bool {
		return (c.code != 0 || c.commit.Offset >= 0) && gr.config.watchesTopic(c.key.Topic, false)
	}
	p.forEachGroup(p.brokers, work, partitionFilter(nil).requestCommits, func(b *brokerClient, r *groupCommits) {
		switch {
		case r.code != 0 && r.code != kerr.GroupIDNotFound.Code:
			p.problems.addCode(model.StageOffsets, r.code, scope{broker: b, group: r.name})
			if g := gr.groups[r.name]; g != nil {
				g.coordinator = model.Maybe[model.BrokerID]{}
				g.noteDenied(r.code)
			}
		case slices.ContainsFunc(r.commits, mayBeWatched):
			gr.keepUnlisted(p, b, r)
		default:
			gone = append(gone, r.name)
		}
	})
	return gone
}

// keepUnlisted stores the offsets of an unlisted group. It counts as empty from the second omission,
// since a loading coordinator may return an empty list without an error. If its offsets still change
// after that, or it was never listed, it is judged by its commits like a group that never has members.
func (gr *groupReader) keepUnlisted(p *poll, b *brokerClient, r *groupCommits) {
	g := gr.groups[r.name]
	if g == nil {
		g = &group{Group: model.Group{Name: r.name, Kind: model.KindClassic, State: stateEmpty}}
		gr.groups[r.name] = g
	}
	before := g.Offsets
	gr.applyCommits(p, b, r)
	if g.unlisted != 0 {
		g.State = stateEmpty
		g.Assigned, g.Subscribed, g.Members, g.Assignments = nil, nil, nil, nil
		gr.members.invalidate(r.name)
		if !maps.EqualFunc(before, g.Offsets, sameOffset) {
			g.ProtocolType = ""
		}
	}
	g.unlisted = unlistedWithOffsets
}

const stateEmpty = "Empty"

func sameOffset(a, b model.Read[model.Commit]) bool {
	x, _ := a.Get()
	y, _ := b.Get()
	return x.Offset == y.Offset
}

// removeConfirmed removes the groups that were gone in the last poll too, and counts the others.
func (gr *groupReader) removeConfirmed(gone []string) (unconfirmed int) {
	for _, name := range gone {
		switch g := gr.groups[name]; {
		case g == nil:
			delete(gr.restored, name)
		case g.unlisted == unlistedWithoutOffsets:
			delete(gr.groups, name)
			delete(gr.restored, name)
		default:
			g.unlisted = unlistedWithoutOffsets
			unconfirmed++
		}
	}
	return unconfirmed
}

// findCoordinators looks up the groups' coordinators on one broker that has neither failed nor been slow in this
// poll, or else on a slow one.
func (p *poll) findCoordinators(groups []string) (found []groupCoordinator) {
	slices.Sort(groups)
	work := map[model.BrokerID][]string{}
	for _, id := range slices.Sorted(maps.Keys(p.brokers)) {
		if b := p.brokers[id]; b.failed == nil && len(groups) > 0 {
			work = map[model.BrokerID][]string{id: groups}
			if b.budget > 0 {
				break
			}
		}
	}
	for _, o := range fanOutIsolated(p, work, requestCoordinators) {
		if o.err != nil {
			p.problems.add(model.StageOffsets, o.err, scope{broker: o.broker, group: groups[0], count: len(groups)})
		} else if missing := len(groups) - len(o.result); missing > 0 {
			p.problems.addCause(model.StageOffsets, causeMissing, detailMissingGroups, scope{broker: o.broker, count: missing})
		}
		found = append(found, o.result...)
	}
	return found
}

// checkCoordinator reports whether a group has a live coordinator, and adds a problem if not.
func (gr *groupReader) checkCoordinator(p *poll, c groupCoordinator) bool {
	if c.code == 0 && p.brokers[c.broker] != nil {
		return true
	}
	p.problems.addCode(model.StageOffsets, cmp.Or(c.code, kerr.CoordinatorNotAvailable.Code), scope{group: c.group})
	gr.groups[c.group].noteDenied(c.code)
	return false
}

// groupCoordinator is the FindCoordinator result for one group.
type groupCoordinator struct {
	group  string
	broker model.BrokerID
	code   int16
}

// requestCoordinators sends FindCoordinator, one request per group if the broker cannot batch them.
//
// Raw request: kadm picks any broker. This lookup mostly runs because one is unresponsive, and must avoid
// that one; hedging would cost extra requests and time before the offsets are read.
func requestCoordinators(ctx context.Context, b *brokerClient, now func() model.Instant, groups []string) (out []groupCoordinator, _ error) {
	if b.versions.Supports(platform.BatchedFindCoordinator) {
		response, _, err := send[*kmsg.FindCoordinatorResponse](ctx, b, now, &kmsg.FindCoordinatorRequest{CoordinatorKeys: groups})
		if err != nil {
			return nil, err
		}
		for _, c := range response.Coordinators {
			out = append(out, groupCoordinator{c.Key, model.BrokerID(c.NodeID), c.ErrorCode})
		}
		return out, nil
	}
	requests := make([]kmsg.Request, len(groups))
	for i, g := range groups {
		requests[i] = &kmsg.FindCoordinatorRequest{CoordinatorKey: g}
	}
	responses, _, err := sendAll[*kmsg.FindCoordinatorResponse](ctx, b, now, requests)
	if err != nil {
		return nil, err
	}
	for i, a := range responses {
		out = append(out, groupCoordinator{groups[i], model.BrokerID(a.NodeID), a.ErrorCode})
	}
	return out, nil
}
