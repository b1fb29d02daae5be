package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// describeTopics sets the fields of the entries that depend on a group's other partitions.
func (p *Predictor) describeTopics(entries []entry) {
	p.index.described = true
	var schedule expiry.Schedule
	for from, to := 0, 0; from < len(entries); from = to {
		first := entries[from]
		if from == 0 || entries[from-1].group != first.group {
			schedule = p.expirySchedule(entries[from:])
		}
		for to < len(entries) && entries[to].group == first.group && entries[to].part.key.Topic == first.part.key.Topic {
			to++
		}
		setSeenReading(entries[from:to])
		setOffsetsExpire(&schedule, entries[from:to])
	}
}

// expirySchedule returns the schedule of the first entry's group.
func (p *Predictor) expirySchedule(entries []entry) expiry.Schedule {
	schedule := p.groups.Schedule(entries[0].group.Name)
	for _, e := range entries {
		if e.group != entries[0].group {
			break
		}
		if e.hasOffset() {
			schedule.Add(e.commit())
		}
	}
	return schedule
}

func (e *entry) hasOffset() bool { return e.pair != nil && e.pair.HasOffset() }

func (e *entry) commit() expiry.Commit { return e.pair.LastCommit().On(e.part.key.Topic) }

// setSeenReading takes the entries of one group and topic.
func setSeenReading(entries []entry) {
	seen := pairstate.Subscribed(entries[0].group, entries[0].part.key.Topic)
	for _, e := range entries {
		seen = seen || e.pair != nil && e.pair.Consumer().SeenReading()
	}
	for i := range entries {
		entries[i].seenReading = seen
	}
}

// complete adds the results of describeTopics to the entry's forecast, and what requires them.
func (e *entry) complete(f *Forecast) {
	f.SeenReading = e.seenReading
	if e.seenReading && f.Inputs.DeleteRetention.IsKnown() {
		f.TombstonesExpire = tombstonesExpire(f, e)
	}
	if e.hasOffset() {
		f.OffsetExpires, f.OffsetRenewed = model.MaybeOf(e.offsetExpires, e.offsetExpiresKnown), e.offsetRenewed
	}
}

// rememberExpiry tells the pair of an expiry that may come before the next poll, even after an outage.
func (e *entry) rememberExpiry(now model.Instant) {
	switch {
	case !e.hasOffset():
	case e.offsetExpiresKnown && e.offsetExpires <= now.Add(expiryHorizon):
		e.pair.SetExpiry(e.offsetExpires)
	case e.offsetExpiresKnown, e.offsetRenewed:
		e.pair.SetExpiry(0)
	}
}

// tombstonesExpire counts delete.retention.ms from the arrival of the first unread record, or from the start of the
// group's pass if that is later. Compaction starts counting when it first sees a tombstone, which is no earlier.
func tombstonesExpire(f *Forecast, e *entry) (at model.Maybe[model.Instant]) {
	l, appends := e.part.state.Log(), e.part.state.Appends()
	if !f.Lag.IsKnown() || appends == nil || f.State == model.Known(CaughtUp) {
		return at
	}
	next := max(e.pair.Remainder().Skip(e.pair.Slowest(l)), l.Start())
	pass, begun := e.pair.PassStart().Get()
	since := max(appends.Of(next), pass)
	horizon := model.MaybeOf(appends.LowestHorizon(since)).Or(f.Inputs.DeleteRetention.Or(0))
	return model.MaybeOf(since.Add(max(horizon, minTombstonePolls*l.Poll())), begun && next < l.End())
}

// setOffsetsExpire sets the expiry of the offsets that exist, for one group and topic. The same consumers commit
// them all, so one that was renewed unseen shows that they all are.
func setOffsetsExpire(schedule *expiry.Schedule, entries []entry) {
	anyRenewed := false
	for i := range entries {
		if e := &entries[i]; e.hasOffset() {
			at, renewed := schedule.Earliest(e.commit(), e.pair.Offset().ReadAt)
			e.offsetExpires, e.offsetExpiresKnown = at.Get()
			e.offsetRenewed = renewed
			anyRenewed = anyRenewed || renewed && !e.pair.Activity().Left
		}
	}
	if !anyRenewed {
		return
	}
	for i := range entries {
		if e := &entries[i]; e.hasOffset() {
			if at, ok := schedule.Renewed(e.pair.Offset().ReadAt).Get(); ok && (!e.offsetExpiresKnown || at > e.offsetExpires) {
				e.offsetExpires, e.offsetExpiresKnown, e.offsetRenewed = at, true, true
			}
		}
	}
}
