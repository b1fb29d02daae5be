package answers

import (
	"time"

	"kafka-retention-exporter/advice/rollback"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Rollback is a [recovery.Raises]: the raised topics, and the poll that has judged them.
type Rollback struct {
	ClusterID    string          `json:"cluster_id"`
	PollStarted  When            `json:"poll_started"`
	Now          When            `json:"now"`
	PollInterval float64         `json:"poll_interval_seconds"`
	Stale        bool            `json:"stale"`
	Partial      string          `json:"partial,omitempty"`
	StateTopic   string          `json:"state_topic,omitempty"`
	Topics       []RollbackTopic `json:"topics"`
}

// RollbackTopic is a [rollback.Restore].
type RollbackTopic struct {
	RollbackChange
	TopicID      model.TopicID   `json:"topic_id,omitzero"`
	Partitions   int32           `json:"partitions"`
	Restorable   bool            `json:"restorable"`
	Refusal      string          `json:"refusal,omitempty"`
	ChangedLater bool            `json:"changed_later,omitempty"`
	Groups       []RollbackGroup `json:"groups"`
}

// RollbackChange says what a rollback does to a topic.
type RollbackChange struct {
	Topic string        `json:"topic"`
	Age   RollbackLimit `json:"retention_ms"`
	Size  RollbackLimit `json:"retention_bytes"`
	Freed Number        `json:"freed_bytes"`
}

// RollbackLimit is a [rollback.Limit]. A value of -1 is unlimited, and an inherited one is the brokers' default.
type RollbackLimit struct {
	Raised           bool  `json:"raised"`
	Present          int64 `json:"present"`
	PresentInherited bool  `json:"present_inherited"`
	Old              int64 `json:"old"`
	OldInherited     bool  `json:"old_inherited"`
}

// RollbackGroup is a [rollback.Reader].
type RollbackGroup struct {
	Group      string           `json:"consumergroup"`
	Unchecked  bool             `json:"unchecked,omitempty"`
	HasMembers bool             `json:"has_members"`
	Offsets    []RollbackOffset `json:"offsets"`
}

// RollbackOffset is a [rollback.Position].
type RollbackOffset struct {
	Partition int32          `json:"partition"`
	Committed Number         `json:"committed"`
	Proof     rollback.Proof `json:"proof"`
}

// NewRollback converts an answer to its JSON form.
func NewRollback(a recovery.Raises) Rollback {
	return Rollback{
		ClusterID: a.ClusterID, PollStarted: at(a.PollStarted), Now: at(a.Now), PollInterval: a.Interval.Seconds(), Stale: a.Stale,
		Partial: a.Part, StateTopic: a.StateTopic, Topics: convert(a.Restores, newRollbackTopic),
	}
}

// Raises reverses NewRollback.
func (r *Rollback) Raises() recovery.Raises {
	return recovery.Raises{
		ClusterID: r.ClusterID, PollStarted: r.PollStarted.Or(0), Now: r.Now.Or(0), Stale: r.Stale,
		Interval: time.Duration(r.PollInterval * float64(time.Second)),
		Part:     r.Partial, StateTopic: r.StateTopic, Restores: convert(r.Topics, RollbackTopic.restore),
	}
}

func newRollbackChange(r rollback.Restore) RollbackChange {
	limit := func(l rollback.Limit) RollbackLimit {
		return RollbackLimit{l.Raised, l.Present.Value, l.Present.Inherited(), l.Old.Value, l.Old.Inherited()}
	}
	return RollbackChange{r.Topic, limit(r.Limits[0]), limit(r.Limits[1]), number(r.Freed)}
}

func newRollbackTopic(r rollback.Restore) RollbackTopic {
	offset := func(p rollback.Position) RollbackOffset {
		return RollbackOffset{p.Partition, number(p.Committed), p.Proof}
	}
	group := func(g rollback.Reader) RollbackGroup {
		return RollbackGroup{g.Group, g.Unchecked, g.HasMembers, convert(g.Positions, offset)}
	}
	return RollbackTopic{
		RollbackChange: newRollbackChange(r), TopicID: r.TopicID, Partitions: r.Partitions,
		Restorable: r.Refusal == "", Refusal: r.Refusal, ChangedLater: r.ChangedLater, Groups: convert(r.Readers, group),
	}
}

func (t RollbackTopic) restore() rollback.Restore {
	position := func(o RollbackOffset) rollback.Position {
		committed := model.MaybeOf(model.Offset(o.Committed.Or(0)), o.Committed.IsKnown())
		return rollback.Position{Partition: o.Partition, Committed: committed, Proof: o.Proof}
	}
	reader := func(g RollbackGroup) rollback.Reader {
		return rollback.Reader{Group: g.Group, Unchecked: g.Unchecked, HasMembers: g.HasMembers, Positions: convert(g.Offsets, position)}
	}
	if !t.Restorable && t.Refusal == "" {
		t.Refusal = "The exporter does not call a rollback safe."
	}
	return rollback.Restore{
		Topic: t.Topic, TopicID: t.TopicID, Partitions: t.Partitions, Limits: [...]rollback.Limit{t.Age.limit(), t.Size.limit()},
		Freed:   model.MaybeOf(model.Bytes(t.Freed.Or(0)), t.Freed.IsKnown()),
		Refusal: t.Refusal, ChangedLater: t.ChangedLater, Readers: convert(t.Groups, reader),
	}
}

func (l RollbackLimit) limit() rollback.Limit {
	return rollback.Limit{
		Raised: l.Raised, Present: topicconfig.NewSetting(l.Present, l.PresentInherited), Old: topicconfig.NewSetting(l.Old, l.OldInherited),
	}
}
