package protect

import (
	"context"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file predicts, before any offset expires, whether protect will be able to commit it again.

// whyNotKept says in a sentence why the offsets of r's group and topic are not saved, or would not be committed again
// although the rule sets restore_offsets: true. Either makes the group not covered. Otherwise it returns "".
func (s *step) whyNotKept(r *reader) string {
	switch {
	case r.unsaved:
		return "Its offsets are not saved, because the state topic has too many for this topic."
	case r.alwaysRestores():
		return s.whyNotRestored(r)
	}
	return ""
}

// whyNotRestored says in whole sentences why protect would not commit the offsets of r's group and topic again after
// their expiry, or returns "". r.mayRestore must hold.
func (s *step) whyNotRestored(r *reader) string {
	hasExpiredBacklog := slices.ContainsFunc(r.positions, func(p position) bool { return p.kind == forecast.Expired && p.hasUnread })
	switch {
	case s.acls.missing[r.key()] != "":
		return s.describeMissingACL(r)
	// Offsets expire despite members if none subscribes to the topic, and Kafka then refuses protect's commit.
	case r.hasMembers && (!r.subscribed || hasExpiredBacklog):
		return "Its offsets cannot be committed again after their expiry while the group has members."
	case r.restoresByDefault() && s.stoppedUnwatched(r):
		return "Without restore_offsets: true, its offsets are not committed again, because protect cannot tell their expiry from a deletion."
	}
	return ""
}

// stoppedUnwatched reports whether a group is known to have stopped with an offset for which mayLookDeleted holds.
func (s *step) stoppedUnwatched(r *reader) bool {
	// protect status has seen too little to judge a group that the active instance has yet to save.
	_, isStored := s.in.State.Offsets[r.topic].Groups[r.group]
	hasStopped := slices.ContainsFunc(r.positions, func(p position) bool { return p.stopped || p.kind == forecast.Expired })
	return (isStored || s.in.Unattended) && hasStopped && !r.hasMembers && len(s.savedWhere(r, mayLookDeleted)) > 0
}

// mayLookDeleted reports whether protect cannot count on telling an offset's expiry from a deletion.
func mayLookDeleted(_ *reader, _ position, saved SavedOffset) bool {
	return saved.Watch == "" || saved.Watch == DueAtStop
}

func (s *step) describeMissingACL(r *reader) string {
	text := "To commit its offsets again after their expiry, protect lacks the ACL " + s.acls.missing[r.key()] + ". "
	if r.restoresByDefault() {
		return text + "Run doctor --policy for the command that grants it, or set restore_offsets: false."
	}
	return text + "Run doctor --policy."
}

// willRestore reports whether a group can count on protect to commit its offsets again once they have expired.
func (s *step) willRestore(r *reader) bool {
	if !r.mayRestore() || r.hasMembers {
		return false
	}
	_, saved := s.in.saved.of(r.group, r.topic)
	_, aclsChecked := s.acls.missing[r.key()]
	if !saved || !aclsChecked {
		return false
	}
	if r.restoresByDefault() && len(s.savedWhere(r, mayLookDeleted)) > 0 {
		return false
	}
	commitFailed := slices.ContainsFunc(s.recommitFailures, func(p Problem) bool { return p.Group == r.group && p.Topic == r.topic })
	return !commitFailed && s.whyNotRestored(r) == ""
}

// missingACLWarnings returns a warning for each stopped group that lacks only an ACL to get its offsets back by default.
func (s *step) missingACLWarnings() (warnings []Problem) {
	if s.Policy.DryRun {
		return nil // A dry run raises no alert. Its coverage names the ACL.
	}
	isWatched := func(_ *reader, _ position, saved SavedOffset) bool { return saved.Watch != "" }
	for i := range s.in.readers {
		r := &s.in.readers[i]
		if s.acls.missing[r.key()] != "" && len(s.savedWhere(r, isWatched)) > 0 {
			warnings = append(warnings, Problem{Topic: r.topic, Group: r.group, Reason: Refused, Message: s.describeMissingACL(r)})
		}
	}
	return warnings
}

// aclCheckInterval is how long the result of an ACL check is used before the brokers are asked again.
const aclCheckInterval = model.Millis(10 * 60_000)

// commitACLs caches what the brokers last said about the ACLs that a commit of offsets needs. It is empty until the
// first check succeeds, and each successful check replaces it whole.
type commitACLs struct {
	checkedAt model.Instant
	// missing has an entry for each group and topic that was checked. It names the ACL that is missing, or is empty.
	missing map[model.ReaderKey]string
}

// checkACLs asks the brokers whether protect may commit offsets for the groups that may need it, so that a missing
// ACL shows long before an expiry. It asks only if the last result is old or lacks a group and topic. After an error,
// the last result stays.
func (s *step) checkACLs(ctx context.Context) {
	var toCheck []model.ReaderKey
	groups, topics := map[string]bool{}, map[string]bool{}
	outdated := s.now().Sub(s.acls.checkedAt) >= aclCheckInterval
	for i := range s.in.readers {
		r := &s.in.readers[i]
		_, saved := s.in.saved.of(r.group, r.topic)
		mayNeedCommit := r.mayRestore() && (saved || r.requirement.Required())
		if !mayNeedCommit {
			continue
		}
		if _, checked := s.acls.missing[r.key()]; !checked {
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
	s.acls = commitACLs{checkedAt: s.now(), missing: map[model.ReaderKey]string{}}
	for _, key := range toCheck {
		s.acls.missing[key] = missingACL(key, deniedGroups, deniedTopics)
	}
}

// missingACL names what a commit for a group on a topic lacks, such as "Read on group billing", or returns "".
func missingACL(key model.ReaderKey, deniedGroups, deniedTopics []string) string {
	var resources []string
	if slices.Contains(deniedGroups, key.Group) {
		resources = append(resources, "group "+human.Escape(key.Group))
	}
	if slices.Contains(deniedTopics, key.Topic) {
		resources = append(resources, "topic "+key.Topic)
	}
	if len(resources) == 0 {
		return ""
	}
	return "Read on " + strings.Join(resources, " and on ")
}
