package forecast

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// forecaster computes the forecasts of the groups on one partition at one instant. It changes neither the partition nor a group.
// A forecaster is reused for many partitions: call reset after each move of its view.
type forecaster struct {
	logs.View
	index *readers.Index

	wholeLog model.Maybe[unread] // wholeLog caches what a group that never committed has left unread.
	lastFit  fit                 // lastFit caches the result of fitTrend.
}

// reset drops what the forecaster has cached of the last partition.
func (fc *forecaster) reset(index *readers.Index) {
	fc.index, fc.wholeLog, fc.lastFit = index, model.Maybe[unread]{}, fit{}
}

// forecast fills in f, which must be zero, with the forecast for one group on the forecaster's partition. It leaves out
// the fields that depend on earlier reports (see holdConclusions) or on the group's other partitions (see addTopicFields).
// Its status is what the group's behavior suggests, until settleStatus has run.
func (fc *forecaster) forecast(f *Pair, e *readers.Entry) {
	g, pair := e.Group, e.Pair
	f.Key = model.PairKey{Group: g.Name, PartitionKey: fc.Key}
	f.IfStopped.SegmentsKnown = fc.State.KnowsSegmentOf(fc.Log.Start())
	f.Pace.Replaying = pair != nil && pair.Replaying()
	f.Log = fc.Facts
	f.Standing.GroupState = g.State
	f.Standing.GroupKind = g.Kind
	f.Standing.Unsubscribed = e.Unsubscribed
	f.Standing.KeepsLeaving = e.Pair != nil && e.Pair.KeepsLeaving(fc.Now)
	// Lapsed means that the group stores its offsets outside Kafka, and that they are stale.
	if g.Lapsed(fc.Now) {
		f.Quality.StaleAge = fc.offsetsAge(g)
	}
	position, hasPosition := pair.Position(fc.State)
	if hasPosition && pair.Assumed() {
		hasPosition = fc.countsAssumedOffset(g, pair, position)
	}
	f.Position.FirstUnread = model.MaybeOf(position, hasPosition && (pair.Required() || pair.Assumed()))
	reason := fc.checkOffset(f, g, pair)
	// An assumed offset is where a group that never committed here should begin to read.
	hasAssumedOffset := hasPosition && pair.Assumed()
	switch {
	case reason == 0:
		reason = fc.predict(f, g, pair, position)
	case reason == ExpiredPosition && g.Kind != model.KindExternal:
		fc.describeExpired(f, pair, position)
		if f.Position.Kind == AssumedExpired { // The group has not read the records before an assumed offset either.
			f.Unconsumed.Offsets = fc.neverRead(g).Offsets
		}
	case reason == NoCommit && hasAssumedOffset && fc.Log.HasOffsets():
		fc.measureUncommitted(f, pair, position)
	}
	f.Quality.Reason = model.MaybeOf(reason, reason != 0)
	fc.classify(f, e, position)
	isBehind := f.Lag().Or(0) > 0 && f.State != model.Known(CaughtUp) || f.State == model.Known(Lost)
	if f.Position.IsCommitted() && isBehind {
		fc.measureProgress(f, pair)
	}
	if hasPosition {
		asOf := fc.uncommittedAt(g, pair)
		f.Backlog.Waited = cmp.Or(pair.Waited(fc.Log, asOf), f.Backlog.Waited)
		fc.measureAge(f, pair, asOf)
	}
	// SeenReading covers one partition here. addTopicFields later replaces it with the value for the whole topic.
	f.Standing.SeenReading = pair != nil && pair.Consumer().SeenReading()
	f.Backlog.OpenTransaction = StalledWhileRunning(f, g) && pair.AtOpenTransaction(fc.State.OpenTransaction(), fc.Log.Start())
}

// StalledWhileRunning reports whether a group has stopped advancing and has unread records, although its consumers may
// be running. Such a group may be waiting for an open transaction.
func StalledWhileRunning(f *Pair, g *model.Group) bool {
	if f.Status != StatusStopped || f.Lag().Or(0) <= 0 {
		return false
	}
	if g.Kind == model.KindShare {
		return false // A share group has no single offset to wait at.
	}
	// Consumers that use assign() commit without being members. They count as running if they were seen reading.
	runsWithoutMembers := f.Standing.SeenReading && !pairstate.ConsumersLeft(g) && !f.Quality.StaleAge.IsKnown()
	return g.HasMembers() || runsWithoutMembers
}

// checkOffset fills in the loss counters and the committed offset. It returns why no loss time can be forecast from that
// offset, or 0 if the offset is usable. pair may be nil.
func (fc *forecaster) checkOffset(f *Pair, g *model.Group, pair *pairstate.Pair) Reason {
	var offset pairstate.Offset
	var losses pairstate.Counters
	if pair != nil {
		offset, losses = pair.Offset(), pair.Losses()
	}
	f.Losses.Lost = losses.Lost
	f.Losses.Skipped = losses.Skipped
	f.Losses.Last = model.MaybeOf(losses.Last, losses.Last != 0)
	switch {
	// Stale offsets from outside Kafka may give no forecast, but a loss that was already counted is still reported.
	case f.Quality.StaleAge.IsKnown() && !losses.BelowLogStart() && !fc.canForecastStale(pair):
		return Stale
	case offset.Removed && !offset.Deleted && g.Kind != model.KindShare:
		return ExpiredPosition
	case offset.Removed || !offset.Known:
		return NoCommit
	}
	// Reported is the offset exactly as the coordinator returned it.
	f.Position.Kind, f.Position.Offset = Committed, offset.Reported
	f.Position.ReadAt = model.Known(offset.ReadAt)
	f.Position.BeforeOvershoot = model.MaybeOf(offset.Value, offset.Overshot && offset.Reported > fc.Log.Start())
	switch {
	case !fc.Log.HasOffsets():
		return Unreadable
	case offset.Recreated:
		return Recreated
	case offset.BeyondEnd:
		return BeyondEnd
	}
	return 0
}

// describeExpired fills in f for a group whose committed offset has expired: when the offset was last seen, how many
// offsets are unread, and when retention deletes the first of them. next is the first offset that the group has not
// read.
func (fc *forecaster) describeExpired(f *Pair, pair *pairstate.Pair, next model.Offset) {
	offset := pair.Offset()
	f.Expiry.At = model.Known(offset.ReadAt)
	if unread := fc.Log.Unread(next); unread.IsKnown() {
		f.Position.Kind, f.Position.Offset = Expired, max(offset.Value, fc.Log.Start())
		if pair.NeverCommitted() {
			f.Position.Kind = AssumedExpired
		}
		f.Backlog.Offsets = unread
		tail := fc.From(next)
		exact := &tail.Deletion
		f.IfStopped = logs.Deletion{
			At: unconsumedOf(&tail).Deadline, SegmentsKnown: exact.SegmentsKnown, ActiveSegmentExpires: exact.ActiveSegmentExpires,
			ByAge: logs.NotBefore(exact.ByAge, exact.Floor), DueByAge: logs.NotBefore(exact.DueByAge, exact.Floor),
		}
	}
	f.Position.DeletionLooksLikeExpiry = pair.Expiry() == 0
	if seenAt, seen := fc.Log.SeenAt(next); seen && next < fc.Log.End() {
		f.Backlog.Waited = model.Known(fc.Now.Sub(seenAt))
	}
}

// offsetsAge returns the age of offsets that are stored outside Kafka, or 0 if it is unknown. g.Told is when they were
// last up to date.
func (fc *forecaster) offsetsAge(g *model.Group) model.Maybe[model.Millis] {
	return model.Known(max(0, fc.Now.Sub(g.Told.Or(fc.Now))))
}

// canForecastStale reports whether to forecast from a stale offset that is stored outside Kafka. It returns false if
// records are unread but the offset was never seen to move or lag while it was up to date: nothing then shows that a
// consumer is meant to read those records. pair may be nil.
func (fc *forecaster) canForecastStale(pair *pairstate.Pair) bool {
	if pair == nil || !pair.HasOffset() {
		return false
	}
	// NextToRead skips the transaction markers that follow the committed offset.
	nothingUnread := pair.Remainder().NextToRead(pair.OffsetValue()) >= fc.Log.End()
	return !pair.NeverActive() || nothingUnread
}

// doubtReasons says why there is no forecast when a committed offset is below the log start but a loss is not certain.
// It is indexed by the cause of the doubt.
var doubtReasons = [...]Reason{
	pairstate.MaybeMarker:  SingleOffsetGap,
	pairstate.NoShareCount: UnsupportedGroup,
	pairstate.OldOffset:    Unreadable,
}

// lackReasons says why there is no forecast, for each input that a log may lack.
var lackReasons = [...]Reason{
	logs.LacksConfig:     ConfigUnreadable,
	logs.LacksSize:       SizeUnreadable,
	logs.LacksTimestamps: NoTimestamps,
	logs.LacksHistory:    NotEnoughHistory,
}

// predict fills in the lag, the state and the loss times of a pair with a usable committed offset. next is the first
// offset that the group has yet to read. predict returns why there is no loss time, or 0 if f.AtItsRate.At is set.
func (fc *forecaster) predict(f *Pair, g *model.Group, pair *pairstate.Pair, next model.Offset) Reason {
	from := max(next, fc.Log.Start())
	fc.measure(f, from)
	if losses := pair.Losses(); losses.BelowLogStart() {
		f.State = model.Known(Lost)
		f.Backlog.Used = model.MaybeOf(max(1, f.Backlog.Used.Or(0)), f.Backlog.Used.IsKnown())
		setLossTimes(f, losses.BelowSince)
		return 0
	}
	// A doubt is a reason why an offset below the log start may not mean a loss. OldOffset is the doubt that the offset
	// was last read before the deletion, so that the group may have moved on.
	doubt := pair.Doubt(fc.State, next)
	if g.Kind == model.KindExternal && doubt == pairstate.OldOffset {
		fc.describeStaleBelowStart(f, g, next)
		return 0
	}
	state := fc.state(g, pair.Consumer(), from)
	// If only one unread offset was deleted, it may have been a transaction marker, and the state still holds. If more
	// were deleted, the group's real position is unknown, and so is its state.
	deletedUnread := from - next
	f.State = model.MaybeOf(state, state != 0 && deletedUnread <= 1)
	if doubt != pairstate.NoDoubt {
		return doubtReasons[doubt]
	}
	due, lack := fc.Estimate(from, &f.IfStopped)
	if lack != logs.LacksNothing {
		return lackReasons[lack]
	}
	if cannotLose := from >= fc.Log.End() || !retention.Deletes(fc.Log.Settings()); cannotLose {
		f.AtItsRate = Loss{At: Never(), Earliest: Never(), Latest: Never()}
		return 0
	}
	f.Pace.RecoveredFrom = pair.RecoveredFrom()
	estimate, ok := fc.estimate(f, g, pair, from, due)
	if !ok {
		return NotEnoughHistory
	}
	fc.allowForSurge(f, &estimate, g, pair, from, due)
	fc.setEstimate(f, estimate)
	return 0
}

// setEstimate sets the loss time and its prediction interval. f.IfStopped.Floor must be set.
func (fc *forecaster) setEstimate(f *Pair, estimate losstime.Estimate) {
	if fc.Facts.Basis.Has(logs.Nominal) {
		// Nominal marks a broker that is not Apache Kafka, where a record counts as deleted once it exceeds a limit. Such a
		// broker may wait to delete the whole segment, which is up to segment.ms later.
		estimate.Latest = estimate.Latest.Add(max(0, fc.Log.Settings().SegmentMs))
	}
	estimate = estimate.NotBefore(f.IfStopped.Floor)
	f.AtItsRate.At = model.Known(estimate.Loss)
	f.AtItsRate.Earliest = model.Known(estimate.Earliest)
	f.AtItsRate.Latest = model.Known(estimate.Latest)
	f.AtItsRate.ByAge = logs.NotBefore(estimate.ByAge, f.IfStopped.ByAge)
	f.AtItsRate.Closest = estimate.Closest
}

// describeStaleBelowStart fills in f for a stale offset, stored outside Kafka, that is below the log start. The
// consumer may have moved on since, so no loss is counted. Instead the loss time is set to now, until a fresh offset is
// read.
func (fc *forecaster) describeStaleBelowStart(f *Pair, g *model.Group, next model.Offset) {
	f.State = model.Known(Stalled)
	f.Quality.StaleAge = fc.offsetsAge(g)
	f.Backlog.Used = model.Known(max(1, f.Backlog.Used.Or(0))) // The lag takes up at least the whole retention.
	setLossTimes(f, fc.Now)
	// Floor promises that no unread record is deleted before it. That may have happened already, so it is unknown.
	f.IfStopped.Floor = model.Maybe[model.Instant]{}
	// Count the deleted offsets too. Otherwise the lag could be 1, which may be a transaction marker and might not page.
	f.Backlog.Offsets = model.Known(fc.Log.End() - next)
}

// setLossTimes sets every estimate and bound of the loss time to t.
func setLossTimes(f *Pair, t model.Instant) {
	at := model.Known(t)
	f.AtItsRate.At = at
	f.AtItsRate.Earliest = at
	f.AtItsRate.Latest = at
	f.IfStopped.At = at
	f.IfStopped.Floor = at
}

// addTopicFields fills in the fields of the entry's forecast that depend on the group's other partitions.
func (fc *forecaster) addTopicFields(e *readers.Entry, f *Pair) {
	f.Standing.SeenReading = e.SeenReading
	f.Position.LooksUnused = e.Pair != nil && e.Pair.LooksUnused()
	f.Standing.UsedFor = fc.index.UsedFor[e.Group]
	f.Standing.NeverJoined, f.Pace.StillCommits, f.Pace.CommitsElsewhere = e.NeverJoined, e.StillCommits, e.CommitsElsewhere
	f.Position.ResetUnproven = e.NeverJoined && e.Pair != nil && e.Pair.ResetUnproven()
	compacted := f.Log.DeleteRetention.IsKnown()
	if e.SeenReading && compacted {
		f.Backlog.TombstonesExpire = tombstonesExpire(f, e)
	}
	if e.HasOffset() || e.CanExpire() && f.Position.FirstUnread.IsKnown() {
		f.Expiry.At = model.MaybeOf(e.Expiry.At, e.Expiry.Known)
		f.Expiry.Estimate = model.MaybeOf(e.Expiry.At, e.Expiry.Estimated)
		f.Expiry.ByConsumer = e.Expiry.Estimated && e.Pair.LastCommit().HasEpoch()
		f.Position.Renewed, f.Expiry.Undated = e.Expiry.Renewed, e.Expiry.Undated
		f.Position.DeletionLooksLikeExpiry = e.DeletionLooksLikeExpiry
	}
	if e.HasOffset() && e.Expiry.At == model.Forever && e.Group.Kind != model.KindClassic {
		after := e.Pair.LastCommit().Save().After
		f.Expiry.CommittedAfter = model.MaybeOf(after, after != 0)
	}
}
