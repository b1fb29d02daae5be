package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/rows"
)

// index puts the partitions, and the groups on each, in the order of a report. It reuses its memory between reports.
//
// A partition's rank is its position in sorted. Adding or removing a partition makes the index stale until update
// renumbers the partitions. Predictor.entries rebuilds the entries, one per group and partition, for each report.
//
// Invariant: unless the index is stale, sorted[part.rank] is part for every partition.
type index struct {
	sorted []*partition // sorted holds the partitions in key order. A partition's position here is its rank.
	stale  bool         // stale is set if a partition was added or removed since the last update.
	// described is set once describeTopics has filled in the entries for the last poll. The next poll clears it.
	described bool
	// usedFor has Forecast.UsedFor for the groups for which describeTopics knows it.
	usedFor map[*model.Group]model.Maybe[model.Millis]

	groups  []*model.Group
	entries []entry // entries is ordered by group, topic and partition.
	// firstEntry is parallel to sorted. For each partition it holds the position in entries of the first entry on that
	// partition, or -1 if there is none.
	firstEntry []int32
	// lastGroup is parallel to sorted. It holds the last group that got an entry on each partition, to prevent
	// duplicates.
	lastGroup []*model.Group

	logStarts deferredLogStarts

	// The following fields serve to store a report as rows of bytes.
	keys  *forecast.PartitionOrder // keys caches the result of the order method, or is nil.
	sizes forecast.PackedSizes     // sizes are those of the last report.
}

// order returns the mapping between partition keys and their positions (ranks) in x.sorted. It is cached until the set
// of partitions changes.
func (x *index) order() *forecast.PartitionOrder {
	if x.keys != nil {
		return x.keys
	}
	keys := make([]model.PartitionKey, len(x.sorted))
	for rank, part := range x.sorted {
		keys[rank] = part.key
	}
	x.keys = forecast.NewPartitionOrder(keys)
	return x.keys
}

// entry is one pair of a report: one group on one partition.
type entry struct {
	group *model.Group
	part  *partition
	pair  *pairstate.Pair // pair is nil if no state is kept, as before the group's first commit on the partition.
	next  int32           // next is the position in index.entries of the partition's next entry, or -1 after the last.

	hasPosition bool // hasPosition is set if the entry's forecast has a committed offset.
	// readBySibling is set if the group has no offset here, and another instance of the same service reads the partition
	// under its own group ID.
	readBySibling bool
	// mustCommit is set if the group must read the topic and a member has the partition, but the group has no offset at all.
	mustCommit bool
	// retiredAs is the status of the group on a topic that it has given up, and otherwise StatusActive. replaced is
	// Unconsumed.Replaced there. describeTopics sets both where there is no offset.
	retiredAs forecast.Status
	replaced  bool
	required  bool // required is set by describeTopics if the group must read the topic.
	// describeTopics sets the following fields, and addTopicFields copies them to the Forecast fields of the same names.
	seenReading, offsetRenewed, offsetExpiresKnown bool
	deletionLooksLikeExpiry, expiryUndated         bool
	neverJoined, commitsElsewhere                  bool
	offsetExpiresEstimated                         bool // offsetExpires is only an estimate, for Forecast.OffsetMayExpire.
	offsetExpires                                  model.Instant
}

// update renumbers the partitions if one was added or removed, and discards all that was indexed by the old numbers.
func (x *index) update(sorted []*partition) {
	if !x.stale {
		return
	}
	x.stale = false
	x.sorted = sorted
	x.keys = nil
	x.logStarts = deferredLogStarts{}
	x.firstEntry = make([]int32, len(sorted))
	x.lastGroup = make([]*model.Group, len(sorted))
	for rank, part := range sorted {
		part.rank = rank
	}
}

// add appends an entry for group g on each of the partitions, unless g already has one there. It skips nil partitions.
// The group's state on each partition is looked up in all.
func (x *index) add(g *model.Group, all *pairs, parts ...*partition) {
	for _, part := range parts {
		if part == nil || x.lastGroup[part.rank] == g {
			continue
		}
		x.lastGroup[part.rank] = g
		pair := all.get(model.PairKey{Group: g.Name, PartitionKey: part.key})
		x.entries = append(x.entries, entry{group: g, part: part, pair: pair})
	}
}

// trim frees the capacity of entries that is well above the needed number, as after growth or when groups have gone.
func (x *index) trim(needed int) {
	if enough := rows.WithRoom(needed); cap(x.entries) > rows.WithRoom(enough) {
		x.entries = append(make([]entry, 0, enough), x.entries...)
	}
}

// link chains the entries of each partition into a list that begins at firstEntry and follows entry.next. It also
// clears lastGroup for the next report.
func (x *index) link() {
	for rank := range x.firstEntry {
		x.firstEntry[rank] = -1
		x.lastGroup[rank] = nil
	}
	for i, e := range slices.Backward(x.entries) {
		x.entries[i].next = x.firstEntry[e.part.rank]
		x.firstEntry[e.part.rank] = int32(i)
	}
}

// entries rebuilds and returns the group-partition combinations of a report, ordered by group, topic and partition. A
// group gets an entry on all partitions of the topics where it has an offset, on its assigned partitions, and on those
// that partitionsWithoutOffsets lists. Groups whose partitions cannot be determined are added to unknown, with the
// reason.
func (p *Predictor) entries(unknown map[string]forecast.Reason) []entry {
	withoutOffsets := p.partitionsWithoutOffsets()
	x := &p.index
	x.update(p.partitions.All())
	x.described = false
	clear(x.groups)
	clear(x.entries)
	x.groups = slices.AppendSeq(x.groups[:0], p.groups.All)
	x.entries = slices.Grow(x.entries[:0], p.pairs.count)
	for _, g := range x.groups {
		from := len(x.entries)
		listed := has(p.snapshot.Groups, g.Name)
		fetchRejected := g.Unsupported || g.Refused != ""
		readable := g.Offsets.Len() > 0 || !fetchRejected
		if listed && readable {
			p.addPolledEntries(g)
		}
		if !listed || readable {
			x.add(g, &p.pairs, withoutOffsets[g.Name]...)
		}
		added := x.entries[from:]
		if listed && len(added) == 0 {
			if reason := whyNoPairs(g); reason != 0 {
				unknown[g.Name] = reason
			}
		}
		slices.SortFunc(added, func(a, b entry) int { return a.part.rank - b.part.rank })
		p.markReadBySiblings(g, added)
		p.markMustCommit(g, added)
	}
	x.trim(max(len(x.entries), p.pairs.count))
	x.link()
	return x.entries
}

// addPolledEntries adds a group's entries on all partitions of the topics where it has an offset, and on the partitions
// that are assigned to its members. Once those have left, their topics take the place of the assignment.
func (p *Predictor) addPolledEntries(g *model.Group) {
	for topic := range g.Offsets.Topics {
		p.index.add(g, &p.pairs, p.partitions.Topic(topic)...)
	}
	for key := range g.Assigned {
		p.index.add(g, &p.pairs, p.partitions.Get(key))
	}
	if !g.HasMembers() && commitsOffsets(g) {
		for _, topic := range p.groups.Uncommitted(g.Name) {
			p.index.add(g, &p.pairs, p.partitions.Topic(topic)...)
		}
	}
}

// markReadBySiblings marks those entries of group g where g has no offset and a sibling group reads the partition.
// Siblings are instances of one service that commit under separate group IDs, and that never have members.
func (p *Predictor) markReadBySiblings(g *model.Group, entries []entry) {
	// There is nothing to mark if g has an offset for every entry, or has ever had members.
	if len(entries) == g.Offsets.Len() || !p.groups.NeverJoined(g.Name) {
		return
	}
	for i := range entries {
		e := &entries[i]
		e.readBySibling = !e.hasOffset() && p.siblingReads(model.PairKey{Group: g.Name, PartitionKey: e.part.key})
	}
}

func (p *Predictor) markMustCommit(g *model.Group, entries []entry) {
	if commitsOffsets(g) || !usesConsumerOffsets(g) {
		return
	}
	for i := range entries {
		e := &entries[i]
		e.mustCommit = e.pair == nil && p.rules.mustRead(groupTopic{g.Name, e.part.key.Topic})
	}
}

// partitionsWithoutOffsets lists, by group, the partitions that are reported although the group has no committed offset
// there. There are three cases: an offset that was in use has expired; the group is expected to read from
// an assumed offset; or the group lost records when the topic was re-created.
func (p *Predictor) partitionsWithoutOffsets() map[string][]*partition {
	if !p.pairs.anyWithoutOffset() {
		return nil
	}
	byGroup := map[string][]*partition{}
	for key, pair := range p.pairs.all {
		offset := pair.Offset()
		expired := offset.Removed && !offset.Deleted
		needsReport := expired || pair.AwaitsFirstCommit() || lostWithTopic(pair, p.snapshot.At)
		if !needsReport || retired(pair) || p.groups.Deleted(key.Group) {
			continue
		}
		part := p.partitionOf(key, offset.Topic)
		if part == nil {
			continue
		}
		g := p.snapshot.Groups[key.Group]
		if offset.Removed && g.Kind == model.KindShare {
			continue // Share group offsets never expire, so someone removed this one on purpose.
		}
		if pairstate.Unsubscribed(&g, key.Topic) && !pair.Required() {
			continue
		}
		byGroup[key.Group] = append(byGroup[key.Group], part)
	}
	return byGroup
}

// whyNoPairs returns the reason to report for a group for which no partitions were found. It returns 0 if the group
// needs no forecast: it is empty, reads only unmonitored topics (g.Elsewhere), or does not consume at all, like the
// workers of Kafka Connect.
func whyNoPairs(g *model.Group) forecast.Reason {
	noOffsets := g.Offsets.Len() == 0
	if noOffsets && g.Unsupported {
		return forecast.UnsupportedGroup
	}
	_, everRead := g.OffsetsRead.Get()
	refused := noOffsets && g.Refused != ""
	if refused || !everRead {
		return forecast.Unreadable
	}
	consumes := g.Kind != model.KindClassic || g.ProtocolType == "" || g.ProtocolType == "consumer"
	shouldCommit := g.HasMembers() && consumes && !g.Elsewhere
	if noOffsets && shouldCommit {
		return forecast.NoCommit
	}
	return 0
}
