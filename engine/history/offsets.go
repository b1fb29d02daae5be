package history

// This file finds when a group stops, has its offsets moved, and reads again.

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// position is what the last poll has shown of a group on a partition. The JSON tags are those of the state file.
type position struct {
	Offset        model.Offset `json:"o"`
	BelowLogStart bool         `json:"b,omitempty"`
	Expired       bool         `json:"x,omitempty"`
	// Stands is set from a stop until the group reads again.
	Stands bool `json:"s,omitempty"`
	// ReadAt is when a consumer advanced the offset while it stands, or 0. A group counts as stalled until its second advance.
	ReadAt model.Instant `json:"r,omitempty"`
}

// positions has the partitions of one group.
type positions map[model.PartitionKey]position

func (ps positions) anyStands() bool { return ps.contains(func(p position) bool { return p.Stands }) }

// anyIsUnread leaves out the partitions on which the group seems to have begun to read.
func (ps positions) anyIsUnread() bool {
	return ps.contains(func(p position) bool { return p.Stands && p.ReadAt == 0 })
}

func (ps positions) contains(test func(position) bool) bool {
	for _, p := range ps {
		if test(p) {
			return true
		}
	}
	return false
}

// standing is what holds for a group on all partitions of a topic in one poll.
type standing struct {
	now                   model.Instant
	hasMembers, hasAlerts bool
}

// topicChange sums up what one poll shows on the partitions of a topic.
type topicChange struct {
	standing
	stood, stands bool
	stop          Entry // It is that of the partition that has stood for longest.
	readAt        model.Instant
	expired       bool
	move          Kind
}

// follow takes the forecasts of a group on one topic, and adds what has changed to b. It returns the number of its positions there.
func (ps positions) follow(pairs []forecast.Pair, s standing, b *batch) (count int) {
	change := topicChange{standing: s}
	for i := range pairs {
		f := &pairs[i]
		last, isKnown := ps[f.Key.PartitionKey]
		next := last
		if f.Position.Kind != forecast.NoPosition {
			next = change.follow(last, isKnown, f)
			ps[f.Key.PartitionKey] = next
		}
		if isKnown || f.Position.Kind != forecast.NoPosition {
			count++
		}
		change.stood = change.stood || last.Stands
		change.stands = change.stands || next.Stands
	}
	add := func(e Entry) {
		e.Topics = oneTopic(pairs[0].Key.Topic)
		b.add(e)
	}
	if change.stands && !change.stood {
		add(change.stop)
	}
	if change.expired {
		add(Entry{Kind: OffsetsExpired, At: s.now})
	}
	if change.move != "" {
		add(Entry{Kind: change.move, At: s.now})
	}
	if change.readAt != 0 && !change.stands {
		add(Entry{Kind: ReadAgain, At: change.readAt})
	}
	return count
}

// follow returns the next position on a partition, and notes what has changed. last is the zero value unless isKnown.
func (c *topicChange) follow(last position, isKnown bool, f *forecast.Pair) position {
	next := last
	next.Offset, next.Expired = f.Position.Offset, f.Position.HasExpired()
	next.BelowLogStart = f.State == model.Known(forecast.Lost)
	if isKnown && next.Expired && !last.Expired {
		c.expired = true
	}
	if isKnown && f.Position.IsCommitted() {
		if move := moveOf(last, f); move != "" {
			c.move, next.ReadAt = move, 0
		}
		if c.now.Sub(next.ReadAt) > followsWithin {
			next.ReadAt = 0
		}
		hasAdvanced := next.Offset > max(last.Offset, f.Log.Start.Or(0)) && !lacksConsumer(f)
		// A tool can commit an expired offset anywhere, so only a member shows that it is read.
		if next.Stands && next.ReadAt == 0 && hasAdvanced && (c.hasMembers || !last.Expired) {
			next.ReadAt = c.now
		}
	}

	hasNothingToRead := f.Lag() == model.Known[model.Offset](0) && !next.BelowLogStart
	switch {
	case c.hasStopped(f):
		next.Stands = true
		if stop := stopOf(f, c.now); c.stop.Kind == "" || stop.At < c.stop.At {
			c.stop = stop
		}
	case !next.Stands:
		// It goes on reading.
	case next.ReadAt != 0:
		c.readAt = max(c.readAt, next.ReadAt)
		next.Stands, next.ReadAt = false, 0
	case hasNothingToRead && c.hasMembers:
		c.readAt, next.Stands = c.now, false
	case hasNothingToRead && !lacksConsumer(f), f.Status.Retired():
		next.Stands = false // Nothing shows that it reads, but nothing waits for it either.
	}
	return next
}

// moveOf returns how a committed offset has changed other than by reading, or "".
func moveOf(last position, f *forecast.Pair) Kind {
	offset := f.Position.Offset
	switch {
	case last.Expired:
		return OffsetsSet
	case offset < last.Offset:
		return MovedBack
	case offset == last.Offset || !last.Stands:
		return ""
	case last.BelowLogStart, lacksConsumer(f) && last.Offset < f.Log.Start.Or(0):
		return MovedPastLoss
	case lacksConsumer(f):
		return MovedForward
	}
	return ""
}

// lacksConsumer reports whether a group that joins has no members, and is no job that runs between two polls.
func lacksConsumer(f *forecast.Pair) bool {
	joins := !f.Standing.NeverJoined && f.Standing.GroupKind != model.KindExternal
	return joins && f.Standing.GroupState == model.EmptyState && f.State != model.Known(forecast.Batch)
}

// hasStopped is [forecast.Pair.HasStopped] without the partitions on which a running group has never committed. It also holds
// once the unread records are all deleted, or the offset has expired.
func (s standing) hasStopped(f *forecast.Pair) bool {
	if f.Status == forecast.StatusLeft { // Without an alert, the group may have left the topic long ago.
		return s.hasAlerts && f.Lag().Or(0) > 0
	}
	if f.Position.Kind.IsAssumed() && !lacksConsumer(f) || f.Status.Retired() {
		return false
	}
	staysBelowLogStart := f.Status == forecast.StatusStopped && f.State == model.Known(forecast.Lost)
	return f.HasStopped(s.now) || staysBelowLogStart || f.ExpiredUnread().Or(0) > 0
}

// stopOf returns the entry for a group that has stopped on a partition, without its topic.
func stopOf(f *forecast.Pair, now model.Instant) Entry {
	e := Entry{Kind: Stalled, At: f.Pace.ProgressAt.Or(now)}
	e.OrEarlier = !f.Pace.ProgressAt.IsKnown() || f.Pace.Unmoved && !f.Pace.Backdated
	if lacksConsumer(f) || f.Standing.Unsubscribed || f.Position.HasExpired() {
		e.Kind = Stopped
	}
	return e
}
