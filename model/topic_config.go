package model

import "slices"

// deletionConfigs are the topic configs that decide when Kafka deletes a record.
var deletionConfigs = [...]string{
	"retention.ms", "retention.bytes", "segment.ms", "segment.bytes", "cleanup.policy", "file.delete.delay.ms",
	"message.timestamp.type", "delete.retention.ms", "min.compaction.lag.ms",
}

// DeletionConfigs returns the names of the topic configs that decide when Kafka deletes a record.
func DeletionConfigs() []string { return slices.Clone(deletionConfigs[:]) }

// ConfigSet is a set of [DeletionConfigs].
type ConfigSet uint16

// With returns the set with one more config. It ignores any other name.
func (s ConfigSet) With(name string) ConfigSet {
	if i := slices.Index(deletionConfigs[:], name); i >= 0 {
		s |= 1 << i
	}
	return s
}

// Has reports whether the set has a config.
func (s ConfigSet) Has(name string) bool { return s&ConfigSet(0).With(name) != 0 }

// Inherited has the values that one broker would give a topic without its overrides, by the names of [DeletionConfigs].
// They are in the form in which a broker prints them. A value that the broker does not show is missing.
type Inherited map[string]string
