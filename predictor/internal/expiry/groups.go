// Package expiry predicts when the coordinator expires a group's committed offsets. Their retention period starts at a
// commit or when the group becomes empty. Kafka's API returns neither time, so the package keeps lower bounds on both,
// and a predicted expiry may be early but not late. If polls saw neither event, LastRead gives an estimate.
package expiry

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// Groups remembers the consumer groups across polls, in order to predict when their offsets expire and to tell an
// expired group from a deleted one. A group is in one of these states:
//
//   - Listed: the last poll returned the group. A group in any other state becomes listed when a poll returns it.
//   - Expired: the group vanished when its offsets may have expired. After reportFor it is gone.
//   - Gone: the group is no longer reported. ForgetGone drops it goneFor after it vanished.
//   - Deleted: the group vanished before its offsets could expire. It is dropped after recentPolls.
//   - Restored: the group is known only from a checkpoint. Revive and KeepExpired can make it expired.
//
// Listed, expired and deleted groups are in the map all. Gone and restored groups are in the map saved. No group moves
// into the first map without leaving the second.
type Groups struct {
	policy          policy
	all             map[string]*group
	sorted          []*group                    // This caches the map all, sorted by name. It is nil if outdated.
	saved           map[string]checkpoint.Group // These groups expired long ago, or are known only from a checkpoint.
	listedAt        model.Instant               // All groups of the shard were last listed at this time; 0 if never.
	restoredAt      model.Instant               // The restored checkpoint is from this time; 0 without a checkpoint.
	previousListing model.Instant               // This is when all groups were last listed before the current poll.
	shard           model.Shard
	// These hold Uncommitted, WaitingTopics and FormerTopics for the few groups in all that have such topics.
	uncommitted, waiting, former map[string][]string
	// patterns has the last model.Group.Pattern of the groups that had one. topics are those of the previous poll.
	patterns map[string]*regexp.Regexp
	topics   map[string]model.Topic
}

// group is what polls have seen of one consumer group. A time of 0 means that no poll has seen the event.
type group struct {
	// listed is the group's description from the most recent poll that returned the group.
	listed model.Group
	// lastMembersAt is the last poll in which the group had members.
	lastMembersAt model.Maybe[model.Instant]
	// emptiedAt is when the group was first seen without members after it last had some.
	emptiedAt model.Instant
	// idleAt is the last poll before the current one in which the group was absent or had no members.
	idleAt model.Instant
	// emptyAt is like idleAt, but a restart of the exporter counts only if the group had no members before it.
	emptyAt model.Instant
	// readAt is the last read of the group's offsets, and previousReadAt the last read before the current poll.
	readAt, previousReadAt model.Instant
	// createdAt is the first poll that listed the group. It is 0 unless a complete list shortly before lacked the
	// group.
	createdAt model.Instant
	// isNew is set if the group appeared between two polls of one process, and continues no earlier group.
	isNew bool
	// joined is true if an earlier run of the exporter has seen the group with members.
	joined bool
	// expiredAt and deletedAt are 0 while the group is listed. The poll that misses the group sets one of them.
	expiredAt, deletedAt model.Instant
}

func (g *group) isListed() bool { return g.expiredAt == 0 && g.deletedAt == 0 }

// canExpire reports whether the group's offsets are subject to offsets.retention.minutes. The offsets of a share
// group and offsets that are stored outside Kafka are not.
func (g *group) canExpire() bool {
	return g.listed.Kind != model.KindShare && g.listed.Kind != model.KindExternal
}

// NewGroups returns a Groups that knows no group yet.
func NewGroups() *Groups {
	return &Groups{
		all: map[string]*group{}, saved: map[string]checkpoint.Group{},
		uncommitted: map[string][]string{}, waiting: map[string][]string{}, former: map[string][]string{},
		patterns: map[string]*regexp.Regexp{},
	}
}

// ListedAll reports whether the poll's list of groups is complete. A problem in the groups stage that names no group
// means that some coordinator did not list its groups.
func ListedAll(s *model.Snapshot) bool {
	return !slices.ContainsFunc(s.Problems, model.Problem.IsOfGroupListing)
}

// Observe updates the groups from the snapshot of one poll. poll is the poll interval. A group that vanished before its
// offsets could expire counts as deleted, although it may only be missing from the responses for a while. The callback
// commits must return, by group name, the last commits of the groups that its argument selects.
func (gs *Groups) Observe(s *model.Snapshot, poll model.Millis, commits func(selected func(group string) bool) map[string][]Commit) {
	gs.policy = policyOf(s)
	// s.Shard is the shard of the cluster's groups that this exporter monitors.
	if !s.Shard.Equal(gs.shard) {
		gs.shard = s.Shard
		gs.listedAt = 0 // This exporter now monitors other groups, so it has no complete list of them yet.
	}
	gs.previousListing = gs.listedAt
	for name, listed := range s.Groups {
		g := gs.all[name]
		if g == nil {
			g = gs.addListed(name, s.Started, poll)
		}
		gs.observeListed(g, &listed, s.Started)
	}
	gs.followPatterns(s.Topics)
	if ListedAll(s) {
		gs.listedAt = s.Started
	}
	if len(gs.all) > len(s.Groups) {
		gs.observeUnlisted(s, poll, commits)
	}
}

// addListed starts to track a group that a poll has listed, and continues from the group's checkpoint if it has one.
// poll is the poll interval.
func (gs *Groups) addListed(name string, polledAt model.Instant, poll model.Millis) *group {
	saved, existed := gs.saved[name]
	// saved.Busy is when the group last had members.
	g := &group{lastMembersAt: unknownIfZero(saved.Busy), emptiedAt: saved.Emptied, createdAt: saved.Began}
	g.isNew = saved.New && saved.Gone == 0
	if saved.Gone != 0 {
		g.readAt = gs.listedAt // The last complete list lacked the group, so it had no offsets then.
	}
	hasRecentList := gs.listedAt != 0 && polledAt.Sub(gs.listedAt) <= recentPolls*poll
	// A group that a recent, complete list did not have has just been created.
	if !existed && hasRecentList {
		g.createdAt = polledAt
		g.isNew = gs.listedAt != gs.restoredAt // After a restart, a changed filter may have revealed an old group.
	}
	gs.add(name, g)
	return g
}

// observeListed updates g from listed, the group as returned by the poll that started at polledAt. The times at which
// the group had members or became empty change only if that poll has also fetched the group's offsets.
func (gs *Groups) observeListed(g *group, listed *model.Group, polledAt model.Instant) {
	// g.listed is still from an earlier poll. If the group had no members then, or is new, it was idle at the latest of
	// the last fetch of its offsets, the last complete list of groups, and the restored checkpoint.
	if !g.listed.HasMembers() {
		g.idleAt = max(g.readAt, gs.listedAt, gs.restoredAt)
		if hadMembers := g.lastMembersAt.IsKnown() && g.emptiedAt == 0 && g.isListed(); !hadMembers {
			g.emptyAt = g.idleAt
		}
	}
	// An expired group has returned. Its absence from the last complete list of groups proves that it had no offsets
	// then, so that list counts as a read of its offsets.
	if g.expiredAt != 0 {
		g.readAt = max(g.readAt, gs.listedAt)
	}
	g.isNew = g.isNew && g.isListed()
	g.listed = *listed
	gs.observeSubscription(listed)
	g.previousReadAt = g.readAt
	g.expiredAt, g.deletedAt = 0, 0
	if _, fresh := listed.OffsetsRead.FreshSince(polledAt); !fresh {
		return
	}
	g.readAt, _ = listed.OffsetsRead.At()
	if listed.HasMembers() {
		g.lastMembersAt = model.Known(polledAt)
		g.emptiedAt = 0
	} else if g.lastMembersAt.IsKnown() && g.emptiedAt == 0 {
		g.emptiedAt = g.readAt
	}
}

// add starts to track a group, and removes the entry that gs.saved may hold for it from a checkpoint or an expiry.
func (gs *Groups) add(name string, g *group) {
	setTopics(gs.uncommitted, name, gs.saved[name].Uncommitted)
	setTopics(gs.waiting, name, gs.saved[name].Waiting)
	setTopics(gs.former, name, gs.saved[name].Former)
	gs.restorePattern(name, gs.saved[name].Pattern)
	delete(gs.saved, name)
	gs.all[name] = g
	gs.sorted = nil
}

// addExpired starts to track a group that vanished with its offsets at expiredAt. The rest is taken from its checkpoint,
// whose field Busy says when it last had members.
func (gs *Groups) addExpired(name string, expiredAt model.Instant) {
	saved := gs.saved[name]
	gs.add(name, &group{
		listed:        model.Group{Name: name, State: model.EmptyState},
		lastMembersAt: unknownIfZero(saved.Busy),
		createdAt:     saved.Began,
		isNew:         saved.New,
		joined:        saved.New,
		expiredAt:     expiredAt,
	})
}

func (gs *Groups) byName() []*group {
	if gs.sorted == nil {
		gs.sorted = slices.AppendSeq(make([]*group, 0, len(gs.all)), maps.Values(gs.all))
		slices.SortFunc(gs.sorted, func(a, b *group) int { return cmp.Compare(a.listed.Name, b.listed.Name) })
	}
	return gs.sorted
}

// observeUnlisted marks each group that has just vanished as expired or as deleted. poll is the poll interval, and
// commits must return the last commits of each group whose name its argument selects.
func (gs *Groups) observeUnlisted(s *model.Snapshot, poll model.Millis, commits func(func(string) bool) map[string][]Commit) {
	gs.dropUnlisted(s, poll)
	vanished := map[string]*group{}
	for name, g := range gs.all {
		if _, listedNow := s.Groups[name]; !listedNow && g.isListed() {
			vanished[name] = g
		}
	}
	if len(vanished) == 0 {
		return
	}
	lastCommits := commits(func(name string) bool { return vanished[name] != nil })
	for name, g := range vanished {
		g.listed.Name = name
		if gs.mayHaveExpired(g, lastCommits[name], s.At) {
			g.expiredAt = s.At
			g.listed.State = model.EmptyState
		} else {
			g.deletedAt = s.At
		}
	}
}

// dropUnlisted stops tracking a group that poll s did not list, if another exporter's shard now has the group or it
// vanished long enough ago. In case an expired group returns, gs.saved keeps when it last had members (Busy) and when
// it expired (Gone). poll is the poll interval.
func (gs *Groups) dropUnlisted(s *model.Snapshot, poll model.Millis) {
	for name, g := range gs.all {
		if _, listed := s.Groups[name]; listed {
			continue
		}
		switch {
		case !s.Shard.Owns(name):
			delete(gs.all, name)
		case g.expiredAt != 0 && s.At.Sub(g.expiredAt) > reportFor:
			gone := checkpoint.Group{Group: name, Busy: g.lastMembersAt.Or(0), Began: g.createdAt, Gone: g.expiredAt}
			if !g.canExpire() {
				gone.Expires = model.Forever
			}
			gs.saved[name] = gone
			delete(gs.all, name)
		case g.deletedAt != 0 && s.At.Sub(g.deletedAt) > recentPolls*poll:
			delete(gs.all, name)
		}
	}
	isUntracked := func(name string, _ []string) bool { return gs.all[name] == nil }
	maps.DeleteFunc(gs.uncommitted, isUntracked)
	maps.DeleteFunc(gs.waiting, isUntracked)
	maps.DeleteFunc(gs.former, isUntracked)
	maps.DeleteFunc(gs.patterns, func(name string, _ *regexp.Regexp) bool { return gs.all[name] == nil })
	if len(gs.all) < len(gs.sorted) {
		gs.sorted = nil
	}
}

// mayHaveExpired reports whether the expiry of its offsets can explain why a group has vanished. The group may have
// had members at the previous poll: old commits of a consumer or streams group expire as soon as its last member
// leaves.
func (gs *Groups) mayHaveExpired(g *group, commits []Commit, now model.Instant) bool {
	if gs.policy.retention == 0 || g.listed.Kind == model.KindShare {
		return false
	}
	// The group was last listed without offsets, although it once had a commit that nobody deleted. So its offsets had
	// already expired, and the coordinator has now removed the group for having none.
	if g.listed.Offsets.Len() == 0 && slices.ContainsFunc(commits, func(c Commit) bool { return !c.Deleted }) {
		return true
	}
	at, known := gs.expiresIfEmpty(g, commits).Get()
	// If the expiry time is unknown, expiry is possible. The exception is a classic group that had members at the last
	// poll, because the retention period of its offsets starts only when they leave.
	if !known {
		return !g.listed.HasMembers() || g.listed.Kind != model.KindClassic
	}
	return at <= now
}

// expiresIfEmpty returns the earliest expiry of a group's offsets, on the assumption that it has no members left.
func (gs *Groups) expiresIfEmpty(g *group, commits []Commit) model.Maybe[model.Instant] {
	empty := g.listed
	empty.State = model.EmptyState
	return gs.policy.expires(&empty, g.lastMembersAt, commits)
}

// NeverJoined reports whether a classic group has only been used to commit offsets, as by consumers that call assign():
// it has no protocol type, and no member has ever been seen in it.
func (gs *Groups) NeverJoined(name string) bool {
	return gs.all[name].neverJoined()
}

func (g *group) neverJoined() bool {
	if g == nil || g.joined || g.lastMembersAt.IsKnown() {
		return false
	}
	return g.listed.Kind == model.KindClassic && g.listed.ProtocolType == "" && !g.listed.HasMembers()
}

// SeenWithMembers reports whether any poll has found members in a group, which need not be tracked.
func (gs *Groups) SeenWithMembers(name string) bool {
	if g := gs.all[name]; g != nil {
		return g.lastMembersAt.IsKnown()
	}
	return gs.saved[name].Busy != 0
}

// HasRunSinceLastPoll reports whether a group has had members in this poll and in the one before.
func (gs *Groups) HasRunSinceLastPoll(name string) bool {
	g := gs.all[name]
	return g != nil && g.listed.HasMembers() && g.emptyAt < max(g.previousReadAt, gs.restoredAt)
}

// MarkJoined records that a group has had members. The group must already be tracked.
func (gs *Groups) MarkJoined(name string) { gs.all[name].joined = true }

// CanExpire reports whether a tracked group's offsets are subject to a known offsets.retention.minutes.
func (gs *Groups) CanExpire(name string) bool {
	return gs.all[name].canExpire() && gs.policy.retention > 0
}

// Deleted reports whether a group vanished before its offsets could expire.
func (gs *Groups) Deleted(name string) bool {
	g := gs.all[name]
	return g != nil && g.deletedAt != 0
}

// DeletedAt returns the names of the groups that the poll at a time found deleted.
func (gs *Groups) DeletedAt(at model.Instant) map[string]bool {
	names := map[string]bool{}
	for _, g := range gs.byName() {
		if g.deletedAt == at {
			names[g.listed.Name] = true
		}
	}
	return names
}

// MarkRemovedByCoordinator makes a deleted group count as expired, because it had no offsets left.
func (gs *Groups) MarkRemovedByCoordinator(name string) {
	g := gs.all[name]
	g.expiredAt, g.deletedAt = g.deletedAt, 0
	g.listed.State, g.listed.Offsets = model.EmptyState, nil
}

// GoneSince returns when a group expired, if that was so long ago that it is no longer reported.
func (gs *Groups) GoneSince(name string, now model.Instant) (at model.Instant, isGone bool) {
	at = gs.saved[name].Gone
	return at, at != 0 && now.Sub(at) > reportFor
}

// ForgetGone removes the groups that expired too long ago to be expected back.
func (gs *Groups) ForgetGone(now model.Instant) {
	maps.DeleteFunc(gs.saved, func(_ string, c checkpoint.Group) bool { return c.Gone != 0 && now.Sub(c.Gone) > goneFor })
}

// ForgetGroup removes the checkpoint of a group that is not tracked.
func (gs *Groups) ForgetGroup(name string) { delete(gs.saved, name) }

// History returns a checkpoint that says when a group was created and last had members. The group need not be tracked.
func (gs *Groups) History(name string) checkpoint.Group {
	if g := gs.all[name]; g != nil {
		return checkpoint.Group{Group: name, Began: g.createdAt, Busy: g.lastMembersAt.Or(0)}
	}
	return gs.saved[name]
}

// RestoreUnlessKnown is Restore for a group of which the state file has no later checkpoint.
func (gs *Groups) RestoreUnlessKnown(c checkpoint.Group) {
	if saved, isKnown := gs.saved[c.Group]; !isKnown || saved.Gone != 0 && len(saved.Former) == 0 {
		gs.Restore(c)
	}
}

// Lifetime returns when a group was created and when it last had members, as far as polls have seen that.
func (gs *Groups) Lifetime(name string) (createdAt, lastMembersAt model.Maybe[model.Instant]) {
	g := gs.all[name]
	return unknownIfZero(g.createdAt), g.lastMembersAt
}

// BeganSince returns the names of the groups that the last poll listed and that are known to have been created at or
// after t.
func (gs *Groups) BeganSince(t model.Instant) (names []string) {
	for _, g := range gs.byName() {
		if g.createdAt != 0 && g.createdAt >= t && g.isListed() {
			names = append(names, g.listed.Name)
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

// All yields every listed, expired or recently deleted group, in the order of their names.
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
	PreviousRead model.Instant // The group's offsets were last read at this time before this poll; 0 if never.
	Absence      Absence
}

// Listed yields the name and the Listing of each group that the last poll returned, in the order of the names.
func (gs *Groups) Listed(yield func(string, Listing) bool) {
	for _, g := range gs.byName() {
		if g.isListed() && !yield(g.listed.Name, Listing{&g.listed, g.previousReadAt, gs.absence(g)}) {
			return
		}
	}
}

// Absence is what earlier polls saw of a group. When a group without offsets commits again, this helps to decide
// whether it has read or skipped its backlog.
type Absence struct {
	Idle        model.Instant // The group was last missing or without members at this earlier poll; 0 if never.
	Empty       model.Instant // Empty is like Idle, which also counts every restart of the exporter.
	Listed      model.Instant // Listed is the last earlier poll that listed all groups; 0 if none.
	HadMembers  bool          // A poll has seen the group with members.
	NeverJoined bool          // See Groups.NeverJoined.
	Created     bool          // The group was created after the previous poll that listed all groups.
	Retention   model.Millis  // Retention is offsets.retention.minutes, or 0 if it is unknown or does not apply to the group.
}

// absence returns what the polls before the current one saw of g: when it was last missing or empty, and whether it has
// been created since the previous complete list of groups.
func (gs *Groups) absence(g *group) Absence {
	a := Absence{
		Idle:        g.idleAt,
		Empty:       g.emptyAt,
		Listed:      gs.previousListing,
		HadMembers:  g.lastMembersAt.IsKnown(),
		NeverJoined: g.neverJoined(),
		Created:     g.createdAt > gs.previousListing,
	}
	if g.canExpire() {
		a.Retention = gs.policy.retention
	}
	return a
}

// Retention returns the shortest offsets.retention.minutes of the brokers; 0 if unknown.
func (gs *Groups) Retention() model.Millis { return gs.policy.retention }

// Expires returns the earliest expiry of a group's offsets. ok is false if the group has no offset that can expire,
// or if no broker shows offsets.retention.minutes.
func (gs *Groups) Expires(name string, commits []Commit) (at model.Maybe[model.Instant], ok bool) {
	g := gs.all[name]
	hasOffsets := len(commits) > 0 && g.expiredAt == 0
	return gs.policy.expires(&g.listed, g.lastMembersAt, commits), hasOffsets && gs.CanExpire(name)
}

// Save returns a checkpoint for each group of which more than the name is known. commits holds each group's last
// commits. In a checkpoint, Busy is when the group last had members, and Gone is when it expired.
func (gs *Groups) Save(commits map[string][]Commit) []checkpoint.Group {
	out := make([]checkpoint.Group, 0, len(gs.saved)+len(gs.all))
	out = slices.AppendSeq(out, maps.Values(gs.saved))
	for name, g := range gs.all {
		c := checkpoint.Group{Group: name, Busy: g.lastMembersAt.Or(0), Emptied: g.emptiedAt, Began: g.createdAt, Gone: g.expiredAt}
		c.New, c.Uncommitted, c.Former = gs.IsNewConsumer(name), gs.uncommitted[name], gs.former[name]
		c.Waiting = gs.waiting[name]
		if pattern := gs.patterns[name]; pattern != nil {
			c.Pattern = pattern.String()
		}
		if !g.canExpire() {
			c.Expires = model.Forever
		} else if gs.policy.retention > 0 && len(commits[name]) > 0 {
			c.Expires = gs.expiresIfEmpty(g, commits[name]).Or(0)
		}
		out = append(out, c)
	}
	hasOnlyName := func(c checkpoint.Group) bool { return reflect.DeepEqual(c, checkpoint.Group{Group: c.Group}) }
	out = slices.DeleteFunc(out, hasOnlyName)
	slices.SortFunc(out, func(a, b checkpoint.Group) int { return cmp.Compare(a.Group, b.Group) })
	return out
}

// Restore sets a group's checkpoint aside. It is used when a poll lists the group, or the group is found to be expired.
func (gs *Groups) Restore(c checkpoint.Group) { gs.saved[c.Group] = c }

// RestoreListing records the time of a checkpoint and the groups that existed then. Call it before Restore.
func (gs *Groups) RestoreListing(at model.Instant, names map[string]bool) {
	gs.listedAt, gs.restoredAt = at, at
	for name := range names {
		gs.saved[name] = checkpoint.Group{Group: name}
	}
}

// Revive handles a group that is in the restored checkpoint but that polls do not list. If the coordinator may have
// removed the group for having no offsets, because they expired or their topic was deleted, Revive tracks it as an
// expired group and returns true. It returns false if the group itself must have been deleted, or if its expiry has
// been reported for long enough.
func (gs *Groups) Revive(name string, topicDeleted bool, now model.Instant) bool {
	saved := gs.saved[name]
	// saved.Gone is when the group expired, and saved.Busy is when it last had members. Each is 0 if never.
	wasExpired := saved.Gone != 0
	reportedLongEnough := wasExpired && now.Sub(saved.Gone) > reportFor
	if saved.Expires == model.Forever || reportedLongEnough {
		return false
	}
	if wasExpired || topicDeleted {
		gs.addExpired(name, cmp.Or(saved.Gone, now))
		return true
	}
	if gs.policy.retention == 0 {
		return false
	}
	earliestExpiry := saved.Expires
	if earliestExpiry == 0 && saved.Busy != 0 {
		earliestExpiry = saved.Busy.Add(gs.policy.retention)
	}
	if earliestExpiry > now {
		// The group vanished before it could expire, so it was deleted. Setting Expires to Forever keeps a later call
		// from counting it as expired.
		saved.Group = name
		saved.Expires = model.Forever
		gs.saved[name] = saved
		return false
	}
	gs.addExpired(name, now)
	return true
}

// KeepExpired makes a group that polls do not list count as having expired at now, so that it is reported for reportFor
// from now on. It leaves a listed or deleted group alone.
func (gs *Groups) KeepExpired(name string, now model.Instant) {
	switch g := gs.all[name]; {
	case g == nil:
		gs.addExpired(name, now)
	case g.expiredAt != 0:
		g.expiredAt = now
	}
}
