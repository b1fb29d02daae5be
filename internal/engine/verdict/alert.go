package verdict

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// state is what an alert carries from one report to the next. The JSON tags are those of the state file.
type state struct {
	Severity  Severity `json:"s"` // before an override limits it
	Risk      Risk     `json:"r"`
	Cause     Cause    `json:"c,omitempty"`
	Partition int32    `json:"p,omitempty"`
	// Partitions are those that raised Severity.
	Partitions []int32 `json:"ps,omitempty"`
	// Since is when Severity was raised, and Confirmed when a forecast last supported it.
	Since     model.Instant `json:"a"`
	Confirmed model.Instant `json:"u"`
	// Restored is set until a forecast has been made since the start.
	Restored bool `json:"-"`
	// Absent is since when a partition of those has had no committed offset; 0 if all have one.
	Absent model.Instant `json:"-"`
	// PageAt is when a warning becomes critical if nothing changes; 0 if never.
	PageAt model.Instant `json:"pa,omitempty"`
	Basis  basis         `json:"l"`
	Rates  rates         `json:"ra,omitzero"`
	Surge  surge         `json:"su,omitzero"`
	// Told is the time of an external source's offsets when they became stale; 0 unless they are.
	Told model.Instant `json:"to,omitempty"`
}

// basis is what an operator can change to end an alert, as the state file has it. A limit that the topic does not have is 0.
type basis struct {
	Age  model.Millis `json:"ms,omitempty"`
	Size model.Bytes  `json:"b,omitempty"`
	Warn model.Millis `json:"w"`
	Page model.Millis `json:"p"`
	Used float64      `json:"u"`
}

type alerts []Alert

func (a *Alert) id() alertID { return alertID{a.Name, a.Status, a.Reason} }

// index returns the position of the alert with that id, or -1.
func (as alerts) index(id alertID) int {
	return slices.IndexFunc(as, func(a Alert) bool { return a.id() == id })
}

func (as alerts) has(name AlertName) bool {
	return slices.ContainsFunc(as, func(a Alert) bool { return a.Name == name })
}

func (as alerts) paged(name AlertName) bool {
	return slices.ContainsFunc(as, func(a Alert) bool { return a.Name == name && a.state.Severity == alertconfig.Critical })
}

// alert returns the alert with that id, if its conditions raise it or keep it.
func (s *subject) alert(id alertID) (a Alert, raised bool) {
	var old Alert
	if i := s.previous.index(id); i >= 0 {
		old = s.previous[i]
	}
	severity, partitions := s.highest(id, false)
	next := state{Severity: severity, Partitions: partitions, Since: s.now, Confirmed: s.now, Rates: old.state.Rates, Surge: old.state.Surge}
	if was := old.state; severity.Rank() < was.Severity.Rank() {
		lenient, near := s.highest(id, true)
		switch {
		case s.justVanished(&old):
			old.state.Absent = cmp.Or(was.Absent, s.now)
			return s.unchanged(old), true
		case s.cannotTell(&old):
			return s.unchanged(old), true
		case s.ended(&old):
		case lenient.Rank() >= was.Severity.Rank():
			next.Severity, next.Partitions = was.Severity, near
		}
	}
	lead := s.leading(id)
	if next.Severity == "" || lead == nil {
		return a, false
	}
	if next.Severity.Rank() <= old.state.Severity.Rank() {
		next.Since = min(old.state.Since, s.now)
	}
	if next.Severity == old.state.Severity && s.hidesEarlierDeadline(lead, old) {
		return s.unchanged(old), true
	}
	return s.describe(lead, next), true
}

// hidesEarlierDeadline reports whether lead would replace the earlier deadline of a partition that cannot be read.
func (s *subject) hidesEarlierDeadline(lead *condition, old Alert) bool {
	if lead.id.name != LossPredicted || compareDeadlines(old.Deadline, lead.deadline) >= 0 {
		return false
	}
	// The deadline of a pair that has never moved needs no consumption rate.
	isUpdate := lead.pair.Key.Partition == old.state.Partition && lead.pair.Unmoved && lead.risk == Retention
	old.state.Partitions = []int32{old.state.Partition}
	return !isUpdate && s.cannotTell(&old)
}

// highest returns the highest severity among an alert's conditions, and the partitions that have it.
func (s *subject) highest(id alertID, lenient bool) (highest Severity, partitions []int32) {
	for i := range s.conditions {
		c := &s.conditions[i]
		if c.id != id {
			continue
		}
		severity := c.severity(s.match.Thresholds, s.now, lenient)
		if severity.Rank() > highest.Rank() {
			highest, partitions = severity, nil
		}
		if severity == highest && severity != "" && c.pair != nil {
			partitions = append(partitions, c.pair.Key.Partition)
		}
	}
	return highest, slices.Compact(partitions)
}

// leading returns the condition that an alert describes: the earliest way to lose records.
func (s *subject) leading(id alertID) *condition {
	raised := func(c *condition) bool { return c.id == id && c.severity(s.match.Thresholds, s.now, true) != "" }
	primary := func(c *condition) bool { return c.id == id && !c.secondary }
	losing := s.earliest(func(c *condition) bool { return c.id == id && (c.risk == Skipped || c.risk == Losing) })
	if id.name == RecordsLost && losing != nil {
		first := s.earliest(primary)
		if !losing.deadline.IsKnown() && !raised(first) { // a distant deadline must not stand in for an unknown one
			return losing
		}
		if first.risk == OffsetsExpire {
			return first
		}
		lead := *losing // its cure also covers retention on other partitions
		lead.deadline = first.deadline
		return &lead
	}
	if s.earliest(func(c *condition) bool { return raised(c) && primary(c) }) == nil {
		return cmp.Or(s.earliest(raised), s.earliest(primary))
	}
	// Skipped records that raise nothing would hide the cure of what does.
	return s.earliest(func(c *condition) bool { return primary(c) && (c.risk != Skipped || raised(c)) })
}

// anyRaising reports whether a partition that raised an alert passes the test.
func (s *subject) anyRaising(a *Alert, test func(*predictor.Forecast) bool) bool {
	return slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool {
		_, raised := slices.BinarySearch(a.state.Partitions, f.Key.Partition)
		return raised && test(f)
	})
}

// justVanished reports whether a partition of a restored alert has had no committed offset for less than the grace.
func (s *subject) justVanished(a *Alert) bool {
	return a.state.Restored && s.now.Sub(cmp.Or(a.state.Absent, s.now)) < s.grace && s.offsetsMissing(a)
}

// cannotTell reports whether an input is missing that would show the end of an alert.
func (s *subject) cannotTell(a *Alert) bool {
	switch {
	case a.Name == ForecastMissing:
		return false
	case len(s.pairs) == 0:
		return s.unreadable(s.group)
	case a.Name == RecordsLost && a.state.Risk != Losing, a.Reason == skippedReason && a.Name == LossPredicted: // the loss records end these
		return false
	}
	return s.anyRaising(a, func(f *predictor.Forecast) bool {
		switch a.state.Risk {
		case OffsetsExpire, OffsetsExpired:
			if f.Reason == model.Known(predictor.ExpiredPosition) {
				return !f.ExpiredUnread.IsKnown() && !StatusOf(f).Retired()
			}
			if !f.OffsetExpires.IsKnown() && !f.OffsetRenewed && f.Inputs.GroupState == emptyState && f.Position.IsKnown() && a.state.Risk == OffsetsExpire {
				return true
			}
		case RetentionUsed:
			if !f.Used.IsKnown() && f.Lag.Or(0) > 0 && f.State != model.Known(predictor.CaughtUp) && StatusOf(f).Expected() {
				return true
			}
		default:
		}
		return f.Incomplete && !s.curedAtAnyRate(a, f)
	})
}

// curedAtAnyRate reports whether a changed limit or threshold lowers an alert even if the group reads no more. The
// consumption rate, which a new exporter may not know for an hour, is then not needed.
func (s *subject) curedAtAnyRate(a *Alert, f *predictor.Forecast) bool {
	if f.Reason != model.Known(predictor.NotEnoughHistory) || !f.Stopped.IsKnown() || s.basisOf(f) == a.state.Basis {
		return false
	}
	if a.Name == HalfUsed {
		used := condition{used: f.Used.Or(1)}
		return used.severity(s.match.Thresholds, s.now, true).Rank() < a.state.Severity.Rank()
	}
	return s.severityOf(f.Stopped, f).Rank() < a.state.Severity.Rank()
}

// unchanged returns an alert whose forecast is missing. Its last known deadline draws nearer, unless the group is
// being read and only its rate is not known yet.
func (s *subject) unchanged(a Alert) Alert {
	starting := s.anyRaising(&a, func(f *predictor.Forecast) bool { return f.Reason == model.Known(predictor.NotEnoughHistory) })
	if at := a.state.PageAt; at != 0 && at <= s.now && a.state.Severity == alertconfig.Warning && !starting {
		a.state.Severity, a.state.Since = alertconfig.Critical, s.now
	}
	return a
}

// ended reports whether an alert is over for a reason that is no estimate.
func (s *subject) ended(a *Alert) bool {
	if a.Name == RecordsLost || a.Name == ForecastMissing {
		return true
	}
	return !s.anyRaising(a, func(f *predictor.Forecast) bool {
		caughtUp := keepsUp(f)
		applies := StatusOf(f).Expected() && f.Loss.IsKnown() || a.Status == StatusOf(f).String()
		if a.state.Risk == OffsetsExpire || a.state.Risk == Tombstones || a.state.Risk == RetentionUsed {
			caughtUp, applies = false, true // the margin is all that keeps these
		}
		return applies && !caughtUp && s.basisOf(f) == a.state.Basis
	})
}

// hasWaited reports whether ForecastMissing has lasted for as long as its rule waits.
func (s *subject) hasWaited(a state) bool {
	scale := min(1, float64(model.MillisOf(s.match.Warn))/float64(fullWaitsFrom))
	return float64(a.Confirmed.Sub(a.Since)) >= scale*float64(model.MillisOf(threshold.MissingWait))
}

func (s *subject) basisOf(f *predictor.Forecast) basis {
	l := basis{Warn: model.MillisOf(s.match.Warn), Page: model.MillisOf(s.match.Page), Used: s.match.Used}
	if f != nil {
		l.Age, l.Size = f.Inputs.RetentionMs.Or(0), f.Inputs.RetentionBytes.Or(0)
	}
	return l
}

// describe completes an alert from its leading condition.
func (s *subject) describe(c *condition, next state) Alert {
	next.Risk, next.Basis, next.PageAt = c.risk, s.basisOf(c.pair), 0
	for i := range s.conditions {
		other := &s.conditions[i]
		if at := other.deadline.Or(model.Forever); other.id == c.id && other.pageWithin > 0 && at != model.Forever {
			pageAt := at.Add(-other.pageHorizon(s.match.Thresholds))
			next.PageAt = min(pageAt, cmp.Or(next.PageAt, pageAt))
		}
	}
	if c.pair != nil {
		next.Cause, next.Surge = s.causeOf(c), next.Surge.update(s.surgeOf(c))
		described := s.pairs
		if next.Cause == Slow {
			described = s.laggingWith(c.pair)
		}
		current, _ := ratesOf(described)
		next.Partition, next.Rates = c.pair.Key.Partition, next.Rates.update(current)
		next.Told = s.staleTold(c.pair)
		// No rate is measured below the log start.
		if next.Cause == Behind && c.risk == Losing && len(s.previous) > 0 && s.previous[0].state.Cause == Slow {
			next.Cause, next.Rates = Slow, s.previous[0].state.Rates
		}
	}
	return Alert{Name: c.id.name, Status: c.id.status, Reason: c.id.reason, Deadline: s.deadlineOf(c), Text: s.shared.text(s.text(c, next)), state: next}
}
