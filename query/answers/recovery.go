package answers

import (
	"time"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Recovery is the plan for one group, and the poll that it is from. [verdict.GroupPlan] explains the steps.
type Recovery struct {
	// ClusterID is Kafka's ID of the cluster.
	ClusterID string `json:"cluster_id"`
	// PollStarted is when the poll began, by the exporter's clock.
	PollStarted When `json:"poll_started"`
	// Polled is when its forecasts were made, by the exporter's clock.
	Polled When `json:"polled"`
	// Now is when this answer was made, by the exporter's clock.
	Now When `json:"now"`
	// PollInterval is the time between two polls.
	PollInterval float64 `json:"poll_interval_seconds"`
	// Stale is true if the last poll has failed, or is too old.
	Stale bool `json:"stale"`
	// NeedsLogin is true if the exporter uses TLS or SASL, so that `recover --execute` needs a login too.
	NeedsLogin shell.Login `json:"needs_login,omitempty"`

	// Group is the group's ID.
	Group string `json:"consumergroup"`
	// Type is Kafka's type of the group, or `external` for offsets that are stored outside Kafka. It is `unknown` for a group
	// that Kafka no longer has, as after its offsets have expired.
	Type string `json:"type"`
	// HasMembers is true if the group has members.
	HasMembers bool `json:"has_members"`
	// IsMoving is true if the group has no members, but its advancing offsets show that its consumers run.
	IsMoving bool `json:"offsets_move,omitempty"`
	// NeverJoined is true if the group only stores commits. A process that still runs then ignores new offsets, and must be restarted.
	NeverJoined bool `json:"never_joined"`
	// SeemsAbandoned is true if the group seems abandoned. The plan is then that for its return.
	SeemsAbandoned bool `json:"seems_abandoned"`

	// Raises lists the retentions to raise.
	Raises []RecoveryRaise `json:"raises"`
	// LeftToProtect lists further topics that need a raise, and get it from `protect`.
	LeftToProtect []string `json:"left_to_protect,omitempty"`
	// UnderProtect is true if `protect` may raise a retention for the group. No deadline counts on that.
	UnderProtect bool `json:"under_protect,omitempty"`
	// NoRoom lists further topics that need a raise, and for which none fits on the disks.
	NoRoom []string `json:"no_room,omitempty"`
	// Offsets is empty unless some offset needs a commit. It then has all offsets that a commit can set.
	Offsets []RecoveryOffset `json:"offsets"`
	// OtherOffsets has the group's other partitions, where the plan has no step.
	OtherOffsets []RecoveryOffset `json:"other_offsets"`
	// ByHand has the offsets that `recover` does not set. They belong to a share group or an external store, or to partitions that a
	// group which never joins is not expected to read.
	ByHand []RecoveryOffset `json:"offsets_by_hand,omitempty"`
	// WarnsOfExpiry is true if an alert warns that the offsets will expire.
	WarnsOfExpiry bool `json:"save_offsets"`
	// Causes has each cause of the group's alerts, the most urgent first.
	Causes []RecoveryCause `json:"causes"`
	// Topics lists the topics that the group must read.
	Topics []RecoveryTopic `json:"topics"`
	// Expiry says when the group's offsets may expire.
	Expiry RecoveryExpiry `json:"expiry"`
	// Start says whether to start the consumers, and by when.
	Start RecoveryStart `json:"start"`
	// Backfill lists the deleted offsets that the group has not read.
	Backfill []RecoveryBackfill `json:"backfill"`
	// SeemsLeft lists the topics of the plan that the group seems to have left with unread records.
	SeemsLeft []string `json:"seems_left,omitempty"`
	// LeftOut lists the topics that the group need not read, or has read and left.
	LeftOut []string `json:"left_out,omitempty"`
	// Partial says why the plan is partial. It is empty for a whole plan.
	Partial []RecoveryGap `json:"partial"`
}

// RecoveryRaise is a [verdict.PlannedRaise].
type RecoveryRaise struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Age is retention.ms before and after the raise.
	Age RecoveryLimit `json:"retention_ms"`
	// Size is retention.bytes before and after the raise.
	Size RecoveryLimit `json:"retention_bytes"`
	// ResetLocalRetention is true if local.retention.ms and local.retention.bytes must be set to -2 with the raise.
	ResetLocalRetention bool `json:"reset_local_retention,omitempty"`
	// ExtraDisk is the disk space that the raise takes on all replicas, or 0 if that is unknown.
	ExtraDisk model.Bytes `json:"extra_disk_bytes"`
	// DiskKnown is true if all the topic's brokers report their free space.
	DiskKnown bool `json:"free_space_known"`
	// SizeUnknown is true if the size of the topic is unknown. `free_space_known` is then false.
	SizeUnknown bool `json:"size_unknown,omitempty"`
	// Shrunk is true if the raise is lower than needed, because no more fits.
	Shrunk bool `json:"shrunk"`
	// EndsProtection is true if `protect` will leave the topic alone after this raise.
	EndsProtection bool `json:"ends_protection,omitempty"`
	// UndoneAt is when the last raise of the topic was undone, if it was.
	UndoneAt When `json:"undone_at,omitzero"`
}

// RecoveryLimit is the present and the new value of a limit.
type RecoveryLimit struct {
	From int64 `json:"from"`         // From is the present value, where -1 is unlimited.
	To   int64 `json:"to,omitempty"` // To is the new value, where -1 is unlimited. It is absent for a limit that stays.
}

// RecoveryOffset is a [verdict.PlannedOffset].
type RecoveryOffset struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// Reason says what the partition needs. With `below_log_start`, `expired`, `never_committed` or `moved_beyond_log_end`, a consumer
	// that starts before the commit may skip records.
	Reason plan.OffsetReason `json:"reason"`
	// Committed is the committed offset, or null without a commit.
	Committed Number `json:"committed"`
	// LogStart is the log start offset.
	LogStart model.Offset `json:"log_start"`
	// LogEnd is the offset at which the log ends.
	LogEnd model.Offset `json:"log_end"`
	// Target is the first unread offset in the log. It is `committed` for an offset that stays.
	Target model.Offset `json:"target"`
	// DependsOnReset is true if the right target is the log start for a consumer with auto.offset.reset=earliest.
	DependsOnReset bool `json:"depends_on_auto_offset_reset,omitempty"`
	// Rewind is the target of a rewind: the first skipped offset in the log.
	Rewind Number `json:"rewind,omitzero"`
	// Rereads counts the offsets that the rewind makes the group read twice.
	Rereads int64 `json:"rewind_rereads,omitempty"`
	// RewindUntil is when retention may delete the target of the rewind.
	RewindUntil When `json:"rewind_until,omitzero"`
	// LastingRewind is the first skipped offset that has 15 minutes left, if there is one.
	LastingRewind Number `json:"rewind_lasting,omitzero"`
}

// RecoveryCause is a [verdict.PlannedCause] with its sentences.
type RecoveryCause struct {
	// Cause is the name of the cause, or empty if it has none.
	Cause verdict.Cause `json:"cause"`
	// Topics lists the topics whose alerts have this cause.
	Topics []string `json:"topics"`
	// Why gives the cause in sentences.
	Why string `json:"why"`
	// Remedy says what to do. It is empty if a start is enough, or if the group needs nothing.
	Remedy string `json:"remedy"`
}

// RecoveryTopic is a [verdict.PlannedTopic].
type RecoveryTopic struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Partitions counts the topic's partitions.
	Partitions int32 `json:"partitions"`
	// UsesEarliest is true if an override says that the group has auto.offset.reset=earliest.
	UsesEarliest bool `json:"uses_earliest,omitempty"`
	// Age is the lowest retention.ms that a broker applies, where -1 is unlimited.
	Age model.Millis `json:"retention_ms"`
	// Size is the lowest retention.bytes that a broker applies, where -1 is unlimited.
	Size model.Bytes `json:"retention_bytes"`
	// Until is when retention may delete the record at which the group resumes. It is null if that may happen at any time.
	Until When `json:"until"`
	// UntilRaised is `until` once the plan's raise is in force.
	UntilRaised When `json:"until_raised"`
}

// RecoveryExpiry has the fields of a [verdict.GroupPlan] about the expiry of its offsets.
type RecoveryExpiry struct {
	// At is when an offset may expire.
	At When `json:"at"`
	// OneByOne is true if a commit postpones the expiry of its offset, as under KIP-848 and in a group that never joins.
	OneByOne bool `json:"one_by_one"`
	// IfRenewed is then the expiry once all offsets are committed again.
	IfRenewed When `json:"if_renewed"`
}

// RecoveryStart is a [verdict.Start] with its sentences.
type RecoveryStart struct {
	// Answer is `wait` if an offset must move first, `unknown` if the plan is partial, and `start` if the consumers can be started.
	Answer plan.StartAnswer `json:"answer"`
	// Safe is true if the answer is `start`.
	Safe bool `json:"safe"`
	// Until is by when the consumers must run under the present limits. No commit of the plan counts. It can be in the past, and is
	// null if it is unknown.
	Until When `json:"until"`
	// UntilRaised is `until` once the plan's raises are in force.
	UntilRaised When `json:"until_raised"`
	// Message gives the answer in sentences.
	Message string `json:"message"`
}

func newRecoveryStart(p *verdict.GroupPlan, s plan.Start) RecoveryStart {
	return RecoveryStart{s.Answer, s.Answer == plan.StartSafe, When{s.Until}, When{s.UntilRaised}, wording.StartText(p, s)}
}

// RecoveryBackfill is a [verdict.Backfill].
type RecoveryBackfill struct {
	Topic     string       `json:"topic"`     // Topic is the topic's name.
	Partition int32        `json:"partition"` // Partition is the partition's number.
	From      model.Offset `json:"from"`      // From is the first offset of the range.
	To        model.Offset `json:"to"`        // To is the first offset after the range.
	Records   int64        `json:"records"`   // Records counts the offsets to backfill.
	FromTime  When         `json:"from_time"` // FromTime is a time before the range's records, as in a loss record.
	ToTime    When         `json:"to_time"`   // ToTime is a time after the range's records, as in a loss record.
	Growing   bool         `json:"growing"`   // Growing is true if the next deletion can add to the range.
	InDoubt   bool         `json:"in_doubt"`  // InDoubt is true if the group may have read some of the range.
}

// RecoveryGap is a [verdict.Gap] with its sentence.
type RecoveryGap struct {
	// Reason says why the plan is partial:
	//
	//   - `sidecar`: Other sidecars watch the partitions that other brokers lead.
	//   - `topics_excluded`: The topic filters exclude a topic of the group.
	//   - `unreadable`: The last poll could not read an offset, a log start or a config.
	//   - `beyond_log_end`: An offset is beyond the log end, so nothing shows where the group must resume.
	//   - `no_offsets`: The group has no offsets, or none left on a topic that it has read, and none is remembered.
	//   - `never_committed`: Records wait where the group has never committed, and it may not be meant to commit there.
	//   - `stale`: The last poll has failed, or is too old.
	//   - `no_history`: `recover` ran without --from, and so knows no skips, expired offsets, overrides or `protect`.
	//   - `unwatched_offset`: An offset is outside its log, on a topic that the exporter does not watch.
	//   - `commit_failed`: A partition with the reason `nothing_unread` has not got its offset.
	Reason plan.GapReason `json:"reason"`
	// Topics lists the topics that this concerns. It is absent if it concerns the whole plan.
	Topics []string `json:"topics,omitempty"`
	// Message gives the reason in sentences.
	Message string `json:"message"`
}

// NewRecovery converts a plan. s is the poll that it is from, and interval the time between two polls.
func NewRecovery(p *verdict.GroupPlan, s *model.Snapshot, interval model.Millis, now model.Instant) Recovery {
	return Recovery{
		ClusterID: s.ClusterID, PollStarted: at(s.Started), Polled: at(p.At), Now: at(now),
		PollInterval: interval.Duration().Seconds(), Stale: p.HasGap(plan.StalePoll), NeedsLogin: shell.Login(s.Secured),
		Group: p.Group, Type: p.Kind.String(), HasMembers: p.HasMembers, IsMoving: p.IsMoving,
		NeverJoined: p.NeverJoined, SeemsAbandoned: p.SeemsAbandoned,
		Raises: convert(p.Raises, newRecoveryRaise), LeftToProtect: p.LeftToProtect, UnderProtect: p.UnderProtect, NoRoom: p.NoRoom,
		Offsets: convert(p.Offsets, newRecoveryOffset), ByHand: convert(p.ByHand, newRecoveryOffset), WarnsOfExpiry: p.WarnsOfExpiry,
		Causes:       convert(p.Causes, newRecoveryCause),
		OtherOffsets: convert(p.OtherOffsets, newRecoveryOffset), Topics: convert(p.Topics, newRecoveryTopic),
		Expiry:   RecoveryExpiry{When{p.Expiry}, p.ExpireOneByOne, When{p.ExpiryIfRenewed}},
		Start:    newRecoveryStart(p, p.Start(plan.Choice{})),
		Backfill: convert(p.Backfill, newRecoveryBackfill), LeftOut: p.LeftOut, SeemsLeft: p.SeemsLeft,
		Partial: convert(p.Gaps, func(g plan.Gap) RecoveryGap { return RecoveryGap{g.Reason, g.Topics, wording.GapText(p, g)} }),
	}
}

// Plan reverses NewRecovery. The sentences of the causes stay in r.
func (r *Recovery) Plan() verdict.GroupPlan {
	return verdict.GroupPlan{
		Group: r.Group, Kind: groupKindNamed(r.Type), At: r.Polled.Or(0),
		HasMembers: r.HasMembers, IsMoving: r.IsMoving, NeverJoined: r.NeverJoined, SeemsAbandoned: r.SeemsAbandoned,
		Raises: convert(r.Raises, RecoveryRaise.planned), LeftToProtect: r.LeftToProtect, UnderProtect: r.UnderProtect, NoRoom: r.NoRoom,
		Offsets: convert(r.Offsets, RecoveryOffset.planned), ByHand: convert(r.ByHand, RecoveryOffset.planned), WarnsOfExpiry: r.WarnsOfExpiry,
		Causes: convert(r.Causes, func(c RecoveryCause) verdict.PlannedCause {
			return verdict.PlannedCause{Cause: c.Cause, Topics: c.Topics}
		}),
		OtherOffsets: convert(r.OtherOffsets, RecoveryOffset.planned), Topics: convert(r.Topics, RecoveryTopic.planned),
		Expiry: r.Expiry.At.Maybe, ExpireOneByOne: r.Expiry.OneByOne, ExpiryIfRenewed: r.Expiry.IfRenewed.Maybe,
		Backfill: convert(r.Backfill, RecoveryBackfill.planned), LeftOut: r.LeftOut, SeemsLeft: r.SeemsLeft,
		Gaps: convert(r.Partial, func(g RecoveryGap) plan.Gap { return plan.Gap{Reason: g.Reason, Topics: g.Topics} }),
	}
}

// Answer returns the plan with its poll, for recover.
func (r *Recovery) Answer() recovery.Answer {
	return recovery.Answer{
		Plan: r.Plan(), ClusterID: r.ClusterID, PollStarted: r.PollStarted.Or(0), Now: r.Now.Or(0),
		Interval: time.Duration(r.PollInterval * float64(time.Second)), Stale: r.Stale,
	}
}

// convert applies a function to each item. The result is never nil.
func convert[From, To any](items []From, f func(From) To) []To {
	out := make([]To, len(items))
	for i, item := range items {
		out[i] = f(item)
	}
	return out
}

func groupKindNamed(name string) model.GroupKind {
	for kind := model.KindClassic; kind <= model.KindExternal; kind++ {
		if kind.String() == name {
			return kind
		}
	}
	return 0
}

func newRecoveryRaise(r plan.PlannedRaise) RecoveryRaise {
	limit := func(k topicconfig.Key) RecoveryLimit { return RecoveryLimit{r.From.Get(k), r.Limits.Get(k)} }
	return RecoveryRaise{
		Topic: r.Topic(), Age: limit(topicconfig.RetentionMs), Size: limit(topicconfig.RetentionBytes),
		ResetLocalRetention: r.Change.ResetLocalRetention,
		ExtraDisk:           r.ExtraDisk, DiskKnown: r.DiskKnown, SizeUnknown: r.SizeUnknown, Shrunk: r.Shrunk, EndsProtection: r.EndsProtection,
		UndoneAt: When{model.MaybeOf(r.UndoneAt, r.UndoneAt != 0)},
	}
}

func (r RecoveryRaise) planned() plan.PlannedRaise {
	from := topicconfig.Limits{Age: model.Millis(r.Age.From), Size: model.Bytes(r.Size.From)}
	to := topicconfig.Limits{Age: model.Millis(r.Age.To), Size: model.Bytes(r.Size.To)}
	raise := plan.NewRaise(r.Topic, from, to, r.ResetLocalRetention)
	raise.ExtraDisk, raise.DiskKnown, raise.SizeUnknown, raise.Shrunk = r.ExtraDisk, r.DiskKnown, r.SizeUnknown, r.Shrunk
	raise.UndoneAt = r.UndoneAt.Or(0)
	return plan.PlannedRaise{Raise: raise, EndsProtection: r.EndsProtection}
}

func newRecoveryOffset(o plan.PlannedOffset) RecoveryOffset {
	return RecoveryOffset{
		Topic: o.Topic, Partition: o.Partition, Reason: o.Reason, Committed: number(o.Committed), LogStart: o.LogStart, Target: o.Target,
		DependsOnReset: o.DependsOnReset, Rewind: number(o.Rewind), Rereads: o.Rereads, RewindUntil: When{o.RewindUntil},
		LogEnd: o.LogEnd, LastingRewind: number(o.LastingRewind),
	}
}

func (o RecoveryOffset) planned() plan.PlannedOffset {
	offset := func(n Number) model.Maybe[model.Offset] { return model.MaybeOf(model.Offset(n.Or(0)), n.IsKnown()) }
	return plan.PlannedOffset{
		Topic: o.Topic, Partition: o.Partition,
		Reason: o.Reason, Committed: offset(o.Committed), LogStart: o.LogStart, Target: o.Target,
		DependsOnReset: o.DependsOnReset, Rewind: offset(o.Rewind), Rereads: o.Rereads, RewindUntil: o.RewindUntil.Maybe,
		LogEnd: o.LogEnd, LastingRewind: offset(o.LastingRewind),
	}
}

func newRecoveryTopic(t plan.PlannedTopic) RecoveryTopic {
	return RecoveryTopic{t.Topic, t.Partitions, t.UsesEarliest, t.Limits.Age, t.Limits.Size, When{t.ResumeBy}, When{t.ResumeByIfRaised}}
}

func (t RecoveryTopic) planned() plan.PlannedTopic {
	return plan.PlannedTopic{
		Topic: t.Topic, Partitions: t.Partitions, UsesEarliest: t.UsesEarliest, Limits: topicconfig.Limits{Age: t.Age, Size: t.Size},
		ResumeBy: t.Until.Maybe, ResumeByIfRaised: t.UntilRaised.Maybe,
	}
}

func newRecoveryCause(c verdict.PlannedCause) RecoveryCause {
	why, remedy := wording.CauseText(c.Decision)
	return RecoveryCause{c.Cause, c.Topics, why, remedy}
}

func newRecoveryBackfill(b plan.Backfill) RecoveryBackfill {
	timestamp := func(t model.Instant) When { return When{model.MaybeOf(t, t != 0)} }
	return RecoveryBackfill{b.Topic, b.Partition, b.From, b.To, b.Records, timestamp(b.FromTime), timestamp(b.ToTime), b.Growing, b.InDoubt}
}

func (b RecoveryBackfill) planned() plan.Backfill {
	return plan.Backfill{
		Topic: b.Topic, Partition: b.Partition,
		From: b.From, To: b.To, Records: b.Records, FromTime: b.FromTime.Or(0), ToTime: b.ToTime.Or(0), Growing: b.Growing, InDoubt: b.InDoubt,
	}
}
