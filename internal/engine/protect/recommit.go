package protect

import (
	"context"
	"errors"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// This file implements restore_offsets; see [SavedOffset].

const (
	// fetchesPerStep spreads the requests for many stopped groups over several polls.
	fetchesPerStep = 20
	// maxBytesWithMetadata is the size of a topic's record from which no more metadata is saved.
	maxBytesWithMetadata = 400_000
)

// restorable returns the readers whose rule has restore_offsets, and that have a saved offset which passes a test.
func (s *step) restorable(test func(*reader, position, SavedOffset) bool) (out []*reader) {
	for i := range s.in.readers {
		r := &s.in.readers[i]
		if r.rule.RestoreOffsets && r.fresh && len(s.savedWhere(r, test)) > 0 {
			out = append(out, r)
		}
	}
	return out
}

// savedWhere returns those saved offsets of a reader that pass a test.
func (s *step) savedWhere(r *reader, test func(*reader, position, SavedOffset) bool) map[int32]SavedOffset {
	g, _ := s.in.saved.of(r.group, r.topic)
	out := map[int32]SavedOffset{}
	for _, p := range r.positions {
		if saved, isSaved := g.Offsets[p.partition]; isSaved && test(r, p, saved) {
			out[p.partition] = saved
		}
	}
	return out
}

func lacksMetadata(_ *reader, p position, saved SavedOffset) bool {
	return p.source == committed && !saved.Fetched
}

// needsCommit reports whether an offset should be committed again now. Kafka refuses that while the group has members.
// A group that is not required may be retired, so it comes back only for unread records.
func needsCommit(r *reader, p position, _ SavedOffset) bool {
	return p.source == expired && !r.hasMembers && (r.answer.Required() || p.unread)
}

// fetchMetadata completes the saved offsets, since the collector does not keep their metadata. The next step repeats a
// request that fails.
func (s *step) fetchMetadata(ctx context.Context) {
	due := s.restorable(lacksMetadata)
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
				saved.Metadata, room = commit.Metadata, room-size
			}
			offsets[partition] = saved
		}
		s.in.saved.update(r.group, r.topic, offsets, s.now())
	}
}

// restoreOffsets commits the expired offsets again. A commit to the state topic comes first, and shows that no other
// instance has taken over.
func (s *step) restoreOffsets(ctx context.Context) {
	due := s.restorable(needsCommit)
	if len(due) == 0 || !s.in.current() || s.in.Release != nil {
		return
	}
	deadline := s.now().Add(model.MillisOf(writeWindow))
	if !s.commit(ctx, false) {
		return
	}
	var topics []string
	for _, r := range due {
		topics = append(topics, r.topic)
	}
	described := s.Cluster.Describe(ctx, slices.Compact(slices.Sorted(slices.Values(topics))))
	for _, r := range due {
		d := described[r.topic]
		err := d.Err
		if err == nil && d.ID == s.in.saved[r.topic].TopicID {
			err = s.recommit(ctx, r, deadline)
		}
		if err != nil && !errors.Is(err, ErrNoTopic) {
			s.refusals = append(s.refusals, Problem{
				Topic: r.topic, Group: r.group, Reason: Refused, Critical: true,
				Message: "Its expired offsets could not be committed again: " + human.Escape(err.Error()) + ". Run doctor --policy.",
			})
		}
	}
}

// recommit commits those expired offsets of a reader that are still missing. Kafka has no conditional commit, so it
// fetches them last thing.
func (s *step) recommit(ctx context.Context, r *reader, deadline model.Instant) error {
	present, err := s.Cluster.FetchOffsets(ctx, r.group, r.topic)
	if err != nil {
		return err
	}
	now := s.now()
	restored, commits := map[int32]SavedOffset{}, map[int32]Commit{}
	for partition, saved := range s.savedWhere(r, needsCommit) {
		if _, exists := present[partition]; !exists {
			restored[partition] = s.asRestored(r, partition, saved, now)
			commits[partition] = restored[partition].Commit
		}
	}
	left := deadline.Sub(now).Duration()
	switch {
	case len(commits) == 0:
		return nil
	case left <= 0:
		return errTooLate
	}
	ctx, cancel := context.WithTimeout(ctx, left)
	defer cancel()
	if err := s.Cluster.CommitOffsets(ctx, r.group, r.topic, commits); err != nil {
		return err
	}
	s.in.saved.update(r.group, r.topic, restored, s.now())
	s.Logger.Info("Committed the expired offsets again", "topic", r.topic, "group", r.group, "partitions", len(commits))
	return nil
}

// asRestored returns a saved offset as it stands after a commit at now. It is at least the log start, because a
// consumer would reset from a lower one.
func (s *step) asRestored(r *reader, partition int32, saved SavedOffset, now model.Instant) SavedOffset {
	start, _ := s.in.Snapshot.Partitions[model.PartitionKey{Topic: r.topic, Partition: partition}].LogStart.Get()
	if saved.Offset < start {
		saved.Offset, saved.Markers = start, 0
	}
	saved.Restored, saved.Fetched, saved.Expires = now, true, now.Add(s.in.offsetsRetention)
	// The offsets of an empty classic group all expire together, whenever they were committed.
	if g := s.in.Snapshot.Groups[r.group]; g.Kind == model.KindClassic && g.ProtocolType != "" {
		saved.Expires = min(saved.Expires, s.in.Report.Groups[r.group].OffsetsExpire.Or(0))
	}
	return saved
}
