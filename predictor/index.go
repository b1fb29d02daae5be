package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// index orders partitions and pairs for reports. It reuses its memory from one report to the next.
type index struct {
	sorted []*partition
	stale  bool // a partition came or went
	// described is set while the entries are those of the last poll, with the results of describeTopics.
	described bool

	groups  []*model.Group
	entries []entry
	first   []int32        // by rank, the partition's first entry; -1 if none
	owner   []*model.Group // by rank, the last group that got an entry

	logStarts deferredLogStarts

	// For packed reports.
	keys                        *partitionOrder // nil until needed
	forecastBytes, outlookBytes int             // of the last one
}

// partitionOrder numbers the partitions as index.sorted does. Reports share it, so it is immutable.
type partitionOrder struct {
	keys  []model.PartitionKey
	ranks map[model.PartitionKey]int32
}

func (x *index) order() *partitionOrder {
	if x.keys == nil {
		x.keys = &partitionOrder{make([]model.PartitionKey, len(x.sorted)), make(map[model.PartitionKey]int32, len(x.sorted))}
		for rank, part := range x.sorted {
			x.keys.keys[rank] = part.key
			x.keys.ranks[part.key] = int32(rank)
		}
	}
	return x.keys
}

// entry is one pair of a report.
type entry struct {
	group *model.Group
	part  *partition
	pair  *pairstate.Pair // nil before the first commit
	next  int32           // the next entry on the same partition; -1 if none

	hasPosition   bool // as in its Forecast
	readBySibling bool // see siblings
	// Set by describeTopics, for the fields of Forecast with these names.
	seenReading, offsetRenewed, offsetExpiresKnown bool
	offsetExpires                                  model.Instant
}

func (x *index) update(sorted []*partition) {
	if !x.stale {
		return
	}
	x.sorted, x.stale = sorted, false
	x.keys, x.logStarts = nil, deferredLogStarts{}
	x.first, x.owner = make([]int32, len(sorted)), make([]*model.Group, len(sorted))
	for i, part := range sorted {
		part.rank = i
	}
}

// add adds the entries that a group does not have yet.
func (x *index) add(g *model.Group, all *pairs, parts ...*partition) {
	for _, part := range parts {
		if part != nil && x.owner[part.rank] != g {
			x.owner[part.rank] = g
			x.entries = append(x.entries, entry{group: g, part: part, pair: all.get(model.PairKey{Group: g.Name, PartitionKey: part.key})})
		}
	}
}

// link chains the entries of each partition.
func (x *index) link() {
	for i := range x.first {
		x.first[i], x.owner[i] = -1, nil
	}
	for i, e := range slices.Backward(x.entries) {
		x.entries[i].next, x.first[e.part.rank] = x.first[e.part.rank], int32(i)
	}
}

// entries lists the pairs by group, topic and partition, and adds to unknown the groups whose pairs cannot be known.
// A group is paired with the topics on which it has an offset, its assigned partitions, and those where it had one.
func (p *Predictor) entries(unknown map[string]Reason) []entry {
	x, removed := &p.index, p.removedOffsets()
	x.update(p.partitions.All())
	x.described = false
	clear(x.groups)
	clear(x.entries)
	x.groups, x.entries = slices.AppendSeq(x.groups[:0], p.groups.All), slices.Grow(x.entries[:0], p.pairs.count)
	for _, g := range x.groups {
		from, listed := len(x.entries), has(p.snapshot.Groups, g.Name)
		readable := len(g.Offsets) > 0 || !g.Unsupported && g.Refused == ""
		if listed && readable {
			for key := range g.Offsets {
				if topic := p.partitions.Topic(key.Topic); len(topic) > 0 && x.owner[topic[0].rank] != g {
					x.add(g, &p.pairs, topic...)
				}
			}
			for key := range g.Assigned {
				x.add(g, &p.pairs, p.partitions.Get(key))
			}
		}
		if !listed || readable {
			x.add(g, &p.pairs, removed[g.Name]...)
		}
		if reason := whyNoPairs(g); listed && len(x.entries) == from && reason != 0 {
			unknown[g.Name] = reason
		}
		slices.SortFunc(x.entries[from:], func(a, b entry) int { return a.part.rank - b.part.rank })
		p.markReadBySiblings(g, x.entries[from:])
	}
	x.link()
	return x.entries
}

// markReadBySiblings takes the entries of one group.
func (p *Predictor) markReadBySiblings(g *model.Group, entries []entry) {
	if len(entries) == len(g.Offsets) || !p.groups.NeverJoined(g.Name) {
		return
	}
	for i := range entries {
		e := &entries[i]
		e.readBySibling = !e.hasOffset() && p.siblingReads(model.PairKey{Group: g.Name, PartitionKey: e.part.key})
	}
}

// removedOffsets lists, by group, the partitions where an offset that was in use expired or is assumed, or where records
// were lost with a re-created topic. Share group offsets are only ever removed on purpose.
func (p *Predictor) removedOffsets() map[string][]*partition {
	if !p.pairs.anyWithoutOffset() {
		return nil
	}
	out := map[string][]*partition{}
	for key, q := range p.pairs.all {
		o := q.Offset()
		hasPosition := o.Removed && !o.Deleted || q.Assumed() && q.Required()
		if !hasPosition && !lostWithTopic(q, p.snapshot.At) || retired(q) || p.groups.Deleted(key.Group) {
			continue
		}
		g, part := p.snapshot.Groups[key.Group], p.partitions.Get(key.PartitionKey)
		left := pairstate.Unsubscribed(&g, key.Topic) && !q.Required()
		if part != nil && part.state.ID() == o.Topic && (!o.Removed || g.Kind != model.KindShare) && !left {
			out[key.Group] = append(out[key.Group], part)
		}
	}
	return out
}

// whyNoPairs returns 0 if a group without pairs needs no forecast: it is empty, reads only unmonitored topics, or
// does not consume at all, like the workers of Kafka Connect.
func whyNoPairs(g *model.Group) Reason {
	_, read := g.OffsetsRead.Get()
	consumes := g.Kind != model.KindClassic || g.ProtocolType == "" || g.ProtocolType == "consumer"
	switch none := len(g.Offsets) == 0; {
	case none && g.Unsupported:
		return UnsupportedGroup
	case none && g.Refused != "", !read:
		return Unreadable
	case none && g.HasMembers() && consumes && !g.Elsewhere:
		return NoCommit
	}
	return 0
}
