package plan

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Plan has the steps after which a group reads every unread record that is still in the log. Their order is: the raises,
// the offsets, the backfill and the [Start]. A [Planner] computes it on request, and nothing keeps it.
type Plan struct {
	Group string
	Kind  model.GroupKind
	At    model.Instant // At is the time of the forecasts.

	HasMembers bool
	// IsMoving is set if the group has no members, but runs: its offsets advance, and no consumer seems to have stopped.
	IsMoving bool
	// HasStopped is set if a consumer seems to have stopped.
	HasStopped bool
	// KeepsUp is set if the group keeps up, or has nothing to read, on every partition of the plan.
	KeepsUp bool
	// NeverJoined is set if the group only stores commits, as with assign(). A consumer that still runs then ignores new offsets,
	// and so does one that has its own checkpoint.
	NeverJoined bool
	// SeemsAbandoned is set if the group seems abandoned on every topic that the plan covers. The plan is that for a return.
	SeemsAbandoned bool

	// Raises is sorted by topic.
	Raises []PlannedRaise
	// LeftToProtect has the topics that need a higher retention, and get it from protect. It is sorted.
	LeftToProtect []string
	// UnderProtect is set if protect may raise the retention of some topic for the group, which no deadline counts on.
	UnderProtect bool
	// NoRoom has the topics that need a higher retention, and have no room for any on the disks. It is sorted.
	NoRoom []string

	// Offsets is empty unless some offset needs a commit. It then has all offsets that a commit can set. OtherOffsets has the
	// group's other partitions, on which the plan has no step. Both are sorted by topic and partition.
	Offsets, OtherOffsets []PlannedOffset
	// ByHand has the offsets that only the operator can move. They belong to a share group or are stored outside Kafka. Or the
	// group never joins, and is not expected to read their partitions: a commit there would page later.
	ByHand []PlannedOffset

	// Topics has the topics that the group is expected to read, sorted.
	Topics []PlannedTopic
	// Expiry is when an offset may expire. ExpireOneByOne is set if the group uses KIP-848 or never joins, so that each commit
	// postpones the expiry of its offset. ExpiryIfRenewed is then the expiry once all offsets are committed again.
	Expiry, ExpiryIfRenewed model.Maybe[model.Instant]
	ExpireOneByOne          bool

	// Backfill is sorted by topic, partition and offset.
	Backfill []Backfill

	// SeemsLeft has those of Topics that the group seems to have left with unread records, sorted.
	SeemsLeft []string
	// LeftOut has the topics that the group need not read, or has read and left. They are neither raised nor reset. It is sorted.
	LeftOut []string
	// Unwatched has the group's topics that the exporter does not watch, sorted. Only recover --execute finds them.
	Unwatched []string
	// Gaps says why the plan is partial, and is empty if it is whole.
	Gaps []Gap
}

// PlannedTopic says until when a group can resume on a topic.
type PlannedTopic struct {
	Topic      string
	Partitions int32
	// UsesEarliest is set if an override says that the group has auto.offset.reset=earliest.
	UsesEarliest bool
	// Limits are the lowest that the poll has read from a leader.
	Limits topicconfig.Limits
	// ResumeBy is when retention may delete the record at which the group resumes under those limits. ResumeByIfRaised is that
	// time once the plan's raise is in force. Each is unknown if that may happen at any time.
	ResumeBy, ResumeByIfRaised model.Maybe[model.Instant]
}

// PlannedRaise is the raise of one topic in a plan.
type PlannedRaise struct {
	Raise
	// EndsProtection is set if protect has raised the topic, and will leave it alone after this change.
	EndsProtection bool
}

// Topic returns the name of the raised topic.
func (r *Raise) Topic() string { return r.Change.Topic }

// OffsetReason says what a partition needs. Its values appear in the JSON field "reason".
type OffsetReason string

// These are the values of an OffsetReason.
const (
	BelowLogStart OffsetReason = "below_log_start"
	OffsetExpired OffsetReason = "expired"
	NoCommitYet   OffsetReason = "never_committed"
	// OffsetOvershot is an offset that was moved beyond the log end. It goes back to where the group had stopped.
	OffsetOvershot OffsetReason = "moved_beyond_log_end"
	OffsetSkipped  OffsetReason = "skipped"       // The offset moves only in a rewind.
	DueToExpire    OffsetReason = "due_to_expire" // The offset stays. A new commit postpones its expiry under KIP-848.
	OffsetKept     OffsetReason = "kept"          // The offset stays, unless the log start passes it before the commit.
	// NothingUnread is a partition without a commit. A consumer with latest skips what arrives there before its start.
	NothingUnread OffsetReason = "nothing_unread"
	// NotExpected is a partition without a commit that a group which never joins is not expected to read.
	NotExpected OffsetReason = "not_expected"
	// BeyondEnd is an offset beyond the log end, of a group without a known position. Only the operator knows where the group must resume.
	BeyondEnd OffsetReason = "beyond_log_end"
)

// Moves reports whether a consumer that starts before the commit may skip records.
func (r OffsetReason) Moves() bool {
	return r == BelowLogStart || r == OffsetExpired || r == NoCommitYet || r == OffsetOvershot
}

// isHarmlessWithEarliest reports whether a consumer with auto.offset.reset=earliest skips nothing if it starts before the commit.
func (r OffsetReason) isHarmlessWithEarliest() bool { return r != OffsetOvershot }

// PlannedOffset says where a group must resume on one partition. The log start may rise before someone commits the offset,
// and then takes the place of any lower target.
type PlannedOffset struct {
	model.PartitionKey
	Reason           OffsetReason
	Committed        model.Maybe[model.Offset] // Committed is unknown if the group has no offset on the partition.
	LogStart, LogEnd model.Offset
	// Target is the first unread offset in the log. It is Committed for an offset that stays.
	Target model.Offset
	// DependsOnReset is set if the partition has no commit, holds records before Target, and no override gives the group's
	// auto.offset.reset. With earliest, the offset goes to the log start instead.
	DependsOnReset bool
	// Rewind is the first skipped offset in the log, which a rewind commits in place of Target. It can be known for any Reason.
	Rewind model.Maybe[model.Offset]
	// Rereads is how many offsets the group reads twice after that rewind, if it has really skipped the others.
	Rereads int64
	// RewindUntil is when retention may delete the offset Rewind.
	RewindUntil model.Maybe[model.Instant]
	// LastingRewind is the first skipped offset that has threshold.TimeToRewind left under the present limits, if there is one.
	LastingRewind model.Maybe[model.Offset]
}

// These are the values of auto.offset.reset that a [Choice] takes.
const (
	Earliest = "earliest"
	Latest   = "latest"
)

// Choice is what only the operator can decide about a plan.
type Choice struct {
	Rewind          bool
	AutoOffsetReset string // AutoOffsetReset is Earliest, Latest or empty.
}

// Commit is an offset of a plan, and where it goes under some Choice.
type Commit struct {
	PlannedOffset
	To model.Offset
}

// Commits returns what to commit under a choice, which is nothing if no offset needs a commit under it. undecided has the
// partitions that are left out, because their offset depends on auto.offset.reset.
func (p *Plan) Commits(c Choice) (commits []Commit, undecided []model.PartitionKey) {
	rewinds := c.Rewind && p.CanRewind()
	isAsked := c.AutoOffsetReset != ""
	if rewinds && !isAsked {
		c.AutoOffsetReset = Latest // A consumer that has skipped records does not start at the earliest.
	}
	isNeeded := rewinds
	for _, o := range p.Offsets {
		to := o.Target
		switch {
		case !o.Committed.IsKnown() && p.HasGap(NoHistory):
			continue // The offset may have expired, and only a running exporter knows what it was.
		case !o.Committed.IsKnown() && o.Reason == OffsetSkipped && !rewinds:
			continue // The exporter does not see this commit.
		case o.DependsOnReset && c.AutoOffsetReset == "", !isAsked && p.MayNeverCommit(o):
			undecided = append(undecided, o.PartitionKey)
			continue
		case o.DependsOnReset && c.AutoOffsetReset == Earliest:
			to = o.LogStart
		}
		if rewinds {
			to = min(to, o.Rewind.Or(to))
		}
		isNeeded = isNeeded || o.Reason.Moves() || o.Reason == DueToExpire || o.Reason == NothingUnread
		commits = append(commits, Commit{o, to})
	}
	if !isNeeded {
		return nil, undecided
	}
	return commits, undecided
}

// Moves reports whether some offset must move before the consumers start. A rewind does not count.
func (p *Plan) Moves() bool {
	return slices.ContainsFunc(p.Offsets, func(o PlannedOffset) bool { return o.Reason.Moves() })
}

// CanRewind reports whether a commit can lead the group back to records that it may have skipped.
func (p *Plan) CanRewind() bool {
	return slices.ContainsFunc(p.Offsets, func(o PlannedOffset) bool { return o.Rewind.IsKnown() })
}

// Backfill is a range of deleted offsets that the group has not read. It includes From and excludes To.
type Backfill struct {
	model.PartitionKey
	From, To model.Offset
	Records  int64
	// FromTime and ToTime enclose the timestamps of the records. Each is 0 if it is unknown.
	FromTime, ToTime model.Instant
	Growing          bool // Growing is set while a further deletion can add to the range.
	InDoubt          bool // InDoubt is set if the group may have read some of it.
}

// Gap is a reason why a plan is partial.
type Gap struct {
	Reason GapReason
	// Topics are those that the gap concerns, sorted. It is empty for a gap of the whole plan.
	Topics []string
}

// GapReason is the kind of a Gap. Its values appear in the JSON field "reason".
type GapReason string

// These are the values of a GapReason.
const (
	OtherSidecars   GapReason = "sidecar"         // Other sidecars watch the partitions that other brokers lead.
	TopicsExcluded  GapReason = "topics_excluded" // The topic filters exclude some of the group's topics.
	ReadFailed      GapReason = "unreadable"      // An offset, a log start or a config could not be read.
	BeyondLogEnd    GapReason = "beyond_log_end"  // An offset has the reason BeyondEnd.
	NoOffsets       GapReason = "no_offsets"      // The group has no offset at all, or none left on a topic that it has read.
	NoCommitOnTopic GapReason = "never_committed" // The group has never committed on a topic, or without members on a partition, although records wait there.
	StalePoll       GapReason = "stale"           // The last poll has failed, or is too old.
	NoHistory       GapReason = "no_history"      // The plan is from a short watch, which lacks skips, expiries, overrides and protect.
	// Only recover --execute finds these two.
	UnwatchedOffset GapReason = "unwatched_offset" // An offset is outside its log, on a topic that the exporter does not watch.
	CommitFailed    GapReason = "commit_failed"    // A partition with NothingUnread has not got its offset.
)

// HasGap reports whether the plan is partial for that reason.
func (p *Plan) HasGap(reason GapReason) bool {
	return slices.ContainsFunc(p.Gaps, func(g Gap) bool { return g.Reason == reason })
}

// MayNeverCommit reports whether the gap NoCommitOnTopic concerns an offset. Only the operator's word then sets it.
func (p *Plan) MayNeverCommit(o PlannedOffset) bool {
	isOnTopic := func(g Gap) bool { return g.Reason == NoCommitOnTopic && slices.Contains(g.Topics, o.Topic) }
	isFirstCommit := o.Reason == NoCommitYet || o.Reason == NothingUnread
	return isFirstCommit && slices.ContainsFunc(p.Gaps, isOnTopic)
}

// AddGap makes the plan partial for a reason, which may concern only some topics.
func (p *Plan) AddGap(reason GapReason, topics ...string) {
	i := slices.IndexFunc(p.Gaps, func(g Gap) bool { return g.Reason == reason })
	if i < 0 {
		i, p.Gaps = len(p.Gaps), append(p.Gaps, Gap{Reason: reason})
	}
	for _, topic := range topics {
		if at, isListed := slices.BinarySearch(p.Gaps[i].Topics, topic); !isListed {
			p.Gaps[i].Topics = slices.Insert(slices.Clip(p.Gaps[i].Topics), at, topic)
		}
	}
}

// NewRaise returns the raise of a topic from its present limits to others, of which 0 means that the limit stays.
func NewRaise(topic string, from, to topicconfig.Limits, resetLocalRetention bool) Raise {
	change := topicconfig.Change{Topic: topic, Set: to.Entries(), ResetLocalRetention: resetLocalRetention}
	return Raise{Change: change, From: from, Limits: to}
}
