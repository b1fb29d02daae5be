package whatif

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
)

// TopicConfig is what Kafka has for the configs of [ChangeNames] on one topic.
type TopicConfig struct {
	// Values has the configs on which all replicas agree.
	Values map[string]string
	// Overrides names the configs that are set on the topic.
	Overrides []string
}

// TopicConfigOf returns a topic's config, or nil if the topic is not watched or its config could not be read.
func TopicConfigOf(s *model.Snapshot, topic string) *TopicConfig {
	var values map[string]string
	var overrides model.ConfigSet
	for _, read := range s.Topics[topic].Settings {
		settings, isRead := read.Get()
		if !isRead {
			continue
		}
		own := valuesOf(settings)
		if values == nil {
			values = own
		}
		maps.DeleteFunc(values, func(name, value string) bool { return value != own[name] })
		overrides |= settings.Overrides
	}
	if values == nil || s.Topics[topic].Unreadable {
		return nil
	}
	isInherited := func(name string) bool { return !overrides.Has(name) }
	return &TopicConfig{Values: values, Overrides: slices.DeleteFunc(advice.ChangeNames(), isInherited)}
}

// valuesOf writes settings so that two values with the same effect are equal.
func valuesOf(s model.Settings) map[string]string {
	s = s.Normalized()
	values := map[string]string{"cleanup.policy": s.Policy.String(), "message.timestamp.type": s.TimestampType.String()}
	for name, n := range map[string]int64{
		"retention.ms": int64(s.RetentionMs), "retention.bytes": int64(s.RetentionBytes),
		"segment.ms": int64(s.SegmentMs), "segment.bytes": int64(s.SegmentBytes),
		"file.delete.delay.ms": int64(s.FileDeleteDelay), "min.compaction.lag.ms": int64(s.MinCompactionLagMs),
	} {
		values[name] = strconv.FormatInt(n, 10)
	}
	if kept, isKnown := s.DeleteRetentionMs.Get(); isKnown {
		values["delete.retention.ms"] = strconv.FormatInt(int64(kept), 10)
	}
	return values
}

// IsChangedBy reports whether a change sets another value or removes an override.
func (t *TopicConfig) IsChangedBy(c advice.Change) bool {
	if c.Removes() {
		return slices.Contains(t.Overrides, c.Name)
	}
	return t.Values[c.Name] != valuesOf(c.Alone())[c.Name]
}

// Resolve gives each change that removes an override the value that the topic then has on the replica that keeps least.
// inherited is called only if there is such a change. unknown has a caveat for each value that a broker does not show.
func (t *TopicConfig) Resolve(changes []advice.Change, inherited func() []model.Inherited) (resolved []advice.Change, unknown []Caveat) {
	var replicas []model.Inherited
	removesOverride := func(c advice.Change) bool { return c.Removes() && t.IsChangedBy(c) }
	if slices.ContainsFunc(changes, removesOverride) {
		replicas = inherited()
	}
	for _, c := range changes {
		if removesOverride(c) {
			if worst, isKnown := t.afterRemoval(c, replicas); isKnown {
				c = worst
			} else {
				const text = "the override of %s is removed, and the brokers' default cannot be read. " +
					"Set a value, or check that each replica's broker is up and allows DescribeConfigs on the cluster"
				unknown = append(unknown, Caveat{Kind: kindDefaultUnknown, Subject: c.Name, Text: fmt.Sprintf(text, c.Name)})
			}
		}
		resolved = append(resolved, c)
	}
	return resolved, unknown
}

// afterRemoval returns the worst value that a config can have after the change c.
func (t *TopicConfig) afterRemoval(c advice.Change, replicas []model.Inherited) (worst advice.Change, isKnown bool) {
	var outcomes []advice.Change
	for _, replica := range replicas {
		value, isShown := replica[c.Name]
		outcome, err := advice.ParseChange(c.Name + "=" + value)
		if !isShown || err != nil {
			return c, false
		}
		outcome.IsInherited = true
		outcomes = append(outcomes, outcome)
	}
	if len(outcomes) == 0 {
		return c, false
	}
	if kept, err := advice.ParseChange(c.Name + "=" + t.Values[c.Name]); err == nil && c.Value == advice.PerhapsDefault {
		outcomes = append(outcomes, kept)
	}
	worst = outcomes[0]
	for _, outcome := range outcomes[1:] {
		worst = t.worse(worst, outcome)
	}
	return worst, true
}

// worse returns the one of two values for a config under which Kafka can delete more.
func (t *TopicConfig) worse(a, b advice.Change) advice.Change {
	switch a.Name {
	case "cleanup.policy":
		return worsePolicy(a, b)
	case "message.timestamp.type":
		if t.IsChangedBy(a) {
			return a
		}
		return b
	}
	first, _ := strconv.ParseInt(a.Value, 10, 64)
	second, _ := strconv.ParseInt(b.Value, 10, 64)
	if isUnlimited := first < 0; isUnlimited || 0 <= second && second < first {
		return b
	}
	return a
}

// worsePolicy returns the policy that does all that either of two does.
func worsePolicy(a, b advice.Change) advice.Change {
	first, second := a.Alone().Policy, b.Alone().Policy
	switch {
	case first == second, second == model.PolicyNone:
		return a
	case first == model.PolicyNone:
		return b
	}
	both, _ := advice.ParseChange("cleanup.policy=[compact,delete]")
	return both
}
