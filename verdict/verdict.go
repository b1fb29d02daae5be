package verdict

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/unread"
)

// Severity is empty, info, warning or critical. It is info if the overrides file caps it at that, or if a large lag will
// soon be gone.
type Severity = alertconfig.Severity

// Verdict is the state of one group on one topic. Several verdicts may share Alerts and Decision, so both are read-only.
type Verdict struct {
	// Topic is empty for a group whose partitions are unknown.
	Group, Topic string
	// [From, To) is the index range in the predictor's report of the group's forecasts for this topic, one for each
	// partition. The range is empty while the group's offsets cannot be read.
	From, To int
	Owner    string // Owner is the overrides file's label for routing alerts. It is empty for a healthy group.

	// Severity is the highest severity of the alerts, or empty if there are none. A ForecastMissing alert counts only
	// after 15 minutes.
	Severity Severity
	Risk     Risk
	Cause    Cause
	// Deadline is when the event that Risk names next happens. It is model.Forever if no further loss is expected.
	Deadline model.Maybe[model.Instant]
	// AtMost is set if records may be lost before Deadline, because the size of a log under retention.bytes is unknown.
	AtMost bool
	// Partition is the number of the partition that decides Risk and Deadline.
	Partition int32
	// FreshLoss is set while a loss is so recent that it pages even if the group has moved past it.
	FreshLoss bool
	// Requirement is whether the group must read the topic. An exempt group has no alert and no risk.
	Requirement unread.Requirement
	// Expiry is the time from which the committed offsets may expire, or when they have expired. It is known only if the
	// group was in use lately and has stopped with unread records. Only such an expiry can page, or count in check.
	Expiry model.Maybe[model.Instant]
	// SkippedDeadline is when retention first deletes records that the group has certainly skipped, while an alert reports them.
	SkippedDeadline model.Maybe[model.Instant]
	// Unsure has the losses that can be neither forecast nor ruled out. check exits with 2 for them.
	Unsure []UnsureLoss

	// Alerts is sorted with the most urgent alert first. That alert decides Severity.
	Alerts []Alert
	// Decision is what the verdict's message says. It is nil if Risk is NoRisk.
	Decision *Decision

	lag         Lag
	lastPage    lastPage
	course      backlogCourse
	use         Use
	mayPage     bool        // mayPage is set unless the pager holds back every page of the group on the topic.
	visitor     bool        // visitor is set if the group is a visitor without members.
	hasMembers  bool        // hasMembers is set if some member may be subscribed to the topic.
	departures  *departures // departures counts how often the group has lost its last member on the topic.
	hasPaged    bool        // hasPaged is set once a critical verdict has lasted for as long as the rule of a page waits.
	established bool        // established is set for a new group that can no longer be a visitor.

	// The next fields are set only if the group has an alert on some topic. inPlan is set if its plan raises this topic or moves
	// an offset there, and needsRaise if it asks for a raise. raise is that of the topic, if one fits.
	inPlan, needsRaise bool
	raise              *plan.Raise
}

// InPlan reports whether the group has an alert, and its plan raises the verdict's topic or moves an offset there.
func (v *Verdict) InPlan() bool { return v.inPlan }

// MayPage reports whether a risk of a verdict's group on its topic can page at all.
func MayPage(v *Verdict) bool { return v.mayPage }

// Outdated returns the verdict to show once its report is too old. A verdict with an alert stays as it is, so that an
// outage does not end a page. The verdict of a group that need not read the topic also stays. Any other verdict gets
// the risk Unknown.
func (v *Verdict) Outdated() Verdict {
	if len(v.Alerts) > 0 || v.Requirement.Exempt() {
		kept := *v
		kept.lag = Lag{}
		return kept
	}
	unknown := Withdrawn(v)
	unknown.Partition, unknown.Decision = v.Partition, outdated
	return unknown
}

// Withdrawn returns what remains of a verdict that is too old to serve. It has no alert, and the risk Unknown.
func Withdrawn(v *Verdict) Verdict {
	return Verdict{
		Group: v.Group, Topic: v.Topic, From: v.From, To: v.To, Requirement: v.Requirement,
		Risk: Unknown, use: v.use, mayPage: v.mayPage,
	}
}

var outdated = noForecast(forecast.Stale)

// Alert is one alert about a group and topic. It makes the Prometheus rule of the same name fire.
type Alert struct {
	Name     AlertName
	Severity Severity
	// Status and Reason are Prometheus label values. Status is set only for NotConsumed, and says why the group is not
	// expected to read. Reason says why a forecast is missing, or is "skipped" for an alert about skipped records. For a
	// predicted loss, it may also say that the group must be reset before it starts.
	Status, Reason string
	Deadline       model.Maybe[model.Instant] // Deadline is when records are next lost, or model.Forever for never.
	Decision       *Decision
	state          state
}

// AlertName is the name of an alert without the prefix KafkaRetention.
type AlertName string

// These are the names of the alerts about a group.
const (
	RecordsLost     AlertName = "RecordsLost"
	LossPredicted   AlertName = "LossPredicted"
	NotConsumed     AlertName = "NotConsumed"
	FailoverExposed AlertName = "FailoverExposed"
	ForecastMissing AlertName = "ForecastMissing"
	HalfUsed        AlertName = "HalfUsed"
	MaxLagExceeded  AlertName = "MaxLagExceeded"
)

// Risk is what will happen to a group's records. Its values appear in the label and the JSON field "risk".
type Risk string

// These are the risks that a verdict can have.
const (
	NoRisk         Risk = ""
	Retention      Risk = "retention"       // Retention will delete unread records.
	Losing         Risk = "next_deletion"   // The group is below the log start, and the next deletion loses more.
	Skipped        Risk = "skipped_records" // Retention will delete records that the group skipped and can still read.
	Lost           Risk = "lost"            // Records were lost recently, and no more are at stake.
	OffsetsExpire  Risk = "offsets_expire"  // The committed offsets will expire.
	OffsetsExpired Risk = "offsets_expired" // The offsets have expired, and retention will delete the unread records.
	Tombstones     Risk = "tombstones"      // Compaction may remove tombstones that the group has not read.
	Failover       Risk = "failover"        // A leader change would lose unread records.
	RetentionUsed  Risk = "retention_used"  // The lag takes up more of the retention than its threshold allows.
	Late           Risk = "late"            // A record has waited for its commit for longer than max_lag.
	Unknown        Risk = "unknown"         // There is no forecast.
)

// Compare orders the most urgent verdict first: by severity, then verdicts with a fresh loss, then by deadline. An
// unknown deadline comes after every deadline that is a time, and before "no loss expected".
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

// compareDeadlines orders the earlier deadline first. An unknown deadline comes just before model.Forever.
func compareDeadlines(a, b model.Maybe[model.Instant]) int {
	return cmp.Compare(a.Or(model.Forever-1), b.Or(model.Forever-1))
}
