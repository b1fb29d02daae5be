package verdict

import (
	"regexp"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Readers answers whether a group must read a topic, from the overrides file and the policy of protect. The zero value
// has neither: it exempts only the groups of Kafka's own tools, and leaves the rest to the predictor's inference.
type Readers struct {
	Settings alertconfig.Settings
	// Protected reports whether the policy of protect, which extends retention, covers a group on a topic. Such a group
	// must read the topic. The function may be nil.
	Protected func(group, topic string) bool
}

// Requirement is whether a group must read a topic, and which source says so.
type Requirement uint8

// These values say whether a group must read a topic. The overrides file takes precedence over the policy of protect,
// and that policy over the group's name.
const (
	ByEvidence          Requirement = iota // Nothing is configured, so the group's observed behavior decides.
	RequiredByOverrides                    // The overrides file says "required: true".
	ExemptByOverrides                      // The overrides file says "required: false".
	RequiredByPolicy                       // The policy of protect covers the group.
	ExemptByName                           // The group has the default name of a Kafka tool, and no members.
)

// Of returns whether a group must read a topic, and which source says so. topic is empty if the group's partitions are
// unknown. If s is nil, the group's members are unknown, so the result is never ExemptByName.
//
// If the policy of protect covers the group, the overrides file can exempt it only by its literal name, because a
// regular expression may not have been meant for that group.
func (r Readers) Of(s *model.Snapshot, group, topic string) Requirement {
	protected := r.Protected != nil && r.Protected(group, topic)
	required, set := r.Settings.Required(group, topic, protected)
	switch {
	case set && required:
		return RequiredByOverrides
	case set:
		return ExemptByOverrides
	case protected:
		return RequiredByPolicy
	case s != nil && isToolGroup(group) && !s.Groups[group].HasMembers():
		return ExemptByName
	}
	return ByEvidence
}

// IsRequired reports whether the overrides or the policy of protect say that a group must read a topic.
func (r Readers) IsRequired(group, topic string) bool { return r.Of(nil, group, topic).Required() }

// IsExempt reports whether the overrides say that a group need not read a topic.
func (r Readers) IsExempt(group, topic string) bool { return r.Of(nil, group, topic).Exempt() }

// WarnsOfSkip reports whether a loss has a skip that holds up a rollback, and warns for as long as it does.
func (r Readers) WarnsOfSkip(loss *losses.Record) bool {
	skip := loss.Skip()
	return skip.Holds(r.IsRequired(loss.Group, loss.Topic))
}

// Apply looks up whether the group of f must read the topic, and changes the status in f to match; see
// [Requirement.Apply].
func (r Readers) Apply(s *model.Snapshot, f *forecast.Forecast) {
	r.Of(s, f.Key.Group, f.Key.Topic).Apply(f)
}

// ApplyForFirstLoss is Apply for an answer that has one deadline for each pair. That stays the deadline of the older records
// on a partition without a commit, which Kafka deletes first.
func (r Readers) ApplyForFirstLoss(s *model.Snapshot, f *forecast.Forecast) {
	if requirement := r.Of(s, f.Key.Group, f.Key.Topic); requirement.Exempt() || !hasOlderRecords(f) {
		requirement.Apply(f)
	}
}

// toolGroup matches the default groups of Kafka's console and performance consumers, and the group of its end-to-end
// latency tool. The latter ends in a Unix time in milliseconds, unlike a name such as test-group-1 that a person chose.
var toolGroup = regexp.MustCompile(`^((console|perf)-(consumer-\d+|share-consumer)|test-group-\d{13})$`)

// isToolGroup reports whether a group has a name that one of Kafka's tools, or a transient query of ksqlDB, generates
// when its user gives none.
func isToolGroup(group string) bool {
	if rest, ksql := strings.CutPrefix(group, "_confluent-ksql-"); ksql {
		return strings.Contains(rest, "transient_") && !strings.Contains(rest, "query_")
	}
	// These two string checks rule out most names, and are faster than the regular expression.
	mayMatch := strings.Contains(group, "-consumer") || strings.HasPrefix(group, "test-group-")
	return mayMatch && toolGroup.MatchString(group)
}

// Required reports whether the group must read the topic, whatever status the predictor infers.
func (q Requirement) Required() bool { return q == RequiredByOverrides || q == RequiredByPolicy }

// Exempt reports whether the group need not read the topic, whatever status the predictor infers.
func (q Requirement) Exempt() bool { return q == ExemptByOverrides || q == ExemptByName }

// MustRead reports whether the group must read the topic. byEvidence is whether the predictor infers from the group's
// behavior that it reads some partition. That decides only if the group is neither required nor exempt.
func (q Requirement) MustRead(byEvidence bool) bool {
	switch {
	case q.Required():
		return true
	case q.Exempt():
		return false
	}
	return byEvidence
}

// Use is what the predictor infers about a group on a topic, whatever its Requirement is.
type Use struct {
	AnyExpected  bool // The group seems to read some partition.
	AnyAbandoned bool // The group has abandoned some partition.
}

// UseOf returns what the predictor infers about a verdict's group on its topic.
func UseOf(v *Verdict) Use { return v.use }

func useOf(pairs []forecast.Forecast) (use Use) {
	for i := range pairs {
		use.AnyExpected = use.AnyExpected || pairs[i].Status.Expected()
		use.AnyAbandoned = use.AnyAbandoned || pairs[i].Status == forecast.StatusAbandoned
	}
	return use
}

// Source returns the name of the source that decided the requirement, as the JSON API gives it.
func (q Requirement) Source() string {
	return [...]string{
		ByEvidence:          "evidence",
		RequiredByOverrides: "overrides",
		ExemptByOverrides:   "overrides",
		RequiredByPolicy:    "policy",
		ExemptByName:        "name",
	}[q]
}

// Apply overrides the status that the predictor has inferred in f. A required group is always expected to read its
// unread records. An exempt group counts as abandoned with no record at risk, so that it raises no alert and holds up
// no change of the retention.
func (q Requirement) Apply(f *forecast.Forecast) {
	switch {
	case q.Exempt():
		*f = forecast.Forecast{
			Key: f.Key, Status: forecast.StatusAbandoned,
			Unconsumed: forecast.Unconsumed{Offsets: f.Lag, Deadline: never()},
		}
	case q.Required():
		f.SeenReading, f.LooksUnused = true, false
		// Retired means that the group looks abandoned or has left the topic.
		if StatusOf(f).Retired() {
			setStatusStopped(f)
		}
	}
	if hasUncommittedBacklog(f) {
		countAsStopped(f)
	}
}

// hasUncommittedBacklog reports whether a group that must read the topic has unread records on a partition where it
// never committed. On a partition that was added while it ran, that is any group. Committed is the committed offset.
func hasUncommittedBacklog(f *forecast.Forecast) bool {
	return f.FirstUnread.IsKnown() && !f.Committed.IsKnown() && f.Lag.Or(0) > 0
}

// setStatusStopped marks the group as one that should read the partition but has stopped. It clears the fields that
// apply only to a group that is not expected to read.
func setStatusStopped(f *forecast.Forecast) {
	f.Status = forecast.StatusStopped
	f.Unsubscribed = false
	f.Unconsumed = forecast.Unconsumed{}
}

// countAsStopped gives a group that never committed on a partition the forecast of a consumer that has stopped at its
// first unread record. f.Stopped is the loss time if the group reads nothing.
func countAsStopped(f *forecast.Forecast) {
	unconsumed, hasOlder := f.Unconsumed, hasOlderRecords(f)
	setStatusStopped(f)
	if hasOlder {
		f.Unconsumed = unconsumed
	}
	f.State = model.Known(forecast.Stalled)
	f.Loss = f.Stopped
	f.Incomplete = !f.Stopped.IsKnown()
	f.Reason = model.MaybeOf(forecast.NotEnoughHistory, f.Incomplete)
}
