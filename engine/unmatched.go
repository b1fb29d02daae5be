package engine

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/namematch"
	"kafka-retention-exporter/model"
)

// UnmatchedOverrides returns a sentence for each name that the overrides expect, and that matches nothing in the cluster. A
// group that another exporter may watch counts as a match. known is false if the poll could not list all groups.
func (r *Result) UnmatchedOverrides() (sentences []string, known bool) {
	if !r.Snapshot.Reached || slices.ContainsFunc(r.Snapshot.Problems, model.Problem.IsOfGroupListing) {
		return nil, false
	}
	s, expected := r.Snapshot, r.Settings.Expected()
	report := func(unmatched []*namematch.Pattern, format string) {
		for _, pattern := range unmatched {
			if s.Shard.Whole() || slices.ContainsFunc(pattern.Literals(), s.Shard.Owns) {
				sentences = append(sentences, fmt.Sprintf(format, input.Quote(pattern.String())))
			}
		}
	}
	groups := expected.Groups.Unmatched(maps.Keys(s.Groups), slices.Values(s.GroupsUnwatched), slices.Values(s.GroupsHidden), r.groupsWithVerdict)
	report(groups, "The overrides file requires the group %s, but no group matches that name.")
	for _, name := range expected.Owned {
		isOwn := s.Shard.Whole() || s.Shard.Owns(name)
		if isOwn && !r.hasGroupNamed(name) {
			sentences = append(sentences, fmt.Sprintf("The overrides file gives the group %s an owner, but no group has that name.", input.Quote(name)))
		}
	}
	topics := expected.Topics.Unmatched(maps.Keys(s.Topics), slices.Values(s.TopicsHidden))
	report(topics, "The overrides file requires a reader of the topic %s, but no watched topic matches that name.")
	return sentences, true
}

// groupsWithVerdict yields the group of each verdict. A group whose offsets have expired is gone from Kafka, but still has one.
func (r *Result) groupsWithVerdict(yield func(string) bool) {
	for i := range r.Verdicts {
		if !yield(r.Verdicts[i].Group) {
			return
		}
	}
}

// hasGroupNamed looks a plain name up without a scan, because the overrides may give thousands of groups an owner.
func (r *Result) hasGroupNamed(name string) bool {
	_, isWatched := r.Snapshot.Groups[name]
	_, isUnwatched := slices.BinarySearch(r.Snapshot.GroupsUnwatched, name)
	_, isHidden := slices.BinarySearch(r.Snapshot.GroupsHidden, name)
	_, hasVerdict := sort.Find(len(r.Verdicts), func(i int) int { return strings.Compare(name, r.Verdicts[i].Group) })
	return isWatched || isUnwatched || isHidden || hasVerdict
}
