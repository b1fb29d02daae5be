package collector

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/model"
)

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
		g = &group{Name: r.name, Kind: model.KindClassic, State: stateEmpty}
		gr.groups[r.name] = g
	}
	before := g.Offsets
	gr.applyCommits(p, b, r)
	if g.unlisted != 0 {
		g.State = stateEmpty
		g.Assigned, g.Subscribed, g.Members, g.Assignments = nil, nil, nil, nil
		gr.members.invalidate(r.name)
		if !slices.EqualFunc(before.List(), g.Offsets.List(), sameOffset) {
			g.ProtocolType = ""
		}
	}
	g.unlisted = unlistedWithOffsets
}

const stateEmpty = "Empty"

func sameOffset(a, b model.PartitionOffset) bool {
	return a.Key == b.Key && a.Offset() == b.Offset()
}
