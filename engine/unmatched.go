package engine

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// UnmatchedOverrides returns a sentence for each name that the overrides expect, and that matches nothing in the cluster. A
// group that another exporter may watch counts as a match. known is false if the poll could not list all groups.
func (r *Result) UnmatchedOverrides() (sentences []string, known bool) {
	if !r.Snapshot.Reached || slices.ContainsFunc(r.Snapshot.Problems, model.Problem.IsOfGroupListing) {
		return nil, false
	}
	check := func(names []alertconfig.Name, mayExist func(alertconfig.Name) bool, format string) {
		for _, name := range names {
			isOwn := r.Snapshot.Shard.Whole() || slices.ContainsFunc(input.Literals(name.Pattern), r.Snapshot.Shard.Owns)
			if isOwn && !mayExist(name) {
				sentences = append(sentences, fmt.Sprintf(format, input.Quote(name.Pattern)))
			}
		}
	}
	expected := r.Settings.Expected()
	check(expected.Groups, r.hasGroup, "The overrides file requires the group %s, but no group matches that name.")
	check(expected.Owned, r.hasGroupNamed, "The overrides file gives the group %s an owner, but no group has that name.")
	check(expected.Topics, r.hasTopic, "The overrides file requires a reader of the topic %s, but no watched topic matches that name.")
	return sentences, true
}

func (r *Result) hasGroup(name alertconfig.Name) bool {
	s, matches := r.Snapshot, name.Matches.MatchString
	if hasKey(s.Groups, name) {
		return true
	}
	// A group whose offsets have expired is gone from Kafka, but still has a verdict.
	hasVerdict := slices.ContainsFunc(r.Verdicts, func(v verdict.Verdict) bool { return matches(v.Group) })
	return hasVerdict || slices.ContainsFunc(s.GroupsUnwatched, matches) || slices.ContainsFunc(s.GroupsHidden, matches)
}

// hasGroupNamed looks a plain name up without a scan, because the overrides may give thousands of groups an owner.
func (r *Result) hasGroupNamed(name alertconfig.Name) bool {
	_, isWatched := r.Snapshot.Groups[name.Pattern]
	_, isUnwatched := slices.BinarySearch(r.Snapshot.GroupsUnwatched, name.Pattern)
	_, isHidden := slices.BinarySearch(r.Snapshot.GroupsHidden, name.Pattern)
	_, hasVerdict := sort.Find(len(r.Verdicts), func(i int) int { return strings.Compare(name.Pattern, r.Verdicts[i].Group) })
	return isWatched || isUnwatched || isHidden || hasVerdict
}

func (r *Result) hasTopic(name alertconfig.Name) bool {
	return hasKey(r.Snapshot.Topics, name) || slices.ContainsFunc(r.Snapshot.TopicsHidden, name.Matches.MatchString)
}

func hasKey[T any](byName map[string]T, name alertconfig.Name) bool {
	if _, exists := byName[name.Pattern]; exists {
		return true
	}
	for key := range byName {
		if name.Matches.MatchString(key) {
			return true
		}
	}
	return false
}
