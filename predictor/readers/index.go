package readers

import (
	"iter"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/rows"
	"kafka-retention-exporter/predictor/logs"
)

// Index lists the pairs that a report covers, with what the forecasts need to know of their groups. It reuses its memory, so it is
// valid until the next is built.
type Index struct {
	Entries []Entry // Entries is ordered by group, topic and partition.
	// WithoutEntries has the listed groups for which no partition was found.
	WithoutEntries []*model.Group
	// ExpiredAndLeft is as in forecast.Report.
	ExpiredAndLeft map[model.ReaderKey]bool
	// Successors is as in forecast.Report.
	Successors map[string]string
	// UsedFor says for how long the groups have been in use, if polls saw them appear.
	UsedFor map[*model.Group]model.Maybe[model.Millis]

	Groups    *expiry.Groups
	Turns     Turns
	FirstPoll model.Instant // FirstPoll is when the first poll began.
	Polled    model.Instant // Polled is when the last poll began.

	isCurrent bool // isCurrent is cleared by the next poll or change of the rules.
	// firstEntry has, by the rank of a partition, the position in Entries of its first entry, or NoEntry.
	firstEntry []int32
	// lastGroup has, by rank, the last group that got an entry on each partition, to prevent duplicates.
	lastGroup []*model.Group
}

// NoEntry ends the list of a partition's entries.
const NoEntry = -1

// Entry is one group on one partition.
type Entry struct {
	Group *model.Group
	Part  *logs.Partition
	Pair  *pairstate.Pair // Pair is nil if no state is kept, as before the group's first commit on the partition.
	// GivenUp is another pair of the group on the topic that shows that it has given up the topic. It is nil if there is none, or
	// if the group has an offset here.
	GivenUp *pairstate.Pair
	Expiry  Expiry
	Next    int32 // Next is the position in Index.Entries of the partition's next entry, or NoEntry.

	// ReadBySibling is set if the group has no offset here, and another instance of the same service reads the partition
	// under its own group ID.
	ReadBySibling bool
	// IsPassedOver is set if the group never joins, and has long committed only elsewhere while records arrived here.
	IsPassedOver bool
	// MustCommit is set if the group must read the topic and a member has the partition, but the group has no offset at all.
	MustCommit bool
	Required   bool // Required is set if the group must read the topic.
	// Package forecast describes these in the fields of the same names.
	SeenReading, Unsubscribed, NeverJoined, StillCommits, CommitsElsewhere, DeletionLooksLikeExpiry, MayBeAssigned bool
}

// Expiry is when the offset of an entry expires.
type Expiry struct {
	At        model.Instant // At is meaningful only if Known or Estimated is set.
	Known     bool          // At is the earliest possible time.
	Estimated bool          // At goes by the last record that the group has read.
	Undated   bool          // The group has stopped, and neither time can be found.
	Renewed   bool          // The group keeps committing unchanged offsets.
}

// FirstOn returns the position in Entries of a partition's first entry, or NoEntry.
func (x *Index) FirstOn(part *logs.Partition) int32 { return x.firstEntry[part.Rank] }

// On yields the entries of a partition in the order of their groups.
func (x *Index) On(part *logs.Partition) iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		for i := x.FirstOn(part); i != NoEntry; i = x.Entries[i].Next {
			if !yield(&x.Entries[i]) {
				return
			}
		}
	}
}

// add appends an entry for group g on each of the partitions, unless g already has one there. It skips nil partitions.
// The group's state on each partition is looked up in all.
func (x *Index) add(g *model.Group, all *store, parts ...*logs.Partition) {
	var r groupOnTopic
	var topic string
	for _, part := range parts {
		if part == nil || x.lastGroup[part.Rank] == g {
			continue
		}
		x.lastGroup[part.Rank] = g
		if topic != part.Key.Topic {
			topic = part.Key.Topic
			r = all.find(model.ReaderKey{Group: g.Name, Topic: topic})
		}
		pair := r.pair(part.Key.Partition)
		x.Entries = append(x.Entries, Entry{Group: g, Part: part, Pair: pair})
	}
}

// trim frees the capacity of entries that is well above the needed number, as after growth or when groups have gone.
func (x *Index) trim(needed int) {
	if enough := rows.WithRoom(needed); cap(x.Entries) > rows.WithRoom(enough) {
		x.Entries = append(make([]Entry, 0, enough), x.Entries...)
	}
}

// link chains the entries of each partition into a list that begins at firstEntry and follows Entry.Next. It also
// clears lastGroup for the next report.
func (x *Index) link() {
	for rank := range x.firstEntry {
		x.firstEntry[rank] = NoEntry
		x.lastGroup[rank] = nil
	}
	for i, e := range slices.Backward(x.Entries) {
		x.Entries[i].Next = x.firstEntry[e.Part.Rank]
		x.firstEntry[e.Part.Rank] = int32(i)
	}
}

// Index returns the last index if no poll or change of the rules has come since it was built, and otherwise a new one.
func (rs *Set) Index() *Index {
	if !rs.index.isCurrent {
		rs.buildIndex()
	}
	return &rs.index
}

// NewIndex returns an index that includes the results of the poll's lookups and samples.
func (rs *Set) NewIndex() *Index {
	rs.stopped.narrowAll()
	rs.buildIndex()
	return &rs.index
}

// buildIndex gives a group an entry on all partitions of the topics where it has an offset, on its assigned partitions, and on
// those that partitionsWithoutOffsets lists.
func (rs *Set) buildIndex() {
	withoutOffsets, expiredAndLeft := rs.partitionsWithoutOffsets()
	x, partitions := &rs.index, len(rs.logs.All())
	clear(x.Entries)
	*x = Index{
		Entries: slices.Grow(x.Entries[:0], rs.pairs.count), Groups: rs.groups, Turns: rs.turns, FirstPoll: rs.firstPoll, Polled: rs.snapshot.Started,
		isCurrent: true, ExpiredAndLeft: expiredAndLeft, Successors: rs.successors,
		firstEntry: slices.Grow(x.firstEntry[:0], partitions)[:partitions],
		lastGroup:  slices.Grow(x.lastGroup[:0], partitions)[:partitions],
	}
	for g := range rs.groups.All {
		from := len(x.Entries)
		listed := has(rs.snapshot.Groups, g.Name)
		fetchRejected := g.Unsupported || g.Refused != ""
		readable := g.Offsets.Len() > 0 || !fetchRejected
		if listed && readable {
			rs.addPolledEntries(g)
		}
		if !listed || readable {
			x.add(g, &rs.pairs, withoutOffsets[g.Name]...)
		}
		added := x.Entries[from:]
		if listed && len(added) == 0 {
			x.WithoutEntries = append(x.WithoutEntries, g)
		}
		slices.SortFunc(added, func(a, b Entry) int { return a.Part.Rank - b.Part.Rank })
		rs.markReadBySiblings(g, added)
		rs.markMustCommit(g, added)
	}
	x.trim(max(len(x.Entries), rs.pairs.count))
	x.link()
	rs.describeTopics(x.Entries)
}

// addPolledEntries adds a group's entries on all partitions of the topics where it has an offset, and on the partitions
// that are assigned to its members. Once those have left, their topics take the place of the assignment.
func (rs *Set) addPolledEntries(g *model.Group) {
	for topic := range g.Offsets.Topics {
		rs.index.add(g, &rs.pairs, rs.logs.Topic(topic)...)
	}
	for topic, partitions := range g.Assigned {
		for _, partition := range partitions {
			rs.index.add(g, &rs.pairs, rs.logs.Get(model.PartitionKey{Topic: topic, Partition: partition}))
		}
	}
	if !g.HasMembers() && CommitsOffsets(g) {
		for _, topic := range rs.groups.Uncommitted(g.Name) {
			rs.index.add(g, &rs.pairs, rs.logs.Topic(topic)...)
		}
	}
}

// markReadBySiblings marks those entries of group g where g has no offset and a sibling group reads the partition.
// Siblings are instances of one service that commit under separate group IDs, and that never have members.
func (rs *Set) markReadBySiblings(g *model.Group, entries []Entry) {
	// There is nothing to mark if g has an offset for every entry, or has ever had members.
	if len(entries) == g.Offsets.Len() || !rs.groups.NeverJoined(g.Name) {
		return
	}
	for i := range entries {
		e := &entries[i]
		e.ReadBySibling = !e.HasOffset() && rs.siblingReads(model.PairKey{Group: g.Name, PartitionKey: e.Part.Key})
	}
}

func (rs *Set) markMustCommit(g *model.Group, entries []Entry) {
	if CommitsOffsets(g) || !usesConsumerOffsets(g) {
		return
	}
	for i := range entries {
		e := &entries[i]
		e.MustCommit = e.Pair == nil && rs.rules.mustRead(model.ReaderKey{Group: g.Name, Topic: e.Part.Key.Topic})
	}
}

// partitionsWithoutOffsets lists, by group, the partitions that are reported although the group has no committed offset
// there. There are three cases: an offset that was in use has expired; the group is expected to read from
// an assumed offset; or the group lost records when the topic was re-created. expiredAndLeft has the topics that are not reported
// only because the group has left them.
func (rs *Set) partitionsWithoutOffsets() (byGroup map[string][]*logs.Partition, expiredAndLeft map[model.ReaderKey]bool) {
	if !rs.pairs.anyWithoutOffset() {
		return nil, nil
	}
	byGroup, expiredAndLeft = map[string][]*logs.Partition{}, map[model.ReaderKey]bool{}
	for key, pair := range rs.pairs.all {
		offset := pair.Offset()
		expired := offset.Removed && !offset.Deleted
		needsReport := expired || pair.AwaitsFirstCommit() || lostWithTopic(pair, rs.snapshot.At)
		if !needsReport || rs.groups.Deleted(key.Group) {
			continue
		}
		part := rs.partitionOf(key, offset.Topic)
		if part == nil {
			continue
		}
		g := rs.snapshot.Groups[key.Group]
		if offset.Removed && g.Kind == model.KindShare {
			continue // Share group offsets never expire, so someone removed this one on purpose.
		}
		hasLeft := (pair.Activity().Left || pair.HasLeft(&g, key.Topic, rs.snapshot.At)) && !pair.Required()
		switch {
		case hasLeft && expired && pair.OffsetValue() < part.State.Log().End():
			expiredAndLeft[key.Reader()] = true
		case !hasLeft && !pair.Retired():
			byGroup[key.Group] = append(byGroup[key.Group], part)
		}
	}
	return byGroup, expiredAndLeft
}
