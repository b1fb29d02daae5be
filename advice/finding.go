package advice

import (
	"strconv"

	"kafka-retention-exporter/verdict/topicconfig"
)

// Kind is the type of a Finding. The package documentation describes each one.
type Kind int

// The kinds, in the order in which Findings returns them.
const (
	InertRetention Kind = iota + 1
	OutlivesRetention
	FutureTimestamp
	BrokersDisagree
	BrokerDefault
	RetentionShort
	BytesExceedVolume
	ActiveExceedsCap
	OldTimestamps
	ReplicaAhead
	NotApplied
	Uncovered
	BrokerUnverified
	FilesDisagree
)

var kindLabels = [...]string{
	InertRetention: "inert_retention", OutlivesRetention: "outlives_retention", FutureTimestamp: "future_stamp",
	BrokersDisagree: "brokers_disagree", BrokerDefault: "broker_default", RetentionShort: "retention_short",
	BytesExceedVolume: "bytes_exceed_volume", ActiveExceedsCap: "active_exceeds_cap", OldTimestamps: "old_stamps",
	ReplicaAhead: "replica_ahead", NotApplied: "not_applied", Uncovered: "uncovered",
	BrokerUnverified: "broker_unverified", FilesDisagree: "files_disagree",
}

// String returns the label value of the topic_finding metric.
func (k Kind) String() string {
	if k <= 0 || int(k) >= len(kindLabels) {
		return "invalid(" + strconv.Itoa(int(k)) + ")"
	}
	return kindLabels[k]
}

// Harmless reports whether healthy topics have the finding: with default settings, on a vendor's broker, or without a consumer.
func (k Kind) Harmless() bool { return k == BrokerDefault || k == BrokerUnverified || k == Uncovered }

// Kinds lists every kind.
func Kinds() []Kind {
	out := make([]Kind, 0, len(kindLabels)-1)
	for k := InertRetention; int(k) < len(kindLabels); k++ {
		out = append(out, k)
	}
	return out
}

// Finding is a config or state that makes a topic's retention behave unexpectedly.
type Finding struct {
	Topic       string
	Kind        Kind
	Evidence    string // what was observed, with numbers
	Consequence string
	Cure        []string // alternative fixes, as shell commands or comments
	// Strimzi has each Cure for a KafkaTopic, or "" if it changes no topic config. It is nil if none does.
	Strimzi []string
	// ChangesLimit is set if a Cure changes retention.ms or retention.bytes.
	ChangesLimit bool
}

// curedBy returns f with alternative fixes, of which some may change a topic config.
func (f Finding) curedBy(commands ...topicconfig.Command) Finding {
	f.Cure = make([]string, len(commands))
	for i, c := range commands {
		f.Cure[i], f.ChangesLimit = c.Shell, f.ChangesLimit || c.ChangesLimit
		if c.Strimzi == "" {
			continue
		}
		if f.Strimzi == nil {
			f.Strimzi = make([]string, len(commands))
		}
		f.Strimzi[i] = c.Strimzi
	}
	return f
}
