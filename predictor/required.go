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

// requirements holds what the caller has set through [Predictor.Require] and [Predictor.Exempt]: which groups must or
// need not read a topic, and the last known offsets that were saved outside the predictor. It lasts until the next call.
type requirements struct {
	isRequired func(group, topic string) bool
	isExempt   func(group, topic string) bool
	offsets    []PairMemory
}

// Require says, for later polls, which groups must read which topics. A pair for which isRequired returns true gets an
// assumed position where it has no committed offset, and is still reported after its offset has expired.
//
// offsets are the last known offsets of some pairs. Each needs its group, topic, partition, ID and Position, and an Ago
// that counts back from the next poll. While the coordinator has no offset for such a pair, the last known offset is
// reported as expired, unless it was deleted.
//
// Require is not a stable API.
func (p *Predictor) Require(isRequired func(group, topic string) bool, offsets []PairMemory) {
	p.required.isRequired = isRequired
	p.required.offsets = offsets
}

// Exempt says which groups need not read a topic. Where the replicas of a service split a topic's partitions among
// several groups, an exempt group does not count as the reader of a partition. Exempt is not a stable API.
func (p *Predictor) Exempt(isExempt func(group, topic string) bool) { p.required.isExempt = isExempt }

// RequireNow is like Require, but also applies to the last poll, and the offsets' Ago counts back from that poll. skips
// are loss records of skipped offsets, which are added unless the predictor has them. RequireNow is not a stable API.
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
		p.losses.addSkipOnce(r)
	}
	p.completePositions()
	p.losses.markRewound(&p.pairs)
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

// completePositions gives required pairs a position where the last poll has no committed offset: the last known offset
// if the caller has supplied one, and otherwise an assumed offset.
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
