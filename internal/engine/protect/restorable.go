package protect

import (
	"context"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
)

// This file predicts, before any offset expires, whether restore_offsets will be able to commit it again.

// whyNotRestored says in a sentence why the offsets of r's group and topic are not saved, or would not be committed
// again after their expiry although the rule sets restore_offsets. Otherwise it returns "".
func (s *step) whyNotRestored(r *reader) string {
	hasExpiredBacklog := slices.ContainsFunc(r.positions, func(p position) bool { return p.source == expired && p.hasUnread })
	switch {
	case r.unsaved:
		return "Its offsets are not saved, because the state topic has too many for this topic."
	case !r.rule.RestoreOffsets:
		return ""
	case s.acls.denied[r.key()]:
		return "An ACL is missing to commit its offsets again. Run doctor --policy."
	// Offsets expire despite members if none subscribes to the topic, and Kafka then refuses protect's commit.
	case r.hasMembers && (!r.subscribed || hasExpiredBacklog):
		return "Its offsets cannot be committed again after their expiry while the group has members."
	}
	return ""
}

// willRestore reports whether a group can count on protect to commit its offsets again once they have expired.
func (s *step) willRestore(r *reader) bool {
	if !r.rule.RestoreOffsets || r.hasMembers {
		return false
	}
	_, saved := s.in.saved.of(r.group, r.topic)
	// The map has an entry for every checked group, allowed or not. whyNotRestored reports a denial.
	_, aclsChecked := s.acls.denied[r.key()]
	if !saved || !aclsChecked {
		return false
	}
	commitFailed := slices.ContainsFunc(s.recommitFailures, func(p Problem) bool { return p.Group == r.group && p.Topic == r.topic })
	return !commitFailed && s.whyNotRestored(r) == ""
}

// aclCheckInterval is how long the result of an ACL check is used before the brokers are asked again.
const aclCheckInterval = model.Millis(10 * 60_000)

// commitACLs caches what the brokers last said about the ACLs that a commit of offsets needs. It is empty until the
// first check succeeds, and each successful check replaces it whole.
type commitACLs struct {
	checkedAt model.Instant
	// denied has an entry for each group and topic that was checked. The entry is true if an ACL is missing.
	denied map[groupTopic]bool
}

// checkACLs asks the brokers whether protect may commit offsets for the groups with restore_offsets, so that a missing
// ACL shows long before an expiry. It asks only if the last result is old or lacks a group and topic. After an error,
// the last result stays.
func (s *step) checkACLs(ctx context.Context) {
	var toCheck []groupTopic
	groups, topics := map[string]bool{}, map[string]bool{}
	outdated := s.now().Sub(s.acls.checkedAt) >= aclCheckInterval
	for i := range s.in.readers {
		r := &s.in.readers[i]
		_, saved := s.in.saved.of(r.group, r.topic)
		mayNeedCommit := r.rule.RestoreOffsets && (saved || r.requirement.Required())
		if !mayNeedCommit {
			continue
		}
		if _, checked := s.acls.denied[r.key()]; !checked {
			outdated = true
		}
		toCheck = append(toCheck, r.key())
		groups[r.group] = true
		topics[r.topic] = true
	}
	if len(toCheck) == 0 || !outdated {
		return
	}
	groupNames, topicNames := slices.Sorted(maps.Keys(groups)), slices.Sorted(maps.Keys(topics))
	deniedGroups, deniedTopics, err := s.Cluster.DeniedCommits(ctx, groupNames, topicNames)
	if err != nil {
		return
	}
	s.acls = commitACLs{checkedAt: s.now(), denied: map[groupTopic]bool{}}
	for _, key := range toCheck {
		s.acls.denied[key] = slices.Contains(deniedGroups, key.group) || slices.Contains(deniedTopics, key.topic)
	}
}
