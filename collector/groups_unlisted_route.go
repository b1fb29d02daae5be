package collector

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/model"
)

// routeUnlisted returns the groups whose offsets to fetch, by coordinator, and those for which the
// list alone decides: OffsetFetch serves neither unauthorized groups nor share groups.
func (gr *groupReader) routeUnlisted(p *poll, names []string, listed map[string]listedGroup, complete map[model.BrokerID]bool) (work map[model.BrokerID][]string, gone []string) {
	work = map[model.BrokerID][]string{}
	for _, c := range gr.unlistedCoordinators(p, names, complete) {
		g, omitted := gr.groups[c.group], gr.wouldBeListed(p, c, complete)
		switch {
		case g == nil:
			gr.forgetIfDenied(c)
			if !gr.isExpected(c.group) {
				continue
			}
			hasCoordinator := gr.checkCoordinator(p, c)
			if hasCoordinator && gr.mayAddUnlisted(c.group, omitted) {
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

// forgetIfDenied stops looking for a restored group that is unauthorized, unless the configuration names it.
func (gr *groupReader) forgetIfDenied(c groupCoordinator) {
	if c.code == kerr.GroupAuthorizationFailed.Code && !gr.config.namesGroup(c.group) {
		delete(gr.restored, c.group)
	}
}

// isExpected reports whether the configuration or an earlier run says that a group should exist.
func (gr *groupReader) isExpected(group string) bool {
	return gr.config.namesGroup(group) || gr.restored[group]
}

// mayAddUnlisted reports whether to fetch the offsets of a group that is not watched yet. A restored
// one waits until its coordinator's list has omitted it.
func (gr *groupReader) mayAddUnlisted(group string, omitted bool) bool {
	return gr.config.namesGroup(group) || gr.restored[group] && omitted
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
