package verdict

import (
	"cmp"
	"slices"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/alertconfig"
)

// state is what an alert carries from one report to the next. [lifecycle.alert] describes how it changes. The JSON tags
// define its format in the state file.
type state struct {
	// Severity is warning or critical. It is the severity before [lifecycle.lowerToInfo] lowers it.
	Severity Severity `json:"s"`
	// Risk, Cause and Partition say what the alert's message is about: what will happen, why, and on which partition.
	Risk      Risk  `json:"r"`
	Cause     Cause `json:"c,omitempty"`
	Partition int32 `json:"p,omitempty"`
	// Partitions lists, in ascending order, the partitions that are urgent enough to give the alert its Severity.
	Partitions []int32 `json:"ps,omitempty"`
	// Since is when the alert began or last rose in severity.
	Since model.Instant `json:"a"`
	// Confirmed is the time of the last report that updated the alert. A report that lacks an input may leave the alert
	// as it was, and then does not count.
	Confirmed model.Instant `json:"u"`
	// Restored is set if the alert was read from the state file and no report has updated it since.
	Restored bool `json:"-"`
	// AbsentSince is when one of the alert's partitions was found without a committed offset. It is set only while the
	// alert waits for that offset to return, either after a restart or in Judge.absent.
	AbsentSince model.Instant `json:"-"`
	// PageAt is when a warning becomes critical if its deadlines do not move. It is 0 if the alert cannot page.
	PageAt model.Instant `json:"pa,omitempty"`
	// Settings are the retention limits and the thresholds under which the alert was last updated.
	Settings operatorSettings `json:"l"`
	// Rates are the read and write rates that the alert's message quotes, and Surge its figures on unusually high
	// traffic. Both are updated only on a large change, to keep the text stable.
	Rates Rates `json:"ra,omitzero"`
	Surge Surge `json:"su,omitzero"`
	// Unread is the number of records that the message says a start would skip after an expiry. It too changes only in steps.
	Unread int64 `json:"un,omitempty"`
	// ByAge is set once the alert has had a deadline by age; see [riskFinder.keepSeverityByAge].
	ByAge bool `json:"ba,omitempty"`
	// Recovering is set while a HalfUsed alert is only info, because the group is catching up and has not warned yet.
	Recovering bool `json:"rc,omitempty"`
	// Visitor is set while the group is a visitor without members, whose alerts are at most warnings.
	Visitor bool `json:"vi,omitempty"`
	// AfterPage is set while a HalfUsed alert is only info, because its group pages or is catching up after a page.
	AfterPage bool `json:"ap,omitempty"`
	// OverlapUntil is until when an alert that has a reason for a reset is also reported without it; see [Alert.Reasons].
	OverlapUntil model.Instant `json:"-"`
	// Successor is as in [Evidence]. A report has it for only a few minutes.
	Successor string `json:"sc,omitempty"`
	// StaleSince is when the offsets from an external source were last current. It is 0 unless they are stale.
	StaleSince model.Instant `json:"to,omitempty"`
}

func (s *state) pageIsDue(now model.Instant) bool { return s.PageAt != 0 && s.PageAt <= now }

// alerts are the alerts of one group on one topic.
type alerts []Alert

// id returns what identifies an alert from one report to the next. It stays the same when the alert gets a reason for a reset.
func (a *Alert) id() alertID {
	if a.Reason == expiredReason || a.Reason == needsResetReason {
		return alertID{name: a.Name}
	}
	return alertID{a.Name, a.Status, a.Reason}
}

// index returns the position of the alert with that id, or -1.
func (as alerts) index(id alertID) int {
	return slices.IndexFunc(as, func(a Alert) bool { return a.id() == id })
}

func (as alerts) hasID(id alertID) bool { return as.index(id) >= 0 }

// withID returns the alert with that id. If there is none, it returns the zero value, which stands for an alert that is off.
func (as alerts) withID(id alertID) Alert {
	if i := as.index(id); i >= 0 {
		return as[i]
	}
	return Alert{}
}

// hasStopped reports whether the alert's cause is that its group reads nothing.
func (a *Alert) hasStopped() bool { return a.state.Cause == NoMembers || a.state.Cause == Stalled }

// isUrgentLoss reports whether an alert is about lost records, or pages for a predicted loss.
func (a Alert) isUrgentLoss() bool {
	return a.Name == RecordsLost || a.Name == LossPredicted && a.pages()
}

// pages reports whether an alert is critical. Older state files have that severity for a visitor too.
func (a Alert) pages() bool { return a.state.Severity == alertconfig.Critical && !a.state.Visitor }

// compareAlerts orders the most urgent alert first: by severity, then by kind of alert, then by deadline. Status and
// Reason break a tie, so that the order is the same in every report.
func compareAlerts(a, b Alert) int {
	return cmp.Or(
		cmp.Compare(b.state.Severity.Rank(), a.state.Severity.Rank()),
		cmp.Compare(a.Name.order(), b.Name.order()),
		compareDeadlines(a.Deadline, b.Deadline),
		cmp.Compare(a.Status+a.Reason, b.Status+b.Reason),
	)
}

// order returns the place of an alert among alerts of the same severity, with 0 for the most urgent.
func (n AlertName) order() int {
	if n == NotConsumed {
		// NotConsumed ranks the same as LossPredicted, because both predict a deletion.
		n = LossPredicted
	}
	return slices.Index([]AlertName{RecordsLost, LossPredicted, FailoverExposed, MaxLagExceeded, HalfUsed, ForecastMissing}, n)
}

// HasWaited reports whether an alert has lasted for as long as its rule waits.
func HasWaited(a *Alert, now model.Instant) bool {
	isUrgentPage := a.Severity == alertconfig.Critical && a.Deadline.Or(model.Forever) < now.Add(model.MillisOf(threshold.UrgentWithin))
	wait := ruleWait(a)
	return isUrgentPage || wait == 0 || now.Sub(a.state.Since).Duration() >= wait
}

// ruleWait returns how long the rule of an alert waits, unless it is a page with little time left.
func ruleWait(a *Alert) time.Duration {
	switch {
	case a.Name == RecordsLost, a.Name == MaxLagExceeded:
		return 0
	case a.Severity == alertconfig.Critical:
		return threshold.PageWait
	case a.Name == HalfUsed:
		return threshold.HalfUsedWait
	case a.Name == ForecastMissing:
		return threshold.MissingWait
	}
	return threshold.WarningWait
}

// isAboutUncommitted reports whether an alert is NotConsumed for partitions on which the group has never committed.
func (a *Alert) isAboutUncommitted() bool {
	return a.Name == NotConsumed && a.Status == forecast.StatusNeverCommitted.String()
}
