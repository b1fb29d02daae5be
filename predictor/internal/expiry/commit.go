package expiry

import (
	"math/bits"

	"kafka-retention-exporter/model"
)

// LastCommit is the last known commit of one group on one partition, with bounds on the time at which it was made.
// There is one for each such pair, so the rare fields of a commit are behind a pointer.
//
// The zero value knows no commit. RestoreCommit gives a commit from before a restart, which is not Seen yet.
// Observe, Restore and Infer store a commit that a poll has read, and make it Seen.
//
// The field named after is a lower bound on the commit time, so an expiry computed from it can be early but not late.
type LastCommit struct {
	offset   model.Offset
	epoch    int32         // The commit's leader epoch is negative if the client sent none.
	seen     bool          // This process knows that a commit exists or has existed.
	inferred bool          // The commit's time bounds come from a checkpoint or ListGroups, not from OffsetFetch.
	spread   uint8         // The commit was made at most 2^spread ms later than its earliest possible time.
	full     *model.Commit // The whole commit is kept only if it has an explicit expiry or a share group's lag.
	after    model.Instant // This is the earliest time at which the commit may have been made, or 0 if unknown.
}

// Observe records a commit that was read at now. previousRead is when the group's offsets were read before that, and
// isNew says that the group had no offset on this partition then. A new or changed commit was made between previousRead
// and now. Committing the same offset again goes unnoticed, which only makes the predicted expiry early.
func (c *LastCommit) Observe(commit model.Commit, isNew bool, previousRead, now model.Instant) {
	if isNew || c.differsFrom(&commit) {
		c.setCommitTime(previousRead, now)
		c.inferred = false
	}
	c.store(commit)
}

func (c *LastCommit) differsFrom(commit *model.Commit) bool {
	return commit.Offset != c.offset || commit.LeaderEpoch != c.epoch || commit.Unfinished != c.Unfinished()
}

// Restore records the first commit that is read after a restart of the exporter. An unchanged offset keeps its saved
// commit time. A changed offset was committed after savedAt, the time at which the saved offset was read.
func (c *LastCommit) Restore(commit model.Commit, savedAt, now model.Instant) {
	if commit.Offset != c.offset {
		c.Infer(commit, savedAt, now)
		return
	}
	c.store(commit)
}

// Infer records a commit that was made between after and now, and marks that range as inferred. This means that after
// is the time of a checkpoint or of a ListGroups response, and the group's offsets were not fetched at that time.
func (c *LastCommit) Infer(commit model.Commit, after, now model.Instant) {
	c.setCommitTime(after, now)
	c.inferred = true
	c.store(commit)
}

// setCommitTime records that the commit was made between after and before. The width of that range is rounded up to a
// power of two, so that one byte can hold its exponent.
func (c *LastCommit) setCommitTime(after, before model.Instant) {
	width := max(0, before.Sub(after))
	c.after = after
	c.spread = uint8(min(bits.Len64(uint64(width)), maxSpread))
}

// store keeps a commit. Its exact time, if __consumer_offsets gave one, replaces the estimated time.
func (c *LastCommit) store(commit model.Commit) {
	if at, ok := commit.At.Get(); ok {
		c.setCommitTime(at, at)
		c.inferred = false
	}
	c.offset, c.epoch = commit.Offset, commit.LeaderEpoch
	c.seen = true
	c.full = nil
	if commit.Unfinished.IsKnown() || commit.Expires.IsKnown() {
		c.full = new(commit)
	}
}

// SavedCommit is the part of a LastCommit that is kept across a restart of the exporter.
type SavedCommit struct {
	After    model.Instant // After is the earliest time at which the commit may have been made, or 0 if unknown.
	Spread   uint8         // The commit was made at most 2^Spread ms later than its earliest possible time.
	HasEpoch bool          // The commit had a leader epoch.
}

// Save returns what a checkpoint keeps of the commit. The commit time is left out if it is unknown (c.after is 0).
func (c *LastCommit) Save() SavedCommit {
	if c.after == 0 {
		return SavedCommit{HasEpoch: c.HasEpoch()}
	}
	return SavedCommit{After: c.after, Spread: c.spread, HasEpoch: c.HasEpoch()}
}

// RestoreCommit rebuilds a LastCommit from its checkpoint. Seen reports false until a poll confirms the commit.
func RestoreCommit(s SavedCommit, offset model.Offset) LastCommit {
	c := LastCommit{offset: offset, epoch: -1, inferred: true, after: max(0, s.After), spread: min(s.Spread, maxSpread)}
	if s.HasEpoch {
		// The checkpoint says only that there was a leader epoch. Any value that is not negative records that.
		c.epoch = 0
	}
	return c
}

// HasEpoch reports whether a commit is known, from a poll (seen) or a checkpoint (inferred), and has a leader epoch.
// Most consumers send the epoch of the last record that they have read. Kafka's command-line tools send no epoch.
func (c *LastCommit) HasEpoch() bool { return (c.seen || c.inferred) && c.epoch >= 0 }

// Seen reports whether this process knows of a commit.
func (c *LastCommit) Seen() bool { return c.seen }

// MarkSeen records that the group has committed on this partition. It stores neither an offset nor a commit time. hasEpoch
// says whether the group's commits are known to have a leader epoch.
func (c *LastCommit) MarkSeen(hasEpoch bool) {
	c.seen = true
	if !hasEpoch {
		c.epoch = -1
	}
}

// Offset returns the committed offset.
func (c *LastCommit) Offset() model.Offset { return c.offset }

// Unfinished returns a share group's count of unacknowledged offsets. It is unknown for other groups.
func (c *LastCommit) Unfinished() (n model.Maybe[model.Offset]) {
	if c.full != nil {
		n = c.full.Unfinished
	}
	return n
}

// ExpiryFacts returns the facts that decide when this commit expires, given the topic on which it was made.
func (c *LastCommit) ExpiryFacts(topic string) Commit {
	out := Commit{
		topic:    topic,
		after:    unknownIfZero(c.after),
		spread:   1 << c.spread,
		hasEpoch: c.HasEpoch(),
		inferred: c.inferred,
	}
	if c.full != nil {
		out.expires = c.full.Expires
	}
	return out
}

func unknownIfZero(t model.Instant) model.Maybe[model.Instant] { return model.MaybeOf(t, t != 0) }

// MadeAfter returns a lower bound on the time of the commit. It returns 0 if there is none, or if the bound was only
// inferred from a checkpoint or a ListGroups response.
func (c *LastCommit) MadeAfter() model.Instant {
	if c.inferred {
		return 0
	}
	return c.after
}

// MadeBefore returns an upper bound on the time at which the offset was first committed, or 0 if there is none.
func (c *LastCommit) MadeBefore() model.Instant {
	if c.after == 0 {
		return 0
	}
	return c.after.Add(1 << c.spread)
}

// Commit holds the facts that decide when one committed offset expires.
type Commit struct {
	topic    string
	after    model.Maybe[model.Instant] // This is the earliest time at which the commit may have been made.
	expires  model.Maybe[model.Instant] // Only clients before Kafka 2.1 can set this explicit expiry time.
	spread   model.Millis               // The commit was made in [after, after+spread], and perhaps repeated later.
	hasEpoch bool                       // The commit has a leader epoch, which Kafka's tools do not send.
	Deleted  bool                       // The offset was removed before it could expire.
	inferred bool                       // The commit's time bounds come from a checkpoint or from ListGroups.

	// MembersKeepLeaving is set if the topic's members come and go. They then keep the offset only until they next leave.
	MembersKeepLeaving bool
}

// observedTime returns a lower bound on the time of the commit, normally the last OffsetFetch that did not show it yet.
// It is unknown if there is no bound, or if the bound was only inferred from a checkpoint or a ListGroups response.
func (c Commit) observedTime() model.Maybe[model.Instant] {
	return model.MaybeOf(c.after.Or(0), c.after.IsKnown() && !c.inferred)
}
