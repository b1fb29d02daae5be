package checktime

import "kafka-retention-exporter/model"

// Brokers holds the learned timing of each broker's retention checks.
type Brokers map[model.BrokerID]*Timing

// Of returns a broker's timing, creating it if necessary.
func (b Brokers) Of(id model.BrokerID) *Timing {
	if b[id] == nil {
		b[id] = &Timing{}
	}
	return b[id]
}

// Checks is the series of retention checks that visits one partition.
type Checks struct {
	Interval model.Millis
	Timing   *Timing // Timing is nil if the checks have no fixed rate, as on compacted and tiered topics.
}

// Observe uses a deletion to learn when the broker runs its retention checks.
func (c Checks) Observe(d Deletion) {
	if c.Timing != nil {
		c.Timing.observe(c.Interval, d)
	}
}

// Next returns the time of the first retention check at or after t, on the broker's clock. If the timing of the
// checks is unknown, it returns t plus the mean wait, which is half an interval.
func (c Checks) Next(t model.Instant) model.Instant {
	agreed := c.Timing.consensus(c.Interval)
	if !agreed.usable {
		return t.Add(c.Interval / 2)
	}
	checkTiming := agreed.from + agreed.width/2
	intoInterval := wrap(model.Millis(t), c.Interval)
	return t.Add(wrap(checkTiming-intoInterval, c.Interval))
}

// KnownWithin returns how precisely the time of a retention check is known: the width of the window, within each check
// interval, in which the check runs. ok is false until enough deletions agree on that window.
func (c Checks) KnownWithin() (width model.Millis, ok bool) {
	agreed := c.Timing.consensus(c.Interval)
	return agreed.width, agreed.reliable
}

// BrokerTime converts an instant from our clock to the broker's.
func (c Checks) BrokerTime(t model.Instant) model.Instant {
	if c.Timing == nil {
		return t
	}
	ahead, _ := c.Timing.skew.estimate()
	return t.Add(-ahead)
}

// OnlyCheckBetween returns the time of the retention check that ran between two instants on our clock. The result is on
// the broker's clock. It is unknown unless the timing is reliable and exactly one check ran in between.
func (c Checks) OnlyCheckBetween(after, until model.Instant) model.Maybe[model.Instant] {
	_, reliable := c.KnownWithin()
	check := c.Next(c.BrokerTime(after))
	end := c.BrokerTime(until)
	exactlyOne := check <= end && check.Add(c.Interval) > end
	return model.MaybeOf(check, reliable && exactlyOne)
}

// NextFinished returns the first instant after t at which a retention check has just finished. Both instants are on
// our clock. Without a reliable timing it returns the next multiple of the interval, so that all partitions of a
// broker are read together.
func (c Checks) NextFinished(t model.Instant) model.Instant {
	var finishTiming model.Millis
	if agreed := c.Timing.consensus(c.Interval); agreed.reliable {
		ahead, margin := c.Timing.skew.estimate()
		finishTiming = agreed.from + agreed.width + ahead + margin + c.Interval/slackDivisor
	}
	intoInterval := wrap(model.Millis(t), c.Interval)
	wait := 1 + wrap(finishTiming-intoInterval-1, c.Interval) // The wait is at least 1 ms and at most one interval.
	return t.Add(wait)
}
