package namematch

import (
	"iter"
	"slices"
)

// Entry has the patterns of one entry of a file.
type Entry struct{ Group, Topic *Pattern }

// Index finds entries by a group and a topic, and returns their positions in the file. It is safe for concurrent use.
type Index struct {
	groups, topics side
	// byPair has the ascending entries for the numbers of a group pattern and a topic pattern.
	byPair map[[2]int][]int
	// topicsOf has, for each group pattern, the topic patterns that share an entry with it.
	topicsOf [][]int
}

// side has the distinct group patterns or the distinct topic patterns, which are numbered from 0.
type side struct {
	*Set
	numberOf []int   // numberOf has the pattern of each entry.
	entries  [][]int // entries has the ascending entries of each pattern.
}

func newSide(entries []Entry, patternOf func(Entry) *Pattern) (s side) {
	var distinct []*Pattern
	numbers := map[string]int{}
	for i, e := range entries {
		pattern := patternOf(e)
		number, seen := numbers[pattern.text]
		if !seen {
			number = len(distinct)
			numbers[pattern.text] = number
			distinct = append(distinct, pattern)
			s.entries = append(s.entries, nil)
		}
		s.numberOf = append(s.numberOf, number)
		s.entries[number] = append(s.entries[number], i)
	}
	s.Set = NewSet(distinct)
	return s
}

// NewIndex returns the index of the entries.
func NewIndex(entries []Entry) *Index {
	x := &Index{
		groups: newSide(entries, func(e Entry) *Pattern { return e.Group }),
		topics: newSide(entries, func(e Entry) *Pattern { return e.Topic }),
		byPair: map[[2]int][]int{},
	}
	x.topicsOf = make([][]int, len(x.groups.entries))
	for i := range entries {
		group, topic := x.groups.numberOf[i], x.topics.numberOf[i]
		pair := [2]int{group, topic}
		if x.byPair[pair] == nil {
			x.topicsOf[group] = append(x.topicsOf[group], topic)
		}
		x.byPair[pair] = append(x.byPair[pair], i)
	}
	return x
}

// First returns the first entry that matches the group and the topic and that accept takes, or -1.
func (x *Index) First(group, topic string, accept func(entry int) bool) int {
	best := -1
	x.eachList(group, topic, func(entries []int) { best = earlier(best, entries, accept) })
	return best
}

// All returns the ascending entries that match the group and the topic.
func (x *Index) All(group, topic string) (all []int) {
	x.eachList(group, topic, func(entries []int) { all = append(all, entries...) })
	slices.Sort(all)
	return all
}

// eachList calls visit with ascending lists, which together have the entries that match the group and the topic.
func (x *Index) eachList(group, topic string, visit func(entries []int)) {
	groups := x.groups.Matching(group)
	if len(groups) == 0 {
		return
	}
	topics := x.topics.Matching(topic)
	for _, g := range groups {
		// Either list can be long, so the loop takes the shorter one.
		candidates := topics
		if len(x.topicsOf[g]) < len(topics) {
			candidates = x.topicsOf[g]
		}
		for _, t := range candidates {
			if _, matches := slices.BinarySearch(topics, t); matches {
				visit(x.byPair[[2]int{g, t}])
			}
		}
	}
}

// earlier returns the first of the ascending entries that accept takes, if it comes before best. A best of -1 is none.
func earlier(best int, entries []int, accept func(entry int) bool) int {
	for _, entry := range entries {
		if best >= 0 && entry > best {
			break
		}
		if accept(entry) {
			return entry
		}
	}
	return best
}

// OfGroup yields the entries whose group pattern matches, in no particular order.
func (x *Index) OfGroup(group string) iter.Seq[int] { return x.groups.matchingEntries(group) }

// OfTopic yields the entries whose topic pattern matches, in no particular order.
func (x *Index) OfTopic(topic string) iter.Seq[int] { return x.topics.matchingEntries(topic) }

func (s side) matchingEntries(name string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, pattern := range s.Matching(name) {
			for _, entry := range s.entries[pattern] {
				if !yield(entry) {
					return
				}
			}
		}
	}
}
