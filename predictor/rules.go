package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/losses"
)

// groupTopic names a group on a topic.
type groupTopic struct{ group, topic string }

func groupTopicOf(key model.PairKey) groupTopic { return groupTopic{key.Group, key.Topic} }

// pairKey returns the key of the group's pair on a partition.
func (k groupTopic) pairKey(part *partition) model.PairKey {
	return model.PairKey{Group: k.group, PartitionKey: part.key}
}

// Rules are what the caller knows about the groups, and no poll can show. A nil function applies to no group.
type Rules struct {
	// IsRequired says which groups must read a topic. Where such a group has no committed offset, it is forecast from an
	// assumed start offset. It is also still reported after its offset has expired.
	IsRequired func(group, topic string) bool
	// IsExempt says which groups need not read a topic. Where instances of one service split a topic's partitions under
	// separate group IDs, a partition that only an exempt group reads does not count as covered for the others.
	IsExempt func(group, topic string) bool
	// IsVisitor says which groups have only looked at a topic. What is deleted after their offsets have expired is not
	// recorded.
	IsVisitor func(group, topic string) bool
	// StartsAtEarliest says which groups have auto.offset.reset=earliest on a topic. A range that is in doubt only
	// because of that setting is then just listed.
	StartsAtEarliest func(group, topic string) bool
	// MaxLag says how long a record of a topic may wait for a group's commit. Groups with a limit above 0 get
	// Forecast.Waited, which is most precise near that limit.
	MaxLag func(group, topic string) model.Millis
	// LastOffsets are the committed offsets that the caller has saved. While the coordinator lacks such an offset, the
	// saved one is reported as expired, unless it was deleted.
	LastOffsets []LastOffset
}

// startsAtEarliest reports whether Rules.StartsAtEarliest applies. A consumer that never joins may take its offsets
// from elsewhere.
func (p *Predictor) startsAtEarliest(gt groupTopic) bool {
	return p.rules.StartsAtEarliest != nil && p.rules.StartsAtEarliest(gt.group, gt.topic) && !p.groups.NeverJoined(gt.group)
}

// Revise replaces the rules of the last poll, for the next report. skips are losses with skipped offsets, which are
// added unless they are already listed.
func (p *Predictor) Revise(rules Rules, skips []losses.Record) {
	p.rules = rules
	if p.snapshot == nil {
		return
	}
	clear(p.siblings)
	required := map[groupTopic]bool{} // This cache makes one call of IsRequired serve all partitions of a topic.
	for key, pair := range p.pairs.all {
		gt := groupTopicOf(key)
		if !has(required, gt) {
			required[gt] = p.rules.mustRead(gt)
		}
		pair.SetRequired(required[gt])
	}
	for _, r := range skips {
		p.losses.AddSavedSkip(r)
	}
	p.completePositions()
	p.observeRewinds()
	p.index.described = false
}

// mustRead reports whether the group is required to read the topic.
func (r *Rules) mustRead(gt groupTopic) bool {
	return r.IsRequired != nil && r.IsRequired(gt.group, gt.topic)
}

// exempts reports whether the caller has said that the group need not read the topic.
func (r *Rules) exempts(gt groupTopic) bool {
	return r.IsExempt != nil && r.IsExempt(gt.group, gt.topic)
}

func (r *Rules) onlyVisits(gt groupTopic) bool {
	return r.IsVisitor != nil && r.IsVisitor(gt.group, gt.topic)
}

// completePositions gives a position to each group that must read a partition but has no committed offset there. It
// uses the offset that the caller has saved, if any, and otherwise assumes where the group should begin to read.
func (p *Predictor) completePositions() {
	for _, lastKnown := range p.rules.LastOffsets {
		p.applyLastOffset(lastKnown)
	}
	p.markDeletedTogether()
	p.assumeOffsets()
}

// retired reports whether a pair's offset counts as obsolete: the group looks abandoned or has left the topic, and is not
// required to read the topic.
func retired(pair *pairstate.Pair) bool { return pair.LooksRetired() && !pair.Required() }
