package findings

import "kafka-retention-exporter/verdict/topicconfig"

// Kind is the type of a Finding. The package documentation describes each one.
type Kind int

// The kinds, in the order in which Review returns them.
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
func (k Kind) String() string { return kindLabels[k] }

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
	Cure        Cure
}

// Cure writes the alternative fixes of a finding. Every poll has a finding for most topics, and only a query needs their text.
type Cure func() []topicconfig.Command

// Fixes returns the cure with these commands.
func Fixes(commands ...topicconfig.Command) Cure {
	return func() []topicconfig.Command { return commands }
}

// Commands returns the fixes. The Shell of one for which there is no command is a shell comment.
func (c Cure) Commands() []topicconfig.Command {
	if c == nil {
		return nil
	}
	return c()
}

// curedBy returns f with alternative fixes.
func (f Finding) curedBy(commands ...topicconfig.Command) Finding {
	f.Cure = Fixes(commands...)
	return f
}
