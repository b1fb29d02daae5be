package predictor

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// Memory is what was learned and no request can tell again: what survives a restart of this
// program (package memory writes it down). Times are as in a snapshot. Of the curves only that of bytes is in
// it: the broker's own time index has the stamps.
type Memory struct {
	Cluster    string
	At         model.Instant // of the last poll
	Phases     []PhaseMemory
	Widths     []WidthMemory
	Groups     []GroupMemory
	Partitions []PartitionMemory
	Pairs      []PairMemory
	Losses     []LossRecord
}

// PhaseMemory is when a broker runs its passes: pairs of a remainder and a width, in milliseconds; and by how
// much this program's clock is ahead of the broker's, at least and at most, both 0 if it is not.
type PhaseMemory struct {
	Broker model.BrokerID    `json:"b"`
	Period model.Millis      `json:"p"`
	Votes  [][2]model.Millis `json:"v"`
	Ahead  [2]model.Millis   `json:"a,omitzero"`
}

// WidthMemory is how wrong the deadlines of all partitions were, by rule, zone and kin.
type WidthMemory struct {
	Rule   uint8  `json:"r"`
	Zone   uint8  `json:"z"`
	Kin    uint8  `json:"k,omitempty"`
	Labels []byte `json:"l"`
}

// GroupMemory is what was seen of a group as a whole.
type GroupMemory struct {
	Group string        `json:"g"`
	Busy  model.Instant `json:"b"` // when it last had members; 0 if never seen
	// Expires is the earliest expiry of its offsets if its members left now: 0 if unknown, model.Forever if never.
	Expires model.Instant `json:"x,omitempty"`
	Gone    model.Instant `json:"o,omitempty"` // when it was found removed with its offsets; 0 while it exists
}

// maxMemoryAge is how long what was not met again is kept: as long as positions are by default.
const maxMemoryAge = model.Millis(7 * 86_400_000)

// recalled holds saved state that no poll has matched yet: from the state file, and of deleted topics.
type recalled struct {
	groups     map[string]GroupMemory
	partitions map[model.PartitionKey]PartitionMemory
	pairs      map[model.PairKey]PairMemory
	at         model.Instant
}

func newRecalled(at model.Instant) recalled {
	return recalled{map[string]GroupMemory{}, map[model.PartitionKey]PartitionMemory{}, map[model.PairKey]PairMemory{}, at}
}

// Recall takes in a memory before the first poll. Each part of it is used when what it is about is
// met, and only as far as that is still what it was.
func (p *Predictor) Recall(m Memory) {
	p.recalled = newRecalled(m.At)
	for _, f := range m.Phases {
		p.phases[f.Broker] = f.phase()
	}
	for _, w := range m.Widths {
		w.pour(p.pool)
	}
	for _, r := range m.Losses {
		p.losses.insert(r)
	}
	ids := map[model.PartitionKey]model.TopicID{}
	for _, part := range m.Partitions {
		ids[part.key()] = part.ID
		if m.At.Sub(part.At) < maxMemoryAge {
			p.recalled.partitions[part.key()] = part
		}
	}
	hasPairs := map[string]bool{}
	for _, q := range m.Pairs {
		if q.ID == (model.TopicID{}) {
			q.ID = ids[q.key().PartitionKey]
		}
		if q.Ago >= 0 && (q.Ago < maxMemoryAge || q.Expired) {
			p.recalled.pairs[q.key()], hasPairs[q.Group] = q, true
		}
	}
	for _, g := range m.Groups {
		if hasPairs[g.Group] || m.At.Sub(g.Busy) < maxMemoryAge {
			p.recalled.groups[g.Group] = g
		}
	}
}

// take takes what is remembered of something out of a memory.
func take[K comparable, V any](m map[K]V, key K) (V, bool) {
	v, ok := m[key]
	delete(m, key)
	return v, ok
}

// Memory is what is worth keeping at present, in a fixed order.
func (p *Predictor) Memory() Memory {
	m := Memory{}
	if p.snapshot == nil {
		return m
	}
	m.Cluster, m.At = p.snapshot.ClusterID, p.snapshot.At
	for _, id := range slices.Sorted(maps.Keys(p.phases)) {
		m.Phases = append(m.Phases, p.phases[id].memory(id))
	}
	for _, key := range slices.SortedFunc(maps.Keys(p.pool), comparePools) {
		m.Widths = append(m.Widths, WidthMemory{key.rule, uint8(key.zone), uint8(key.kin), slices.Clone(p.pool[key].codes)})
	}
	m.Groups = slices.AppendSeq(p.groupMemories(), maps.Values(p.recalled.groups))
	m.Partitions = slices.Collect(maps.Values(p.recalled.partitions))
	for _, part := range p.partitions {
		if _, ok := part.start.Get(); ok {
			m.Partitions = append(m.Partitions, part.memory())
		}
	}
	for _, q := range p.recalled.pairs {
		if q.Ago += m.At.Sub(p.recalled.at); q.Ago < maxMemoryAge {
			m.Pairs = append(m.Pairs, q)
		}
	}
	for key, q := range p.pairs {
		part := p.partitions[key.PartitionKey]
		if q.hasOffset() && (!q.absent || part != nil) || q.lostWithTopic(m.At) {
			one := q.memory(key, m.At)
			if part != nil && part.id == one.ID {
				one.ID = model.TopicID{}
			}
			m.Pairs = append(m.Pairs, one)
		}
	}
	m.Losses = p.losses.list()
	m.Losses = m.Losses[:min(len(m.Losses), MaxLossRecords)]
	m.sort()
	return m
}

func comparePools(a, b poolKey) int {
	return cmp.Or(cmp.Compare(a.rule, b.rule), cmp.Compare(a.zone, b.zone), cmp.Compare(a.kin, b.kin))
}

func (m *Memory) sort() {
	slices.SortFunc(m.Groups, func(a, b GroupMemory) int { return strings.Compare(a.Group, b.Group) })
	slices.SortFunc(m.Partitions, func(a, b PartitionMemory) int { return a.key().Compare(b.key()) })
	slices.SortFunc(m.Pairs, func(a, b PairMemory) int {
		return cmp.Or(strings.Compare(a.Group, b.Group), a.key().Compare(b.key().PartitionKey))
	})
}

func (f *phase) memory(id model.BrokerID) PhaseMemory {
	m := PhaseMemory{Broker: id, Period: f.period}
	if f.skew.known() {
		m.Ahead = [2]model.Millis{f.skew.least, f.skew.most}
	}
	for _, v := range f.votes {
		m.Votes = append(m.Votes, [2]model.Millis{v.from, v.width})
	}
	return m
}

func (m PhaseMemory) phase() *phase {
	f := &phase{period: m.Period}
	if least, most := m.Ahead[0], m.Ahead[1]; least < most && -m.Period <= least && most <= m.Period {
		f.skew = skew{least: least, most: most, agree: enoughAgree}
	}
	for _, v := range m.Votes {
		if len(f.votes) < maxVotes && v[0] >= 0 && v[0] < m.Period && v[1] > 0 && v[1] < m.Period {
			f.votes = append(f.votes, interval{v[0], v[1]})
		}
	}
	return f
}

// pour puts the labels into a pool.
func (m WidthMemory) pour(all pool) {
	if m.Zone >= zones || len(m.Labels) == 0 {
		return
	}
	key := poolKey{m.Rule, zone(m.Zone), kin(m.Kin)}
	all[key] = &pooled{}
	for _, code := range m.Labels {
		all[key].add(code)
	}
}
