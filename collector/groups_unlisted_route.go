package collector

import (
	"slices"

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
