package protect

import (
	"context"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
)

// This file says ahead of an expiry whether restore_offsets will work.

// whyNotRestored says in a sentence why a reader's offsets are not saved, or would not be committed again although
// its rule asks for that. Otherwise it returns "".
func (s *step) whyNotRestored(r *reader) string {
	hasExpiredBacklog := slices.ContainsFunc(r.positions, func(p position) bool { return p.source == expired && p.unread })
	switch {
	case r.unsaved:
		return "Its offsets are not saved, because the state topic has too many for this topic."
	case !r.rule.RestoreOffsets:
		return ""
	case s.acls.denied[[2]string{r.group, r.topic}]:
		return "An ACL is missing to commit its offsets again. Run doctor --policy."
	case r.hasMembers && (!r.subscribed || hasExpiredBacklog):
		return "Its offsets cannot be committed again after their expiry while the group has members."
	}
	return ""
}

// willRestore reports whether a reader can count on a commit when its offsets have expired.
func (s *step) willRestore(r *reader) bool {
	_, saved := s.in.saved.of(r.group, r.topic)
	_, tested := s.acls.denied[[2]string{r.group, r.topic}]
	failed := slices.ContainsFunc(s.refusals, func(p Problem) bool { return p.Group == r.group && p.Topic == r.topic })
	return r.rule.RestoreOffsets && saved && tested && !failed && !r.hasMembers && s.whyNotRestored(r) == ""
}

// aclsLast is how long the result of testing the ACLs is used.
const aclsLast = model.Millis(10 * 60_000)

// commitACLs is what the brokers last said about the ACLs for a commit.
type commitACLs struct {
	at model.Instant
	// denied has an entry for each group and topic that was tested.
	denied map[[2]string]bool
}

// testACLs finds the missing ACLs of restore_offsets long before an expiry. After an error the last result stays.
func (s *step) testACLs(ctx context.Context) {
	var readers [][2]string
	groups, topics := map[string]bool{}, map[string]bool{}
	outdated := s.now().Sub(s.acls.at) >= aclsLast
	for i := range s.in.readers {
		r := &s.in.readers[i]
		if _, saved := s.in.saved.of(r.group, r.topic); r.rule.RestoreOffsets && (saved || r.answer.Required()) {
			_, tested := s.acls.denied[[2]string{r.group, r.topic}]
			outdated = outdated || !tested
			readers = append(readers, [2]string{r.group, r.topic})
			groups[r.group], topics[r.topic] = true, true
		}
	}
	if len(readers) == 0 || !outdated {
		return
	}
	deniedGroups, deniedTopics, err := s.Cluster.DeniedCommits(ctx, slices.Sorted(maps.Keys(groups)), slices.Sorted(maps.Keys(topics)))
	if err != nil {
		return
	}
	s.acls = commitACLs{at: s.now(), denied: map[[2]string]bool{}}
	for _, r := range readers {
		s.acls.denied[r] = slices.Contains(deniedGroups, r[0]) || slices.Contains(deniedTopics, r[1])
	}
}
