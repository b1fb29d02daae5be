package protect

import (
	"slices"
	"strings"

	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
)

// This file says which of a topic's limits a rule lets protect raise, and how far.

// highestAllowed returns the highest retention limits that any of the rules allows. It never lowers a present limit,
// and leaves one without a cap or an unlimited one as it is. A raised value is the cap minus 1, so that protect can tell its
// own value from a round value that a person would set.
func highestAllowed(present topicconfig.Limits, rules ...*policy.Rule) topicconfig.Limits {
	out := present
	for _, rule := range rules {
		for _, key := range topicconfig.Keys() {
			if present.Has(key) && rule.Caps.Has(key) {
				out = out.With(key, max(out.Get(key), rule.Caps.Get(key)-1))
			}
		}
	}
	return out
}

// splitLimits finds the limit that a rule lets rise, and the fixed one, which has no cap or has reached it. Both are
// empty unless the topic has one limit of each kind.
func splitLimits(present topicconfig.Limits, rule *policy.Rule) (rising, fixed topicconfig.Key) {
	highest := highestAllowed(present, rule)
	for _, key := range limitsOf(present) {
		if highest.Get(key) > present.Get(key) {
			rising = key
		} else {
			fixed = key
		}
	}
	if rising == "" || fixed == "" {
		return "", ""
	}
	return rising, fixed
}

// limitsOf returns the keys of the limits that can delete records.
func limitsOf(present topicconfig.Limits) []topicconfig.Key {
	keys := topicconfig.Keys()
	return slices.DeleteFunc(keys[:], func(key topicconfig.Key) bool { return !present.Has(key) })
}

func hasCap(rule *policy.Rule, key topicconfig.Key) bool { return rule.Caps.Get(key) > 0 }

// CapName returns the name of the policy setting that caps a limit.
func CapName(key topicconfig.Key) string {
	if key == topicconfig.RetentionMs {
		return "max_retention_ms"
	}
	return "max_retention_bytes"
}

// capNames returns the names of the policy settings that cap the limits which a topic has, joined by "and".
func capNames(present topicconfig.Limits) string {
	var names []string
	for _, key := range limitsOf(present) {
		names = append(names, CapName(key))
	}
	return strings.Join(names, " and ")
}

// missingCap says in whole sentences that a rule has no cap for a topic's only limit. Otherwise it returns "", because
// every rule has one of the two caps.
func missingCap(present topicconfig.Limits, rule *policy.Rule) string {
	keys := limitsOf(present)
	if len(keys) != 1 || hasCap(rule, keys[0]) {
		return ""
	}
	return "It is not raised, because it has " + string(keys[0]) + " and its rule has no " + CapName(keys[0]) +
		". Add that and restart protect."
}

// describeFixedLimit says in whole sentences that a limit which the rule does not let rise deletes records first.
func describeFixedLimit(key topicconfig.Key, rule *policy.Rule) string {
	text := "Its " + string(key) + " deletes records first, and "
	if hasCap(rule, key) {
		return text + "is at the policy's cap. Raise " + CapName(key) + " and restart protect."
	}
	return text + "is not raised, because its rule has no " + CapName(key) + ". Add that and restart protect."
}
