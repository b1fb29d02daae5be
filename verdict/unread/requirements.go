package unread

import (
	"regexp"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/alertconfig"
)

// Requirements answers whether a group must read a topic, from the overrides file and the policy of protect. The zero value
// has neither: it exempts only the groups of Kafka's own tools, and leaves the rest to the predictor's inference.
type Requirements struct {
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
func (r Requirements) Of(s *model.Snapshot, group, topic string) Requirement {
	protected := r.Protected != nil && r.Protected(group, topic)
	required, set := r.Settings.Required(group, topic, protected)
	switch {
	case set && required:
		return RequiredByOverrides
	case set:
		return ExemptByOverrides
	case protected:
		return RequiredByPolicy
	case s != nil && IsToolGroup(group) && !s.Groups[group].HasMembers():
		return ExemptByName
	}
	return ByEvidence
}

// IsRequired reports whether the overrides or the policy of protect say that a group must read a topic.
func (r Requirements) IsRequired(group, topic string) bool { return r.Of(nil, group, topic).Required() }

// IsExempt reports whether the overrides say that a group need not read a topic.
func (r Requirements) IsExempt(group, topic string) bool { return r.Of(nil, group, topic).Exempt() }

// WarnsOfSkip reports whether a loss has a skip that holds up a rollback, and warns for as long as it does.
func (r Requirements) WarnsOfSkip(loss *losses.Record) bool {
	skip := loss.Skip()
	return skip.Holds(r.IsRequired(loss.Group, loss.Topic))
}

// toolGroup matches the default groups of Kafka's console and performance consumers, and the group of its end-to-end
// latency tool. The latter ends in a Unix time in milliseconds, unlike a name such as test-group-1 that a person chose.
var toolGroup = regexp.MustCompile(`^((console|perf)-(consumer-\d+|share-consumer)|test-group-\d{13})$`)

// IsToolGroup reports whether a group has a name that one of Kafka's tools, or a transient query of ksqlDB, generates
// when its user gives none.
func IsToolGroup(group string) bool {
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
