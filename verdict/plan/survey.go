package plan

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/unread"
)

// survey is what one pass over all pairs of a group shows. A poll takes an [Outline] from it, and a request
// the whole plan.
type survey struct {
	topics []topicSurvey
	// offsets has every offset of the group that a commit can set, and byHand those that only the operator can move. others has
	// the partitions that get no commit.
	offsets, byHand, others []PlannedOffset
	// kinds leaves out the partitions that the group is not expected to read, and unexpected is set if a plan has any.
	kinds      StepKinds
	unexpected bool
	commits    bool // commits is set if some offset needs a commit, for which the consumers must be stopped.
	// setsFirstOffset is set if offsets has a partition with NothingUnread. No message asks for that commit.
	setsFirstOffset       bool
	neverJoined, isBehind bool
	// advances is set if the group reads some partition, and hasStopped if the consumer of one seems to have stopped,
	// or has not run since a reset.
	advances, hasStopped bool
}

// topicSurvey is the part of a survey for one topic.
type topicSurvey struct {
	Reader
	// isCovered is set if the plan covers the topic. isInUse is set unless the group seems retired on all partitions, and seemsLeft
	// if it seems to have left them all.
	isCovered, isInUse, seemsLeft bool
	// moves is set if an offset must move or can be rewound.
	moves bool
	// hasOffset is set if the group has an offset on some partition, or the plan sets one.
	hasOffset bool
	// mayNeverCommit is set if the group is not required, and has never committed on the topic although its members had records there.
	mayNeverCommit bool
	// mayBeAssigned is set if nothing shows whether a group that never joins reads some partition with unread records.
	mayBeAssigned bool
	// nextLoss is when retention may delete unread or skipped records at the group's present rate, and lossIfStopped is that time
	// if it reads no more. Both leave out the times that are unknown.
	nextLoss, lossIfStopped model.Instant
	// resumeBy is when retention may delete the record at which the group resumes, and expiry when an offset may expire.
	resumeBy, expiry model.Maybe[model.Instant]
	backlog          backlog

	isUnreadable, isBeyondEnd bool
}

// survey overwrites s with the survey of one group. It reuses the lists of s.
func (p *Planner) survey(s *survey, group string, readers []Reader) {
	*s = survey{topics: s.topics[:0], offsets: s.offsets[:0], byHand: s.byHand[:0], others: s.others[:0]}
	for _, r := range readers {
		t := topicSurvey{Reader: r, nextLoss: model.Forever, lossIfStopped: model.Forever, resumeBy: forecast.Never(), expiry: forecast.Never()}
		firstOffset, firstOther := len(s.offsets), len(s.others)
		p.pairs = p.report.AppendPairs(p.pairs[:0], r.From, r.To)
		t.isCovered = r.Requirement.MayNeedAny(p.pairs)
		t.seemsLeft = t.isCovered
		for i := 0; i < len(p.pairs) && t.isCovered; i++ {
			f := unread.Resume(&p.pairs[i])
			t.isInUse, t.seemsLeft = t.isInUse || f.Guess == unread.InUse, t.seemsLeft && f.Guess == unread.Left
			p.surveyPair(s, &t, f)
		}
		if until, isProtected := p.in.Changes.Extensions[r.Topic].Groups[group].Until.Get(); isProtected && t.isCovered {
			t.resumeBy = earlierOrUnknown(t.resumeBy, model.Known(until)) // protect may restore the retention then.
		}
		isStopped := !s.neverJoined && !p.snapshot.Groups[group].HasMembers()
		if isStopped && t.hasOffset && !p.UsesEarliest(group, r.Topic) {
			s.planFirstOffsets(firstOther)
		}
		t.mayNeverCommit = t.isCovered && p.mayNeverCommit(r)
		if t.mayNeverCommit {
			s.leaveToOperator(firstOffset, p.UsesEarliest(group, r.Topic))
		}
		p.noteWaits(s, &t, s.offsets[min(firstOffset, len(s.offsets)):])
		s.topics = append(s.topics, t)
	}
	for topic := range p.rememberedToMove(group) {
		s.kinds.Add(NoCommitYet, p.UsesEarliest(group, topic))
	}
	for topic, hasLeft := range p.in.Readers.RememberedWithUnread(p.snapshot, p.report.Remembered.Group(group)) {
		if !p.UsesEarliest(group, topic) {
			s.kinds.addWait(hasLeft)
		}
	}
	p.addUnseenSkips(s, group, readers)
	s.kinds.IsMoving = s.advances && !s.hasStopped
}

// noteWaits adds to the kinds of step whether the answer about the start is to wait for one of a topic's offsets.
func (p *Planner) noteWaits(s *survey, t *topicSurvey, offsets []PlannedOffset) {
	for _, o := range offsets {
		isUndecided := o.Reason == NoCommitYet && (t.mayBeAssigned || t.mayNeverCommit)
		if !o.Reason.Moves() || isUndecided || p.protectRestores(t.Pair(o.Partition), o.Reason) {
			continue
		}
		if isHarmless := o.Reason.isHarmlessWithEarliest() && p.UsesEarliest(t.Group, t.Topic); !isHarmless {
			s.kinds.addWait(t.seemsLeft)
			return
		}
	}
}

// leaveToOperator keeps the plan from committing s.offsets[from:] unasked, because a consumer that never commits there would then
// page for ever. A group that uses earliest needs no such commit at all.
func (s *survey) leaveToOperator(from int, usesEarliest bool) {
	for i := from; i < len(s.offsets); i++ {
		s.offsets[i].DependsOnReset = true
	}
	if usesEarliest {
		s.offsets, s.others = s.offsets[:from], append(s.others, s.offsets[from:]...)
		s.commits = slices.ContainsFunc(s.offsets, func(o PlannedOffset) bool { return o.Reason != OffsetKept && o.Reason != NothingUnread })
	}
}

// planFirstOffsets moves the partitions with NothingUnread from s.others[from:] to s.offsets.
func (s *survey) planFirstOffsets(from int) {
	rest := s.others[from:]
	s.others = s.others[:from]
	for _, o := range rest {
		if o.Reason == NothingUnread {
			s.offsets, s.setsFirstOffset = append(s.offsets, o), true
		} else {
			s.others = append(s.others, o)
		}
	}
}

// addUnseenSkips adds the rewinds on partitions for which the report has no forecast of the group, as after a leader has moved away
// from a sidecar. The commit there is unknown, so nothing but a rewind sets it.
func (p *Planner) addUnseenSkips(s *survey, group string, readers []Reader) {
	skips := p.rewindable[group]
	if len(skips) == 0 {
		return
	}
	for _, skip := range skips {
		key := skip.Key().PartitionKey
		isListed := len(s.offsets) > 0 && s.offsets[len(s.offsets)-1].PartitionKey == key
		if isListed || skip.External || p.hasPair(readers, key) || p.in.Readers.Of(p.snapshot, group, key.Topic).Exempt() {
			continue
		}
		o := PlannedOffset{PartitionKey: key, Reason: OffsetSkipped, Target: skip.Skipped.To}
		s.offsets, s.commits = append(s.offsets, o.withRewind(skips.OnTopic(key.Topic).OnPartition(key.Partition), p.now)), true
		s.kinds.Commits, s.kinds.Rewinds = true, true
	}
}

// hasPair reports whether the report has a forecast for one of a group's readers on a partition.
func (p *Planner) hasPair(readers []Reader, partition model.PartitionKey) bool {
	n, found := findReader(readers, partition.Topic)
	if !found {
		return false
	}
	r := &readers[n]
	_, found = sort.Find(r.To-r.From, func(i int) int { return cmp.Compare(partition.Partition, p.report.Key(r.From+i).Partition) })
	return found
}

// findReader returns where a topic is among the sorted readers of one group, or where it belongs.
func findReader(readers []Reader, topic string) (int, bool) {
	return slices.BinarySearchFunc(readers, topic, func(r Reader, topic string) int { return cmp.Compare(r.Topic, topic) })
}

// surveyPair adds the offset and the deadlines of one pair.
func (p *Planner) surveyPair(s *survey, t *topicSurvey, f unread.Resumption) {
	s.neverJoined = s.neverJoined || f.Standing.NeverJoined
	s.isBehind = s.isBehind || f.Reason == unread.InUse && !f.KeepsUp()
	s.advances = s.advances || p.advances(f.Pair)
	s.hasStopped = s.hasStopped || f.Position.ResetUnproven || f.HasStopped(p.now) && !f.Pace.CommitsElsewhere
	t.isUnreadable = t.isUnreadable || p.restsOnFailedRead(f.Pair)
	isBeyondEnd := f.Quality.Reason == model.Known(forecast.BeyondEnd)
	t.isBeyondEnd = t.isBeyondEnd || isBeyondEnd

	o := p.offsetOf(f.Pair, t.Asked.IsLosing)
	mayBeAssigned := o.Reason == "" && f.Unconsumed.MayBeAssigned && canReset(f.Pair) && !p.UsesEarliest(f.Key.Group, f.Key.Topic)
	isWarnedOf := f.Unconsumed.Offsets.IsKnown() && slices.Contains(t.Asked.Uncommitted, f.Key.Partition)
	isUnexpected := mayBeAssigned || o.Reason == "" && (startMaySkipUnconsumed(f) || isWarnedOf)
	if isUnexpected {
		o = p.firstOffsetOf(f.Pair)
		s.unexpected = s.unexpected || f.Guess != unread.Left
	}
	if mayBeAssigned {
		o.DependsOnReset, t.mayBeAssigned = true, true
	}
	skips := p.rewindable[f.Key.Group].OnTopic(f.Key.Topic).OnPartition(f.Key.Partition)
	polled := o.Reason
	// A consumer that runs moves past a deleted marker by itself, so no alert is due. But a start would skip the backlog.
	if o.Reason == OffsetKept && f.IsOutOfRange() && f.Lag().Or(0) > 0 {
		o.Reason = BelowLogStart
	}
	o = o.afterSkips(skips, p.now).withRewind(skips, p.now)
	switch {
	case o.Reason == "":
		p.surveyUncommitted(s, t, f, o)
		return
	case isUnexpected && !mayBeAssigned && f.Standing.NeverJoined && !o.Rewind.IsKnown():
		o.Reason = NotExpected
		s.byHand = append(s.byHand, o)
		return
	case isBeyondEnd && !o.Rewind.IsKnown():
		o.Reason = BeyondEnd
		s.others = append(s.others, o)
	case canReset(f.Pair):
		s.offsets = append(s.offsets, o)
		s.commits = s.commits || o.Reason != OffsetKept
		// An alert's reason follows the polls, and goes by what the group must read.
		if !isUnexpected && f.Guess != unread.Left && !p.protectRestores(f.Key, polled) {
			s.kinds.Add(polled, p.UsesEarliest(f.Key.Group, f.Key.Topic))
		}
		if o.Rewind.IsKnown() {
			s.kinds.Commits, s.kinds.Rewinds = true, true
		}
	case o.Reason != OffsetKept:
		s.byHand = append(s.byHand, o)
	}
	t.hasOffset = true
	t.moves = t.moves || o.Reason.Moves() || o.Rewind.IsKnown()
	t.backlog = t.backlog.largest(backlogOf(f.Pair, o, skips, p.now))
	p.addLossTimes(t, f, o)
}

// surveyUncommitted adds a partition on which the group has no offset, and no unread record that it is expected to read.
func (p *Planner) surveyUncommitted(s *survey, t *topicSurvey, f unread.Resumption, o PlannedOffset) {
	if !canReset(f.Pair) {
		return
	}
	// A group that never joins may read a quiet partition too, and never have had a record to commit.
	isQuiet := p.report.WriteRate(f.Key.PartitionKey).Or(0) == 0 && f.Unconsumed.Offsets.Or(0) == 0
	if f.Standing.NeverJoined && !f.Position.FirstUnread.IsKnown() && !isQuiet {
		o.Reason = NotExpected
	} else {
		t.hasOffset = t.hasOffset || f.Position.Kind.IsAssumed() // The group has a position, as on a topic that was created again.
		o.Reason, o.Target = NothingUnread, o.LogEnd
		o.DependsOnReset = o.LogStart < o.LogEnd && p.in.Readers.Settings.AutoOffsetReset(f.Key.Group, f.Key.Topic) == ""
		newRecordLasts := model.Known(p.now.Add(f.Log.Lifetime.Or(0)))
		if f.Log.RetentionMs.IsKnown() || f.Log.RetentionBytes.IsKnown() {
			t.resumeBy = earlierOrUnknown(t.resumeBy, p.resumeBy(f, o, newRecordLasts))
		}
	}
	s.others = append(s.others, o)
}

// protectRestores reports whether protect commits an offset again, so that no message has to ask for that.
func (p *Planner) protectRestores(pair model.PairKey, reason OffsetReason) bool {
	return reason == OffsetExpired && p.in.Cover(pair.Group, pair.Topic).RestoresOffsets
}

// addLossTimes adds when retention may delete the records from a pair's planned offset on, and when that offset may expire.
func (p *Planner) addLossTimes(t *topicSurvey, f unread.Resumption, o PlannedOffset) {
	if until, known := o.RewindUntil.Get(); known {
		t.nextLoss, t.lossIfStopped = min(t.nextLoss, until), min(t.lossIfStopped, until)
	}
	if f.Position.IsCommitted() && canReset(f.Pair) {
		expiry := f.Expiry.At
		// The estimate goes by the record before the offset. A tool's commit makes it late, unless that postpones the expiry too.
		if f.Expiry.ByConsumer || expireOneByOne(p.snapshot.Groups[f.Key.Group]) {
			expiry = expiryOf(f.Pair)
		}
		t.expiry = earlierOrUnknown(t.expiry, expiry)
	}
	next, ifStopped := p.lossTimes(f, o)
	t.resumeBy = earlierOrUnknown(t.resumeBy, p.resumeBy(f, o, ifStopped))
	hasUnread := o.Reason.Moves() || f.Reason == unread.InUse && f.MayHaveLag()
	if hasUnread || f.Log.ProduceRate.Or(0) > 0 {
		t.nextLoss, t.lossIfStopped = min(t.nextLoss, next.Or(model.Forever)), min(t.lossIfStopped, ifStopped.Or(model.Forever))
	}
}

// leastMargin is Kafka's default time between two retention checks.
const leastMargin = model.Millis(300_000)

// resumeBy returns until when a group can resume at a planned offset. estimate is when retention deletes that offset. A consumer
// that starts a second later applies auto.offset.reset, so the result is the floor. An offset without one gets a margin.
func (p *Planner) resumeBy(f unread.Resumption, o PlannedOffset, estimate model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	hasSizeLimit := f.Log.RetentionBytes.Or(-1) >= 0
	// Nothing is unread there yet, but a start skips whatever arrives before it.
	staysOutOfRange := o.Reason == OffsetKept && f.IsOutOfRange()
	at, isKnown := estimate.Get()
	switch {
	case staysOutOfRange, hasSizeLimit && !p.knowsSize(f.Pair):
		return model.Maybe[model.Instant]{}
	case o.Committed == model.Known(o.Target) && f.IfStopped.Floor.IsKnown(), f.Reason == unread.MayBeMarkers:
		return earlierOrUnknown(estimate, f.IfStopped.Floor)
	case !isKnown || at == model.Forever:
		return estimate
	case hasSizeLimit:
		return model.Known(at.Add(-max(leastMargin, at.Sub(p.now)/10)))
	}
	return model.Known(at.Add(-leastMargin))
}

// knowsSize reports whether the last poll knows the size of a pair's log.
func (p *Planner) knowsSize(f *forecast.Pair) bool {
	leaderFails := func(p model.Problem) bool {
		return p.Stage == model.StageLogDirs && (!p.HasBroker || model.Known(p.Broker) == f.Log.Leader)
	}
	return f.Log.Size.IsKnown() && !f.Log.Basis.Has(logs.TimeOnly) && !slices.ContainsFunc(p.snapshot.Problems, leaderFails)
}

// lossTimes returns when retention may delete a record from the offset's target on, at the group's present rate and if it reads
// no more.
func (p *Planner) lossTimes(f unread.Resumption, o PlannedOffset) (next, ifStopped model.Maybe[model.Instant]) {
	outlook, _ := p.report.Outlook(f.Key.PartitionKey)
	switch {
	case o.Reason == NoCommitYet && f.Unconsumed.Offsets.Or(0) > 0:
		at := f.Unconsumed.Deadline
		if f.HasUncommittedBacklog() {
			at = earlierOrUnknown(at, f.LossIfStopped(p.now).At)
		}
		return at, at
	case o.Reason == BelowLogStart, f.Position.HasExpired():
		at := f.FurtherLoss(outlook, p.now).At
		return at, at
	case f.Reason != unread.InUse:
		return forecast.Never(), forecast.Never() // Only transaction markers are unread.
	}
	ifStopped = cmp.Or(f.LossIfStopped(p.now).At, f.IfStopped.Floor)
	hasNoConsumer := f.Standing.GroupState == model.EmptyState && !f.Standing.NeverJoined
	if mayKeepUp := f.LacksHistory() && !hasNoConsumer && !f.IfStopped.DueByAge.IsKnown(); mayKeepUp {
		return forecast.Never(), ifStopped
	}
	return f.NextLoss(outlook, p.now).At, ifStopped
}

// expireOneByOne reports whether each offset of a group expires by its own commit. Those of a classic group that joins expire
// together, after its last member has left.
func expireOneByOne(g model.Group) bool { return g.Kind != model.KindClassic || g.ProtocolType == "" }

// expiryOf returns from when a committed offset may expire.
func expiryOf(f *forecast.Pair) model.Maybe[model.Instant] {
	return cmp.Or(f.Expiry.At, f.Expiry.Estimate)
}

// earlierOrUnknown returns the earlier of two times. That is unknown if either is.
func earlierOrUnknown(a, b model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	return model.MaybeOf(min(a.Or(0), b.Or(0)), a.IsKnown() && b.IsKnown())
}

// restsOnFailedRead reports whether the last poll could not read a pair's offsets or its topic's config.
func (p *Planner) restsOnFailedRead(f *forecast.Pair) bool {
	failures := []forecast.Reason{forecast.Stale, forecast.Unreadable, forecast.ConfigUnreadable}
	isOwnSource := f.Standing.GroupKind == model.KindExternal
	isFromEarlierPoll := !isOwnSource && f.InputsAt(p.now) < p.snapshot.Started
	lacksExpiredOffset := f.Quality.Reason == model.Known(forecast.ExpiredPosition) && !f.Position.HasExpired()
	return slices.Contains(failures, f.Quality.Reason.Or(0)) || isFromEarlierPoll || lacksExpiredOffset || f.IsStale(p.now, p.in.MaxAge)
}

// startMaySkipUnconsumed reports whether a group that joins has no commit on a partition, and unread offsets there of which no
// alert needs to warn yet. They count even if they look like markers, or if a commit seems to be on its way. Old records that
// retention never deletes do not count, because the group may have begun after them on purpose.
func startMaySkipUnconsumed(f unread.Resumption) bool {
	getsPartition := canReset(f.Pair) && !f.Standing.NeverJoined
	hasUnread := f.Unconsumed.Offsets.Or(0) > 0 && (f.Unconsumed.SeenArriving || f.Unconsumed.Deadline != forecast.Never())
	return f.Reason == unread.Uncommitted && getsPartition && hasUnread
}

// advances reports whether a consumer reads the partition of f.
func (p *Planner) advances(f *forecast.Pair) bool {
	if f.Standing.NeverJoined {
		return f.Pace.StillCommits
	}
	keepsUp := f.State == model.Known(forecast.CaughtUp) && p.snapshot.Groups[f.Key.Group].HasMembers()
	return keepsUp || f.State == model.Known(forecast.Progressing)
}
