package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/reset"
)

// describeTopics sets those fields of each entry (one group on one partition) that depend on the group's other
// partitions: whether the group was seen reading the topic, for how long it has been in use, and when its offsets
// expire. entries must be ordered by group and topic.
func (p *Predictor) describeTopics(entries []entry) {
	p.index.described = true
	p.index.usedFor = map[*model.Group]model.Maybe[model.Millis]{}
	var schedule expiry.Schedule
	for from, to := 0, 0; from < len(entries); from = to {
		group, topic := entries[from].group, entries[from].part.key.Topic
		startsGroup := from == 0 || entries[from-1].group != group
		if startsGroup {
			schedule = p.expirySchedule(entries[from:])
			if usedFor := p.groups.UsedFor(group.Name, latestCommit(entries[from:])); usedFor.IsKnown() {
				p.index.usedFor[group] = usedFor
			}
		}
		for to < len(entries) && entries[to].group == group && entries[to].part.key.Topic == topic {
			to++
		}
		setSeenReading(entries[from:to])
		setRetiredBeside(entries[from:to])
		p.setNeverJoined(entries[from:to])
		setOffsetsExpire(&schedule, entries[from:to])
		estimateUnknownExpiries(&schedule, entries[from:to])
		inDoubt := p.deletionWouldLookLikeExpiry(entries[from:to])
		required := p.rules.mustRead(groupTopic{group.Name, topic})
		for i := from; i < to; i++ {
			entries[i].deletionLooksLikeExpiry, entries[i].required = inDoubt, required
		}
		shareLastExpiry(&schedule, entries[from:to])
	}
}

// expirySchedule returns the offset expiry schedule of the first entry's group, built from the commits of that group.
// The group's entries must come first in the list.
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

// latestCommit returns an upper bound on when the first entry's group last changed an offset, even one that has expired
// since. It returns 0 if no poll has seen that. The group's entries must come first in the list.
func latestCommit(entries []entry) (latest model.Instant) {
	for _, e := range entries {
		if e.group != entries[0].group {
			break
		}
		if e.pair != nil {
			latest = max(latest, e.pair.LastCommit().MadeBefore())
		}
	}
	return latest
}

// hasOffset reports whether the coordinator has a committed offset for the entry.
func (e *entry) hasOffset() bool { return e.pair != nil && e.pair.HasOffset() }

// canExpire reports whether the entry has a committed offset, or an assumed one that expires with the group's other offsets.
func (e *entry) canExpire() bool { return e.pair != nil && (e.pair.HasOffset() || e.pair.SawArrival()) }

// commit returns what is known of the entry's last commit, for working out when it expires. e.pair must not be nil.
func (e *entry) commit() expiry.Commit { return e.pair.ExpiryFacts(e.part.key.Topic) }

// setSeenReading marks all entries of one group on one topic as seen reading, if a member subscribes to the topic or the
// group was seen reading any of its partitions.
func setSeenReading(entries []entry) {
	seen := pairstate.Subscribed(entries[0].group, entries[0].part.key.Topic)
	for _, e := range entries {
		if e.pair != nil && e.pair.Consumer().SeenReading() {
			seen = true
			break
		}
	}
	for i := range entries {
		entries[i].seenReading = seen
	}
}

// setRetiredBeside marks the entries without an offset of one group on one topic, if the group has given up that topic.
// Unlike hasGivenUp, it counts only reported pairs: one that is no longer reported must not retire those that still are.
func setRetiredBeside(entries []entry) {
	i := slices.IndexFunc(entries, func(e entry) bool { return isGivenUp(e.pair) })
	if i < 0 {
		return
	}
	status, replaced := statusOf(entries[i].group, entries[i].pair), entries[i].pair.Activity().Replaced
	for n := range entries {
		if e := &entries[n]; !e.hasOffset() {
			e.retiredAs, e.replaced = status, replaced
		}
	}
}

// setNeverJoined marks the entries of one group on one topic if the group never joined. Only its commits then show whether
// it runs.
func (p *Predictor) setNeverJoined(entries []entry) {
	neverJoined := p.groups.NeverJoined(entries[0].group.Name)
	var latest model.Instant
	for i := range entries {
		e := &entries[i]
		e.neverJoined = neverJoined
		// A commit of the log start may be a tool's.
		if neverJoined && e.hasOffset() && e.pair.Offset().Value > e.part.state.Log().Start() {
			latest = max(latest, e.pair.LastCommit().MadeAfter())
		}
	}
	runs := p.snapshot.At.Sub(latest).Duration() < threshold.FirstCommitWait
	for i := range entries {
		e := &entries[i]
		e.commitsElsewhere = runs && e.pair != nil && latest.Sub(e.pair.LastCommit().MadeBefore()) > reset.MaxCommitInterval
	}
}

// addTopicFields fills in the fields of the entry's forecast that depend on the group's other partitions: SeenReading,
// LooksUnused, UsedFor, TombstonesExpire and those on the offset's expiry. describeTopics must have run.
func (x *index) addTopicFields(e *entry, f *forecast.Pair) {
	f.Standing.SeenReading = e.seenReading
	f.Position.LooksUnused = e.pair != nil && e.pair.LooksUnused()
	f.Standing.UsedFor = x.usedFor[e.group]
	f.Standing.NeverJoined, f.Pace.CommitsElsewhere = e.neverJoined, e.commitsElsewhere
	f.Position.ResetUnproven = e.neverJoined && e.pair != nil && e.pair.ResetUnproven()
	compacted := f.Log.DeleteRetention.IsKnown()
	if e.seenReading && compacted {
		f.Backlog.TombstonesExpire = tombstonesExpire(f, e)
	}
	if e.hasOffset() || e.canExpire() && f.Position.FirstUnread.IsKnown() {
		f.Expiry.At = model.MaybeOf(e.offsetExpires, e.offsetExpiresKnown)
		f.Expiry.Estimate = model.MaybeOf(e.offsetExpires, e.offsetExpiresEstimated)
		f.Position.Renewed, f.Expiry.Undated = e.offsetRenewed, e.expiryUndated
		f.Position.DeletionLooksLikeExpiry = e.deletionLooksLikeExpiry
	}
}

// rememberExpiry stores in e.pair when its committed offset expires, if that is within expiryHorizon. A later poll,
// even after an outage, can then tell that the offset may have expired in between.
func (e *entry) rememberExpiry(now model.Instant) {
	if !e.canExpire() {
		return
	}
	switch {
	case e.offsetExpiresKnown && e.offsetExpires <= now.Add(expiryHorizon):
		e.pair.SetExpiry(e.offsetExpires)
	case e.offsetExpiresKnown, e.offsetRenewed:
		e.pair.SetExpiry(0) // No expiry is near, so clear any that was stored.
	}
}

// tombstonesExpire returns the earliest time at which compaction may remove a tombstone that the group has not read.
//
// It counts delete.retention.ms from the arrival of the first unread record, because compaction cannot see a tombstone
// before it arrives. If the group was first seen on the log, or was rewound, after that arrival, it counts from then.
func tombstonesExpire(f *forecast.Pair, e *entry) model.Maybe[model.Instant] {
	log, appends := e.part.state.Log(), e.part.state.Appends()
	if !f.Lag().IsKnown() || appends == nil || f.State == model.Known(forecast.CaughtUp) {
		return model.Maybe[model.Instant]{}
	}
	// Take the lowest offset if several consumers overwrite each other's commits, and skip transaction markers after it.
	firstUnread := max(e.pair.Remainder().NextToRead(e.pair.SlowestOffset(log)), log.Start())
	passStart, passBegun := e.pair.PassStart().Get()
	since := max(appends.AppendedAfter(firstUnread), passStart)
	// Raising delete.retention.ms does not help a tombstone that compaction has already seen, so the lowest value counts.
	deleteRetention := model.MaybeOf(appends.LowestDeleteRetention(since)).Or(f.Log.DeleteRetention.Or(0))
	keptFor := max(deleteRetention, minTombstonePolls*log.Poll())
	return model.MaybeOf(since.Add(keptFor), passBegun && firstUnread < log.End())
}

// setOffsetsExpire sets when each committed offset of one group on one topic expires.
//
// An offset that still exists after it should have expired was renewed: a consumer committed it again unchanged. The
// same consumers commit all offsets on the topic, so one renewed offset shows that the others are renewed too.
func setOffsetsExpire(schedule *expiry.Schedule, entries []entry) {
	anyRenewed := false
	for i := range entries {
		e := &entries[i]
		if !e.hasOffset() {
			continue
		}
		at, renewed := schedule.EarliestExpiry(e.commit(), e.pair.Offset().ReadAt)
		if !at.IsKnown() && !renewed {
			at = schedule.Remembered(e.pair.Expiry(), e.pair.Offset().ReadAt)
		}
		e.offsetExpires, e.offsetExpiresKnown = at.Get()
		e.offsetRenewed = renewed
		// A group that has stopped using the topic is not renewing its offsets there.
		if renewed && !e.pair.Activity().Left {
			anyRenewed = true
		}
	}
	if !anyRenewed {
		return
	}
	for i := range entries {
		e := &entries[i]
		if !e.hasOffset() {
			continue
		}
		at, known := schedule.ExpiryIfRenewed(e.pair.Offset().ReadAt, e.pair.Consumer().State().ActiveAt).Get()
		postpones := !e.offsetExpiresKnown || at > e.offsetExpires
		if known && postpones {
			e.offsetExpires, e.offsetExpiresKnown = at, true
			e.offsetRenewed = true
		}
	}
}

// estimateUnknownExpiries estimates the expiry of each committed offset for which setOffsetsExpire has found no time.
func estimateUnknownExpiries(schedule *expiry.Schedule, entries []entry) {
	for i := range entries {
		e := &entries[i]
		if e.hasOffset() && !e.offsetExpiresKnown {
			lastRead := e.pair.LastRead()
			estimate := schedule.Estimate(lastRead, e.pair.Required(), e.pair.Offset().ReadAt)
			e.offsetExpires, e.offsetExpiresEstimated = estimate.Get()
			e.expiryUndated = lastRead != nil && lastRead.Settled && !estimate.IsKnown()
		}
	}
}

// shareLastExpiry gives the assumed offsets of one group on one topic the expiry of its last committed offset there.
func shareLastExpiry(schedule *expiry.Schedule, entries []entry) {
	var last *entry
	for i := range entries {
		if e := &entries[i]; e.hasOffset() && (last == nil || e.offsetExpires > last.offsetExpires) {
			last = e
		}
	}
	for i := range entries {
		switch e := &entries[i]; {
		case e.hasOffset() || !e.canExpire():
		case last != nil:
			e.offsetExpires, e.offsetRenewed = last.offsetExpires, last.offsetRenewed
			e.offsetExpiresKnown, e.offsetExpiresEstimated = last.offsetExpiresKnown, last.offsetExpiresEstimated
			e.expiryUndated = last.expiryUndated
		default: // A sidecar may watch none of those partitions. The offsets of a classic group expire together.
			at, _ := schedule.EarliestExpiry(e.commit(), e.pair.Offset().ReadAt)
			e.offsetExpires, e.offsetExpiresKnown = at.Get()
		}
	}
}
