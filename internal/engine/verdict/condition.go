package verdict

import (
	"cmp"
	"math"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// condition is one risk on one partition, before thresholds apply.
type condition struct {
	id       alertID
	risk     Risk
	deadline model.Maybe[model.Instant]
	pair     *predictor.Forecast // nil if the partition has no forecast

	least Severity // whatever the time left
	// The time left warns or pages within these, or within the threshold if that is less. 0 is never.
	warnWithin, pageWithin model.Millis
	used                   float64 // for HalfUsed
	// secondary is set if no unread record is lost at the deadline.
	secondary bool
}

// alertID distinguishes the alerts of one verdict.
type alertID struct {
	name           AlertName
	status, reason string
}

// within returns c with the horizons of a retention period.
func (c condition) within(period model.Maybe[model.Millis], pages bool) condition {
	length := period.Or(math.MaxInt64)
	c.warnWithin = max(1, length/threshold.WarnDivisor)
	if pages {
		c.pageWithin = max(1, length/threshold.PageDivisor)
	}
	return c
}

// usualRetention returns the retention by which a pair's thresholds go. A surge does not shorten it.
func usualRetention(f *predictor.Forecast) model.Maybe[model.Millis] {
	return cmp.Or(f.Inputs.UsualLifetime, f.Inputs.Lifetime)
}

// severity applies the thresholds. With lenient, they include the margin that keeps an alert from flapping.
func (c *condition) severity(t alertconfig.Thresholds, now model.Instant, lenient bool) Severity {
	stretch, shrink := 1.0, 1.0
	if lenient {
		stretch, shrink = timeMargin, usedMargin
	}
	near := func(horizon model.Millis) bool {
		at := c.deadline.Or(model.Forever)
		return horizon > 0 && at != model.Forever && float64(at.Sub(now)) <= stretch*float64(horizon)
	}
	switch {
	case c.least == alertconfig.Critical, near(c.pageHorizon(t)):
		return alertconfig.Critical
	case near(c.warnHorizon(t)), c.used > shrink*t.Used:
		return alertconfig.Warning
	}
	return c.least
}

// severityOf returns what a deadline on a partition would raise or keep.
func (s *subject) severityOf(deadline model.Maybe[model.Instant], f *predictor.Forecast) Severity {
	c := condition{deadline: deadline}.within(usualRetention(f), true)
	return c.severity(s.match.Thresholds, s.now, true)
}

func (c *condition) warnHorizon(t alertconfig.Thresholds) model.Millis {
	return min(c.warnWithin, model.MillisOf(t.Warn))
}

func (c *condition) pageHorizon(t alertconfig.Thresholds) model.Millis {
	return min(c.pageWithin, model.MillisOf(t.Page))
}

// addConditions adds the risks of one partition.
func (s *subject) addConditions(f *predictor.Forecast) {
	a := f.Assess(s.now)
	s.addLoss(f, a)
	s.addRetention(f, a)
	s.addExpiry(f)
	if reason, missing := f.WhyNoForecast(a); missing && !a.IfStopped { // addMissingRates decides on the others
		s.addMissing(f, reason.String())
	}
	status := StatusOf(f)
	if f.FailoverExposed.Or(0) > 0 && !status.Retired() {
		s.add(condition{id: alertID{name: FailoverExposed}, risk: Failover, pair: f, least: alertconfig.Warning})
	}
	if !status.Expected() {
		return
	}
	if f.TombstonesExpire.IsKnown() {
		s.add(condition{
			id: alertID{name: LossPredicted}, risk: Tombstones, deadline: f.TombstonesExpire, pair: f, secondary: true,
			warnWithin: max(1, f.Inputs.DeleteRetention.Or(0)/tombstoneDivisor),
		})
	}
	if used := usedByLag(f); used > usedMargin*s.settings.LowestUsed() && f.Lag.Or(1) > 0 && !OnSchedule(f) {
		s.add(condition{id: alertID{name: HalfUsed}, risk: RetentionUsed, deadline: s.lossTime(f, a), pair: f, used: used})
	}
}

// addLoss adds the records that the group has lost or skipped.
func (s *subject) addLoss(f *predictor.Forecast, a predictor.Assessment) {
	if StatusOf(f).Retired() {
		return
	}
	last, counted := f.LastLost.Get()
	age := s.now.Sub(last).Duration()
	below := a.Deleted || hasUncommittedBacklog(f) && f.FirstUnread.Or(0) < f.Inputs.LogStart.Or(0)
	stillBelow := below && StatusOf(f).Expected() && (counted && age < threshold.UnresolvedLoss || s.previous.has(RecordsLost))
	if stillBelow || LostRecently(f, s.now) {
		s.add(condition{id: alertID{name: RecordsLost}, risk: Lost, deadline: never(), pair: f, least: alertconfig.Critical, secondary: true})
	}
	for _, r := range s.losses {
		if r.Topic == f.Key.Topic && r.Partition == f.Key.Partition && CanRewind(r) {
			s.add(condition{id: alertID{name: LossPredicted}, risk: Skipped, deadline: r.ReadableUntil, pair: f})
		}
	}
}

// addRetention adds the next deletion of unread records.
func (s *subject) addRetention(f *predictor.Forecast, a predictor.Assessment) {
	status := StatusOf(f)
	c := condition{id: alertID{name: LossPredicted}, risk: Retention, deadline: s.lossTime(f, a), pair: f}
	if !status.Expected() {
		c.id = alertID{name: NotConsumed, status: status.String()}
	}
	switch {
	case a.Deleted:
		c.risk = Losing
		// A consumer does not commit on an empty partition, so an old offset can stay below its log start.
		if !status.Expected() || f.Lag.Or(1) > 0 {
			c.least = alertconfig.Warning
		}
		if s.extended && status.Expected() && f.Lag.Or(1) > 0 { // the original retention would be deleting more
			c.least = alertconfig.Critical
		}
	case !a.Deadline.IsKnown():
		s.unknown = s.unknown || !f.ExpiredUnread.IsKnown()
		return
	case a.Deadline == never():
		s.unknown = s.unknown || a.SizeUnknown
		return
	}
	s.add(c.within(usualRetention(f), status.Expected() && (!a.IfStopped || s.commitIsOverdue(f)) && !s.mayBeMarker(f.Lag)))
}

// lossTime returns when the pair next loses records to retention.
func (s *subject) lossTime(f *predictor.Forecast, a predictor.Assessment) model.Maybe[model.Instant] {
	switch {
	case !a.Deleted:
		return a.Deadline
	case f.Lag == model.Known[model.Offset](0):
		return never()
	}
	outlook, _ := s.report.Outlook(f.Key.PartitionKey)
	return outlook.NextDeletion
}

// addExpiry adds the expiry of the committed offset. It pages only for a stopped group that was seen reading.
func (s *subject) addExpiry(f *predictor.Forecast) {
	if f.ExpiredUnread.IsKnown() {
		s.addExpired(f)
		return
	}
	at, known := f.OffsetExpires.Get()
	status, unread := StatusOf(f), f.Lag.Or(0)
	if status == predictor.StatusRemainder || f.FirstUnread.IsKnown() && f.FirstUnread == f.Inputs.End {
		unread = 0
	}
	if !known || at == model.Forever || unread == 0 && f.Unsubscribed {
		return
	}
	// An operator's rewind makes a group without members look active.
	if status == predictor.StatusActive && f.State == model.Known(predictor.Rewound) && s.membersLeft(f) {
		status = predictor.StatusStopped
	}
	pages := status == predictor.StatusStopped && s.expiryPages(f, unread) && !s.cover.mutesExpiry()
	if pages {
		s.noteExpiry(at)
	}
	period := s.report.Groups[f.Key.Group].OffsetsRetention
	c := condition{id: alertID{name: LossPredicted}, risk: OffsetsExpire, deadline: f.OffsetExpires, pair: f, secondary: unread == 0 || status == predictor.StatusActive}
	s.add(c.within(model.MaybeOf(period, period > 0), pages))
}

// addExpired adds an offset that has expired.
func (s *subject) addExpired(f *predictor.Forecast) {
	unread, g := f.ExpiredUnread.Or(0), s.snapshot.Groups[s.group]
	longAgo := s.now.Sub(f.OffsetExpires.Or(s.now)).Duration() >= threshold.UnresolvedLoss
	// A consumer that is back does not commit on a partition until it reads a record there.
	isBack := unread == 0 && g.HasMembers() && g.Subscribed[s.topic]
	if StatusOf(f).Retired() || longAgo && !s.required || isBack {
		return
	}
	c := condition{id: alertID{name: LossPredicted}, risk: OffsetsExpired, deadline: f.ExpiredDeadline, pair: f, least: alertconfig.Warning, secondary: unread == 0}
	canPage := s.expiryPages(f, unread)
	if canPage && (s.previous.paged(LossPredicted) || s.previous.paged(RecordsLost)) { // the expiry must not look like a recovery
		c.least = alertconfig.Critical
	}
	pages := canPage && !s.cover.mutesExpiry()
	if pages {
		s.noteExpiry(f.OffsetExpires.Or(s.now))
	}
	s.add(c.within(usualRetention(f), pages))
}

func (s *subject) noteExpiry(at model.Instant) {
	s.expiry = model.Known(min(at, s.expiry.Or(at)))
}

func never() model.Maybe[model.Instant] { return model.Known(model.Forever) }
