package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// requiredPairs is what the caller knows beyond the polls; see [Predictor.Require].
type requiredPairs struct {
	isRequired func(group, topic string) bool
	offsets    []PairMemory
}

// Require sets what later polls take for granted. A pair for which isRequired holds is still reported after its offset
// has expired, although it is abandoned or left. offsets are the last known ones of some pairs, with their key, ID and
// Position set and Ago counting back from the next poll. They are reported as expired for as long as the coordinator has
// none, unless polls saw their deletion. It is not a stable API.
func (p *Predictor) Require(isRequired func(group, topic string) bool, offsets []PairMemory) {
	p.required = requiredPairs{isRequired, offsets}
}

func (r *requiredPairs) holds(key model.PairKey) bool {
	return r.isRequired != nil && r.isRequired(key.Group, key.Topic)
}

// retired reports whether a pair looks abandoned or left, and is not required.
func (p *Predictor) retired(key model.PairKey, q *pairstate.Pair) bool {
	return q.LooksRetired() && !p.required.holds(key)
}

// recallExpired adds a pair with its last known offset if the coordinator has none.
func (p *Predictor) recallExpired(m PairMemory, s *model.Snapshot) {
	key := m.key()
	part := p.partitions.Get(key.PartitionKey)
	if part == nil || part.state.ID() != m.ID || !offsetsAreKnown(s, m.Group) || p.groups.Deleted(m.Group) {
		return
	}
	p.groups.KeepExpired(m.Group, s.At)
	if p.pairs.get(key) != nil {
		return
	}
	if saved, known := p.saved.pairs[key]; !known || saved.ID != m.ID {
		m.Expired, m.Counted, m.SeenReading = true, m.Position, new(true)
		g := s.Groups[m.Group]
		m.Activity.Left = pairstate.Unsubscribed(&g, m.Topic)
		m.Ago -= s.At.Sub(p.saved.at)
		p.saved.pairs[key] = m
	}
	q := p.saved.takePair(key)
	q.LastCommit().MarkSeen()
	q.ObserveNoOffset()
	p.pairs.add(key, q)
}
