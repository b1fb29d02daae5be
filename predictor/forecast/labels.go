package forecast

import "kafka-retention-exporter/predictor/internal/enum"

// IsMissingInput reports whether the reason is an input that the exporter lacks, rather than a fact about the pair.
func (r Reason) IsMissingInput() bool {
	switch r {
	case Stale, Unreadable, ConfigUnreadable, SizeUnreadable, NoTimestamps, NotEnoughHistory:
		return true
	}
	return false
}

// State is how a group is consuming a partition, as in the metric group_state.
type State int

// These are the ways in which a group can be consuming a partition. The first that applies is reported.
const (
	Lost State = iota + 1
	Rewound
	Rebalancing
	Batch
	Empty
	CaughtUp
	Stalled
	Progressing
)

var stateLabels = [...]string{
	Lost: "lost", Rewound: "rewound", Rebalancing: "rebalancing", Batch: "batch",
	Empty: "empty", CaughtUp: "caught_up", Stalled: "stalled", Progressing: "progressing",
}

// String returns the state's name as it appears in metric labels.
func (s State) String() string { return enum.Label(stateLabels[:], s) }

// Reason is why no loss time can be forecast for a group on a partition. It labels the metric forecasts_unknown.
type Reason int

// These are the reasons why no loss time can be forecast for a group on a partition.
const (
	NoCommit Reason = iota + 1
	ExpiredPosition
	Stale
	Unreadable
	ConfigUnreadable
	SizeUnreadable
	NoTimestamps
	NotEnoughHistory
	BeyondEnd
	Recreated
	SingleOffsetGap
	UnsupportedGroup
	Limit
)

var reasonLabels = [...]string{
	NoCommit: "no_commit", ExpiredPosition: "expired_position", Stale: "stale", Unreadable: "unreadable",
	ConfigUnreadable: "config_unreadable", SizeUnreadable: "size_unreadable", NoTimestamps: "no_timestamps",
	NotEnoughHistory: "not_enough_history", BeyondEnd: "beyond_end", Recreated: "recreated",
	SingleOffsetGap: "single_offset_gap", UnsupportedGroup: "unsupported_group", Limit: "limit",
}

// String returns the reason's name as it appears in metric labels.
func (r Reason) String() string { return enum.Label(reasonLabels[:], r) }

// Reasons lists every reason.
func Reasons() []Reason { return enum.Values[Reason](reasonLabels[:]) }
