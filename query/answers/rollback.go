package answers

import (
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Rollback is a [rollback.Raises]: the raised topics, and the poll that has judged them.
type Rollback struct {
	ClusterID    string          `json:"cluster_id"`            // ClusterID is Kafka's ID of the cluster.
	PollStarted  When            `json:"poll_started"`          // PollStarted is when the poll began, by the exporter's clock.
	Now          When            `json:"now"`                   // Now is when this answer was made, by the exporter's clock.
	PollInterval float64         `json:"poll_interval_seconds"` // PollInterval is the time between two polls.
	Stale        bool            `json:"stale"`                 // Stale is true if the last poll has failed, or is too old.
	NeedsLogin   bool            `json:"needs_login,omitempty"` // NeedsLogin is true if the exporter uses TLS or SASL.
	Partial      string          `json:"partial,omitempty"`     // Partial says why the exporter may not know all raises.
	StateTopic   string          `json:"state_topic,omitempty"` // StateTopic is the state topic, if the exporter runs `protect`.
	Topics       []RollbackTopic `json:"topics"`                // Topics lists the raised topics.

	// WatchingSince is the earliest time at which the exporter remembers to have watched the cluster.
	WatchingSince When `json:"watching_since"`
	// EndlessRebalances lists the groups that have been in a rebalance throughout the last hour. `rollback` does not wait for them.
	EndlessRebalances []string `json:"endless_rebalances"`
}

// RollbackTopic is a [raised.Restore].
type RollbackTopic struct {
	RollbackChange
	TopicID      model.TopicID   `json:"topic_id,omitzero"`       // TopicID is Kafka's ID of the topic, if the brokers report one.
	Partitions   int32           `json:"partitions"`              // Partitions counts the topic's partitions.
	Restorable   bool            `json:"restorable"`              // Restorable is true if the exporter has no objection to a rollback.
	Refusal      string          `json:"refusal,omitempty"`       // Refusal gives its objection in sentences.
	ChangedLater bool            `json:"changed_later,omitempty"` // ChangedLater is true if `rollback` restores the topic only with `--topic`.
	NeedsTopic   string          `json:"needs_topic,omitempty"`   // NeedsTopic says in sentences why it does so.
	Kept         bool            `json:"kept,omitempty"`          // Kept is true if the notice has ended, so that the raise counts as meant to stay.
	Groups       []RollbackGroup `json:"groups"`                  // Groups lists the groups that the poll has judged on the topic.
}

// RollbackChange says what a rollback does to a topic.
type RollbackChange struct {
	Topic string        `json:"topic"`           // Topic is the topic's name.
	Age   RollbackLimit `json:"retention_ms"`    // Age is retention.ms before and after the rollback.
	Size  RollbackLimit `json:"retention_bytes"` // Size is retention.bytes before and after the rollback.
	Freed Number        `json:"freed_bytes"`     // Freed estimates the disk space that the rollback frees on all replicas.

	GivesUp []string `json:"gives_up,omitempty"` // GivesUp describes the unread records whose loss was accepted.
	Notes   []string `json:"notes,omitempty"`    // Notes has sentences about what could not be checked, and blocks nothing.
	Command string   `json:"command,omitempty"`  // Command restores the old limits with Kafka's tool, which checks nothing.
	Strimzi string   `json:"strimzi,omitempty"`  // Strimzi makes the same change in the topic's KafkaTopic resource.
}

// RollbackLimit is a [raised.Limit].
type RollbackLimit struct {
	Raised           bool  `json:"raised"`            // Raised is true if this limit was raised.
	Present          int64 `json:"present"`           // Present is the present value, where -1 is unlimited.
	PresentInherited bool  `json:"present_inherited"` // PresentInherited is true if the present value is the brokers' default.
	Old              int64 `json:"old"`               // Old is the value to go back to, where -1 is unlimited.
	OldInherited     bool  `json:"old_inherited"`     // OldInherited is true if the old value is the brokers' default.
}

// RollbackGroup is a [raised.Reader].
type RollbackGroup struct {
	Group      string           `json:"consumergroup"`       // Group is the group's ID.
	Unchecked  bool             `json:"unchecked,omitempty"` // Unchecked is true if the group need not read the topic, or has external offsets.
	HasMembers bool             `json:"has_members"`         // HasMembers is true if the group has members.
	Offsets    []RollbackOffset `json:"offsets"`             // Offsets has its offset on each partition.
}

// RollbackOffset is a [raised.Position].
type RollbackOffset struct {
	// Partition is the partition's number.
	Partition int32 `json:"partition"`
	// Committed is the committed offset, or null without a commit.
	Committed Number `json:"committed"`
	// Proof is the commit that would show that the group still reads. With `reaches_end`, it must commit up to where the log ended
	// when `rollback` began. With `advances`, any later commit will do, and with `none` it needs no commit.
	Proof raised.Proof `json:"proof"`
}

// NewRollback converts an answer to its JSON form.
func NewRollback(a rollback.Raises) Rollback {
	return Rollback{
		ClusterID: a.ClusterID, PollStarted: at(a.PollStarted), Now: at(a.Now), PollInterval: a.Interval.Seconds(), Stale: a.Stale,
		NeedsLogin: a.NeedsLogin, Partial: a.Part, StateTopic: a.StateTopic, Topics: convert(a.Restores, newRollbackTopic),
		WatchingSince: When{a.WatchingSince}, EndlessRebalances: append([]string{}, a.EndlessRebalances...),
	}
}

// Raises reverses NewRollback.
func (r *Rollback) Raises() rollback.Raises {
	return rollback.Raises{
		ClusterID: r.ClusterID, PollStarted: r.PollStarted.Or(0), Now: r.Now.Or(0), Stale: r.Stale, NeedsLogin: r.NeedsLogin,
		Interval: time.Duration(r.PollInterval * float64(time.Second)),
		Part:     r.Partial, StateTopic: r.StateTopic, Restores: convert(r.Topics, RollbackTopic.restore),
		WatchingSince: r.WatchingSince.Maybe, EndlessRebalances: r.EndlessRebalances,
	}
}

func newRollbackChange(r raised.Restore) RollbackChange {
	limit := func(l raised.Limit) RollbackLimit {
		return RollbackLimit{l.Raised, l.Present.Value, l.Present.Inherited(), l.Old.Value, l.Old.Inherited()}
	}
	return RollbackChange{r.Topic, limit(r.Limits[0]), limit(r.Limits[1]), number(r.Freed), r.GivesUp, r.Notes, r.Command.ShellLine(shell.NoLogin), r.Command.StrimziLine()}
}

func newRollbackTopic(r raised.Restore) RollbackTopic {
	offset := func(p raised.Position) RollbackOffset {
		return RollbackOffset{p.Partition, number(p.Committed), p.Proof}
	}
	group := func(g raised.Reader) RollbackGroup {
		return RollbackGroup{g.Group, g.Unchecked, g.HasMembers, convert(g.Positions, offset)}
	}
	return RollbackTopic{
		RollbackChange: newRollbackChange(r), TopicID: r.TopicID, Partitions: r.Partitions,
		Restorable: r.Refusal == "", Refusal: r.Refusal, Groups: convert(r.Readers, group),
		ChangedLater: r.NeedsTopic != "" || r.Kept, NeedsTopic: r.NeedsTopic, Kept: r.Kept,
	}
}

func (t RollbackTopic) restore() raised.Restore {
	position := func(o RollbackOffset) raised.Position {
		committed := model.MaybeOf(model.Offset(o.Committed.Or(0)), o.Committed.IsKnown())
		return raised.Position{Partition: o.Partition, Committed: committed, Proof: o.Proof}
	}
	reader := func(g RollbackGroup) raised.Reader {
		return raised.Reader{Group: g.Group, Unchecked: g.Unchecked, HasMembers: g.HasMembers, Positions: convert(g.Offsets, position)}
	}
	if !t.Restorable && t.Refusal == "" {
		t.Refusal = "The exporter does not call a rollback safe."
	}
	return raised.Restore{
		Topic: t.Topic, TopicID: t.TopicID, Partitions: t.Partitions, Limits: [...]raised.Limit{t.Age.limit(), t.Size.limit()},
		Freed:   model.MaybeOf(model.Bytes(t.Freed.Or(0)), t.Freed.IsKnown()),
		Refusal: t.Refusal, NeedsTopic: t.NeedsTopic, Kept: t.Kept, Readers: convert(t.Groups, reader),
		GivesUp: t.GivesUp, Notes: t.Notes, Command: topicconfig.Command{Shell: shell.Text(t.Command), Strimzi: t.Strimzi},
	}
}

func (l RollbackLimit) limit() raised.Limit {
	return raised.Limit{
		Raised: l.Raised, Present: topicconfig.NewSetting(l.Present, l.PresentInherited), Old: topicconfig.NewSetting(l.Old, l.OldInherited),
	}
}
