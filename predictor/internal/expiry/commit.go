package expiry

import (
	"math/bits"

	"kafka-retention-exporter/model"
)

// LastCommit is a pair's last commit in little memory: most have only an offset and an epoch.
type LastCommit struct {
	offset   model.Offset
	epoch    int32
	seen     bool
	deleted  bool
	inferred bool          // after is from a checkpoint or a listing, not from a read of the offsets
	spread   uint8         // the commit was made within 2^spread ms of after
	full     *model.Commit // nil unless it has more
	after    model.Instant
}

// Observe takes a commit read at now that, if it is new, was made after previousRead. Committing the same offset again
// goes unnoticed, which only makes the expiry early.
func (c *LastCommit) Observe(commit model.Commit, isNew bool, previousRead, now model.Instant) {
	if isNew || commit.Offset != c.offset || commit.LeaderEpoch != c.epoch || commit.Unfinished != c.Unfinished() {
		c.date(previousRead, now)
		c.inferred = false
	}
	c.store(commit)
}

// Resume takes the first commit after a restart. The saved offset was read at savedAt.
func (c *LastCommit) Resume(commit model.Commit, savedAt, now model.Instant) {
	if commit.Offset != c.offset {
		c.Infer(commit, savedAt, now)
		return
	}
	c.store(commit)
}

// Infer takes a commit that was made after a time at which this process did not read the group's offsets.
func (c *LastCommit) Infer(commit model.Commit, after, now model.Instant) {
	c.date(after, now)
	c.inferred = true
	c.store(commit)
}

func (c *LastCommit) date(after, before model.Instant) {
	c.after, c.spread = after, uint8(min(bits.Len64(uint64(max(0, before.Sub(after)))), maxSpread))
}

func (c *LastCommit) store(commit model.Commit) {
	if at, ok := commit.At.Get(); ok {
		c.date(at, at)
		c.inferred = false
	}
	c.offset, c.epoch = commit.Offset, commit.LeaderEpoch
	c.seen, c.deleted, c.full = true, false, nil
	if commit.Unfinished.IsKnown() || commit.Expires.IsKnown() {
		c.full = new(commit)
	}
}

// SavedCommit is the part of a LastCommit that outlasts a restart.
type SavedCommit struct {
	After    model.Instant // 0 if unknown
	Spread   uint8
	HasEpoch bool
}

// Save returns the commit's checkpoint.
func (c *LastCommit) Save() SavedCommit {
	if c.after == 0 {
		return SavedCommit{HasEpoch: c.HasEpoch()}
	}
	return SavedCommit{After: c.after, Spread: c.spread, HasEpoch: c.HasEpoch()}
}

// RestoreCommit is the inverse of Save. The result is not Seen.
func RestoreCommit(s SavedCommit, offset model.Offset) LastCommit {
	c := LastCommit{offset: offset, epoch: -1, inferred: true, after: max(0, s.After), spread: min(s.Spread, maxSpread)}
	if s.HasEpoch {
		c.epoch = 0
	}
	return c
}

// HasEpoch reports whether the commit has a leader epoch. Most consumers send that of the last record they have read.
// Kafka's tools send none.
func (c *LastCommit) HasEpoch() bool { return (c.seen || c.inferred) && c.epoch >= 0 }

// Seen reports whether this process knows of a commit.
func (c *LastCommit) Seen() bool { return c.seen }

// MarkSeen records a commit of which nothing else is known.
func (c *LastCommit) MarkSeen() { c.seen = true }

// MarkDeleted records that the commit was removed before it could expire. The next Observe undoes it.
func (c *LastCommit) MarkDeleted() { c.deleted = true }

// Deleted reports whether MarkDeleted was called.
func (c *LastCommit) Deleted() bool { return c.deleted }

// Offset returns the committed offset.
func (c *LastCommit) Offset() model.Offset { return c.offset }

// Unfinished returns the commit's count of unacknowledged offsets.
func (c *LastCommit) Unfinished() (n model.Maybe[model.Offset]) {
	if c.full != nil {
		n = c.full.Unfinished
	}
	return n
}

// On returns the commit as one of its group's.
func (c *LastCommit) On(topic string) Commit {
	out := Commit{topic: topic, after: model.MaybeOf(c.after, c.after != 0), spread: 1 << c.spread, hasEpoch: c.HasEpoch(), inferred: c.inferred, deleted: c.deleted}
	if c.full != nil {
		out.expires = c.full.Expires
	}
	return out
}

// After returns an instant at or before the commit; 0 unless this process saw it made.
func (c *LastCommit) After() model.Instant {
	if c.inferred {
		return 0
	}
	return c.after
}

// Commit is what decides when one committed offset expires.
type Commit struct {
	topic          string
	after, expires model.Maybe[model.Instant]
	spread         model.Millis // it was made within this time of after, and perhaps again later
	hasEpoch       bool
	deleted        bool
	inferred       bool // after is from a checkpoint or a listing, not from a read of the offsets
}
