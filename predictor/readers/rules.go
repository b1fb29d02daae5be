package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

// Rules are what the caller knows about the groups, and no poll can show. A nil function applies to no group.
type Rules struct {
	// IsRequired says which groups must read a topic. Where such a group has no committed offset, it is forecast from an
	// assumed start offset. It is also still reported after its offset has expired.
	IsRequired func(group, topic string) bool
	// IsExempt says which groups need not read a topic. Where instances of one service split a topic's partitions under
	// separate group IDs, a partition that only an exempt group reads does not count as covered for the others.
	IsExempt func(group, topic string) bool
	// IsVisitor says which groups have only looked at a topic.
	IsVisitor func(group, topic string) bool
	// IsToolGroup says which group IDs one of Kafka's tools has generated.
	IsToolGroup func(group string) bool
	// StartsAtEarliest says which groups have auto.offset.reset=earliest on a topic. A range that is in doubt only
	// because of that setting is then just listed.
	StartsAtEarliest func(group, topic string) bool
	// ResetDuration returns the duration of a group that has auto.offset.reset=by_duration on a topic, and otherwise 0.
	ResetDuration func(group, topic string) model.Millis
	// IsAtRisk says which groups have an alert about their unread records. A new ID replaces one only if it reads that backlog.
	IsAtRisk func(group string) bool
	// MaxLag says how long a record of a topic may wait for a group's commit. Groups with a limit above 0 get
	// Backlog.Waited, which is most precise near that limit.
	MaxLag func(group, topic string) model.Millis
	// LastOffsets are the committed offsets that the caller has saved. While the coordinator lacks such an offset, the
	// saved one is reported as expired, unless it was deleted.
	LastOffsets []LastOffset
}

// startsAtEarliest reports whether Rules.StartsAtEarliest applies. A consumer that never joins may take its offsets
// from elsewhere.
func (rs *Set) startsAtEarliest(reader model.ReaderKey) bool {
	return rs.rules.StartsAtEarliest != nil && rs.rules.StartsAtEarliest(reader.Group, reader.Topic) && !rs.groups.NeverJoined(reader.Group)
}

// Revise replaces the rules of the last poll, for the next report. skips are losses with skipped offsets, which are
// added unless they are already listed.
func (rs *Set) Revise(rules Rules, skips []losses.Record) {
	rs.rules = rules
	if rs.snapshot == nil {
		return
	}
	clear(rs.siblings)
	for reader, r := range rs.pairs.readers {
		required := rules.mustRead(reader)
		for _, pair := range r.all {
			pair.SetRequired(required)
		}
	}
	for _, r := range skips {
		rs.losses.AddSavedSkip(r)
	}
	rs.completePositions()
	rs.observeRewinds()
	rs.index.isCurrent = false
}

// mustRead reports whether the group is required to read the topic.
func (r *Rules) mustRead(reader model.ReaderKey) bool {
	return r.IsRequired != nil && r.IsRequired(reader.Group, reader.Topic)
}

// exempts reports whether the caller has said that the group need not read the topic.
func (r *Rules) exempts(reader model.ReaderKey) bool {
	return r.IsExempt != nil && r.IsExempt(reader.Group, reader.Topic)
}

func (r *Rules) onlyVisits(reader model.ReaderKey) bool {
	return r.IsVisitor != nil && r.IsVisitor(reader.Group, reader.Topic)
}

// completePositions gives a position to each group that must read a partition but has no committed offset there. It
// uses the offset that the caller has saved, if any, and otherwise assumes where the group should begin to read.
func (rs *Set) completePositions() {
	for _, lastKnown := range rs.rules.LastOffsets {
		if rs.partitionFor(lastKnown) != nil {
			rs.restoreIfUntracked(lastKnown.Key.Group)
		}
		rs.applyLastOffset(lastKnown)
	}
	rs.markDeletedTogether()
	rs.assumeOffsets()
}
