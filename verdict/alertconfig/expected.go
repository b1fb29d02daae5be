package alertconfig

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/namematch"
)

// Expected has the names in the overrides that should exist in the cluster.
type Expected struct {
	// Groups and Topics come from the entries with "required: true".
	Groups, Topics Alternatives
	// Owned has the sorted plain group names of the entries that set an owner, and say nothing of "required".
	Owned []string
}

// Alternatives are the parts of some patterns, each of which should match a name.
type Alternatives struct {
	patterns []*namematch.Pattern // patterns is sorted by text.
	set      *namematch.Set
}

// Unmatched returns the alternatives that match none of the names, sorted by their text.
func (a Alternatives) Unmatched(names ...iter.Seq[string]) (unmatched []*namematch.Pattern) {
	if len(a.patterns) == 0 {
		return nil
	}
	matched := make([]bool, len(a.patterns))
	for _, some := range names {
		for name := range some {
			for _, i := range a.set.Matching(name) {
				matched[i] = true
			}
		}
	}
	for i, pattern := range a.patterns {
		if !matched[i] {
			unmatched = append(unmatched, pattern)
		}
	}
	return unmatched
}

// Expected returns the names that should exist in the cluster.
func (s Settings) Expected() Expected { return s.expected }

func expectedBy(entries []entry) Expected {
	groups, topics, owning := map[string]bool{}, map[string]bool{}, map[*namematch.Pattern]bool{}
	for _, e := range entries {
		switch {
		case e.Required != nil && *e.Required:
			groups[e.Group] = true
			topics[e.Topic] = true
		case e.Required == nil && e.Owner != "" && !ignoresCase(e.Group):
			owning[e.patterns.Group] = true
		}
	}
	var owned []string
	for pattern := range owning {
		owned = append(owned, pattern.Literals()...)
	}
	slices.Sort(owned)
	return Expected{alternativesOf(maps.Keys(groups)), alternativesOf(maps.Keys(topics)), slices.Compact(owned)}
}

func ignoresCase(pattern string) bool { return strings.Contains(pattern, "(?i)") }

func alternativesOf(patterns iter.Seq[string]) (a Alternatives) {
	var texts []string
	for pattern := range patterns {
		if ignoresCase(pattern) { // The flag also applies to the later alternatives.
			texts = append(texts, pattern)
		} else {
			texts = append(texts, input.Alternatives(pattern)...)
		}
	}
	slices.Sort(texts)
	var compiler namematch.Compiler
	for _, text := range slices.Compact(texts) {
		if pattern, err := compiler.Compile(text); err == nil {
			a.patterns = append(a.patterns, pattern)
		}
	}
	a.set = namematch.NewSet(a.patterns)
	return a
}
