package answers

import (
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Recovery is the plan for one group, and the poll that it is from. [verdict.GroupPlan] explains the steps.
type Recovery struct {
	ClusterID string `json:"cluster_id"`
	// PollStarted is when the poll began, Polled when its forecasts were made, and Now when this answer was. All three are by the
	// exporter's clock.
	PollStarted  When    `json:"poll_started"`
	Polled       When    `json:"polled"`
	Now          When    `json:"now"`
	PollInterval float64 `json:"poll_interval_seconds"`
	Stale        bool    `json:"stale"` // the last poll has failed, or is too old

	Group          string `json:"consumergroup"`
	Type           string `json:"type"`
	HasMembers     bool   `json:"has_members"`
	NeverJoined    bool   `json:"never_joined"`
	SeemsAbandoned bool   `json:"seems_abandoned"`

	Raises        []RecoveryRaise    `json:"raises"`
	LeftToProtect []string           `json:"left_to_protect,omitempty"`
	UnderProtect  bool               `json:"under_protect,omitempty"`
	NoRoom        []string           `json:"no_room,omitempty"`
	Offsets       []RecoveryOffset   `json:"offsets"`
	OtherOffsets  []RecoveryOffset   `json:"other_offsets"`
	ByHand        []RecoveryOffset   `json:"offsets_by_hand,omitempty"`
	SaveOffsets   bool               `json:"save_offsets"`
	Causes        []RecoveryCause    `json:"causes"`
	Topics        []RecoveryTopic    `json:"topics"`
	Expiry        RecoveryExpiry     `json:"expiry"`
	Start         RecoveryStart      `json:"start"`
	Backfill      []RecoveryBackfill `json:"backfill"`
	LeftOut       []string           `json:"left_out,omitempty"`
	Partial       []RecoveryGap      `json:"partial"`
}

// RecoveryRaise is a [verdict.PlannedRaise].
type RecoveryRaise struct {
	Topic string `json:"topic"`
	// Age is retention.ms, and Size is retention.bytes.
	Age                 RecoveryLimit `json:"retention_ms"`
	Size                RecoveryLimit `json:"retention_bytes"`
	ResetLocalRetention bool          `json:"reset_local_retention,omitempty"`
	ExtraDisk           model.Bytes   `json:"extra_disk_bytes"` // on all replicas; 0 if unknown
	DiskKnown           bool          `json:"free_space_known"`
	Shrunk              bool          `json:"shrunk"`
	EndsProtection      bool          `json:"ends_protection,omitempty"`
	UndoneAt            When          `json:"undone_at,omitzero"`
}

// RecoveryLimit is the present and the new value of a limit, where -1 is unlimited. To is 0 for a limit that stays.
type RecoveryLimit struct {
	From int64 `json:"from"`
	To   int64 `json:"to,omitempty"`
}

// RecoveryOffset is a [verdict.PlannedOffset].
type RecoveryOffset struct {
	Topic          string               `json:"topic"`
	Partition      int32                `json:"partition"`
	Reason         verdict.OffsetReason `json:"reason"`
	Committed      Number               `json:"committed"`
	LogStart       model.Offset         `json:"log_start"`
	LogEnd         model.Offset         `json:"log_end"`
	Target         model.Offset         `json:"target"`
	DependsOnReset bool                 `json:"depends_on_auto_offset_reset,omitempty"`
	Rewind         Number               `json:"rewind,omitzero"`
	Rereads        int64                `json:"rewind_rereads,omitempty"`
	RewindUntil    When                 `json:"rewind_until,omitzero"`
	LastingRewind  Number               `json:"rewind_lasting,omitzero"`
}

// RecoveryCause is a [verdict.PlannedCause] with its sentences.
type RecoveryCause struct {
	Cause  verdict.Cause `json:"cause"`
	Topics []string      `json:"topics"`
	Why    string        `json:"why"`
	// Remedy is empty if the group only has to be started, or needs nothing.
	Remedy string `json:"remedy"`
}

// RecoveryTopic is a [verdict.PlannedTopic].
type RecoveryTopic struct {
	Topic        string       `json:"topic"`
	Partitions   int32        `json:"partitions"`
	UsesEarliest bool         `json:"uses_earliest,omitempty"`
	Age          model.Millis `json:"retention_ms"`
	Size         model.Bytes  `json:"retention_bytes"`
	Until        When         `json:"until"`
	UntilRaised  When         `json:"until_raised"`
}

// RecoveryExpiry has the fields of a [verdict.GroupPlan] about the expiry of its offsets.
type RecoveryExpiry struct {
	At        When `json:"at"`
	OneByOne  bool `json:"one_by_one"`
	IfRenewed When `json:"if_renewed"`
}

// RecoveryStart is a [verdict.Start] with its sentences.
type RecoveryStart struct {
	Answer      verdict.StartAnswer `json:"answer"`
	Safe        bool                `json:"safe"`
	Until       When                `json:"until"`
	UntilRaised When                `json:"until_raised"`
	Message     string              `json:"message"`
}

func newRecoveryStart(p *verdict.GroupPlan, s verdict.Start) RecoveryStart {
	return RecoveryStart{s.Answer, s.Answer == verdict.StartSafe, When{s.Until}, When{s.UntilRaised}, wording.StartText(p, s)}
}

// RecoveryBackfill is a [verdict.Backfill].
type RecoveryBackfill struct {
	Topic     string       `json:"topic"`
	Partition int32        `json:"partition"`
	From      model.Offset `json:"from"`
	To        model.Offset `json:"to"`
	Records   int64        `json:"records"`
	FromTime  When         `json:"from_time"`
	ToTime    When         `json:"to_time"`
	Growing   bool         `json:"growing"`
	InDoubt   bool         `json:"in_doubt"`
}

// RecoveryGap is a [verdict.Gap] with its sentence.
type RecoveryGap struct {
	Reason  verdict.GapReason `json:"reason"`
	Topics  []string          `json:"topics,omitempty"`
	Message string            `json:"message"`
}

// NewRecovery converts a plan. s is the poll that it is from, and interval the time between two polls.
func NewRecovery(p *verdict.GroupPlan, s *model.Snapshot, interval model.Millis, now model.Instant) Recovery {
	return Recovery{
		ClusterID: s.ClusterID, PollStarted: at(s.Started), Polled: at(p.At), Now: at(now),
		PollInterval: interval.Duration().Seconds(), Stale: p.HasGap(verdict.StalePoll),
		Group: p.Group, Type: p.Kind.String(), HasMembers: p.HasMembers, NeverJoined: p.NeverJoined, SeemsAbandoned: p.SeemsAbandoned,
		Raises: convert(p.Raises, newRecoveryRaise), LeftToProtect: p.LeftToProtect, UnderProtect: p.UnderProtect, NoRoom: p.NoRoom,
		Offsets: convert(p.Offsets, newRecoveryOffset), ByHand: convert(p.ByHand, newRecoveryOffset), SaveOffsets: p.SaveOffsets,
		Causes:       convert(p.Causes, newRecoveryCause),
		OtherOffsets: convert(p.OtherOffsets, newRecoveryOffset), Topics: convert(p.Topics, newRecoveryTopic),
		Expiry:   RecoveryExpiry{When{p.Expiry}, p.ExpireOneByOne, When{p.ExpiryIfRenewed}},
		Start:    newRecoveryStart(p, p.Start(verdict.Choice{})),
		Backfill: convert(p.Backfill, newRecoveryBackfill), LeftOut: p.LeftOut,
		Partial: convert(p.Gaps, func(g verdict.Gap) RecoveryGap { return RecoveryGap{g.Reason, g.Topics, wording.GapText(p, g)} }),
	}
}

// Plan reverses NewRecovery. The sentences of the causes stay in r.
func (r *Recovery) Plan() verdict.GroupPlan {
	return verdict.GroupPlan{
		Group: r.Group, Kind: groupKindNamed(r.Type), At: r.Polled.Or(0),
		HasMembers: r.HasMembers, NeverJoined: r.NeverJoined, SeemsAbandoned: r.SeemsAbandoned,
		Raises: convert(r.Raises, RecoveryRaise.planned), LeftToProtect: r.LeftToProtect, UnderProtect: r.UnderProtect, NoRoom: r.NoRoom,
		Offsets: convert(r.Offsets, RecoveryOffset.planned), ByHand: convert(r.ByHand, RecoveryOffset.planned), SaveOffsets: r.SaveOffsets,
		Causes: convert(r.Causes, func(c RecoveryCause) verdict.PlannedCause {
			return verdict.PlannedCause{Cause: c.Cause, Topics: c.Topics}
		}),
		OtherOffsets: convert(r.OtherOffsets, RecoveryOffset.planned), Topics: convert(r.Topics, RecoveryTopic.planned),
		Expiry: r.Expiry.At.Maybe, ExpireOneByOne: r.Expiry.OneByOne, ExpiryIfRenewed: r.Expiry.IfRenewed.Maybe,
		Backfill: convert(r.Backfill, RecoveryBackfill.planned), LeftOut: r.LeftOut,
		Gaps: convert(r.Partial, func(g RecoveryGap) verdict.Gap { return verdict.Gap{Reason: g.Reason, Topics: g.Topics} }),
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

func newRecoveryRaise(r verdict.PlannedRaise) RecoveryRaise {
	limit := func(k topicconfig.Key) RecoveryLimit { return RecoveryLimit{r.From.Get(k), r.Limits.Get(k)} }
	return RecoveryRaise{
		Topic: r.Topic(), Age: limit(topicconfig.RetentionMs), Size: limit(topicconfig.RetentionBytes),
		ResetLocalRetention: r.Change.ResetLocalRetention,
		ExtraDisk:           r.ExtraDisk, DiskKnown: r.DiskKnown, Shrunk: r.Shrunk, EndsProtection: r.EndsProtection,
		UndoneAt: When{model.MaybeOf(r.UndoneAt, r.UndoneAt != 0)},
	}
}

func (r RecoveryRaise) planned() verdict.PlannedRaise {
	from := topicconfig.Limits{Age: model.Millis(r.Age.From), Size: model.Bytes(r.Size.From)}
	to := topicconfig.Limits{Age: model.Millis(r.Age.To), Size: model.Bytes(r.Size.To)}
	raise := verdict.NewRaise(r.Topic, from, to, r.ResetLocalRetention)
	raise.ExtraDisk, raise.DiskKnown, raise.Shrunk = r.ExtraDisk, r.DiskKnown, r.Shrunk
	raise.UndoneAt = r.UndoneAt.Or(0)
	return verdict.PlannedRaise{Raise: raise, EndsProtection: r.EndsProtection}
}

func newRecoveryOffset(o verdict.PlannedOffset) RecoveryOffset {
	return RecoveryOffset{
		Topic: o.Topic, Partition: o.Partition, Reason: o.Reason, Committed: number(o.Committed), LogStart: o.LogStart, Target: o.Target,
		DependsOnReset: o.DependsOnReset, Rewind: number(o.Rewind), Rereads: o.Rereads, RewindUntil: When{o.RewindUntil},
		LogEnd: o.LogEnd, LastingRewind: number(o.LastingRewind),
	}
}

func (o RecoveryOffset) planned() verdict.PlannedOffset {
	offset := func(n Number) model.Maybe[model.Offset] { return model.MaybeOf(model.Offset(n.Or(0)), n.IsKnown()) }
	return verdict.PlannedOffset{
		Topic: o.Topic, Partition: o.Partition,
		Reason: o.Reason, Committed: offset(o.Committed), LogStart: o.LogStart, Target: o.Target,
		DependsOnReset: o.DependsOnReset, Rewind: offset(o.Rewind), Rereads: o.Rereads, RewindUntil: o.RewindUntil.Maybe,
		LogEnd: o.LogEnd, LastingRewind: offset(o.LastingRewind),
	}
}

func newRecoveryTopic(t verdict.PlannedTopic) RecoveryTopic {
	return RecoveryTopic{t.Topic, t.Partitions, t.UsesEarliest, t.Limits.Age, t.Limits.Size, When{t.ResumeBy}, When{t.ResumeByIfRaised}}
}

func (t RecoveryTopic) planned() verdict.PlannedTopic {
	return verdict.PlannedTopic{
		Topic: t.Topic, Partitions: t.Partitions, UsesEarliest: t.UsesEarliest, Limits: topicconfig.Limits{Age: t.Age, Size: t.Size},
		ResumeBy: t.Until.Maybe, ResumeByIfRaised: t.UntilRaised.Maybe,
	}
}

func newRecoveryCause(c verdict.PlannedCause) RecoveryCause {
	why, remedy := wording.CauseText(c.Decision)
	return RecoveryCause{c.Cause, c.Topics, why, remedy}
}

func newRecoveryBackfill(b verdict.Backfill) RecoveryBackfill {
	timestamp := func(t model.Instant) When { return When{model.MaybeOf(t, t != 0)} }
	return RecoveryBackfill{b.Topic, b.Partition, b.From, b.To, b.Records, timestamp(b.FromTime), timestamp(b.ToTime), b.Growing, b.InDoubt}
}

func (b RecoveryBackfill) planned() verdict.Backfill {
	return verdict.Backfill{
		Topic: b.Topic, Partition: b.Partition,
		From: b.From, To: b.To, Records: b.Records, FromTime: b.FromTime.Or(0), ToTime: b.ToTime.Or(0), Growing: b.Growing, InDoubt: b.InDoubt,
	}
}
