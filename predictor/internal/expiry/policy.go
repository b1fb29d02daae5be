package expiry

import (
	"cmp"

	"kafka-retention-exporter/model"
)

// LastCommit is a pair's last commit in little memory: most have only an offset and an epoch.
type LastCommit struct {
	offset  model.Offset
	epoch   int32
	seen    bool
	deleted bool
	full    *model.Commit // nil unless it has more
	after   model.Instant
}

// Observe takes a commit that, if it is new, was made after previousRead. Committing the same offset again goes
// unnoticed, which only makes the expiry early.
func (c *LastCommit) Observe(commit model.Commit, isNew bool, previousRead model.Instant) {
	after := c.after
	if isNew || commit.Offset != c.offset || commit.LeaderEpoch != c.epoch || commit.Unfinished != c.Unfinished() {
		after = previousRead
	}
	*c = LastCommit{offset: commit.Offset, epoch: commit.LeaderEpoch, seen: true, after: commit.At.Or(after)}
	if commit.Unfinished.IsKnown() || commit.Expires.IsKnown() {
		c.full = new(commit)
	}
}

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
	out := Commit{topic: topic, after: model.MaybeOf(c.after, c.after != 0)}
	if c.full != nil {
		out.expires = c.full.Expires
	}
	return out
}

// After returns an instant at or before the commit; 0 if unknown.
func (c *LastCommit) After() model.Instant { return c.after }

// Commit is what decides when one committed offset expires.
type Commit struct {
	topic          string
	after, expires model.Maybe[model.Instant]
}

// policy is how the coordinators expire offsets.
type policy struct {
	retention model.Millis // the shortest offsets.retention.minutes; 0 if unknown
	byCommit  bool         // before Kafka 2.1, only commit times count (KIP-211)
}

func policyOf(s *model.Snapshot) (p policy) {
	for _, b := range s.Brokers {
		if set, _ := b.Settings.Get(); set.OffsetsRetention > 0 {
			p.retention = min(set.OffsetsRetention, cmp.Or(p.retention, set.OffsetsRetention))
		}
		r := b.Release()
		p.byCommit = p.byCommit || r.Known() && r.Before(2, 1)
	}
	return p
}

// expires returns the earliest instant at which one of a group's offsets may expire: model.Forever while none can,
// unknown if the start of its retention period was not seen. busy is when the group last had members.
func (p policy) expires(g *model.Group, busy model.Maybe[model.Instant], commits []Commit) model.Maybe[model.Instant] {
	committed := func(c Commit) model.Maybe[model.Instant] { return c.after }
	switch classic := g.Kind == model.KindClassic; {
	case p.byCommit, classic && g.ProtocolType == "":
		return p.earliest(commits, nil, committed)
	case g.HasMembers() && classic && (g.ProtocolType != "consumer" || g.State != "Stable"): // it has no subscriptions to go by
		return model.Known(model.Forever)
	case g.HasMembers() && g.Subscribed == nil: // not described yet
		return model.Maybe[model.Instant]{}
	case g.HasMembers():
		return p.earliest(commits, g.Subscribed, committed)
	case classic && len(commits) == 0:
		return model.MaybeOf(busy.Or(0).Add(p.retention), busy.IsKnown())
	case classic:
		return p.earliest(commits, nil, func(Commit) model.Maybe[model.Instant] { return busy })
	}
	// Empty consumer and streams groups expire by commit, but kept their offsets for as long as they had members.
	at, ok := p.earliest(commits, nil, committed).Get()
	return model.MaybeOf(max(at, busy.Or(at)), ok)
}

// earliest returns the first expiry on the topics that are not kept. One unknown expiry may be the first.
func (p policy) earliest(commits []Commit, kept map[string]bool, start func(Commit) model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	first, known := model.Forever, true
	for _, c := range commits {
		if from, ok := start(c).Get(); !kept[c.topic] {
			first, known = min(first, c.expires.Or(from.Add(p.retention))), known && (ok || c.expires.IsKnown())
		}
	}
	return model.MaybeOf(first, known)
}
