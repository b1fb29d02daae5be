package collector

import (
	"maps"
	"slices"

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
