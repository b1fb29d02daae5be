package model

import "slices"

// Selection has the values of a filter, any of which matches. An empty selection matches everything.
type Selection []string

// Select returns the distinct values that are not empty, in their order.
func Select(values ...string) (s Selection) {
	seen := map[string]bool{"": true}
	for _, value := range values {
		if !seen[value] {
			seen[value] = true
			s = append(s, value)
		}
	}
	return s
}

// Matches reports whether s is empty or has the value.
func (s Selection) Matches(value string) bool { return len(s) == 0 || slices.Contains(s, value) }

// MatchesFunc reports whether s is empty or has a value for which matches is true.
func (s Selection) MatchesFunc(matches func(value string) bool) bool {
	return len(s) == 0 || slices.ContainsFunc(s, matches)
}

// Matcher returns Matches for a selection that may have very many values.
func (s Selection) Matcher() func(value string) bool {
	set := make(map[string]bool, len(s))
	for _, value := range s {
		set[value] = true
	}
	return func(value string) bool { return len(s) == 0 || set[value] }
}
