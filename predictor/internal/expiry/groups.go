// Package expiry predicts when the coordinator expires a group's committed offsets. The period starts at a commit
// or when the group becomes empty. Kafka's API returns neither time, so lower bounds are kept and results err early.
package expiry

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Groups tracks the listed groups, and those that were recently removed.
type Groups struct {
	policy policy
	all    map[string]*group
	sorted []namedGroup                // all, by name; nil if outdated
	saved  map[string]checkpoint.Group // restored and not seen since
	// listedAt is when all groups of the shard were last listed; 0 if never.
	listedAt        model.Instant
	restoredAt      model.Instant // of the checkpoint; 0 without one
	previousListing model.Instant // listedAt before this poll
	shard           model.Portion
}

type group struct {
	listed             model.Group
	busy               model.Maybe[model.Instant] // when it last had members
	emptied            model.Instant              // when it was first seen without members after that; 0 if it was not
	idle               model.Instant              // the last poll before this one in which it was absent or had no members; 0 if none
	read, previousRead model.Instant              // of its offsets, as of this poll and the one before; 0 if never
	began              model.Instant              // when it was first listed, if it did not exist shortly before; else 0
	joined             bool                       // another process has seen it with members
	// Both are 0 while it is listed, and one is set once it is not.
	expiredAt, deletedAt model.Instant
}

type namedGroup struct {
	name string
	*group
}

func (g *group) isListed() bool { return g.expiredAt == 0 && g.deletedAt == 0 }

// canExpire is false for share groups, whose coordinator keeps their offsets, and for offsets outside Kafka.
func (g *group) canExpire() bool {
	return g.listed.Kind != model.KindShare && g.listed.Kind != model.KindExternal
}

// NewGroups returns an empty set.
func NewGroups() *Groups {
	return &Groups{all: map[string]*group{}, saved: map[string]checkpoint.Group{}}
}

// ListedAll reports whether every coordinator listed its groups in the poll.
func ListedAll(s *model.Snapshot) bool {
	return !slices.ContainsFunc(s.Problems, func(p model.Problem) bool { return p.Stage == model.StageGroups && p.Group == "" })
}

// Observe takes one poll, and poll is their interval. A group that vanished before it could expire was deleted, or is
// missing from the responses for now. commits returns the last commits of the groups that it is asked for.
func (gs *Groups) Observe(s *model.Snapshot, poll model.Millis, commits func(selected func(group string) bool) map[string][]Commit) {
	gs.policy = policyOf(s)
	if !s.Portion.Equal(gs.shard) {
		gs.listedAt, gs.shard = 0, s.Portion
	}
	gs.previousListing = gs.listedAt
	for name, listed := range s.Groups {
		g := gs.all[name]
		if g == nil {
			c, existed := gs.saved[name]
			g = &group{busy: model.MaybeOf(c.Busy, c.Busy != 0), emptied: c.Emptied, began: c.Began}
			if !existed && gs.listedAt != 0 && s.Started.Sub(gs.listedAt) <= recentPolls*poll {
				g.began = s.Started
			}
			gs.add(name, g)
		}
		if !g.listed.HasMembers() {
			g.idle = max(g.read, gs.listedAt, gs.restoredAt)
		}
		if g.expiredAt != 0 { // it had no offsets in the last listing
			g.read = max(g.read, gs.listedAt)
		}
		g.listed, g.previousRead = listed, g.read
		g.expiredAt, g.deletedAt = 0, 0
		if _, fresh := listed.OffsetsRead.FreshSince(s.Started); fresh {
			g.read, _ = listed.OffsetsRead.At()
			if listed.HasMembers() {
				g.busy, g.emptied = model.Known(s.Started), 0
			} else if g.busy.IsKnown() {
				g.emptied = cmp.Or(g.emptied, g.read)
			}
		}
	}
	if ListedAll(s) {
		gs.listedAt = s.Started
	}
	if len(gs.all) > len(s.Groups) {
		gs.observeUnlisted(s, poll, commits)
	}
}

// add replaces the group's checkpoint.
func (gs *Groups) add(name string, g *group) {
	delete(gs.saved, name)
	gs.all[name], gs.sorted = g, nil
}

func (gs *Groups) byName() []namedGroup {
	if gs.sorted == nil {
		gs.sorted = make([]namedGroup, 0, len(gs.all))
		for name, g := range gs.all {
			gs.sorted = append(gs.sorted, namedGroup{name, g})
		}
		slices.SortFunc(gs.sorted, func(a, b namedGroup) int { return cmp.Compare(a.name, b.name) })
	}
	return gs.sorted
}

func (gs *Groups) observeUnlisted(s *model.Snapshot, poll model.Millis, commits func(func(string) bool) map[string][]Commit) {
	vanished := map[string]*group{}
	maps.DeleteFunc(gs.all, func(name string, g *group) bool {
		switch _, listed := s.Groups[name]; {
		case listed:
			return false
		case !s.Portion.Owns(name):
			return true
		case g.expiredAt != 0:
			over := s.At.Sub(g.expiredAt) > reportFor
			if over {
				gs.saved[name] = checkpoint.Group{Group: name, Busy: g.busy.Or(0), Gone: g.expiredAt}
			}
			return over
		case g.deletedAt != 0:
			return s.At.Sub(g.deletedAt) > recentPolls*poll
		}
		vanished[name] = g
		return false
	})
	if len(gs.all) < len(gs.sorted) {
		gs.sorted = nil
	}
	if len(vanished) == 0 {
		return
	}
	last := commits(func(name string) bool { return vanished[name] != nil })
	for name, g := range vanished {
		g.listed.Name = name
		if gs.mayHaveExpired(g, last[name], s.At) {
			g.expiredAt, g.listed.State = s.At, "Empty"
		} else {
			g.deletedAt = s.At
		}
	}
}

// mayHaveExpired reports whether a group that has vanished may have done so with the expiry of its offsets. Old commits
// of a consumer or streams group expire as soon as its last member has left.
func (gs *Groups) mayHaveExpired(g *group, commits []Commit, now model.Instant) bool {
	if gs.policy.retention == 0 || g.listed.Kind == model.KindShare {
		return false
	}
	// A consumer has come and gone without a commit, and the coordinator has removed the group for having no offsets.
	if len(g.listed.Offsets) == 0 && slices.ContainsFunc(commits, func(c Commit) bool { return !c.deleted }) {
		return true
	}
	emptied := g.listed
	emptied.State = "Empty"
	at, known := gs.policy.expires(&emptied, g.busy, commits).Get()
	if !known {
		return !g.listed.HasMembers() || g.listed.Kind != model.KindClassic
	}
	return at <= now
}

// NotDueYet reports whether an offset cannot have expired by now. expires is its earliest expiry as of savedAt, which
// does not count if offsets.retention.minutes has been lowered since.
func (gs *Groups) NotDueYet(expires, savedAt, now model.Instant) bool {
	return expires > now.Add(clockSkew) && expires <= savedAt.Add(gs.policy.retention+clockSkew)
}

// NeverJoined reports whether a group commits to Kafka, and nothing shows that it ever had a member.
func (gs *Groups) NeverJoined(name string) bool {
	g := gs.all[name]
	if g == nil || g.joined || g.busy.IsKnown() {
		return false
	}
	return g.listed.Kind == model.KindClassic && g.listed.ProtocolType == "" && !g.listed.HasMembers()
}

// MarkJoined records that a known group has had members.
func (gs *Groups) MarkJoined(name string) { gs.all[name].joined = true }

// Deleted reports whether a group vanished before its offsets could expire.
func (gs *Groups) Deleted(name string) bool {
	g := gs.all[name]
	return g != nil && g.deletedAt != 0
}

// Gone reports whether a group expired so long ago that it is no longer reported.
func (gs *Groups) Gone(name string) bool { return gs.saved[name].Gone != 0 }

// ForgetGone removes and returns the groups that expired too long ago to be expected back.
func (gs *Groups) ForgetGone(now model.Instant) (names map[string]bool) {
	names = map[string]bool{}
	for name, c := range gs.saved {
		if c.Gone != 0 && now.Sub(c.Gone) > goneFor {
			names[name] = true
			delete(gs.saved, name)
		}
	}
	return names
}

// CannotExpire reports whether an offset that was removed by now must have been deleted. written is the timestamp of
// a record below it, which the commit followed.
func (gs *Groups) CannotExpire(name string, c Commit, written model.Maybe[model.Instant], now model.Instant) bool {
	g, retention := gs.all[name], gs.policy.retention
	switch {
	case g == nil || g.deletedAt != 0:
		return g != nil
	case retention == 0 || !g.canExpire():
		return false
	case c.expires.IsKnown():
		return c.expires.Or(0) > now.Add(clockSkew)
	}
	since := c.after.Or(0)
	if g.listed.Kind == model.KindClassic && !g.listed.HasMembers() && !gs.policy.byCommit {
		if busy, ok := g.busy.Get(); ok && g.listed.ProtocolType != "" { // an operator's commit postpones nothing
			return busy.Add(retention) > now.Add(clockSkew)
		}
		if g.listed.ProtocolType != "" && !c.hasEpoch { // the commit may be an operator's
			since = 0
		}
		since = max(since, g.busy.Or(0))
	}
	at, dated := written.Get()
	return since.Add(retention) > now.Add(clockSkew) || dated && at <= now && at.Add(retention-retention/producerClockDivisor) > now
}

// Lifetime returns when a group was created and when it last had members, as far as polls have seen that.
func (gs *Groups) Lifetime(name string) (began, busy model.Maybe[model.Instant]) {
	g := gs.all[name]
	return model.MaybeOf(g.began, g.began != 0), g.busy
}

// BeganSince returns the listed groups that polls saw begin at or after t.
func (gs *Groups) BeganSince(t model.Instant) (names []string) {
	for _, g := range gs.byName() {
		if g.began != 0 && g.began >= t && g.isListed() {
			names = append(names, g.name)
		}
	}
	return names
}

// Get returns a group as it was last listed, or nil.
func (gs *Groups) Get(name string) *model.Group {
	if g := gs.all[name]; g != nil {
		return &g.listed
	}
	return nil
}

// All yields every group, by name.
func (gs *Groups) All(yield func(*model.Group) bool) {
	for _, g := range gs.byName() {
		if !yield(&g.listed) {
			return
		}
	}
}

// Listing is a group of the last poll, with what earlier polls saw of it.
type Listing struct {
	Group        *model.Group
	PreviousRead model.Instant // when its offsets were last read before this poll; 0 if never
	Absence      Absence
}

// Listed yields the groups of the last poll, by name.
func (gs *Groups) Listed(yield func(string, Listing) bool) {
	for _, g := range gs.byName() {
		if g.isListed() && !yield(g.name, Listing{&g.listed, g.previousRead, gs.absence(g.group)}) {
			return
		}
	}
}

// Absence is what earlier polls saw of a group that may just have returned.
type Absence struct {
	Idle       model.Instant // the last one in which it was absent or had no members; 0 if none
	Listed     model.Instant // the last one that listed all groups; 0 if none
	HadMembers bool
	Created    bool // it did not exist at Listed
	Expiring   bool // its offsets can expire, and the brokers show when
}

func (gs *Groups) absence(g *group) Absence {
	return Absence{
		Idle: g.idle, Listed: gs.previousListing, HadMembers: g.busy.IsKnown(),
		Created: g.began > gs.previousListing, Expiring: g.canExpire() && gs.policy.retention > 0,
	}
}

// Retention returns the shortest offsets.retention.minutes of the brokers; 0 if unknown.
func (gs *Groups) Retention() model.Millis { return gs.policy.retention }

// Expires returns the earliest expiry of a group's offsets. ok is false if it has none that can expire, or if no
// broker shows offsets.retention.minutes.
func (gs *Groups) Expires(name string, commits []Commit) (at model.Maybe[model.Instant], ok bool) {
	g := gs.all[name]
	return gs.policy.expires(&g.listed, g.busy, commits), gs.policy.retention > 0 && len(commits) > 0 && g.canExpire() && g.expiredAt == 0
}

// Save returns the checkpoints of the groups of which anything is known.
func (gs *Groups) Save(commits map[string][]Commit) []checkpoint.Group {
	out := slices.Collect(maps.Values(gs.saved))
	for name, g := range gs.all {
		c := checkpoint.Group{Group: name, Busy: g.busy.Or(0), Emptied: g.emptied, Began: g.began, Gone: g.expiredAt}
		if !g.canExpire() {
			c.Expires = model.Forever
		} else if gs.policy.retention > 0 && len(commits[name]) > 0 {
			emptied := g.listed
			emptied.State = "Empty"
			c.Expires = gs.policy.expires(&emptied, g.busy, commits[name]).Or(0)
		}
		out = append(out, c)
	}
	out = slices.DeleteFunc(out, func(c checkpoint.Group) bool { return c == checkpoint.Group{Group: c.Group} })
	slices.SortFunc(out, func(a, b checkpoint.Group) int { return cmp.Compare(a.Group, b.Group) })
	return out
}

// Restore keeps a checkpoint until its group is listed or revived.
func (gs *Groups) Restore(c checkpoint.Group) { gs.saved[c.Group] = c }

// RestoreListing records the time of a checkpoint and the groups that existed then. Call it before Restore.
func (gs *Groups) RestoreListing(at model.Instant, names map[string]bool) {
	gs.listedAt, gs.restoredAt = at, at
	for name := range names {
		gs.saved[name] = checkpoint.Group{Group: name}
	}
}

// Revive adds a saved group that is no longer listed, if the coordinator may have removed it for having no offsets:
// they expired, or went with a deleted topic. It returns false if it was deleted or has been reported long enough.
func (gs *Groups) Revive(name string, topicDeleted bool, now model.Instant) bool {
	c := gs.saved[name]
	earliest := c.Expires
	if earliest == 0 && c.Busy != 0 {
		earliest = c.Busy.Add(gs.policy.retention)
	}
	switch {
	case c.Expires == model.Forever, c.Gone != 0 && now.Sub(c.Gone) > reportFor:
		return false
	case c.Gone != 0 || topicDeleted:
	case gs.policy.retention == 0:
		return false
	case earliest > now:
		c.Group, c.Expires = name, model.Forever // or it would count as expired later
		gs.saved[name] = c
		return false
	}
	gs.add(name, &group{listed: model.Group{Name: name, State: "Empty"}, busy: model.MaybeOf(c.Busy, c.Busy != 0), expiredAt: cmp.Or(c.Gone, now)})
	return true
}

// KeepExpired adds a group as expired unless it is known.
func (gs *Groups) KeepExpired(name string, now model.Instant) {
	if gs.all[name] == nil {
		c := gs.saved[name]
		gs.add(name, &group{listed: model.Group{Name: name, State: "Empty"}, busy: model.MaybeOf(c.Busy, c.Busy != 0), expiredAt: now})
	}
}
