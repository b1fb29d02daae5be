package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// groupTopic names a group on a topic.
type groupTopic struct{ group, topic string }

func groupTopicOf(key model.PairKey) groupTopic { return groupTopic{key.Group, key.Topic} }

// pairKey returns the key of the group's pair on a partition.
func (k groupTopic) pairKey(part *partition) model.PairKey {
	return model.PairKey{Group: k.group, PartitionKey: part.key}
}

// requirements holds what the caller has set through [Predictor.Require] and [Predictor.Exempt]: which groups must read
// a topic, which need not, and the committed offsets that the caller has saved. Each call replaces the earlier value.
type requirements struct {
	isRequired func(group, topic string) bool
	isExempt   func(group, topic string) bool
	isVisitor  func(group, topic string) bool
	isEarliest func(group, topic string) bool
	offsets    []PairMemory
	maxLag     func(group, topic string) model.Millis // See [Predictor.LimitWaits].
}

// Require says, for later polls, which groups must read which topics. Where such a group has no committed offset, it is
// forecast from an assumed start offset. It is also still reported after its offset has expired.
//
// offsets are committed offsets that the caller has saved. Each needs its group, topic, partition, topic ID and
// Position, and in Ago its age at the next poll. While the coordinator lacks such an offset, the saved one is reported
// as expired, unless it was deleted.
//
// Require is not a stable API.
func (p *Predictor) Require(isRequired func(group, topic string) bool, offsets []PairMemory) {
	p.required.isRequired = isRequired
	p.required.offsets = offsets
}

// Exempt says which groups need not read a topic. This matters where instances of one service split a topic's
// partitions under separate group IDs: a partition that only an exempt group reads does not count as covered for the
// other groups. Exempt is not a stable API.
func (p *Predictor) Exempt(isExempt func(group, topic string) bool) { p.required.isExempt = isExempt }

// TrustEarliest says which groups have auto.offset.reset=earliest on a topic. A range that is in doubt only because of that
// setting is then just listed. TrustEarliest is not a stable API.
func (p *Predictor) TrustEarliest(isEarliest func(group, topic string) bool) {
	p.required.isEarliest = isEarliest
}

// startsAtEarliest reports whether TrustEarliest applies. A consumer that never joins may take its offsets from elsewhere.
func (p *Predictor) startsAtEarliest(gt groupTopic) bool {
	return p.required.isEarliest != nil && p.required.isEarliest(gt.group, gt.topic) && !p.groups.NeverJoined(gt.group)
}

// IgnoreVisitors says which groups have only looked at a topic. What is deleted after their offsets have expired is not
// recorded. IgnoreVisitors is not a stable API.
func (p *Predictor) IgnoreVisitors(isVisitor func(group, topic string) bool) {
	p.required.isVisitor = isVisitor
}

// RequireNow says which groups must read which topics, like Require, but takes effect without waiting for the next
// poll. Each offset's Ago is its age at the last poll. skips are losses with skipped offsets, which are added unless
// they are already listed. RequireNow is not a stable API.
func (p *Predictor) RequireNow(isRequired func(group, topic string) bool, offsets []PairMemory, skips []LossRecord) {
	p.Require(isRequired, offsets)
	if p.snapshot == nil {
		return
	}
	clear(p.siblings)
	required := map[groupTopic]bool{} // This cache makes one call of isRequired serve all partitions of a topic.
	for key, pair := range p.pairs.all {
		gt := groupTopicOf(key)
		if !has(required, gt) {
			required[gt] = p.required.mustRead(gt)
		}
		pair.SetRequired(required[gt])
	}
	for _, r := range skips {
		p.losses.addSavedSkip(r)
	}
	p.completePositions()
	p.observeRewinds()
	p.index.described = false
}

// mustRead reports whether the group is required to read the topic.
func (r *requirements) mustRead(gt groupTopic) bool {
	return r.isRequired != nil && r.isRequired(gt.group, gt.topic)
}

// exempts reports whether the caller has said that the group need not read the topic.
func (r *requirements) exempts(gt groupTopic) bool {
	return r.isExempt != nil && r.isExempt(gt.group, gt.topic)
}

func (r *requirements) onlyVisits(gt groupTopic) bool {
	return r.isVisitor != nil && r.isVisitor(gt.group, gt.topic)
}

// completePositions gives a position to each group that must read a partition but has no committed offset there. It
// uses the offset that the caller has saved, if any, and otherwise assumes where the group should begin to read.
func (p *Predictor) completePositions() {
	for _, lastKnown := range p.required.offsets {
		p.recallOffset(lastKnown)
	}
	p.markDeletedTogether()
	p.assumeOffsets()
}

// retired reports whether a pair's offset counts as obsolete: the group looks abandoned or has left the topic, and is not
// required to read the topic.
func retired(pair *pairstate.Pair) bool { return pair.LooksRetired() && !pair.Required() }
