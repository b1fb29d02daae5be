package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// groupTopic names a group on a topic.
type groupTopic struct{ group, topic string }

func groupTopicOf(key model.PairKey) groupTopic { return groupTopic{key.Group, key.Topic} }

func (k groupTopic) pairKey(part *partition) model.PairKey {
	return model.PairKey{Group: k.group, PartitionKey: part.key}
}

// requirements is what the caller knows beyond the polls; see [Predictor.Require].
type requirements struct {
	isRequired func(group, topic string) bool
	isExempt   func(group, topic string) bool
	offsets    []PairMemory
}

// Require sets what later polls take for granted. A pair for which isRequired holds has a position even where it has
// no offset, and is still reported after its offset has expired. offsets are the last known ones of some pairs, with
// their key, ID and Position set and Ago counting back from the next poll. They are reported as expired for as long as
// the coordinator has none, unless they were deleted. It is not a stable API.
func (p *Predictor) Require(isRequired func(group, topic string) bool, offsets []PairMemory) {
	p.required.isRequired, p.required.offsets = isRequired, offsets
}

// Exempt says which groups need not read a topic. No partition is left to such a group. It is not a stable API.
func (p *Predictor) Exempt(isExempt func(group, topic string) bool) { p.required.isExempt = isExempt }

// RequireNow is like Require, but also applies to the last poll, from which Ago counts back. skips are records of
// skipped offsets that the predictor may lack. It is not a stable API.
func (p *Predictor) RequireNow(isRequired func(group, topic string) bool, offsets []PairMemory, skips []LossRecord) {
	p.Require(isRequired, offsets)
	if p.snapshot == nil {
		return
	}
	clear(p.siblings)
	answers := map[groupTopic]bool{}
	for key, q := range p.pairs.all {
		on := groupTopicOf(key)
		if !has(answers, on) {
			answers[on] = p.required.holds(on)
		}
		q.SetRequired(answers[on])
	}
	for _, r := range skips {
		p.losses.addSkipOnce(r)
	}
	p.completePositions()
	p.losses.markRewound(&p.pairs)
	p.index.described = false
}

func (r *requirements) holds(on groupTopic) bool {
	return r.isRequired != nil && r.isRequired(on.group, on.topic)
}

func (r *requirements) exempts(on groupTopic) bool {
	return r.isExempt != nil && r.isExempt(on.group, on.topic)
}

// completePositions gives a position to the pairs for which the last poll has no offset.
func (p *Predictor) completePositions() {
	for _, m := range p.required.offsets {
		p.recallOffset(m)
	}
	p.markDeletedTogether()
	p.assumeOffsets()
}

// retired reports whether a pair looks abandoned or left, and is not required.
func retired(q *pairstate.Pair) bool { return q.LooksRetired() && !q.Required() }
