package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/plan"
)

// situation is what one report shows about one group on one topic, and what the operator has said about it. It lasts for
// one report: what the next needs goes into the Verdict, and comes back in the fields previous, departures and lastPage.
type situation struct {
	*evaluation
	model.ReaderKey
	pairs    []*forecast.Pair // pairs has a forecast for each partition, in ascending order.
	losses   losses.OfGroup   // losses are the group's recent or recoverable losses on the topic.
	previous alerts           // previous are the alerts of the last verdict, the most urgent first.
	// thresholds and pager are set once the risks are listed.
	thresholds thresholds
	pager      pager
	// required is set if the overrides file or the policy of protect says that the group must read the topic.
	required bool
	// maxLag is how long a record may wait for its commit without a warning, or 0 for no limit.
	maxLag model.Millis
	// extended is set if protect has raised the topic's retention. The forecasts in pairs then assume the original one.
	extended   bool
	protection plan.Protection
	cover      plan.Cover
	departures *departures
	lastPage   lastPage
}

// previousCause returns the cause of the most urgent alert in the last verdict, or NoCause if there was no alert.
func (s *situation) previousCause() Cause {
	if len(s.previous) == 0 {
		return NoCause
	}
	return s.previous[0].state.Cause
}

// hasLostAllMembers reports whether the group had members and has none at present. A group that commits offsets without
// ever joining does not count: Kafka always lists it as Empty, and without a protocol type.
func (s *situation) hasLostAllMembers(f *forecast.Pair) bool {
	if f.State == model.Known(forecast.Empty) {
		return true
	}
	return f.Standing.GroupState == model.EmptyState && s.snapshot.Groups[s.Group].ProtocolType != ""
}

// hasLeftTopic reports whether the group has members, and it is known that none of them subscribes to the topic.
func (s *situation) hasLeftTopic() bool {
	group := s.snapshot.Groups[s.Group]
	return group.HasMembers() && group.Subscribed != nil && !group.Subscribed[s.Topic]
}

// hasStoppedAtItsOffset reports whether the group has a committed offset on the partition of f, and has stopped reading
// the records after it.
func (s *situation) hasStoppedAtItsOffset(f *forecast.Pair) bool {
	return f.Position.IsCommitted() && f.HasStopped(s.now)
}

// commitsElsewhere reports whether a group that never joined has gone on committing since it stopped on the partition of f,
// and on any other.
func (s *situation) commitsElsewhere(f *forecast.Pair) bool {
	stoppedLast := func(other *forecast.Pair) bool { return other.HasStopped(s.now) && !other.Pace.CommitsElsewhere }
	return f.Pace.CommitsElsewhere && !slices.ContainsFunc(s.pairs, stoppedLast)
}

// mayBecomeRemainder reports whether members leave so few offsets unread that those will look like markers once the log is idle.
func (s *situation) mayBecomeRemainder(f *forecast.Pair) bool {
	return !s.required && !f.Backlog.HasLoneRecord && s.snapshot.Groups[s.Group].HasMembers() && f.Lag().Or(0) <= threshold.MaxRemainder
}

// anyAlertingPair reports whether test is true for the forecast of any partition that raised the alert.
func (s *situation) anyAlertingPair(a *Alert, test func(*forecast.Pair) bool) bool {
	return slices.ContainsFunc(s.pairs, func(f *forecast.Pair) bool {
		_, raisedAlert := slices.BinarySearch(a.state.Partitions, f.Key.Partition)
		return raisedAlert && test(f)
	})
}

// pairWithoutForecast returns the forecast of the first partition that has no loss time, which is when its Reason is
// known. If there is no such partition, it returns the first forecast.
func (s *situation) pairWithoutForecast() *forecast.Pair {
	for _, f := range s.pairs {
		if f.Quality.Reason.IsKnown() {
			return f
		}
	}
	return s.pairs[0]
}

// uncommittedPartitions returns those on which a group that must read the topic has unread records and no offset.
func (s *situation) uncommittedPartitions() (numbers []int32) {
	for _, f := range s.pairs {
		if f.HasUncommittedBacklog() {
			numbers = append(numbers, f.Key.Partition)
		}
	}
	return numbers
}

func partitionsOf(pairs []*forecast.Pair) []int32 {
	numbers := make([]int32, len(pairs))
	for i, f := range pairs {
		numbers[i] = f.Key.Partition
	}
	return numbers
}

// protectedDeadline returns the deadline of c, allowing for a retention that protect has raised. c.deadline assumes the
// original retention, but a deletion comes no earlier than the end of the group's protection.
func (s *situation) protectedDeadline(c *condition) model.Maybe[model.Instant] {
	until, protected := s.protection.Until.Get()
	deadline, known := c.deadline.Get()
	raisePostponesIt := c.risk == Retention || c.risk == RetentionUsed || c.risk == OffsetsExpired
	if protected && known && raisePostponesIt {
		return model.Known(max(deadline, until))
	}
	return c.deadline
}
