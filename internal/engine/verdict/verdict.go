// Package verdict decides, for each group and topic, how urgent it is, how much time is left, what will happen and
// why. The metrics, the status page, the API and check all show its result, and judge nothing themselves. It has no
// clock and does no I/O.
//
// required.go says who must read, condition.go finds the risks of a pair and applies the thresholds, exemptions.go says
// which pairs do not alert, progress.go measures how a group reads, alert.go decides when an alert starts
// and ends, surge.go says which produce rate a page goes by, and text.go writes its message.
package verdict

import (
	"cmp"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
)

// Severity is empty, info, warning or critical. Only an override makes it info.
type Severity = alertconfig.Severity

// Verdict is the state of one group on one topic. It may share Alerts and Text with others, so they are read-only.
type Verdict struct {
	// Topic is empty for a group whose partitions are unknown.
	Group, Topic string
	// The pairs of the report from From to before To are its partitions. There are none while the group cannot be read.
	From, To int
	Owner    string // from the overrides; empty for a healthy group

	// Severity is the highest of the alerts, and empty if there are none. ForecastMissing counts after 15 minutes.
	Severity Severity
	Risk     Risk
	Cause    Cause
	// Deadline is when the group next loses records by Risk. It is model.Forever if nothing more is at stake.
	Deadline model.Maybe[model.Instant]
	// Partition is the one that decides Risk and Deadline.
	Partition int32
	// FreshLoss is set while a loss is recent enough to page by itself.
	FreshLoss bool
	// Requirement is whether the group must read the topic. An exempt group has no alert and no risk.
	Requirement Requirement
	// Expiry is when the offsets of a stopped group that was seen reading expire, or expired, with records unread.
	// No other expiry can page or counts for check. It is unknown if there is none.
	Expiry model.Maybe[model.Instant]

	// Alerts has the one that decides Severity first.
	Alerts []Alert
	// Text is nil if Risk is NoRisk.
	Text *Text

	hasMembers bool // some member subscribes to the topic
	departures *departures
}

// Text explains a verdict in whole sentences, without the group, the topic or the time left. It changes only when
// the facts do, so that it can be a label value.
type Text struct {
	Why    string // "It has stopped: it has no members."
	What   string // "Its unread records will be deleted by retention.ms (6h)."
	Advice string // ends with a colon if there is a Command
	// Command has a shell command on each line, or is empty. It may cover other topics of the group.
	Command string
	// Notes explains each line of Command. It is empty if Advice explains the only command.
	Notes string
	// Strimzi is the first line of Command for a KafkaTopic, or empty if that changes no topic config.
	Strimzi string
	// Raise has the retention limits that Command sets, and 0 for one that it leaves alone.
	Raise topicconfig.Limits
	// RaiseWords is how Advice or Notes gives Raise and its disk space. It is empty if there is no raise.
	RaiseWords string
}

// Alert is a condition that raises the alert of that name in the compact rules.
type Alert struct {
	Name     AlertName
	Severity Severity
	// Status is set for NotConsumed and Reason for ForecastMissing, and for both alerts after a skip. They are labels.
	Status, Reason string
	Deadline       model.Maybe[model.Instant] // as in Verdict
	Text           *Text
	state          state
}

// AlertName is the name of an alert without the prefix KafkaRetention.
type AlertName string

// The alerts about a group.
const (
	RecordsLost     AlertName = "RecordsLost"
	LossPredicted   AlertName = "LossPredicted"
	NotConsumed     AlertName = "NotConsumed"
	FailoverExposed AlertName = "FailoverExposed"
	ForecastMissing AlertName = "ForecastMissing"
	HalfUsed        AlertName = "HalfUsed"
)

// Risk is what will happen. Its values are those of the label and JSON field.
type Risk string

// The risks.
const (
	NoRisk         Risk = ""
	Retention      Risk = "retention"       // retention deletes unread records
	Losing         Risk = "next_deletion"   // the group is below the log start, and the next deletion takes more
	Skipped        Risk = "skipped_records" // retention deletes records that the group skipped and can still read
	Lost           Risk = "lost"            // records were lost recently, and no more are at stake
	OffsetsExpire  Risk = "offsets_expire"  // the committed offsets expire
	OffsetsExpired Risk = "offsets_expired" // they have expired, and retention deletes the unread records at the deadline
	Tombstones     Risk = "tombstones"      // compaction removes tombstones that the group has not read
	Failover       Risk = "failover"        // a leader change would lose unread records
	RetentionUsed  Risk = "retention_used"  // lag is above the used threshold, with no loss forecast
	Unknown        Risk = "unknown"         // there is no forecast
)

// Cause is why the group is at risk. Its values are those of the label and JSON field.
type Cause string

// The causes.
const (
	NoCause         Cause = ""
	NoMembers       Cause = "no_members"
	Stalled         Cause = "stalled"
	OpenTransaction Cause = "open_transaction" // stalled at the last stable offset
	Slow            Cause = "slow"
	Rebalancing     Cause = "rebalancing"
	Batch           Cause = "batch"         // it runs on a schedule
	Reset           Cause = "reset"         // it has moved past what it lost
	StaleOffsets    Cause = "stale_offsets" // of an external source
	Behind          Cause = "behind"        // its consumption rate is unknown
	Abandoned       Cause = "abandoned"
	Left            Cause = "left"
	NeverCommitted  Cause = "never_committed"
	Remainder       Cause = "remainder"
)

// Compare orders the most urgent first: by severity, then a fresh loss, then by deadline. An unknown deadline comes
// after every loss and before none.
func Compare(a, b *Verdict) int {
	switch {
	case a.Severity != b.Severity:
		return cmp.Compare(b.Severity.Rank(), a.Severity.Rank())
	case a.FreshLoss && !b.FreshLoss:
		return -1
	case b.FreshLoss && !a.FreshLoss:
		return 1
	}
	return compareDeadlines(a.Deadline, b.Deadline)
}

func compareDeadlines(a, b model.Maybe[model.Instant]) int {
	return cmp.Compare(a.Or(model.Forever-1), b.Or(model.Forever-1))
}
