package verdict

import (
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Readers answers whether a group must read a topic. The zero value goes by the built-in names and the evidence.
type Readers struct {
	Settings alertconfig.Settings
	// Protected reports whether the policy of protect requires a group on a topic. It may be nil.
	Protected func(group, topic string) bool
}

// Requirement is whether a group must read a topic, and who says so. By the evidence, the status of each pair decides.
type Requirement uint8

// The answers. The sources are asked in this order, and the evidence last.
const (
	ByEvidence Requirement = iota
	RequiredByOverrides
	ExemptByOverrides
	RequiredByPolicy
	ExemptByName
)

// Of returns the answer for a group and topic. The topic is empty if the group's partitions are unknown. A pattern in
// the overrides cannot end the protection of a group, because it may not have been meant for that group. Without a
// snapshot the members are unknown, so no name is exempt.
func (r Readers) Of(s *model.Snapshot, group, topic string) Requirement {
	protected := r.Protected != nil && r.Protected(group, topic)
	switch required, set := r.Settings.Required(group, topic, protected); {
	case set && required:
		return RequiredByOverrides
	case set:
		return ExemptByOverrides
	case protected:
		return RequiredByPolicy
	case s != nil && isThrowAway(group) && !s.Groups[group].HasMembers():
		return ExemptByName
	}
	return ByEvidence
}

// IsRequired reports whether a group must read a topic whatever the evidence.
func (r Readers) IsRequired(group, topic string) bool { return r.Of(nil, group, topic).Required() }

// IsExempt reports whether the overrides say that a group need not read a topic.
func (r Readers) IsExempt(group, topic string) bool { return r.Of(nil, group, topic).Exempt() }

// Apply changes a forecast as the answer for its group and topic demands; see [Requirement.Apply].
func (r Readers) Apply(s *model.Snapshot, f *predictor.Forecast) {
	r.Of(s, f.Key.Group, f.Key.Topic).Apply(f)
}

// toolGroup matches the default groups of Kafka's console and performance consumers, and the group of its end-to-end
// latency tool. That one ends in a Unix time in milliseconds, unlike a name such as test-group-1 that a person chose.
var toolGroup = regexp.MustCompile(`^((console|perf)-(consumer-\d+|share-consumer)|test-group-\d{13})$`)

// isThrowAway reports whether one of Kafka's tools has chosen a group's name, because its user gave none.
func isThrowAway(group string) bool {
	if rest, ksql := strings.CutPrefix(group, "_confluent-ksql-"); ksql {
		return strings.Contains(rest, "transient_") && !strings.Contains(rest, "query_")
	}
	mayMatch := strings.Contains(group, "-consumer") || strings.HasPrefix(group, "test-group-") // This is faster than the pattern.
	return mayMatch && toolGroup.MatchString(group)
}

// Required reports whether the group must read the topic whatever the evidence.
func (q Requirement) Required() bool { return q == RequiredByOverrides || q == RequiredByPolicy }

// Exempt reports whether the group need not read the topic whatever the evidence.
func (q Requirement) Exempt() bool { return q == ExemptByOverrides || q == ExemptByName }

// MustRead returns the answer, given whether the evidence expects the group to read any partition of the topic.
func (q Requirement) MustRead(byEvidence bool) bool { return q.Required() || !q.Exempt() && byEvidence }

// Source names who gave the answer. Its values are those of the JSON field.
func (q Requirement) Source() string {
	return [...]string{ByEvidence: "evidence", RequiredByOverrides: "overrides", ExemptByOverrides: "overrides", RequiredByPolicy: "policy", ExemptByName: "name"}[q]
}

// Apply replaces the predictor's guess in a forecast by the answer. A required pair with records beyond its position
// is always expected to read them. An exempt pair counts as abandoned with nothing at stake, so that no decision waits
// for it.
func (q Requirement) Apply(f *predictor.Forecast) {
	switch {
	case q.Exempt():
		*f = predictor.Forecast{Key: f.Key, Status: predictor.StatusAbandoned, Unconsumed: predictor.Unconsumed{Offsets: f.Lag, Deadline: never()}}
	case q.Required():
		f.SeenReading = true
		if StatusOf(f).Retired() {
			f.Status, f.Unsubscribed, f.Unconsumed = predictor.StatusStopped, false, predictor.Unconsumed{}
		}
		if hasUncommittedBacklog(f) {
			countAsStopped(f)
		}
	}
}

// hasUncommittedBacklog reports whether a required group has unread records on a partition where it never committed.
func hasUncommittedBacklog(f *predictor.Forecast) bool {
	return f.FirstUnread.IsKnown() && !f.Position.IsKnown() && f.Lag.Or(0) > 0
}

// countAsStopped gives a pair without an offset the forecast of a consumer that has stopped at its position.
func countAsStopped(f *predictor.Forecast) {
	f.Status, f.State = predictor.StatusStopped, model.Known(predictor.Stalled)
	f.Unsubscribed, f.Unconsumed = false, predictor.Unconsumed{}
	f.Loss, f.Incomplete = f.Stopped, !f.Stopped.IsKnown()
	f.Reason = model.MaybeOf(predictor.NotEnoughHistory, f.Incomplete)
}
