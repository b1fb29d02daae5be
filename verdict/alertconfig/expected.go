package alertconfig

import (
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// Expected has the names in the overrides that should exist in the cluster. Each list is sorted.
type Expected struct {
	// Groups and Topics come from the entries with "required: true".
	Groups, Topics []Name
	// Owned has the plain group names of the entries that set an owner, and say nothing of "required".
	Owned []Name
}

// Name is one alternative of a pattern.
type Name struct {
	Pattern string
	Matches *regexp.Regexp
}

// Expected returns the names that should exist in the cluster.
func (s Settings) Expected() Expected { return s.expected }

func expectedBy(overrides []Override) Expected {
	var groups, topics, owned []string
	for _, v := range overrides {
		switch {
		case v.Required != nil && *v.Required:
			groups = append(groups, alternatives(v.Group)...)
			topics = append(topics, alternatives(v.Topic)...)
		case v.Required == nil && v.Owner != "" && !ignoresCase(v.Group):
			owned = append(owned, input.Literals(v.Group)...)
		}
	}
	return Expected{compileNames(groups), compileNames(topics), compileNames(owned)}
}

func ignoresCase(pattern string) bool { return strings.Contains(pattern, "(?i)") }

func alternatives(pattern string) []string {
	if ignoresCase(pattern) { // The flag also applies to the later alternatives.
		return []string{pattern}
	}
	return input.Alternatives(pattern)
}

func compileNames(patterns []string) (names []Name) {
	slices.Sort(patterns)
	for _, pattern := range slices.Compact(patterns) {
		if compiled, _ := input.WholeName(pattern); compiled != nil {
			names = append(names, Name{pattern, compiled})
		}
	}
	return names
}
