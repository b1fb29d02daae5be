package verdict

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Threat has the figures of what has happened and will happen to a group's records. A field is set only for the risks that
// it bears on.
type Threat struct {
	// MissingReason says why there is no forecast.
	MissingReason string
	// NoLossExpected is set if the group will lose no further record of the topic.
	NoLossExpected bool
	// BelowLogStart is set if a committed offset is below the log start, although the risk is another.
	BelowLogStart bool
	// Uncommitted are the partitions on which a group that must read the topic has no offset.
	Uncommitted []int32

	// Deletion is nil if the message is not about a deletion, and none is near.
	Deletion *Deletion
	// ByAge is set if the deadline is when the records are as old as retention.ms. They may be deleted much later.
	ByAge bool
	// AssumesStop is set if the deadline holds only if the group stops. At its present rate, it loses records later or never.
	AssumesStop bool
	// UsedThreshold is the share of the retention at which a lag warns. NearlyUsed is set if the lag has fallen just below it.
	UsedThreshold float64
	NearlyUsed    bool
	// MaxLag is the operator's limit on the wait of a record. WaitedOver is a wait that the oldest unread record has exceeded,
	// or 0 if its wait has fallen somewhat below the limit.
	MaxLag, WaitedOver model.Millis
	// Lowered has the topic's retention limits that were lowered lately.
	Lowered []plan.Lowering
	// Extended is set if protect has raised the topic's retention. ProtectedUntil is when that stops protecting the group.
	Extended       bool
	ProtectedUntil model.Maybe[model.Instant]

	Expiry Expiry
	Lost   *LostRecords // Lost is nil unless the alert reports records that were deleted unread.
	Jump   *Jump        // Jump is set for the risk Skipped.
}

// Deletion describes a coming deletion of unread records.
type Deletion struct {
	// Limits has the retention limit that will delete them, or both if it is unknown which.
	Limits topicconfig.Limits
	// Original is set if Limits are those from before protect raised them.
	Original bool
	Premise  Premise
	// ByAge is as in Threat, and Aged is set once that time has come.
	ByAge, Aged bool
	// ByOffsets is set if retention.bytes deletes them, and stands for a number of offsets because the size is unknown.
	ByOffsets bool
	// TimestampFault is set if the next unread record has a timestamp that cannot be right.
	TimestampFault model.TimestampFault
}

// Premise is an assumption on which the forecast of a deletion rests.
type Premise uint8

// These are the values of a Premise.
const (
	NoPremise    Premise = iota
	IfNoMarker           // The only unread offset may be a transaction marker.
	IfSurgeLasts         // The traffic is far above its usual rate.
	IfStopped            // The consumption rate is unknown, or the page has returned.
)

// Expiry describes the expiry of a group's committed offsets.
type Expiry struct {
	// Order relates it to the deletion that the message is about.
	Order ExpiryOrder
	// IsEstimate is set if its time is not known. The offsets may then expire from From on, or at any time if that is unknown.
	IsEstimate bool
	From       model.Maybe[model.Instant]
	// IsUndated is set if nothing shows when the group stopped, so that only a required group pages for the expiry.
	IsUndated bool
	// HasUnread is set if the group has unread records on the partition.
	HasUnread bool
	// Unread is about how many records a start would skip, once the offsets have expired. It is 0 if that is unknown.
	Unread int64
	// Restored is set if protect will commit the offsets again.
	Restored bool
}

// ExpiryOrder says when offsets expire, in relation to a deletion.
type ExpiryOrder uint8

// These are the values of an ExpiryOrder.
const (
	NoExpiryNear ExpiryOrder = iota
	ExpiresFirst
	ExpiresSoonAfter
)

// LostRecords sums up a group's current losses on a topic.
type LostRecords struct {
	Offsets    int64 // Offsets is 0 if their number is unknown.
	Backfill   int64 // Backfill also counts the skipped offsets that were deleted since. It is 0 if there are none.
	IsEstimate bool
	IsBound    bool // IsBound is set if the group may have read many of Offsets while no poll watched it.
	CanGrow    bool // CanGrow is set if further deletions will add to Offsets.
	Recreated  bool // Recreated is set if the topic was deleted and created again.
	WereNotDue bool // WereNotDue is set if the retention does not explain their deletion.
}

// Jump sums up the jumps of a group's offsets to the log end whose records can still be read. A jump does not show whether the
// group has read the records in between.
type Jump struct {
	// Warns is set if a warning outlasts the page.
	Warns bool
	// Deleted counts the offsets that were gone before the jump, Skipped those that it passed, and Readable those of them
	// that are still in the log.
	Deleted, Skipped, Readable int64
	IsBound                    bool // IsBound is set if the jump may have ended long before the commit that a poll saw.
	AfterExpiry                bool // AfterExpiry is set if the group's offsets had expired.
	Unwatched                  bool // Unwatched is set if no exporter could watch the group at the time.
	BeyondEnd                  bool // BeyondEnd is set if the group's offsets were beyond the log end.
	Overshot                   bool // Overshot is set as well if they were moved there from within the log.
	OnAddedPartition           bool // OnAddedPartition is set if a running consumer has found a new partition.
	// AfterReset and AfterRewind are set if the consumer may have ignored such a commit by a tool.
	AfterReset, AfterRewind bool
	FellShort               bool // FellShort is set if a rewind has left out the skipped offsets.
}

// threatOf returns the figures for a message about c, one of the risks.
func threatOf(r *risks, c *condition) Threat {
	if c.risk == Unknown {
		return Threat{MissingReason: c.id.reason}
	}
	t := Threat{ByAge: c.byAge, AssumesStop: c.assumesStop, Extended: r.extended, ProtectedUntil: r.protection.Until}
	t.NoLossExpected = r.orNextLoss(c.deadline) == never() && !r.lacksForecast
	if c.id.name == RecordsLost {
		t.Lost = lostRecords(r.situation, c)
	}
	isMatterOfRetention := c.risk != OffsetsExpire && c.risk != Tombstones && c.risk != Late && c.id.name != NotConsumed
	if isMatterOfRetention {
		t.Lowered = r.lowerings()
	}
	switch c.risk {
	case Retention, RetentionUsed, Losing:
		t.addDeletion(r, c)
	case OffsetsExpire, OffsetsExpired:
		t.addExpiry(r, c)
	case Late:
		t.MaxLag, t.WaitedOver = r.maxLag, roundWait(c.waited, r.maxLag)
	case Skipped:
		t.Jump = jumpOf(r.situation)
		if wasRewound := t.Jump.FellShort || t.Jump.AfterRewind; !wasRewound {
			t.Jump.Skipped = max(t.Jump.Skipped, skippedBeforeDeletion(r.previous))
		}
		t.Jump.Warns = slices.ContainsFunc(r.conditions, func(c condition) bool { return c.id == skippedWarning() })
	case Lost:
		isAssumed := c.pair.Position.FirstUnread.IsKnown() && !c.pair.Position.IsCommitted()
		if isAssumed || c.pair.Quality.Reason == model.Known(forecast.NoCommit) {
			t.Uncommitted = []int32{c.pair.Key.Partition}
		}
	default: // The other risks have no figures.
	}
	return t
}

// addDeletion adds the figures for a coming deletion or a large lag.
func (t *Threat) addDeletion(r *risks, c *condition) {
	f := c.pair
	t.Deletion = deletionOf(r.situation, c)
	t.Uncommitted = r.uncommittedPartitions()
	t.BelowLogStart = f.State == model.Known(forecast.Lost)
	t.UsedThreshold, t.NearlyUsed = r.thresholds.Used, c.used <= r.thresholds.Used

	isNearExpiry := func(other condition) bool {
		other.used = 0 // Only its time left makes an expiry near.
		return other.risk == OffsetsExpire && r.thresholds.supportsAlert(&other)
	}
	switch {
	case c.id.name == NotConsumed || r.cover.RestoresOffsets:
		return
	case r.expiresFirst(c):
		t.Expiry = Expiry{Order: ExpiresFirst, IsEstimate: !f.Expiry.At.IsKnown()}
	case slices.ContainsFunc(r.pairs, r.mayExpireAtAnyTime):
		t.Expiry = Expiry{Order: ExpiresFirst, IsEstimate: true}
	case slices.ContainsFunc(r.conditions, isNearExpiry):
		t.Expiry = Expiry{Order: ExpiresSoonAfter}
	}
}

// addExpiry adds the figures for committed offsets that will expire or have expired, and for a deletion that is near too.
func (t *Threat) addExpiry(r *risks, c *condition) {
	estimate, isEstimate := c.pair.Expiry.Estimate.Get()
	isEstimate = isEstimate || c.doubts&mayRenewOffset != 0 || c.isUndatedExpiry()
	t.Expiry = Expiry{
		IsEstimate: isEstimate, From: model.MaybeOf(estimate, estimate > r.now), IsUndated: c.isUndatedExpiry(),
		HasUnread: c.pair.Lag().Or(0) != 0, Restored: r.cover.RestoresOffsets,
	}
	t.BelowLogStart = slices.ContainsFunc(r.conditions, func(other condition) bool { return other.risk == Losing })
	isNearDeletion := func(other *condition) bool { return other.deadline.IsKnown() && r.deletionIsNear(other) }
	if near := r.earliestCondition(isNearDeletion); near != nil {
		t.Deletion = deletionOf(r.situation, near)
	}
}

// unreadAfterExpiry returns Expiry.Unread for a message about c. stated is the number in the previous message, which stays while
// it is close to the present one.
func (s *situation) unreadAfterExpiry(c *condition, stated int64) (unread int64) {
	if c.risk != OffsetsExpired {
		return 0
	}
	for _, f := range s.pairs {
		if !f.Position.HasExpired() && !f.HasUncommittedBacklog() {
			continue
		}
		offsets, isKnown := f.Backlog.Offsets.Get()
		if !isKnown {
			return 0
		}
		unread = model.Sum(unread, int64(offsets))
	}
	return countToState(unread, stated)
}

// countToState returns the count of the previous message while that is close to the present one.
func countToState(present, stated int64) int64 {
	if math.Abs(float64(present-stated)) <= countTolerance*float64(present) {
		return stated
	}
	return present
}

// deletionOf describes the deletion of the next unread record on the partition of c.
func deletionOf(s *situation, c *condition) *Deletion {
	f := c.pair
	// While protect has raised the retention, f assumes the original retention, unless the group is below the log start.
	d := &Deletion{Limits: plan.LimitsOf(f), Original: s.extended && f.State != model.Known(forecast.Lost)}
	d.ByAge = c.byAge
	d.Aged = c.byAge && c.deadline.Or(0) <= s.now
	switch rule := f.IfStopped.Rule.Or(0); {
	case rule == logs.ByTime, c.byAge:
		d.Limits.Size = topicconfig.Unlimited
	case rule == logs.BySize:
		d.Limits.Age = topicconfig.Unlimited
		d.ByOffsets = f.Log.Basis.Has(logs.Offsets)
	}
	assumesSurge := s.surgeOf(c) != Surge{} || c.expected.IsKnown()
	_, markerCounts := mayBeMarker.holding(deletion, s.required)
	switch {
	case MayBeMarker(f) && markerCounts:
		d.Premise = IfNoMarker
	case c.assumesStop:
		d.Premise = IfStopped
	case assumesSurge && !c.byAge:
		d.Premise = IfSurgeLasts
	case f.Status.Expected() && f.Assess(s.now).IfStopped:
		d.Premise = IfStopped
	}
	d.TimestampFault, _ = model.TimestampFaultOf(f.Backlog.NextTimestamp.Or(s.now), s.now)
	return d
}

// lostRecords sums up the current losses. It returns nil if the group has only skipped records, and all are still in the log.
func lostRecords(s *situation, c *condition) *LostRecords {
	sum := lossSum{WereNotDue: s.lostBeforeDue(), CanGrow: c.risk == Losing || c.risk == Retention}
	counted := s.lossesToCount()
	for _, loss := range counted {
		sum.add(loss)
		// A group that is overtaken again and again may also have had gaps that were too small to detect.
		hasOthers := len(s.losses.OnPartition(loss.Partition)) > 1 || len(counted.OnPartition(loss.Partition)) > 1
		isOneOfASeries := !s.isRecent(loss) && !s.hasNotMovedPast(loss) && hasOthers
		sum.IsEstimate = sum.IsEstimate || isEstimate(loss) || isOneOfASeries
		sum.CanGrow = sum.CanGrow || s.hasNotMovedPast(loss)
		sum.Recreated = sum.Recreated || loss.TopicDeleted
	}
	lost := sum.result()
	if lost.Offsets == 0 && lost.Backfill == 0 && slices.ContainsFunc(s.losses, (*losses.Record).HasSignOfSkip) {
		return nil
	}
	return lost
}

// lossSum adds up the offsets of losses.
type lossSum struct {
	LostRecords
	gone, deletedAtOnce int64
}

func (sum *lossSum) add(loss *losses.Record) {
	sum.Offsets = model.Sum(sum.Offsets, loss.Lost)
	sum.IsBound = sum.IsBound || loss.AfterGap && loss.Lost > 0
	sum.gone = model.Sum(sum.gone, loss.Account().GoneRecords)
	sum.deletedAtOnce = model.Sum(sum.deletedAtOnce, loss.Deleted.Len())
}

func (sum *lossSum) result() *LostRecords {
	lost := sum.LostRecords
	if sum.gone > sum.deletedAtOnce {
		lost.Backfill = sum.gone
	}
	return &lost
}

// isEstimate reports whether the number of a loss's offsets is not exact.
func isEstimate(loss *losses.Record) bool {
	return loss.Inferred || loss.TopicDeleted || loss.Lost != loss.Deleted.Len()
}

func jumpOf(s *situation) *Jump {
	jump := &Jump{Unwatched: true, AfterRewind: true}
	for _, loss := range s.losses {
		if skip := loss.Skip(); skip.IsRisk() {
			jump.Deleted = model.Sum(jump.Deleted, loss.Deleted.Len())
			readable := loss.Account().Readable
			jump.Skipped = model.Sum(jump.Skipped, int64(readable.To-loss.Skipped.From))
			jump.Readable = model.Sum(jump.Readable, readable.Len())
			jump.IsBound = jump.IsBound || loss.AfterGap
			jump.FellShort = jump.FellShort || skip.State == losses.SkipRewoundShort
			jump.BeyondEnd = jump.BeyondEnd || loss.BeyondEnd
			jump.OnAddedPartition = jump.OnAddedPartition || loss.AddedAt != 0
			jump.Overshot = jump.Overshot || loss.Overshot
			jump.AfterExpiry = jump.AfterExpiry || loss.Expired
			jump.Unwatched = jump.Unwatched && skip.State == losses.SkipUnwatched
			jump.AfterReset = jump.AfterReset || skip.State == losses.SkipResetInDoubt
			jump.AfterRewind = jump.AfterRewind && skip.State == losses.SkipRewindInDoubt
		}
	}
	return jump
}

// skippedBeforeDeletion returns the size of a jump as the last verdict gave it, once retention has begun to delete its records.
// A partition on which none is left drops out of the losses, although it was a part of the jump.
func skippedBeforeDeletion(previous []Alert) (skipped int64) {
	for _, a := range previous {
		if jump := a.Decision.Threat.Jump; jump != nil && jump.Readable < jump.Skipped {
			skipped = max(skipped, jump.Skipped)
		}
	}
	return skipped
}

// lowerings returns the limits of the topic that were lowered lately, with their present values.
func (s *situation) lowerings() []plan.Lowering {
	lowered := slices.Clone(s.in.Changes.Lowered[s.Topic])
	for i, l := range lowered {
		lowered[i].To = topicconfig.ShortestOf(s.snapshot.Topics[s.Topic]).Get(l.Key)
	}
	return lowered
}
