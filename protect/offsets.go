package protect

import (
	"cmp"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file decides which committed offsets are saved in the state topic. [SavedOffset] describes their life cycle.

const (
	// maxSavedBytes bounds the JSON size of one topic's saved offsets, which allows 5,000 to 10,000 offsets. They are one
	// message in the state topic, which must stay below the default max.message.bytes even after protect has committed
	// the offsets again and added fields to each.
	maxSavedBytes = 700_000
	// An offset whose group has no member subscribed to the topic is saved in the state topic once it has had no commit
	// for idlePolls polls, or for offsets.retention.minutes divided by idleDivisor if that is shorter. The wait avoids
	// saving the offsets of a consumer that is merely restarting, or that uses assign() and keeps committing.
	idlePolls   = 10
	idleDivisor = 4
)

func (r *reader) key() model.ReaderKey { return model.ReaderKey{Group: r.group, Topic: r.topic} }

// storedOffsets returns the saved offsets in the state topic that still apply. It leaves out topics that have been
// recreated, and groups that neither a rule nor an extension protects.
func (in *Input) storedOffsets() savedOffsets {
	out := savedOffsets{}
	for topic, saved := range in.State.Offsets {
		if id := in.Snapshot.Topics[topic].ID; id != (model.TopicID{}) && id != saved.TopicID {
			continue
		}
		for group, g := range saved.Groups {
			if in.Policy.RuleFor(group, topic) != nil || in.Readers.Protected(group, topic) {
				out.set(group, topic, saved.TopicID, g)
			}
		}
	}
	return out
}

// offsetsToSave returns the offsets that the state topic should hold after this step, given the stored offsets. A
// group whose offsets would take its topic over maxSavedBytes is left out, and is marked as unsaved in in.readers.
func (in *Input) offsetsToSave(stored savedOffsets) savedOffsets {
	out := in.offsetsOfUnreportedGroups(stored)
	bytesByTopic := map[string]int{}
	for topic, saved := range out {
		bytesByTopic[topic] = len(encode(saved))
	}
	for i := range in.readers {
		r := &in.readers[i]
		g, isStored := stored.of(r.group, r.topic)
		if !isStored {
			g, _ = in.savedInDryRun.of(r.group, r.topic)
		}
		if r.fresh && in.pollIsRecent() {
			g = r.toSave(in, g)
		}
		id := in.Snapshot.Topics[r.topic].ID
		if g.isEmpty() || id == (model.TopicID{}) {
			continue
		}
		total := bytesByTopic[r.topic] + len(r.group) + len(encode(g))
		r.unsaved = total > maxSavedBytes
		if !r.unsaved {
			bytesByTopic[r.topic] = total
			out.set(r.group, r.topic, id, g)
		}
	}
	return out
}

// offsetsOfUnreportedGroups returns the offsets from the state topic of the groups for which this poll has no position
// on the topic. They stay saved until it is certain that the group's offsets were deleted in Kafka.
func (in *Input) offsetsOfUnreportedGroups(stored savedOffsets) savedOffsets {
	reported := map[model.ReaderKey]bool{}
	for i := range in.readers {
		reported[in.readers[i].key()] = true
	}
	out := savedOffsets{}
	for topic, saved := range stored {
		for group, g := range saved.Groups {
			// Only with a Reviser is the predictor given the stored offsets. It then reports them even after their
			// expiry, so a group without any offsets has had them deleted.
			deleted := in.Reviser != nil && in.hasNoOffsets(group, topic)
			if !reported[model.ReaderKey{Group: group, Topic: topic}] && !deleted {
				out.set(group, topic, saved.TopicID, g)
			}
		}
	}
	return out
}

// hasNoOffsets reports whether the poll proves that a group has neither committed nor expired offsets on a topic.
func (in *Input) hasNoOffsets(group, topic string) bool {
	reported := in.Report.Reader(model.ReaderKey{Group: group, Topic: topic})
	for i := reported.From; i < reported.To; i++ {
		// Any other forecast may rest on a committed or expired offset.
		f := in.Report.Pair(i)
		if hasNoCommit := f.Quality.Reason == model.Known(forecast.NoCommit) || f.HasUncommittedBacklog(); !hasNoCommit {
			return false
		}
	}
	// The report shows no offset of the group. That proves that none exists only if the poll is recent and has read the
	// topic's log offsets and the group's committed offsets.
	if !in.hasLogOffsets(topic) || !in.pollIsRecent() {
		return false
	}
	_, excludedByFilters := slices.BinarySearch(in.Snapshot.GroupsUnwatched, group)
	return !excludedByFilters && !offsetsUnreadable(&in.Poll, group)
}

// hasLogOffsets reports whether the poll knows a topic's ID, and the log start and end offsets of all its partitions.
// Without those offsets, the predictor cannot report an expired offset.
func (in *Input) hasLogOffsets(topic string) bool {
	t := in.Snapshot.Topics[topic]
	for partition := range t.Partitions {
		p := in.Snapshot.Partitions.Get(model.PartitionKey{Topic: topic, Partition: partition})
		_, hasStart := p.LogStart.Get()
		_, hasEnd := p.End.Get()
		if !hasStart || !hasEnd {
			return false
		}
	}
	return t.ID != model.TopicID{}
}

// toSave returns the offsets that the state topic should hold for r's group and topic, where old is what it holds so
// far. The result is empty if nothing should be saved.
func (r *reader) toSave(in *Input, old SavedGroup) SavedGroup {
	if !r.isWorthSaving(in, old) {
		return SavedGroup{}
	}
	next := SavedGroup{Offsets: map[int32]SavedOffset{}, Assumed: map[int32]model.Offset{}, At: old.At}
	hasHadMembers := in.Snapshot.Groups[r.group].ProtocolType != "" // Kafka sets the type when a member joins.
	next.HadMembers = old.HadMembers || hasHadMembers
	for _, p := range r.positions {
		// The group never committed on this partition, so p.offset is where it is assumed to begin.
		if p.kind.IsAssumed() {
			next.Assumed[p.partition] = p.offset
			continue
		}
		saved, wasSaved := old.Offsets[p.partition]
		unchanged := wasSaved && p.isAt(saved.Offset)
		if !unchanged {
			saved = SavedOffset{Offset: p.offset}
		}
		// A saved offset stays saved until it moves, or a subscribed member keeps it from expiring.
		staysSaved := unchanged && !r.subscribed
		if staysSaved || r.isIdle(in, p) {
			next.Offsets[p.partition] = r.watched(in, p, p.refresh(saved))
		}
	}
	if !maps.Equal(next.Offsets, old.Offsets) || !maps.Equal(next.Assumed, old.Assumed) {
		next.At = max(in.Now, old.At+1) // At must rise with each change, even if old.At is from a faster clock.
	}
	return next
}

// isWorthSaving reports whether a group's offsets can expire and someone would miss them. old is what is saved so far.
// Unless a group is required to read the topic, its offsets are no longer saved once it has lost records, so that those
// of a retired group are not kept for ever.
func (r *reader) isWorthSaving(in *Input, old SavedGroup) bool {
	kind := in.Snapshot.Groups[r.group].Kind
	// Offsets stored outside Kafka and those of share groups are never saved.
	if !r.expectedToRead || kind == model.KindExternal || kind == model.KindShare {
		return false
	}
	if r.requirement.Required() {
		return true
	}
	hasLostRecords := slices.ContainsFunc(r.positions, func(p position) bool {
		// For an expired offset, p.offset is never below the log start, so it cannot show a loss. The offset that was
		// saved before the expiry can.
		saved, wasSaved := old.Offsets[p.partition]
		lostAfterExpiry := p.kind == forecast.Expired && wasSaved && saved.Offset < p.logStart
		return p.offset < p.logStart || lostAfterExpiry
	})
	return !hasLostRecords && (r.inUse || !old.isEmpty())
}

// isIdle reports whether a position has stopped moving, so that its offset should be saved. That is so if the offset
// has expired, if the group has stopped reading and has unread records, or if the offset can expire and has no recent
// commit.
func (r *reader) isIdle(in *Input, p position) bool {
	stoppedWithBacklog := p.stopped && p.hasUnread
	if p.kind == forecast.Expired || stoppedWithBacklog {
		return true
	}
	if r.subscribed || in.offsetsRetention == 0 {
		return false
	}
	// An offset expires offsetsRetention after it became idle. If the expiry is unknown, it may come at any time, so
	// the 0 puts idleSince in the distant past.
	idleSince := p.expires.Or(0).Add(-in.offsetsRetention)
	return in.Now.Sub(idleSince) >= min(idlePolls*in.Interval, in.offsetsRetention/idleDivisor)
}

// isAt reports whether the position still equals a saved offset. The predictor reports an expired offset below the log
// start as the log start, so that also counts as equal.
func (p position) isAt(saved model.Offset) bool {
	if p.offset == saved {
		return true
	}
	return p.kind == forecast.Expired && p.offset == max(saved, p.logStart)
}

// refresh returns a saved offset with Markers, Expires and MayExpire updated from the position.
func (p position) refresh(saved SavedOffset) SavedOffset {
	saved.Markers = max(0, p.firstUnread.Or(0)-saved.Offset)
	saved.MayExpire = cmp.Or(saved.MayExpire, p.mayExpire.Or(0))
	switch expires, known := p.expires.Get(); {
	case p.kind == forecast.Expired: // Here expires is when a poll last saw the offset. The earlier time is kept.
		if saved.Expires == 0 || expires < saved.Expires {
			saved.Expires = expires
		}
	case expires == model.Forever, p.keepsCommitting:
		saved.Expires = 0 // 0 means unknown: the offset cannot expire now, or its expiry is only an estimate.
	case known:
		saved.Expires = expires
	}
	return saved
}

// OffsetsRetention returns the brokers' shortest offsets.retention.minutes, or 0 if no broker shows that setting.
func OffsetsRetention(s *model.Snapshot) (shortest model.Millis) {
	for _, broker := range s.Brokers {
		settings, _ := broker.Settings.Get()
		if settings.OffsetsRetention <= 0 {
			continue
		}
		if shortest == 0 || settings.OffsetsRetention < shortest {
			shortest = settings.OffsetsRetention
		}
	}
	return shortest
}
