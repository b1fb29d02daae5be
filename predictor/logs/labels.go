package logs

import (
	"kafka-retention-exporter/predictor/internal/enum"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Rule is the retention limit that deletes an offset first.
type Rule int

// ByTime stands for retention.ms, and BySize for retention.bytes.
const (
	ByTime = Rule(retention.ByTime)
	BySize = Rule(retention.BySize)
)

var ruleLabels = [...]string{ByTime: "time", BySize: "size"}

// String returns the name used in text and JSON.
func (r Rule) String() string { return enum.Label(ruleLabels[:], r) }

// Basis is a bit set of the simplifications that missing inputs force on a forecast; 0 means none. A simplified
// forecast still has loss estimates and a used share, but no guaranteed lower bound (Deletion.Floor).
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
	// Offsets means that the log's size is unknown, so that retention.bytes stands for a number of offsets. The loss may come
	// earlier if the records become larger.
	Offsets
	// Unconfirmed is set with Offsets if deletions have not confirmed that number, which then comes from the length that the log had when it was found.
	Unconfirmed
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
	if b.Has(Offsets) {
		names = append(names, "offsets")
	}
	if b.Has(TimeOnly) {
		names = append(names, "time_only")
	}
	if b.Has(Unconfirmed) {
		names = append(names, "unconfirmed")
	}
	return names
}

// basisOf returns the ways in which a partition's missing inputs simplify its forecasts.
func basisOf(part *logstate.Partition) (b Basis) {
	missing := part.Missing()
	if part.Log().SizeIsEstimated() {
		b |= Offsets
	}
	if part.SizeIsGuessed() {
		b |= Unconfirmed
	}
	if part.LacksSize() && retention.Timed(part.Log().Settings()) {
		b |= TimeOnly // Only retention.ms is applied.
	}
	if missing.Timestamps {
		b |= Arrival // Records are dated by when they arrived.
	}
	if missing.Rules {
		b |= Nominal // The broker's retention rules are unknown, so a record counts as deleted once it exceeds a limit.
	}
	return b
}
