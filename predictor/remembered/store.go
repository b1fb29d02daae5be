// Package remembered keeps where groups should go on reading after Kafka has dropped their offsets. Generated group IDs keep
// arriving, so it keeps only the offsets, and a poll touches only the groups for which something has changed.
package remembered

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
)

// Store has the remembered groups. It never changes a stored group, but replaces it, so reports can share the groups.
//
// Invariant: onTopic and pairs describe groups, and so does listed, apart from the names in changed.
type Store struct {
	groups  map[string]*Group
	onTopic map[string]*topicIndex
	pairs   int

	listed  List
	changed map[string]bool
	sweptAt model.Instant
}

// topicIndex has the groups that are remembered on one topic.
type topicIndex struct {
	groups map[string]struct{}
	// followed is the state of the topic when all its groups were last compared with it. added has the groups that came later.
	followed TopicState
	added    []string
}

// TopicState changes whenever a topic is created again, or retention deletes some of its records.
type TopicState struct {
	ID model.TopicID
	// LogStarts is the sum of the partitions' log start offsets.
	LogStarts model.Offset
	// IsQuiet is set if no partition has got a record lately.
	IsQuiet bool
}

// NewStore returns an empty store for at most maxPairs offsets.
func NewStore(maxPairs int) *Store {
	return &Store{
		groups: map[string]*Group{}, onTopic: map[string]*topicIndex{}, changed: map[string]bool{},
		listed: List{MaxPairs: maxPairs},
	}
}

// IsEmpty reports whether no group is remembered.
func (s *Store) IsEmpty() bool { return len(s.groups) == 0 }

// Group returns the group of that name, or nil.
func (s *Store) Group(name string) *Group { return s.groups[name] }

// Topic returns what is remembered of a group on a topic, or nil.
func (s *Store) Topic(group, topic string) *Topic {
	return s.groups[group].Topic(topic)
}

// Topics returns the sorted topics on which some group is remembered.
func (s *Store) Topics() []string { return slices.Sorted(maps.Keys(s.onTopic)) }

// Edit calls change with a copy of a group, which has only its name if the group is new, and stores the copy. A group without
// topics is removed. change may reorder the topics and set their fields, but must not write to their offsets.
func (s *Store) Edit(name string, change func(*Group)) {
	g := Group{Name: name}
	if old := s.groups[name]; old != nil {
		g = *old
		g.Topics = slices.Clone(old.Topics)
	}
	change(&g)
	s.Forget(name)
	if len(g.Topics) == 0 {
		return
	}
	slices.SortStableFunc(g.Topics, func(a, b Topic) int { return strings.Compare(a.Name, b.Name) })
	g.Topics = slices.CompactFunc(g.Topics, func(a, b Topic) bool { return a.Name == b.Name })
	s.groups[name], s.changed[name] = &g, true
	s.pairs += pairsOf(&g)
	for _, t := range g.Topics {
		index := s.onTopic[t.Name]
		if index == nil {
			index = &topicIndex{groups: map[string]struct{}{}}
			s.onTopic[t.Name] = index
		}
		index.groups[name] = struct{}{}
		index.added = append(index.added, name)
	}
}

// Forget removes a group, if it is remembered.
func (s *Store) Forget(name string) {
	g := s.groups[name]
	if g == nil {
		return
	}
	delete(s.groups, name)
	s.changed[name] = true
	s.pairs -= pairsOf(g)
	for _, t := range g.Topics {
		index := s.onTopic[t.Name]
		delete(index.groups, name)
		if len(index.groups) == 0 {
			delete(s.onTopic, t.Name)
		}
	}
}

// ForgetTopic removes one topic of a group.
func (s *Store) ForgetTopic(group, topic string) {
	s.Edit(group, func(g *Group) {
		g.Topics = slices.DeleteFunc(g.Topics, func(t Topic) bool { return t.Name == topic })
	})
}

// pairsOf returns how much of the limit a group takes. A topic without offsets counts as one pair.
func pairsOf(g *Group) (pairs int) {
	for _, t := range g.Topics {
		pairs += max(1, len(t.Offsets))
	}
	return pairs
}

// WithNews yields each group and topic that was stored since the last call, or whose topic has changed since then. The caller
// must not change the store meanwhile.
func (s *Store) WithNews(stateOf func(topic string) TopicState) iter.Seq2[string, *Topic] {
	return func(yield func(string, *Topic) bool) {
		for topic, index := range s.onTopic {
			names := slices.Values(index.added)
			if state := stateOf(topic); state != index.followed {
				index.followed, names = state, maps.Keys(index.groups)
			}
			index.added = nil
			for name := range names {
				if t := s.Topic(name, topic); t != nil && !yield(name, t) {
					return
				}
			}
		}
	}
}

// List returns the groups for a report. It copies the last list only if a group has changed since.
func (s *Store) List() List {
	if len(s.changed) == 0 {
		return s.listed
	}
	rest := s.listed
	groups := make([]*Group, 0, len(s.groups))
	for _, name := range slices.Sorted(maps.Keys(s.changed)) {
		i, wasListed := rest.Search(name)
		groups = append(groups, rest.Groups[:i]...)
		if wasListed {
			i++
		}
		rest.Groups = rest.Groups[i:]
		if g := s.groups[name]; g != nil {
			groups = append(groups, g)
		}
	}
	s.listed.Groups, s.changed = append(groups, rest.Groups...), map[string]bool{}
	return s.listed
}

// Save returns the groups, and when the limit last dropped some, if it has.
func (s *Store) Save() (groups []*Group, droppedAt []model.Instant) {
	if s.listed.DroppedAt != 0 {
		droppedAt = append(droppedAt, s.listed.DroppedAt)
	}
	return append(groups, s.List().Groups...), droppedAt
}

// Restore adds what Save has returned.
func (s *Store) Restore(groups []*Group, droppedAt []model.Instant) {
	for _, at := range droppedAt {
		s.listed.DroppedAt = max(s.listed.DroppedAt, at)
	}
	for _, saved := range groups {
		if saved != nil {
			s.Edit(saved.Name, func(g *Group) { *g, g.Topics = *saved, slices.Clone(saved.Topics) })
		}
	}
}

// Rules say for how long a group is remembered on a topic.
type Rules struct {
	IsRequired, IsExempt func(group, topic string) bool
	HasGeneratedID       func(group string) bool
}

// Keeps reports whether a topic of a group is still to be remembered.
func (r Rules) Keeps(group string, t *Topic, now model.Instant) bool {
	switch age := now.Sub(t.KeptSince); {
	case age <= othersKeptFor:
		return true
	case age <= readersKeptFor && (t.Outlook.IsReader() || !r.HasGeneratedID(group)):
		return !r.IsExempt(group, t.Name)
	}
	return r.IsRequired(group, t.Name)
}

// Trim forgets what is too old, and the oldest groups above the limit. It looks at all groups only once in sweepEvery, and
// when the limit is exceeded.
func (s *Store) Trim(rules Rules, now model.Instant) {
	if sinceSweep := now.Sub(s.sweptAt); sinceSweep >= sweepEvery || sinceSweep < 0 {
		s.sweptAt = now
		s.forgetOld(rules, now)
	}
	if s.pairs > s.listed.MaxPairs {
		s.dropOldest(rules, now)
	}
}

func (s *Store) forgetOld(rules Rules, now model.Instant) {
	for _, g := range s.List().Groups {
		for i := range g.Topics {
			if !rules.Keeps(g.Name, &g.Topics[i], now) {
				s.ForgetTopic(g.Name, g.Topics[i].Name)
			}
		}
	}
	if now.Sub(s.listed.DroppedAt) > readersKeptFor {
		s.listed.DroppedAt = 0 // The dropped groups would be too old by now.
	}
}

// dropOldest drops groups that are not required, until a small part of the limit is free.
func (s *Store) dropOldest(rules Rules, now model.Instant) {
	groups := slices.Clone(s.List().Groups)
	slices.SortStableFunc(groups, func(a, b *Group) int { return cmp.Compare(keptSince(a), keptSince(b)) })
	wanted := s.listed.MaxPairs - s.listed.MaxPairs/freeDivisor
	for _, g := range groups {
		if s.pairs <= wanted {
			return
		}
		isRequired := func(t Topic) bool { return rules.IsRequired(g.Name, t.Name) }
		if !slices.ContainsFunc(g.Topics, isRequired) {
			s.Forget(g.Name)
			s.listed.DroppedAt = now
		}
	}
}

func keptSince(g *Group) (latest model.Instant) {
	for i := range g.Topics {
		latest = max(latest, g.Topics[i].KeptSince)
	}
	return latest
}
