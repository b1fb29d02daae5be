package expiry

import "kafka-retention-exporter/model"

// Kafka keeps no trace of why a committed offset is gone. An offset that vanishes before it can have expired was
// deleted. In doubt it has expired, because that keeps the group's alerts and its protection.

// Proof says what follows if a committed offset is missing now.
type Proof uint8

const (
	// NoProof means that the offset may have expired.
	NoProof Proof = iota
	// TopicProof means that it was deleted, and so were the group's other missing offsets on its topic. The evidence is a
	// record's timestamp, or a commit that a tool may have made.
	TopicProof
	// GroupProof also covers the offsets on other topics, if the whole group has vanished at once.
	GroupProof
)

// Missing describes a committed offset that is missing, or that is assumed to be.
type Missing struct {
	Commit
	// ByConsumer is set if no tool has made the commit.
	ByConsumer bool
	// Left is set if the group's last members did not subscribe to the topic.
	Left bool
	// Written is the timestamp of a record below the offset, and so a lower bound on the time of the commit.
	Written model.Maybe[model.Instant]
}

// ProofOfDeletion returns what shows that an offset of the named group cannot have expired by now.
func (gs *Groups) ProofOfDeletion(name string, m Missing, now model.Instant) Proof {
	g, retention := gs.all[name], gs.policy.retention
	switch {
	case g == nil:
		return NoProof
	case g.deletedAt != 0:
		return GroupProof
	case retention == 0 || !g.canExpire():
		return NoProof
	}
	expires, proof, isExact := gs.earliestExpiry(g, m)
	if expires > now.Add(clockSkew) {
		return proof
	}
	writtenAt, dated := m.Written.Get()
	producerSkew := retention / producerClockDivisor
	if !isExact && dated && writtenAt <= now && writtenAt.Add(retention-producerSkew) > now {
		return TopicProof
	}
	return NoProof
}

// earliestExpiry returns a lower bound on the expiry of an offset from what polls have seen, and how much that bound
// proves. isExact is set if a record's timestamp can add nothing to it.
func (gs *Groups) earliestExpiry(g *group, m Missing) (at model.Instant, proof Proof, isExact bool) {
	if explicit, ok := m.expires.Get(); ok {
		return explicit, GroupProof, true
	}
	retention := gs.policy.retention
	// Until its last member left, a classic group's offset on a topic that it had left could expire by its commit time.
	justEmptied := g.emptiedAt > g.previousReadAt
	if gs.ExpireTogether(&g.listed) && !(m.Left && justEmptied) {
		if lastMembersAt, ok := g.lastMembersAt.Get(); ok {
			return lastMembersAt.Add(retention), GroupProof, true
		}
		if !m.ByConsumer {
			return 0, NoProof, false // A tool's commit does not postpone such a group's expiry.
		}
	}
	proof = TopicProof
	if m.ByConsumer {
		proof = GroupProof
	}
	return m.after.Or(0).Add(retention), proof, false
}

// ProofBySavedExpiry is ProofOfDeletion for an offset whose earliest expiry another process has saved at savedAt.
func (gs *Groups) ProofBySavedExpiry(name string, expires, savedAt, now model.Instant) Proof {
	if gs.SavedExpiryHolds(name, expires, savedAt) && expires > now.Add(clockSkew) {
		return GroupProof
	}
	return NoProof
}

// SavedExpiryHolds reports whether an earliest expiry that was predicted at savedAt still holds. It does not if
// offsets.retention.minutes has been lowered since. Nor does it if a classic group has had members since, because its
// offsets on other topics than theirs then expire by their commit time, which may be long ago.
func (gs *Groups) SavedExpiryHolds(name string, expires, savedAt model.Instant) bool {
	g := gs.all[name]
	membersReturned := g != nil && g.listed.Kind == model.KindClassic && g.lastMembersAt.Or(0) > savedAt
	return expires <= savedAt.Add(gs.policy.retention+clockSkew) && !membersReturned
}
