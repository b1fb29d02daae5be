package readers

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/replacement"
	"kafka-retention-exporter/predictor/logs"
)

// stoppedGroups finds the last record that each stopped group has read, so that an exporter which did not see the group
// stop can still estimate when its offsets expire; see expiry.LastRead.
//
// In each poll, call startPoll, and then for each group add with each of its pairs and finishGroup. NextLookup then
// chooses timestamp lookups, Learn takes their results, and narrowAll combines them for each group.
type stoppedGroups struct {
	groups   *expiry.Groups
	furthest replacement.Furthest
	now      model.Instant

	current []placedPair // These pairs belong to the group that is being observed, and no member reads them.
	// searches has the groups with unread records whose last record is still to be found, by name. previous has those
	// of the poll before.
	searches, previous map[string]*search
	// open has, by partition, the bounds that those searches have to narrow.
	open map[*logs.Partition][]*expiry.LastRead
}

// placedPair is a group's state on a partition, with that partition.
type placedPair struct {
	*pairstate.Pair
	part *logs.Partition
}

// search is the search for the last record that one group has read.
type search struct {
	pairs    []placedPair
	together bool // The group's offsets expire together, so its newest record counts for all of them.
	polls    int  // The search has run for this many polls.
}

// startPoll prepares for the groups of a new poll.
func (sg *stoppedGroups) startPoll(s *model.Snapshot) {
	sg.previous = sg.searches
	sg.searches = map[string]*search{}
	sg.open = map[*logs.Partition][]*expiry.LastRead{}
	sg.now = s.Started
	sg.furthest.Observe(s.Groups)
}

// add adds a pair of the group g, which must have observed the poll.
func (sg *stoppedGroups) add(g *model.Group, pair *pairstate.Pair, part *logs.Partition) {
	if pair.HasOffset() && !pairstate.Subscribed(g, part.Key.Topic) {
		sg.current = append(sg.current, placedPair{pair, part})
	}
}

// finishGroup starts or continues the search for the group whose pairs were added.
func (sg *stoppedGroups) finishGroup(g *model.Group) {
	pairs := sg.current
	sg.current = sg.current[:0]
	if len(pairs) == 0 || !sg.groups.CanExpire(g.Name) {
		return
	}
	sg.retireSuperseded(g, pairs)
	for _, p := range pairs {
		if p.LastRead() == nil && sg.needsLastRead(g, p) {
			p.SetLastRead(sg.groups.NewLastRead(p.OffsetValue(), p.expiryFacts(), sg.now))
		}
	}
	hasUnread := slices.ContainsFunc(pairs, placedPair.hasUnread)
	pairs = slices.DeleteFunc(pairs, func(p placedPair) bool { return p.LastRead() == nil })
	found := search{pairs: pairs, together: sg.groups.ExpireTogether(g)}
	if open := sg.narrow(&found); open && hasUnread {
		sg.continueSearch(g.Name, found)
	}
}

func (p placedPair) hasUnread() bool { return p.OffsetValue() < p.part.State.Log().End() }

func (p placedPair) expiryFacts() expiry.Commit { return p.ExpiryFacts(p.part.Key.Topic) }

// retireSuperseded marks a stopped group as abandoned on each topic where a group with a newer generated ID has read
// further. That applies only if the group has shown no member or commit, and is neither required nor a new consumer.
func (sg *stoppedGroups) retireSuperseded(g *model.Group, pairs []placedPair) {
	var successors map[string]string
	for _, p := range pairs {
		foundStopped := p.Activity().Inactive && sg.hasNoConsumer(g, p) && !sg.groups.IsNewConsumer(g.Name)
		if !foundStopped || p.Required() || p.LooksRetired() {
			continue
		}
		if successors == nil {
			successors = sg.furthest.Successors(g)
		}
		if successor, found := successors[p.part.Key.Topic]; found {
			sg.groups.MarkSuccessor(successor)
			const keptUp = false // No poll saw it run.
			p.Retire(keptUp)
			p.SetLastRead(nil)
		}
	}
}

// needsLastRead reports whether a group has stopped on a partition, and polls have not shown when its offset expires or
// whether it was in use lately.
func (sg *stoppedGroups) needsLastRead(g *model.Group, p placedPair) bool {
	if p.Retired() || !sg.hasNoConsumer(g, p) {
		return false
	}
	schedule := sg.groups.Schedule(g.Name)
	expires, _ := schedule.EarliestExpiry(p.expiryFacts(), p.ReadAt())
	return p.Activity().Inactive || !expires.IsKnown()
}

// hasNoConsumer reports whether a group's members have left the topic, or its consumer with assign() no longer commits.
func (sg *stoppedGroups) hasNoConsumer(g *model.Group, p placedPair) bool {
	if pairstate.ConsumersLeft(g) || pairstate.Unsubscribed(g, p.part.Key.Topic) {
		return true
	}
	consumer := p.Consumer().State()
	firstCommitOverdue := consumer.Unmoved && sg.now.Sub(consumer.ActiveAt).Duration() >= threshold.FirstCommitWait
	return !g.HasMembers() && (consumer.Stalled || firstCommitOverdue)
}

// continueSearch registers the lookups that a group's search needs in this poll.
func (sg *stoppedGroups) continueSearch(group string, s search) {
	if last := sg.previous[group]; last != nil {
		s.polls = last.polls + 1
	}
	s.pairs = slices.Clone(s.pairs)
	sg.searches[group] = &s
	for _, p := range s.pairs {
		sg.open[p.part] = append(sg.open[p.part], p.LastRead())
	}
}

// narrow applies the known timestamps to a search, and reports whether it needs more lookups.
func (sg *stoppedGroups) narrow(s *search) (open bool) {
	var newest model.Instant
	for _, p := range s.pairs {
		if log := p.part.State.Log(); sg.isOpen(p) && log.HasOffsets() {
			sg.groups.Narrow(p.LastRead(), log.Times(), log.Start())
		}
		newest = max(newest, p.LastRead().Timestamp)
	}
	if s.together {
		for _, p := range s.pairs {
			sg.groups.NoteRead(p.LastRead(), newest)
		}
	}
	open = slices.ContainsFunc(s.pairs, sg.isOpen)
	// A search that cannot finish, as on a partition without a leader, must not hold up a page for good.
	settled := !open || s.polls >= maxSearchPolls
	for _, p := range s.pairs {
		p.LastRead().Settled = p.LastRead().Settled || settled
	}
	return open
}

func (sg *stoppedGroups) isOpen(p placedPair) bool {
	_, open := sg.groups.NextLookup(p.LastRead())
	return open
}

// narrowAll applies the results of this poll's lookups to all searches.
func (sg *stoppedGroups) narrowAll() {
	for _, s := range sg.searches {
		sg.narrow(s)
	}
}

// Learn applies the result of a lookup that NextLookup has asked for. The log's known timestamps do not get it: they can
// prove that an offset was deleted, and a late estimate must not make an expiry count as a deletion.
func (sg *stoppedGroups) Learn(part *logs.Partition, a model.LookupResult) {
	for _, r := range sg.open[part] {
		sg.groups.NoteLookup(r, a)
	}
}

// SearchesOn reports whether a search needs lookups on a partition in this poll.
func (sg *stoppedGroups) SearchesOn(part *logs.Partition) bool { return len(sg.open[part]) > 0 }

// NextLookup returns the timestamp to look up next on a partition, if a search needs one. It serves the group whose
// offset may expire first. urgent is set if that may be soon enough for an alert.
func (sg *stoppedGroups) NextLookup(part *logs.Partition) (at model.Instant, urgent, ok bool) {
	log := part.State.Log()
	// Arrivals is set if the log's records have no timestamps.
	if !log.HasOffsets() || part.State.Arrivals() != nil {
		return 0, false, false
	}
	var first *expiry.LastRead
	for _, r := range sg.open[part] {
		sg.groups.Narrow(r, log.Times(), log.Start())
		if next, open := sg.groups.NextLookup(r); open && (first == nil || r.Timestamp < first.Timestamp) {
			first, at = r, next
		}
	}
	if first == nil {
		return 0, false, false
	}
	// A tiered log may answer only one lookup in several polls, and its forecasts of deletions must not wait for these.
	return at, sg.groups.MayExpireSoon(first, sg.now) && !log.Settings().Tiered, true
}
