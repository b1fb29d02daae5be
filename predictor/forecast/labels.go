package forecast

import (
	"strconv"

	"kafka-retention-exporter/predictor/internal/retention"
)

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
func (s State) String() string { return label(stateLabels[:], int(s)) }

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
func (r Reason) String() string { return label(reasonLabels[:], int(r)) }

// Reasons lists every reason.
func Reasons() []Reason { return enumerate[Reason](len(reasonLabels)) }

// Rule is the retention limit that deletes an offset first.
type Rule int

// ByTime stands for retention.ms, and BySize for retention.bytes.
const (
	ByTime = Rule(retention.ByTime)
	BySize = Rule(retention.BySize)
)

var ruleLabels = [...]string{ByTime: "time", BySize: "size"}

// String returns the name used in text and JSON.
func (r Rule) String() string { return label(ruleLabels[:], int(r)) }

// Basis is a bit set of the simplifications that missing inputs force on a forecast; 0 means none. A simplified
// forecast still has loss estimates and Forecast.Used, but no guaranteed lower bound (Forecast.Floor).
type Basis uint8

const (
	// TimeOnly means that retention.bytes is set but the log's size is unknown, so that only retention.ms is applied. The
	// lag may then take up more of the retention than is reported, and the loss may come earlier.
	TimeOnly Basis = 1 << iota
	// Arrival means that the records have no timestamps, so their age is counted from when polls saw them arrive.
	Arrival
	// Nominal means that the broker's retention code is not Apache Kafka's. A record counts as deleted
	// as soon as it exceeds a limit; the broker may keep it longer.
	Nominal
)

// Has reports whether the set contains the given member.
func (b Basis) Has(one Basis) bool { return b&one != 0 }

// Names returns the metric label value of each flag that is set in b, in alphabetical order.
func (b Basis) Names() (names []string) {
	if b.Has(Arrival) {
		names = append(names, "arrival")
	}
	if b.Has(Nominal) {
		names = append(names, "nominal")
	}
	if b.Has(TimeOnly) {
		names = append(names, "time_only")
	}
	return names
}

// label returns the label of value i of an enumeration that starts at 1, or "invalid(i)" if there is no such value.
func label(labels []string, i int) string {
	if i <= 0 || i >= len(labels) {
		return "invalid(" + strconv.Itoa(i) + ")"
	}
	return labels[i]
}

// enumerate returns the values 1 to n-1 of an enumeration.
func enumerate[T ~int](n int) []T {
	out := make([]T, 0, n-1)
	for i := 1; i < n; i++ {
		out = append(out, T(i))
	}
	return out
}
