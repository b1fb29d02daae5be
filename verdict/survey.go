package verdict

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/verdict/unread"
)

// survey is what one pass over all pairs of a group shows. A poll takes the raises and the kinds of step from it, and a
// [Planner] the whole plan.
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
	setsFirstOffset bool
	neverJoined     bool
}

// topicSurvey is the part of a survey for one topic.
type topicSurvey struct {
	verdict *Verdict
	// isCovered is set if the plan covers some partition, and isInUse if the group does not seem to have abandoned all those.
	isCovered, isInUse bool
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

// verdictsOf returns the verdicts of one group. The verdicts must be sorted by key.
func verdictsOf(verdicts []Verdict, group string) []Verdict {
	from := sort.Search(len(verdicts), func(i int) bool { return verdicts[i].Group >= group })
	to := sort.Search(len(verdicts), func(i int) bool { return verdicts[i].Group > group })
	return verdicts[from:to]
}

// survey overwrites s with the survey of one group. It reuses the lists of s.
func (e *evaluation) survey(s *survey, group string) {
	verdicts := verdictsOf(e.verdicts, group)
	*s = survey{topics: s.topics[:0], offsets: s.offsets[:0], byHand: s.byHand[:0], others: s.others[:0]}
	for n := range verdicts {
		v := &verdicts[n]
		t := topicSurvey{verdict: v, nextLoss: model.Forever, lossIfStopped: model.Forever, resumeBy: never(), expiry: never()}
		firstOffset, firstOther := len(s.offsets), len(s.others)
		pairs := e.pairsOf(v)
		for i := range pairs {
			wasAbandoned := pairs[i].Status == forecast.StatusAbandoned
			if f, isCovered := asPlanned(&pairs[i], v.Requirement); isCovered {
				t.isCovered, t.isInUse = true, t.isInUse || !wasAbandoned
				e.surveyPair(s, &t, f)
			}
		}
		if until, isProtected := e.extensions[v.Topic].Groups[v.Group].Until.Get(); isProtected && t.isCovered {
			t.resumeBy = earlierOrUnknown(t.resumeBy, model.Known(until)) // protect may restore the retention then.
		}
		isStopped := !s.neverJoined && !e.snapshot.Groups[group].HasMembers()
		if isStopped && t.hasOffset && !e.usesEarliest(group, v.Topic) {
			s.planFirstOffsets(firstOther)
		}
		t.mayNeverCommit = t.isCovered && e.mayNeverCommit(v)
		if t.mayNeverCommit {
			s.leaveToOperator(firstOffset, e.usesEarliest(group, v.Topic))
		}
		s.topics = append(s.topics, t)
	}
	for topic := range e.rememberedToMove(group) {
		s.kinds.add(NoCommitYet, e.usesEarliest(group, topic))
	}
	e.addUnseenSkips(s, group)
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
func (e *evaluation) addUnseenSkips(s *survey, group string) {
	skips := e.rewindable[group]
	if len(skips) == 0 {
		return
	}
	for _, skip := range skips {
		key := skip.Key().PartitionKey
		isListed := len(s.offsets) > 0 && s.offsets[len(s.offsets)-1].PartitionKey == key
		if isListed || skip.External || e.hasPair(group, key) || e.readers.Of(e.snapshot, group, key.Topic).Exempt() {
			continue
		}
		o := PlannedOffset{PartitionKey: key, Reason: OffsetSkipped, Target: skip.Skipped.To}
		s.offsets, s.commits = append(s.offsets, o.withRewind(skips.onTopic(key.Topic).onPartition(key.Partition), e.now)), true
		s.kinds.Commits, s.kinds.Rewinds = true, true
	}
}

// hasPair reports whether the report has a forecast for a group on a partition.
func (e *evaluation) hasPair(group string, partition model.PartitionKey) bool {
	v := find(e.verdicts, model.ReaderKey{Group: group, Topic: partition.Topic})
	if v == nil {
		return false
	}
	_, found := sort.Find(v.To-v.From, func(i int) int { return cmp.Compare(partition.Partition, e.report.Key(v.From+i).Partition) })
	return found
}

// asPlanned returns the forecast that a plan goes by, and whether a plan covers the pair. Someone who asks for a group's plan
// means to start it.
func asPlanned(f *forecast.Pair, requirement unread.Requirement) (planned *forecast.Pair, isCovered bool) {
	planned = f.IfStartedAgain()
	return planned, !requirement.Exempt() && !planned.Status.Retired()
}

// surveyPair adds the offset and the deadlines of one pair.
func (e *evaluation) surveyPair(s *survey, t *topicSurvey, f *forecast.Pair) {
	s.neverJoined = s.neverJoined || f.Standing.NeverJoined
	t.isUnreadable = t.isUnreadable || e.restsOnFailedRead(f)
	isBeyondEnd := f.Quality.Reason == model.Known(forecast.BeyondEnd)
	t.isBeyondEnd = t.isBeyondEnd || isBeyondEnd

	o := e.offsetOf(f, t.verdict.hasRisk(Losing))
	mayBeAssigned := o.Reason == "" && f.Unconsumed.MayBeAssigned && canReset(f) && !e.usesEarliest(f.Key.Group, f.Key.Topic)
	isUnexpected := mayBeAssigned || o.Reason == "" && (startMaySkipUnconsumed(f) || t.verdict.warnsOfUncommitted(f))
	if isUnexpected {
		o = e.firstOffsetOf(f)
		s.unexpected = true
	}
	if mayBeAssigned {
		o.DependsOnReset, t.mayBeAssigned = true, true
	}
	skips := e.rewindable[f.Key.Group].onTopic(f.Key.Topic).onPartition(f.Key.Partition)
	polled := o.Reason
	// A consumer that runs moves past a deleted marker by itself, so no alert is due. But a start would skip the backlog.
	if o.Reason == OffsetKept && f.IsOutOfRange() && f.Lag().Or(0) > 0 {
		o.Reason = BelowLogStart
	}
	o = o.afterSkips(skips, e.now).withRewind(skips, e.now)
	switch {
	case o.Reason == "":
		e.surveyUncommitted(s, t, f, o)
		return
	case isUnexpected && !mayBeAssigned && f.Standing.NeverJoined && !o.Rewind.IsKnown():
		o.Reason = NotExpected
		s.byHand = append(s.byHand, o)
		return
	case isBeyondEnd && !o.Rewind.IsKnown():
		o.Reason = BeyondEnd
		s.others = append(s.others, o)
	case canReset(f):
		s.offsets = append(s.offsets, o)
		s.commits = s.commits || o.Reason != OffsetKept
		// An alert's reason follows the polls, and so does what its message says about a start.
		if !isUnexpected && !e.protectRestores(f.Key, polled) {
			s.kinds.add(polled, e.usesEarliest(f.Key.Group, f.Key.Topic))
		}
		if o.Rewind.IsKnown() {
			s.kinds.Commits, s.kinds.Rewinds = true, true
		}
	case o.Reason != OffsetKept:
		s.byHand = append(s.byHand, o)
	}
	t.hasOffset = true
	t.moves = t.moves || o.Reason.Moves() || o.Rewind.IsKnown()
	t.backlog = t.backlog.largest(backlogOf(f, o, skips, e.now))
	e.addDeadlines(t, f, o)
}

// surveyUncommitted adds a partition on which the group has no offset, and no unread record that it is expected to read.
func (e *evaluation) surveyUncommitted(s *survey, t *topicSurvey, f *forecast.Pair, o PlannedOffset) {
	if !canReset(f) {
		return
	}
	// A group that never joins may read a quiet partition too, and never have had a record to commit.
	isQuiet := e.report.WriteRate(f.Key.PartitionKey).Or(0) == 0 && f.Unconsumed.Offsets.Or(0) == 0
	if f.Standing.NeverJoined && !f.Position.FirstUnread.IsKnown() && !isQuiet {
		o.Reason = NotExpected
	} else {
		t.hasOffset = t.hasOffset || f.Position.Kind.IsAssumed() // The group has a position, as on a topic that was created again.
		o.Reason, o.Target = NothingUnread, o.LogEnd
		o.DependsOnReset = o.LogStart < o.LogEnd && e.settings.AutoOffsetReset(f.Key.Group, f.Key.Topic) == ""
		newRecordLasts := model.Known(e.now.Add(f.Log.Lifetime.Or(0)))
		if f.Log.RetentionMs.IsKnown() || f.Log.RetentionBytes.IsKnown() {
			t.resumeBy = earlierOrUnknown(t.resumeBy, e.resumeBy(f, o, newRecordLasts))
		}
	}
	s.others = append(s.others, o)
}

// protectRestores reports whether protect commits an offset again, so that no message has to ask for that.
func (e *evaluation) protectRestores(pair model.PairKey, reason OffsetReason) bool {
	return reason == OffsetExpired && e.coverOf(pair.Group, pair.Topic).RestoresOffsets
}

// add notes the kind of step that an offset needs, apart from a rewind. A group that uses earliest need not wait for it.
func (k *StepKinds) add(reason OffsetReason, usesEarliest bool) {
	k.Commits = k.Commits || reason.Moves() || reason == DueToExpire
	isHarmless := usesEarliest && reason.isHarmlessWithEarliest()
	if reason.Moves() && !isHarmless {
		k.OnlyBelowLogStart = reason == BelowLogStart && (k.OnlyBelowLogStart || !k.Moves)
		k.Moves = true
	}
}

// addDeadlines adds when retention may delete the records from a pair's planned offset on, and when that offset may expire.
func (e *evaluation) addDeadlines(t *topicSurvey, f *forecast.Pair, o PlannedOffset) {
	if until, known := o.RewindUntil.Get(); known {
		t.nextLoss, t.lossIfStopped = min(t.nextLoss, until), min(t.lossIfStopped, until)
	}
	if f.Position.IsCommitted() && canReset(f) {
		expiry := f.Expiry.At
		// The estimate goes by the record before the offset. A tool's commit makes it late, unless that postpones the expiry too.
		if expireOneByOne(e.snapshot.Groups[f.Key.Group]) {
			expiry = expiryOf(f)
		}
		t.expiry = earlierOrUnknown(t.expiry, expiry)
	}
	next, ifStopped := e.lossTimes(f, o)
	t.resumeBy = earlierOrUnknown(t.resumeBy, e.resumeBy(f, o, ifStopped))
	hasUnread := o.Reason.Moves() || f.Status.Expected() && mayHaveLag(f)
	if hasUnread || f.Log.ProduceRate.Or(0) > 0 {
		t.nextLoss, t.lossIfStopped = min(t.nextLoss, next.Or(model.Forever)), min(t.lossIfStopped, ifStopped.Or(model.Forever))
	}
}

// leastMargin is Kafka's default time between two retention checks.
const leastMargin = model.Millis(300_000)

// resumeBy returns until when a group can resume at a planned offset. estimate is when retention deletes that offset. A consumer
// that starts a second later applies auto.offset.reset, so the result is the floor. An offset without one gets a margin.
func (e *evaluation) resumeBy(f *forecast.Pair, o PlannedOffset, estimate model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	hasSizeLimit := f.Log.RetentionBytes.Or(-1) >= 0
	// Nothing is unread there yet, but a start skips whatever arrives before it.
	staysOutOfRange := o.Reason == OffsetKept && f.IsOutOfRange()
	at, isKnown := estimate.Get()
	switch {
	case staysOutOfRange, hasSizeLimit && !e.knowsSize(f):
		return model.Maybe[model.Instant]{}
	case o.Committed == model.Known(o.Target) && f.IfStopped.Floor.IsKnown(), f.Status == forecast.StatusRemainder:
		return earlierOrUnknown(estimate, f.IfStopped.Floor)
	case !isKnown || at == model.Forever:
		return estimate
	case hasSizeLimit:
		return model.Known(at.Add(-max(leastMargin, at.Sub(e.now)/10)))
	}
	return model.Known(at.Add(-leastMargin))
}

// knowsSize reports whether the last poll knows the size of a pair's log.
func (e *evaluation) knowsSize(f *forecast.Pair) bool {
	leaderFails := func(p model.Problem) bool {
		return p.Stage == model.StageLogDirs && (!p.HasBroker || model.Known(p.Broker) == f.Log.Leader)
	}
	return f.Log.Size.IsKnown() && !f.Log.Basis.Has(logs.TimeOnly) && !slices.ContainsFunc(e.snapshot.Problems, leaderFails)
}

// lossTimes returns when retention may delete a record from the offset's target on, at the group's present rate and if it reads
// no more.
func (e *evaluation) lossTimes(f *forecast.Pair, o PlannedOffset) (next, ifStopped model.Maybe[model.Instant]) {
	outlook, _ := e.report.Outlook(f.Key.PartitionKey)
	switch {
	case o.Reason == NoCommitYet && f.Unconsumed.Offsets.Or(0) > 0:
		at := f.Unconsumed.Deadline
		if f.HasUncommittedBacklog() {
			at = earlierOrUnknown(at, f.LossIfStopped(e.now).At)
		}
		return at, at
	case o.Reason == BelowLogStart, f.Position.HasExpired():
		at := f.FurtherLoss(outlook, e.now).At
		return at, at
	case !f.Status.Expected():
		return never(), never() // Only transaction markers are unread.
	}
	ifStopped = cmp.Or(f.LossIfStopped(e.now).At, f.IfStopped.Floor)
	hasNoConsumer := f.Standing.GroupState == emptyState && !f.Standing.NeverJoined
	if mayKeepUp := f.LacksHistory() && !hasNoConsumer && !f.IfStopped.DueByAge.IsKnown(); mayKeepUp {
		return never(), ifStopped
	}
	return f.NextLoss(outlook, e.now).At, ifStopped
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
func (e *evaluation) restsOnFailedRead(f *forecast.Pair) bool {
	failures := []forecast.Reason{forecast.Stale, forecast.Unreadable, forecast.ConfigUnreadable}
	isOwnSource := f.Standing.GroupKind == model.KindExternal
	isFromEarlierPoll := !isOwnSource && f.InputsAt(e.now) < e.snapshot.Started
	lacksExpiredOffset := f.Quality.Reason == model.Known(forecast.ExpiredPosition) && !f.Position.HasExpired()
	return slices.Contains(failures, f.Quality.Reason.Or(0)) || isFromEarlierPoll || lacksExpiredOffset || e.isStale(f)
}

// hasRisk reports whether the message of some alert is about that risk.
func (v *Verdict) hasRisk(risk Risk) bool {
	return slices.ContainsFunc(v.Alerts, func(a Alert) bool { return a.state.Risk == risk })
}

// startMaySkipUnconsumed reports whether a group that joins has no commit on a partition, and unread offsets there of which no
// alert needs to warn yet. They count even if they look like markers, or if a commit seems to be on its way. Old records that
// retention never deletes do not count, because the group may have begun after them on purpose.
func startMaySkipUnconsumed(f *forecast.Pair) bool {
	getsPartition := canReset(f) && !f.Standing.NeverJoined && !f.Standing.Unsubscribed
	hasUnread := f.Unconsumed.Offsets.Or(0) > 0 && (f.Unconsumed.SeenArriving || f.Unconsumed.Deadline != never())
	return f.Status == forecast.StatusNeverCommitted && getsPartition && hasUnread
}

// warnsOfUncommitted reports whether NotConsumed warns of the records of a partition on which the group has never committed.
func (v *Verdict) warnsOfUncommitted(f *forecast.Pair) bool {
	return f.Unconsumed.Offsets.IsKnown() && slices.ContainsFunc(v.Alerts, func(a Alert) bool {
		return a.isAboutUncommitted() && slices.Contains(a.state.Partitions, f.Key.Partition)
	})
}

// isAboutUncommitted reports whether an alert is NotConsumed for partitions on which the group has never committed.
func (a *Alert) isAboutUncommitted() bool {
	return a.Name == NotConsumed && a.Status == forecast.StatusNeverCommitted.String()
}
