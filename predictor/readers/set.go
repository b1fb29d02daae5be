package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/remembered"
)

// Set holds what is known of every group on every topic.
type Set struct {
	logs      *logs.Set
	poll      model.Millis
	snapshot  *model.Snapshot // snapshot is the last poll, or nil before the first.
	rules     Rules           // rules are those of the last poll.
	firstPoll model.Instant   // firstPoll is when the first poll began.

	pairs      store
	saved      savedState
	remembered *remembered.Store
	groups     *expiry.Groups
	stopped    *stoppedGroups
	losses     losses.List
	// reportedLosses is the last result of Losses.
	reportedLosses []losses.Record
	// skipChecked holds the pairs that were already checked for records skipped while no exporter was running.
	skipChecked map[model.PairKey]bool

	// The following fields are rebuilt at each poll.
	turns Turns
	// partlyCommitted lists where a group has committed offsets on some, but not all, partitions of a topic.
	partlyCommitted []model.ReaderKey
	vanished        vanishedOffsets
	// successors is as in forecast.Report.
	successors map[string]string
	// siblings caches, by topic, which groups are instances of one service that split the partitions among themselves.
	siblings map[string]siblings
	index    Index
	view     logs.View
}

// NewSet returns a set without groups. poll is the poll interval, and lossRecords limits the list of losses.
func NewSet(partitions *logs.Set, poll model.Millis, lossRecords int) *Set {
	groups := expiry.NewGroups()
	return &Set{
		logs:        partitions,
		poll:        poll,
		saved:       newSavedState(0),
		remembered:  remembered.NewStore(remembered.MaxPairs),
		groups:      groups,
		stopped:     &stoppedGroups{groups: groups},
		losses:      losses.NewList(lossRecords),
		skipChecked: map[model.PairKey]bool{},
		turns:       Turns{},
		vanished:    vanishedOffsets{},
		siblings:    map[string]siblings{},
		view:        partitions.NewView(),
	}
}

// Observe updates the groups with one poll, and records their losses. The logs must have observed that poll, and removed are
// the partitions that they no longer have.
func (rs *Set) Observe(s *model.Snapshot, rules Rules, removed map[model.PartitionKey]*logs.Partition) {
	previous := rs.snapshot
	if previous == nil {
		rs.firstPoll = s.Started
	}
	s = rs.withUnreadableSources(s)
	rs.snapshot, rs.rules = s, rules
	rs.index.isCurrent = false
	clear(rs.siblings)
	rs.losses.Trim(s.At, func(key model.PairKey) bool { return rules.exempts(key.Reader()) })
	rs.rememberReadersOfOldTopics(previous)
	rs.observeDeletedTopics(s, removed)
	rs.losses.FollowDropped(s.At, rs.logStartOf)

	// The losses that the following steps add begin at firstNewLoss, and are put in a fixed order afterwards.
	firstNewLoss := len(rs.losses.All())
	for _, lastKnown := range rules.LastOffsets {
		rs.applyLastCommit(lastKnown)
	}
	rs.restoreReturningGroups()
	rs.groups.Observe(s, rs.poll, rs.commits)
	rs.keepGroupsOfRecreatedTopics(s)
	rs.observeArrivals(previous)
	rs.observePairs(s, previous)
	rs.observeAssignments(previous)
	rs.restoreWithoutOffsets(s)
	rs.followRemembered()
	rs.resumeRemembered()
	rs.observeNewTopics(previous)
	rs.retireReplacedGroups(s)
	rs.completePositions()
	rs.observeWaits()
	rs.keepArrivals()
	if rs.pairs.anyWithoutOffset() {
		rs.pairs.deleteFunc(rs.dropWithGroup)
	}
	rs.followExpired()
	rs.rememberGoneGroups()
	rs.remembered.Trim(rules.remembering(), s.At)
	rs.losses.RenumberFrom(firstNewLoss)
	rs.observeRewinds()
}

// ForgetTimes drops the histories that are dated by the exporter's clock, after that clock was set back.
func (rs *Set) ForgetTimes() {
	for _, pair := range rs.pairs.all {
		pair.Consumer().ForgetTimes()
		pair.ForgetWait()
	}
}

// dropWithGroup reports whether to drop a group's state on a partition (pair) because the group is no longer tracked.
// Until then the state is kept even without a committed offset, so that its loss counters do not restart. If the offset
// has expired, the state is copied to rs.saved, from where rememberGoneGroups takes it. So is that of a recent Deletion.
func (rs *Set) dropWithGroup(key model.PairKey, pair *pairstate.Pair) bool {
	if rs.groups.Get(key.Group) != nil {
		return false
	}
	_, isGone := rs.groups.GoneSince(key.Group, rs.snapshot.At)
	if isGone && pair.Expired() || pair.Deletion().IsRecent(rs.snapshot.At) {
		rs.saved.pairs[key] = pair.Save(key, rs.saved.at)
	}
	return true
}

// observePairs updates each pair (one group on one partition) with the poll's committed offset, one group and topic at
// a time. It then updates or drops the pairs for which the poll has no offset.
func (rs *Set) observePairs(s, previous *model.Snapshot) {
	var activity pairstate.GroupActivity
	var backlogs []backlog
	rs.pairs.withOffset = 0
	rs.partlyCommitted = rs.partlyCommitted[:0]
	clear(rs.turns)
	rs.stopped.startPoll(s)
	for _, listing := range rs.groups.Listed {
		g := listing.Group
		poll := pairstate.Poll{Snapshot: s, Group: g, PreviousRead: listing.PreviousRead, Absence: listing.Absence}
		for _, offsets := range g.Offsets.Topics {
			backlogs = rs.observeTopicOfGroup(&poll, previous, offsets, &activity, backlogs[:0])
			// Detect whether the group works off its lagging partitions one at a time.
			rs.turns.observe(backlogs, s.Started)
		}
		// Decide from all of the group's partitions whether it still uses its offsets.
		activity.Apply(&poll)
		rs.stopped.finishGroup(g)
	}
	if rs.pairs.anyWithoutOffset() {
		rs.pairs.deleteFunc(rs.observeMissingOffset)
	}
}

// observeTopicOfGroup updates the state of poll.Group on each partition of one topic, and records its losses. offsets are
// the group's offsets there. activity collects evidence on whether the group still uses its
// offsets. The partitions on which a group with consumers is behind are appended to backlogs, which is returned.
func (rs *Set) observeTopicOfGroup(
	poll *pairstate.Poll, previous *model.Snapshot, offsets []model.PartitionOffset, activity *pairstate.GroupActivity, backlogs []backlog,
) []backlog {
	g := poll.Group
	reader := model.ReaderKey{Group: g.Name, Topic: offsets[0].Key.Topic}
	required, startsAtEarliest := rs.rules.mustRead(reader), rs.startsAtEarliest(reader)
	if len(offsets) < int(rs.snapshot.Topics[reader.Topic].Partitions) {
		rs.partlyCommitted = append(rs.partlyCommitted, reader)
	}
	stored := rs.pairs.find(reader)
	for i := range offsets {
		partitionKey := offsets[i].Key
		part := rs.logs.Get(partitionKey)
		if part == nil {
			continue
		}
		key := reader.Pair(part.Key.Partition)
		pair := stored.pair(key.Partition)
		if pair == nil {
			pair = rs.track(key)
		}
		pair.SetRequired(required)
		pair.SetStartsAtEarliest(startsAtEarliest)
		if pair.Assumed() {
			poll.CommitInterval = rs.commitIntervalOn(reader)
			poll.CommitsOnlyAfterReading = partitionKey.Partition < rs.assignedWhileCommitting(reader)
		}
		poll.Key = partitionKey
		poll.Partition = &part.State
		poll.Commit = offsets[i].Commit()
		poll.Retired = pair.Retired()
		part.State.TrackAppendTimes()
		if deletedLog := part.State.DeletedLogOf(pair.TopicID()); deletedLog != nil {
			// The topic was re-created. That is no loss if Kafka Streams was reset and computes the records again.
			rs.excuseRecomputed(key, pair, deletedLog.End)
		}
		if pair.HasOffset() && pair.TopicID() == part.State.ID() {
			rs.recordLosses(key, g, pair.Observe(poll))
		} else {
			poll.UnreadFrom = rs.unreadBeforeFirstCommit(key, part, previous)
			rs.recordLosses(key, g, rs.observeFirstOnTopic(key, pair, poll))
			poll.UnreadFrom = model.Maybe[model.Offset]{}
		}
		activity.Add(pair, poll)
		rs.stopped.add(g, pair, part)
		if pair.HasOffset() {
			rs.pairs.withOffset++
		}
		if b, behind := backlogOf(pair, part.State.Log()); behind && !pairstate.ConsumersLeft(g) {
			backlogs = append(backlogs, b)
		}
	}
	return backlogs
}

// observeMissingOffset updates a group's state on a partition if the poll has no committed offset for it. drop tells
// the caller to discard that state: it is true if the topic was re-created and the group has no loss to report.
func (rs *Set) observeMissingOffset(key model.PairKey, pair *pairstate.Pair) (drop bool) {
	if rs.snapshot.Groups[key.Group].Offsets.Has(key.PartitionKey) {
		return false
	}
	rs.rememberTopic(key, pair)
	// An offset that disappeared long ago did not go with its topic, so a re-creation is not counted against it.
	if !removedEarlier(pair.Offset(), rs.snapshot.At, rs.poll) {
		drop = rs.countRecreation(key, pair)
	}
	rs.observeNoOffset(key, pair)
	return drop
}

// track returns the state of a pair that is not tracked yet. It restores that from its checkpoint, or else creates it.
func (rs *Set) track(key model.PairKey) *pairstate.Pair {
	pair := rs.saved.takePair(key)
	rs.pairs.add(key, pair)
	return pair
}

// partitionOf returns the polled partition of a pair, or nil if there is none with that topic ID.
func (rs *Set) partitionOf(key model.PairKey, topic model.TopicID) *logs.Partition {
	if part := rs.logs.Get(key.PartitionKey); part != nil && part.State.ID() == topic {
		return part
	}
	return nil
}

func has[K comparable, V any](m map[K]V, key K) bool {
	_, ok := m[key]
	return ok
}

// ObserveSamples takes offsets that were read since the last poll, and reports whether they show a loss.
func (rs *Set) ObserveSamples(samples []model.OffsetSample) (lost bool) {
	for _, s := range samples {
		if pair := rs.pairs.get(s.Key); pair != nil {
			g := rs.snapshot.Groups[s.Key.Group]
			losses := pair.ObserveSample(&g, s)
			rs.recordLosses(s.Key, &g, losses)
			lost = lost || len(losses) > 0
			rs.observeSampledRewind(s, pair.TopicID())
		}
	}
	return lost
}
