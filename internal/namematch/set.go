package namematch

import (
	"slices"

	"kafka-retention-exporter/internal/memo"
)

// cacheBytes is enough for the results of 50,000 names of 50 characters.
const cacheBytes = 8 << 20

// Set finds the patterns that match a name. It is safe for concurrent use.
//
// The prefixes of the patterns form a tree. A plain name is found by following the tree, and a regular expression runs
// only on the names that begin with its prefix. The result for each name is kept.
type Set struct {
	patterns []*Pattern
	children map[edge]node
	leaves   map[node][]leaf
	results  *memo.Cache[string, []int]
	// expressionsRun counts the matches that needed a regular expression. The lock of results guards it.
	expressionsRun int
}

// node numbers the nodes of the tree. The root is 0.
type node int32

type edge struct {
	from      node
	character rune
}

// leaf says that a prefix of a pattern ends at a node.
type leaf struct {
	pattern int
	then    ending
}

// NewSet returns the set of the patterns.
func NewSet(patterns []*Pattern) *Set {
	s := &Set{patterns: patterns, children: map[edge]node{}, leaves: map[node][]leaf{}}
	for i, pattern := range patterns {
		for _, prefix := range pattern.prefixes() {
			end := s.insert(prefix.characters)
			s.leaves[end] = append(s.leaves[end], leaf{i, prefix.then})
		}
	}
	s.results = memo.New(cacheBytes, s.match, func(name string, matching []int) int { return len(name) + 8*cap(matching) })
	return s
}

// insert adds a path to the tree, and returns its last node.
func (s *Set) insert(characters []rune) (at node) {
	for _, character := range characters {
		child, exists := s.children[edge{at, character}]
		if !exists {
			child = node(len(s.children) + 1)
			s.children[edge{at, character}] = child
		}
		at = child
	}
	return at
}

// Matching returns the ascending indexes of the patterns that match name. The caller must not modify them.
func (s *Set) Matching(name string) []int { return s.results.Get(name) }

func (s *Set) match(name string) []int {
	matching, candidates := s.follow(name)
	slices.Sort(candidates)
	for _, i := range slices.Compact(candidates) {
		s.expressionsRun++
		if s.patterns[i].MatchString(name) {
			matching = append(matching, i)
		}
	}
	slices.Sort(matching)
	return slices.Compact(matching)
}

// follow walks the tree along a name. It returns the patterns that match, and those whose expression must decide.
func (s *Set) follow(name string) (matching, candidates []int) {
	var visit func(at node, rest []rune)
	visit = func(at node, rest []rune) {
		for _, l := range s.leaves[at] {
			if l.then == expression {
				candidates = append(candidates, l.pattern)
			} else if l.then == anyText || len(rest) == 0 {
				matching = append(matching, l.pattern)
			}
		}
		if len(rest) == 0 {
			return
		}
		for _, character := range [...]rune{rest[0], anyCharacter} {
			if child, exists := s.children[edge{at, character}]; exists {
				visit(child, rest[1:])
			}
		}
	}
	visit(0, []rune(name))
	return matching, candidates
}
