// Package objection holds the reasons why a topic's retention may not be lowered, as data. Package advice/lowering finds them
// and gives each its effect, and package wording has their sentences.
package objection

import "slices"

// Kind says what an objection is about. A message names a group only with the first of its kinds.
type Kind uint8

// These are the values of a Kind.
const (
	Visitor           Kind = iota // The group has read only briefly, and has left records unread.
	Abandoned                     // The group seems abandoned, and has left records unread.
	Left                          // The group has left the topic with unread records.
	Replaced                      // The group was replaced with a backlog.
	LosesBySchedule               // The group's period or usual lag is too long for the limits.
	Loses                         // The group would lose records within the asker's horizon.
	Skipped                       // The group has probably skipped records that it can still read.
	WouldAlert                    // The group would have an alert.
	Stopped                       // The group has unread records and does not read.
	Expired                       // The group's offsets have expired before unread records.
	Remembered                    // The same holds, and the group has no forecast any longer.
	RequiredAbsent                // The group is required, and its offsets are gone.
	Uncommitted                   // The group has committed no offset on the topic, which holds records.
	PartlyCommitted               // The group has offsets on the topic, but none on a partition that holds records.
	MayHaveSkipped                // The group has read or skipped a range, and Kafka does not show which.
	SkipInDoubt                   // The same holds, and auto.offset.reset would not settle it.
	MayBeMarkers                  // The group leaves a few offsets unread, which may be records.
	RequiredAtMarkers             // The same holds for a required group that runs, and is probably just before markers.
	MayReturn                     // The group seems retired, and has nothing to read yet.
	LocalLimit                    // The brokers would reject the limits.
	OnlyPart                      // Other exporters watch a part of the topic.
	Unseen                        // An input for the whole topic is missing.
	Unreadable                    // The group's offsets cannot be read.
	LagUnknown                    // The poll has not read the group's lag.
	SizeUnknown                   // The group is behind on a log of unknown size.
	NoForecast                    // The group is far behind, and has no forecast.
	HabitInDoubt                  // The group's past lags or pauses leave a doubt.
	RepeatedOutages               // The group's lag has been too large more than once, perhaps by accident.
	Unverified                    // A broker may not follow Apache Kafka's retention rules.
	Absent                        // The group was at risk, and its offsets are gone.
	Joining                       // The group has members, and may be about to read the topic.
	MustReadTopic                 // The topic is deleted, and the group must read it.
	MayReadTopic                  // The topic is deleted, and the group may read it.
	Settling                      // An objection has ended only lately.

	// Kinds is the number of kinds.
	Kinds
)

var kindNames = [Kinds]string{
	"visitor", "abandoned", "left", "replaced", "loses_by_schedule", "loses", "skipped", "would_alert", "stopped", "expired",
	"remembered", "required_absent", "uncommitted", "partly_committed", "may_have_skipped", "skip_in_doubt", "may_be_markers",
	"required_at_markers", "may_return", "local_limit", "only_part", "unseen", "unreadable", "lag_unknown", "size_unknown",
	"no_forecast", "habit_in_doubt", "repeated_outages", "unverified", "absent", "joining", "must_read_topic", "may_read_topic",
	"settling",
}

// String returns the kind's name in the JSON of whatif.
func (k Kind) String() string { return kindNames[k] }

// Effect is what an objection means to someone who wants to lower a retention.
type Effect uint8

// These are the values of an Effect.
const (
	Blocks Effect = iota // The limits would or could delete records that a group needs.
	Doubts               // That is unknown, which blocks too.
	Delays               // The asker waits for a limited time.
	Named
	Ignored
)

// Objection is one reason not to lower a topic's retention.
type Objection struct {
	Kind   Kind
	Effect Effect
	Group  string
	// OfTopic is set if the objection concerns the whole topic. An empty Group does not say that, because Kafka allows such an ID.
	OfTopic bool
	// Detail is the evidence for the kinds that have some, such as the input that is missing.
	Detail string
}

// CanBeAccepted reports whether --accept-loss for its group clears the objection. It clears no failed reading.
func (o Objection) CanBeAccepted() bool {
	return !o.OfTopic && o.Kind != Unreadable && o.Kind != LagUnknown
}

// List has the objections to some limits.
type List []Objection

// Add adds an objection of one kind for each group.
func (l *List) Add(kind Kind, groups ...string) {
	for _, group := range groups {
		*l = append(*l, Objection{Kind: kind, Group: group})
	}
}

// AddDetails adds an objection of one kind to the whole topic for each detail.
func (l *List) AddDetails(kind Kind, details ...string) {
	for _, detail := range details {
		*l = append(*l, Objection{Kind: kind, OfTopic: true, Detail: detail})
	}
}

// Allows reports whether nothing blocks the limits.
func (l List) Allows() bool { return len(l.Blocking()) == 0 }

// Blocking returns the objections that block the limits.
func (l List) Blocking() List { return l.With(Blocks, Doubts) }

// Foremost returns the blocking objections that a message gives: the first, and the others with its effect. The list must be sorted.
func (l List) Foremost() List {
	blocking := l.Blocking()
	return blocking.where(func(o Objection) bool { return o.Effect == blocking[0].Effect })
}

// With returns the objections that have one of the effects.
func (l List) With(effects ...Effect) List {
	return l.where(func(o Objection) bool { return slices.Contains(effects, o.Effect) })
}

// Of returns the objections of some kinds.
func (l List) Of(kinds ...Kind) List {
	return l.where(func(o Objection) bool { return slices.Contains(kinds, o.Kind) })
}

// Without returns the objections of the other kinds.
func (l List) Without(kind Kind) List {
	return l.where(func(o Objection) bool { return o.Kind != kind })
}

// Accepting returns the objections that remain if the losses of some groups are accepted, and the blocking ones that do not.
func (l List) Accepting(groups []string) (remaining, givenUp List) {
	isAccepted := func(o Objection) bool { return o.CanBeAccepted() && slices.Contains(groups, o.Group) }
	return l.where(func(o Objection) bool { return !isAccepted(o) }), l.where(isAccepted).Blocking()
}

// Groups returns the groups that the objections name, sorted.
func (l List) Groups() (groups []string) {
	for _, o := range l {
		if !o.OfTopic {
			groups = append(groups, o.Group)
		}
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

func (l List) where(matches func(Objection) bool) (matching List) {
	for _, o := range l {
		if matches(o) {
			matching = append(matching, o)
		}
	}
	return matching
}
