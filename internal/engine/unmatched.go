package engine

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// UnmatchedRequired returns a sentence for each name that the overrides mark as required, and that matches no group. A
// group that another exporter may watch counts as a match. known is false if the poll could not list all groups.
func (r *Result) UnmatchedRequired() (sentences []string, known bool) {
	if !r.Snapshot.Reached || slices.ContainsFunc(r.Snapshot.Problems, model.Problem.IsOfGroupListing) {
		return nil, false
	}
	for _, name := range r.Settings.RequiredNames() {
		if !r.mayHaveGroup(name) {
			sentences = append(sentences, fmt.Sprintf("The overrides file requires the group %s, but no group matches that name.", input.Quote(name)))
		}
	}
	return sentences, true
}

// mayHaveGroup reports whether a group matches a pattern, or another shard may have such a group.
func (r *Result) mayHaveGroup(pattern string) bool {
	s := r.Snapshot
	if _, exists := s.Groups[pattern]; exists {
		return true
	}
	isOwn := s.Portion.Whole() || slices.ContainsFunc(input.Literals(pattern), s.Portion.Owns)
	compiled, err := input.WholeName(pattern)
	if !isOwn || err != nil {
		return true
	}
	matches := compiled.MatchString
	for name := range s.Groups {
		if matches(name) {
			return true
		}
	}
	// A group whose offsets have expired is gone from Kafka, but still has a verdict.
	hasVerdict := slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return matches(v.Group) })
	return hasVerdict || slices.ContainsFunc(s.GroupsUnwatched, matches) || slices.ContainsFunc(s.GroupsHidden, matches)
}
