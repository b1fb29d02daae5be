package readers

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/reset"
	"kafka-retention-exporter/predictor/logs"
)

// describeTopics sets those fields of each entry (one group on one partition) that depend on the group's other
// partitions: whether the group was seen reading the topic, for how long it has been in use, and when its offsets
// expire. entries must be ordered by group and topic.
func (rs *Set) describeTopics(entries []Entry) {
	rs.index.UsedFor = map[*model.Group]model.Maybe[model.Millis]{}
	var schedule expiry.Schedule
	for from, to := 0, 0; from < len(entries); from = to {
		group, topic := entries[from].Group, entries[from].Part.Key.Topic
		startsGroup := from == 0 || entries[from-1].Group != group
		if startsGroup {
			schedule = rs.expirySchedule(entries[from:])
			if usedFor := rs.groups.UsedFor(group.Name, latestCommit(entries[from:])); usedFor.IsKnown() {
				rs.index.UsedFor[group] = usedFor
			}
		}
		for to < len(entries) && entries[to].Group == group && entries[to].Part.Key.Topic == topic {
			to++
		}
		setSeenReading(entries[from:to])
		setRetiredBeside(entries[from:to])
		rs.setNeverJoined(entries[from:to])
		setOffsetsExpire(&schedule, entries[from:to])
		estimateUnknownExpiries(&schedule, entries[from:to])
		inDoubt := rs.deletionWouldLookLikeExpiry(entries[from:to])
		required := rs.rules.mustRead(model.ReaderKey{Group: group.Name, Topic: topic})
		unsubscribed := pairstate.Unsubscribed(group, topic)
		for i := from; i < to; i++ {
			entries[i].Unsubscribed = unsubscribed
			entries[i].DeletionLooksLikeExpiry, entries[i].Required = inDoubt, required
		}
		shareLastExpiry(&schedule, entries[from:to])
	}
}

// expirySchedule returns the offset expiry schedule of the first entry's group, built from the commits of that group.
// The group's entries must come first in the list.
func (rs *Set) expirySchedule(entries []Entry) expiry.Schedule {
	schedule := rs.groups.Schedule(entries[0].Group.Name)
	for _, e := range entries {
		if e.Group != entries[0].Group {
			break
		}
		if e.HasOffset() {
			schedule.Add(e.commit())
		}
	}
	return schedule
}

// latestCommit returns an upper bound on when the first entry's group last changed an offset, even one that has expired
// since. It returns 0 if no poll has seen that. The group's entries must come first in the list.
func latestCommit(entries []Entry) (latest model.Instant) {
	for _, e := range entries {
		if e.Group != entries[0].Group {
			break
		}
		if e.Pair != nil {
			latest = max(latest, e.Pair.LastCommit().MadeBefore())
		}
	}
	return latest
}

// HasOffset reports whether the coordinator has a committed offset for the entry.
func (e *Entry) HasOffset() bool { return e.Pair != nil && e.Pair.HasOffset() }

// CanExpire reports whether the entry has a committed offset, or an assumed one that expires with the group's other offsets.
func (e *Entry) CanExpire() bool { return e.Pair != nil && (e.Pair.HasOffset() || e.Pair.SawArrival()) }

// commit returns what is known of the entry's last commit, for working out when it expires. e.Pair must not be nil.
func (e *Entry) commit() expiry.Commit { return e.Pair.ExpiryFacts(e.Part.Key.Topic) }

// setSeenReading marks all entries of one group on one topic as seen reading, if a member subscribes to the topic or the
// group was seen reading any of its partitions.
func setSeenReading(entries []Entry) {
	seen := pairstate.Subscribed(entries[0].Group, entries[0].Part.Key.Topic)
	for _, e := range entries {
		if e.Pair != nil && e.Pair.Consumer().SeenReading() {
			seen = true
			break
		}
	}
	for i := range entries {
		entries[i].SeenReading = seen
	}
}

// setRetiredBeside marks the entries without an offset of one group on one topic, if the group has given up that topic.
// Unlike hasGivenUp, it counts only reported pairs: one that is no longer reported must not retire those that still are.
func setRetiredBeside(entries []Entry) {
	i := slices.IndexFunc(entries, func(e Entry) bool { return isGivenUp(e.Pair) })
	if i < 0 {
		return
	}
	for n := range entries {
		if e := &entries[n]; !e.HasOffset() {
			e.GivenUp = entries[i].Pair
		}
	}
}

// setNeverJoined marks the entries of one group on one topic if the group never joined. Only its commits then show whether
// it runs.
func (rs *Set) setNeverJoined(entries []Entry) {
	neverJoined := rs.groups.NeverJoined(entries[0].Group.Name)
	var latest model.Instant
	for i := range entries {
		e := &entries[i]
		e.NeverJoined = neverJoined
		// A commit of the log start may be a tool's.
		if neverJoined && e.HasOffset() && e.Pair.OffsetValue() > e.Part.State.Log().Start() {
			latest = max(latest, e.Pair.LastCommit().MadeAfter())
		}
	}
	runs := rs.snapshot.At.Sub(latest).Duration() < threshold.FirstCommitWait
	for i := range entries {
		e := &entries[i]
		e.StillCommits = runs
		e.CommitsElsewhere = runs && e.Pair != nil && latest.Sub(e.Pair.LastCommit().MadeBefore()) > reset.MaxCommitInterval
		if neverJoined && !e.HasOffset() {
			rs.setPassedOver(e, latest)
		}
	}
}

// setPassedOver notes whether records have waited on an entry's partition while its group committed elsewhere, and whether they
// did so for long. lastCommit is the time of the last such commit.
func (rs *Set) setPassedOver(e *Entry, lastCommit model.Instant) {
	log := e.Part.State.Log()
	since, haveWaited := rs.recordsWaitSince(e)
	e.MayBeAssigned = !haveWaited || since > lastCommit
	lastArrival, _ := log.HighWatermarks().Rose()
	longEnough := min(passedOverFor, history.TimeScale(log, rs.snapshot.At))
	e.IsPassedOver = haveWaited && min(lastArrival, lastCommit).Sub(since) >= longEnough
}

// recordsWaitSince returns when a poll first saw records on an entry's partition. Records from before the group appeared do not
// count.
func (rs *Set) recordsWaitSince(e *Entry) (_ model.Instant, ok bool) {
	log := e.Part.State.Log()
	began, _ := rs.groups.Lifetime(e.Group.Name)
	from, known := logs.EndAt(log, began)
	if !known {
		from = log.Start()
	}
	if firstRead, firstEnd, _ := log.HighWatermarks().First(); model.Offset(firstEnd) > from {
		return firstRead, true
	}
	return log.HighWatermarks().Passed(int64(from) + 1)
}

// RememberExpiry stores in e.Pair when its committed offset expires, if that is within expiryHorizon. A later poll,
// even after an outage, can then tell that the offset may have expired in between.
func (e *Entry) RememberExpiry(now model.Instant) {
	if !e.CanExpire() {
		return
	}
	switch {
	case e.Expiry.Known && e.Expiry.At <= now.Add(expiryHorizon):
		e.Pair.SetExpiry(e.Expiry.At)
	case e.Expiry.Known, e.Expiry.Renewed:
		e.Pair.SetExpiry(0) // No expiry is near, so clear any that was stored.
	}
}

// setOffsetsExpire sets when each committed offset of one group on one topic expires.
//
// An offset that still exists after it should have expired was renewed: a consumer committed it again unchanged. The
// same consumers commit all offsets on the topic, so one renewed offset shows that the others are renewed too.
func setOffsetsExpire(schedule *expiry.Schedule, entries []Entry) {
	anyRenewed := false
	for i := range entries {
		e := &entries[i]
		if !e.HasOffset() {
			continue
		}
		at, renewed := schedule.EarliestExpiry(e.commit(), e.Pair.ReadAt())
		if !at.IsKnown() && !renewed {
			at = schedule.Remembered(e.Pair.Expiry(), e.Pair.ReadAt())
		}
		e.Expiry.At, e.Expiry.Known = at.Get()
		e.Expiry.Renewed = renewed
		// A group that has stopped using the topic is not renewing its offsets there.
		if renewed && !e.Pair.Activity().Left {
			anyRenewed = true
		}
	}
	if !anyRenewed {
		return
	}
	for i := range entries {
		e := &entries[i]
		if !e.HasOffset() {
			continue
		}
		at, known := schedule.ExpiryIfRenewed(e.Pair.ReadAt(), e.Pair.Consumer().State().ActiveAt).Get()
		postpones := !e.Expiry.Known || at > e.Expiry.At
		if known && postpones {
			e.Expiry.At, e.Expiry.Known = at, true
			e.Expiry.Renewed = true
		}
	}
}

// estimateUnknownExpiries estimates the expiry of each committed offset for which setOffsetsExpire has found no time.
func estimateUnknownExpiries(schedule *expiry.Schedule, entries []Entry) {
	for i := range entries {
		e := &entries[i]
		if e.HasOffset() && !e.Expiry.Known {
			lastRead := e.Pair.LastRead()
			estimate := schedule.Estimate(lastRead, e.Pair.Required(), e.Pair.ReadAt())
			e.Expiry.At, e.Expiry.Estimated = estimate.Get()
			e.Expiry.Undated = lastRead != nil && lastRead.Settled && !estimate.IsKnown()
		}
	}
}

// shareLastExpiry gives the assumed offsets of one group on one topic the expiry of its last committed offset there.
func shareLastExpiry(schedule *expiry.Schedule, entries []Entry) {
	var last *Entry
	for i := range entries {
		if e := &entries[i]; e.HasOffset() && (last == nil || e.Expiry.At > last.Expiry.At) {
			last = e
		}
	}
	for i := range entries {
		switch e := &entries[i]; {
		case e.HasOffset() || !e.CanExpire():
		case last != nil:
			e.Expiry = last.Expiry
		default: // A sidecar may watch none of those partitions. The offsets of a classic group expire together.
			at, _ := schedule.EarliestExpiry(e.commit(), e.Pair.ReadAt())
			e.Expiry.At, e.Expiry.Known = at.Get()
		}
	}
}
