package protect

import (
	"context"
	"errors"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file implements restore_offsets, which commits expired offsets again. [SavedOffset] describes their life cycle.

const (
	// fetchesPerStep is the most requests for offset metadata that one step sends. It spreads the requests for many
	// stopped groups over several polls.
	fetchesPerStep = 20
	// maxBytesWithMetadata is the JSON size of a topic's saved offsets beyond which no more metadata is added.
	maxBytesWithMetadata = 400_000
)

// alwaysRestores reports whether the group's rule sets restore_offsets: true.
func (r *reader) alwaysRestores() bool { return r.rule.RestoreOffsets.Or(false) }

// restoresByDefault reports whether the group gets back only the offsets that protect saw expire.
func (r *reader) restoresByDefault() bool { return r.rule.RestoresByDefault(r.group) }

func (r *reader) mayRestore() bool { return r.alwaysRestores() || r.restoresByDefault() }

// offsetFilter selects among the offsets saved in the state topic. It receives the summary of the group on the topic,
// the group's present position on a partition, and the offset that is saved for that partition.
type offsetFilter func(*reader, position, SavedOffset) bool

// restorableReaders returns the readers, each one group on one topic, whose offsets protect may commit again, whose
// offsets were read in this poll, and that have at least one saved offset which the filter selects.
func (s *step) restorableReaders(filter offsetFilter) (out []*reader) {
	for i := range s.in.readers {
		r := &s.in.readers[i]
		if r.mayRestore() && r.fresh && len(s.savedWhere(r, filter)) > 0 {
			out = append(out, r)
		}
	}
	return out
}

// savedWhere returns, by partition, the saved offsets of r's group and topic that the filter selects.
func (s *step) savedWhere(r *reader, filter offsetFilter) map[int32]SavedOffset {
	g, _ := s.in.saved.of(r.group, r.topic)
	out := map[int32]SavedOffset{}
	for _, p := range r.positions {
		if saved, isSaved := g.Offsets[p.partition]; isSaved && filter(r, p, saved) {
			out[p.partition] = saved
		}
	}
	return out
}

// lacksMetadata reports whether Kafka still has a saved offset, and the metadata string that was committed with it has
// yet to be fetched.
func lacksMetadata(_ *reader, p position, saved SavedOffset) bool {
	return p.kind == forecast.Committed && !saved.Fetched
}

// needsCommit reports whether an offset has expired and should be committed again. Kafka refuses such a commit while the
// group has members. A group that is not required to read the topic may be retired, so it gets its offset back only if
// it has unread records.
func needsCommit(r *reader, p position, saved SavedOffset) bool {
	isWanted := r.requirement.Required() || p.hasUnread
	isAllowed := r.alwaysRestores() || saved.Watch == Expired
	return p.kind == forecast.Expired && !r.hasMembers && isWanted && isAllowed
}

// fetchMetadata fetches the metadata string that was committed with each saved offset, because a poll does not keep it.
// It adds the string to the saved offset while the topic's saved offsets stay within maxBytesWithMetadata. If a request
// fails, the next step repeats it.
func (s *step) fetchMetadata(ctx context.Context) {
	due := s.restorableReaders(lacksMetadata)
	for _, r := range due[:min(len(due), fetchesPerStep)] {
		fetched, err := s.Cluster.FetchOffsets(ctx, r.group, r.topic)
		if err != nil {
			continue
		}
		room := maxBytesWithMetadata - len(encode(s.in.saved[r.topic]))
		offsets := s.savedWhere(r, lacksMetadata)
		for partition, saved := range offsets {
			commit, exists := fetched[partition]
			saved.Fetched = exists && commit.Offset == saved.Offset
			if size := len(encode(commit)); saved.Fetched && size <= room {
				saved.Metadata = commit.Metadata
				room -= size
			}
			offsets[partition] = saved
		}
		s.in.saved.update(r.group, r.topic, offsets, s.now())
	}
}

// restoreOffsets commits the groups' expired offsets again, unless their topic was deleted or recreated, and reports
// each failure as a problem, which is critical only under restore_offsets: true. It first writes a heartbeat to the state
// topic, which proves that no other instance has taken over. It does nothing during the command "protect release".
func (s *step) restoreOffsets(ctx context.Context) {
	due := s.restorableReaders(needsCommit)
	if len(due) == 0 || !s.in.pollIsRecent() || s.in.Release != nil {
		return
	}
	deadline := s.now().Add(model.MillisOf(writeWindow))
	if !s.commit(ctx, withoutIntents) {
		return
	}
	var topics []string
	for _, r := range due {
		topics = append(topics, r.topic)
	}
	slices.Sort(topics)
	described := s.Cluster.Describe(ctx, slices.Compact(topics))
	for _, r := range due {
		description := described[r.topic]
		err := description.Err
		if err == nil && description.ID == s.in.saved[r.topic].TopicID {
			err = s.recommit(ctx, r, deadline)
		}
		if err != nil && !errors.Is(err, ErrNoTopic) {
			s.recommitFailures = append(s.recommitFailures, Problem{
				Topic: r.topic, Group: r.group, Reason: Refused, Critical: r.alwaysRestores(),
				Message: "Its expired offsets could not be committed again: " + human.Escape(err.Error()) + ". Run doctor --policy.",
			})
		}
	}
}

// recommit commits the expired offsets of r's group and topic again, unless the deadline has passed. Kafka has no
// conditional commit, so recommit fetches the group's offsets just before, and skips each partition that has an offset
// again.
func (s *step) recommit(ctx context.Context, r *reader, deadline model.Instant) error {
	present, err := s.Cluster.FetchOffsets(ctx, r.group, r.topic)
	if err != nil {
		return err
	}
	now := s.now()
	restored := map[int32]SavedOffset{}
	commits := map[int32]Commit{}
	for partition, saved := range s.savedWhere(r, needsCommit) {
		if _, exists := present[partition]; !exists {
			restored[partition] = s.asRestored(r, partition, saved, now)
			commits[partition] = restored[partition].Commit
		}
	}
	timeLeft := deadline.Sub(now).Duration()
	switch {
	case len(commits) == 0:
		return nil
	case timeLeft <= 0:
		return errTooLate
	}
	ctx, cancel := context.WithTimeout(ctx, timeLeft)
	defer cancel()
	if err := s.Cluster.CommitOffsets(ctx, r.group, r.topic, commits); err != nil {
		return err
	}
	s.in.saved.update(r.group, r.topic, restored, s.now())
	s.Logger.Info("Committed the expired offsets again", "topic", r.topic, "group", r.group, "partitions", len(commits))
	return nil
}

// asRestored returns a saved offset as it will be once protect has committed it at now. An offset below the log start
// is moved up to the log start, because a consumer would otherwise apply auto.offset.reset.
func (s *step) asRestored(r *reader, partition int32, saved SavedOffset, now model.Instant) SavedOffset {
	logStart, _ := s.in.Snapshot.Partitions.Get(model.PartitionKey{Topic: r.topic, Partition: partition}).LogStart.Get()
	if saved.Offset < logStart {
		saved.Offset = logStart
		saved.Markers = 0
	}
	saved.Restored = now
	saved.Fetched = true
	saved.Expires = now.Add(s.in.offsetsRetention)
	// If an empty classic group once had members, Kafka expires all its offsets together, so this commit does not
	// postpone the group's expiry. If that expiry is unknown, Expires becomes 0, which means unknown.
	g := s.in.Snapshot.Groups[r.group]
	hasHadMembers := g.ProtocolType != ""
	if g.Kind == model.KindClassic && hasHadMembers {
		saved.Expires = min(saved.Expires, s.in.Report.Groups[r.group].OffsetsExpire.Or(0))
	}
	if saved.Watch == Expired {
		saved.Due = saved.Expires
		saved.Watch = Waiting
	}
	return saved
}
