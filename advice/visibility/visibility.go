// Package visibility says which groups, topics and offsets a snapshot may lack.
package visibility

import (
	"cmp"
	"fmt"

	"kafka-retention-exporter/model"
)

// Nothing is a reason why nothing is watched although no request failed.
type Nothing int

// The reasons, in order of precedence.
const (
	NoGroupsVisible Nothing = iota + 1 // there are no groups, or an ACL is missing: both give an empty list
	NoGroupsWatched                    // no group matches the group filters
	NoTopicsWatched                    // groups are watched, but no topic is
)

// NothingWatched returns the reason why nothing is watched. ok is false if something is watched or
// the exporter is a shard, which may legitimately be empty.
func NothingWatched(s *model.Snapshot) (why Nothing, ok bool) {
	switch {
	case !s.Shard.Whole():
		return 0, false
	case len(s.Groups) == 0 && s.GroupsSeen == 0:
		return NoGroupsVisible, true
	case len(s.Groups) == 0:
		return NoGroupsWatched, true
	case len(s.Topics) == 0:
		return NoTopicsWatched, true
	}
	return 0, false
}

// Unlisted returns the reasons why groups may be missing from the snapshot. Each broker lists only
// the groups it coordinates, and silently omits those for which the Describe ACL is missing.
func Unlisted(s *model.Snapshot) (out []string) {
	if s == nil {
		return nil
	}
	for _, p := range s.Problems {
		if !p.IsOfGroupListing() {
			continue
		}
		who := "some groups"
		if p.HasBroker {
			who = fmt.Sprintf("the groups of broker %d", p.Broker)
		}
		out = append(out, fmt.Sprintf("%s may be missing, since they could not be listed: %s", who, cmp.Or(p.Cause, p.Detail)))
	}
	out = append(out, unnamedGroups(s)...)
	switch why, _ := NothingWatched(s); {
	case len(out) > 0:
	case why == NoGroupsWatched:
		out = append(out, fmt.Sprintf("none of %d groups matches the group filters", s.GroupsSeen))
	case why == NoGroupsVisible && !canDescribeCluster(s):
		out = append(out, "no group is visible: there are none, or Describe on groups or on the cluster is missing")
	}
	return out
}

// unnamedGroups returns the caveats about groups that only --group.name can find.
func unnamedGroups(s *model.Snapshot) (out []string) {
	if s.Platform.Lacks.Has(model.EmptyGroups) && len(s.GroupsNamed) == 0 {
		out = append(out, fmt.Sprintf("stopped groups may be missing, since %v lists only groups with members: name them with --group.name", s.Platform))
	}
	for _, name := range s.GroupsNamed {
		if _, found := s.Groups[name]; !found && s.Shard.Owns(name) {
			out = append(out, "group "+name+" is named, but no committed offset of it was found on a watched topic")
		}
	}
	return out
}

// canDescribeCluster reports whether the exporter has the Describe ACL on the cluster, with which
// brokers list every group. DescribeLogDirs needs the same ACL.
func canDescribeCluster(s *model.Snapshot) bool {
	for _, b := range s.Brokers {
		if len(b.Dirs) > 0 {
			return true
		}
	}
	return false
}

// Untold returns Unlisted plus the reasons why topics may be missing. Coordinators omit the
// committed offsets of topics for which the Describe ACL is missing.
func Untold(s *model.Snapshot) []string {
	out := Unlisted(s)
	if s == nil {
		return out
	}
	for _, name := range s.TopicsHidden {
		if _, seen := s.Topics[name]; !seen { // The ACL may have been granted since the log dirs were read.
			out = append(out, "topic "+name+" is hidden: Describe on it is missing")
		}
	}
	if why, _ := NothingWatched(s); why == NoTopicsWatched && len(out) == 0 {
		out = append(out, "no topic is watched: none matches the topic filters, or Describe on topics is missing")
	}
	return append(out, IgnoredExternalOffsets(s)...)
}

// IgnoredExternalOffsets describes the external offsets that were read but have no forecast.
func IgnoredExternalOffsets(s *model.Snapshot) []string {
	if s == nil {
		return nil
	}
	out := UnknownPartitions(s)
	for _, p := range s.Problems {
		if p.Class == model.ProblemNameTaken {
			out = append(out, p.Detail)
		}
	}
	return out
}
