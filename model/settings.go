package model

// Policy is cleanup.policy.
type Policy int

// The cleanup policies. PolicyNone is the empty policy, legal since 4.2, which keeps records
// forever unless the topic is tiered.
const (
	PolicyDelete Policy = iota + 1
	PolicyCompact
	PolicyCompactDelete
	PolicyNone
)

// ParsePolicy reads cleanup.policy as a broker prints it; ok is false for anything else.
func ParsePolicy(s string) (p Policy, ok bool) {
	switch s {
	case "delete":
		return PolicyDelete, true
	case "compact":
		return PolicyCompact, true
	case "compact,delete", "delete,compact":
		return PolicyCompactDelete, true
	case "", "none":
		return PolicyNone, true
	}
	return 0, false
}

// String returns the policy's metric label value.
func (p Policy) String() string {
	switch p {
	case PolicyDelete:
		return "delete"
	case PolicyCompact:
		return "compact"
	case PolicyCompactDelete:
		return "compact,delete"
	case PolicyNone:
		return "none"
	}
	return "invalid"
}

// Deletes reports whether a retention check applies retention.ms and retention.bytes under this
// policy (UnifiedLog.deleteOldSegments). For tiered topics see Settings.Limited.
func (p Policy) Deletes() bool { return p == PolicyDelete || p == PolicyCompactDelete }

// Compacts reports whether the policy includes compact. The log cleaner then runs the retention
// checks, instead of LogManager's periodic task.
func (p Policy) Compacts() bool { return p == PolicyCompact || p == PolicyCompactDelete }

// TimestampType is message.timestamp.type.
type TimestampType int

// Timestamps are set by the producer (CreateTime) or by the leader (LogAppendTime).
const (
	CreateTime TimestampType = iota + 1
	LogAppendTime
)

// String returns Kafka's name for the type.
func (t TimestampType) String() string {
	switch t {
	case CreateTime:
		return "CreateTime"
	case LogAppendTime:
		return "LogAppendTime"
	}
	return "invalid"
}

// Settings is the part of a topic's config that affects retention, as one broker resolves it. A
// negative RetentionMs or RetentionBytes disables that limit.
type Settings struct {
	Policy              Policy
	RetentionMs         Millis
	RetentionBytes      Bytes
	SegmentBytes        Bytes // internal.segment.bytes if that is set
	SegmentMs           Millis
	SegmentJitterMs     Millis
	MaxCompactionLagMs  Millis // max.compaction.lag.ms; 0 if unlimited
	SegmentIndexBytes   Bytes
	IndexIntervalBytes  Bytes
	TimestampType       TimestampType
	FileDeleteDelay     Millis
	Tiered              bool // remote.storage.enable, policy without compact
	LocalRetentionMs    Millis
	LocalRetentionBytes Bytes
	RemoteCopyDisabled  bool
	// RetentionMsSource and RetentionBytesSource are the config sources from DescribeConfigs.
	RetentionMsSource    ConfigSource
	RetentionBytesSource ConfigSource
	// Nominal is set if Apache Kafka's segment rules are not known to apply to the topic. A record then
	// counts as deleted as soon as it exceeds a limit. SegmentBytes and SegmentMs are 0 if not returned.
	Nominal bool
	// Overrides has the configs that are set on the topic, and those whose source the broker does not say.
	Overrides ConfigSet
	// DeleteRetentionMs and MinCompactionLagMs apply only to a compacted topic.
	DeleteRetentionMs  Maybe[Millis]
	MinCompactionLagMs Millis
}

// TombstonesKept returns delete.retention.ms. It is unknown unless the topic is compacted.
func (s Settings) TombstonesKept() Maybe[Millis] {
	if !s.Policy.Compacts() {
		return Maybe[Millis]{}
	}
	return s.DeleteRetentionMs
}

// ConfigSource is where a setting's value comes from (DescribeConfigs "source").
type ConfigSource int

// The sources, in the protocol's own numbering.
const (
	SourceTopic         ConfigSource = 1
	SourceBroker        ConfigSource = 2
	SourceBrokerDefault ConfigSource = 3
	SourceStatic        ConfigSource = 4
	SourceDefault       ConfigSource = 5
)

// Limited reports whether retention.* applies: if the policy includes delete, or is empty on a
// tiered topic. Remote segments expire regardless of cleanup.policy
// (RemoteLogManager.RLMExpirationTask; observed on 4.3.1, unchanged in 4.4.0).
func (s Settings) Limited() bool {
	return s.Policy.Deletes() || s.Tiered && s.Policy == PolicyNone
}

// RollAfter returns segment.ms, capped at max.compaction.lag.ms for a compacted topic so that the
// cleaner sees records in time (LogConfig.maxSegmentMs).
func (s Settings) RollAfter() Millis {
	if s.Policy.Compacts() && s.MaxCompactionLagMs > 0 {
		return min(s.SegmentMs, s.MaxCompactionLagMs)
	}
	return s.SegmentMs
}
