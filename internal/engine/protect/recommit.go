package protect

import (
	"context"
	"maps"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

const (
	// fetchesPerStep spreads the requests for many stopped groups over several polls.
	fetchesPerStep = 20
	// maxMetadata is the most bytes of metadata that are saved for one topic.
	maxMetadata = 400_000
)

// savedReader is a reader whose rule has restore_offsets, and whose members committed the saved offsets.
type savedReader struct {
	group, topic string
	SavedGroup
}

// restorable returns those that pass a test.
func (s *step) restorable(test func(savedReader) bool) (out []savedReader) {
	for i := range s.in.readers {
		r := &s.in.readers[i]
		g, _ := s.in.saved.of(r.group, r.topic)
		if one := (savedReader{r.group, r.topic, g}); r.rule.RestoreOffsets && r.fresh && g.Joined && test(one) {
			out = append(out, one)
		}
	}
	return out
}

func lacksMetadata(r savedReader) bool { return !r.Fetched && !r.Missing }

func (s *step) save(r savedReader) { s.in.saved[r.topic].Groups[r.group] = r.SavedGroup }

// fetchMetadata completes the saved offsets, since the collector does not keep their metadata. The next step repeats a
// request that fails.
func (s *step) fetchMetadata(ctx context.Context) {
	due := s.restorable(lacksMetadata)
	for _, r := range due[:min(len(due), fetchesPerStep)] {
		fetched, err := s.Cluster.FetchOffsets(ctx, r.group, r.topic)
		switch {
		case err != nil || !maps.EqualFunc(fetched, r.Offsets, func(a, b Commit) bool { return a.Offset == b.Offset }):
			continue
		case len(encode(s.in.saved[r.topic]))+len(encode(SavedOffsets{Groups: map[string]SavedGroup{"": {Offsets: fetched}}})) > maxMetadata:
			r.Joined = false // their expiry pages
		default:
			r.Offsets, r.Fetched = fetched, true
		}
		s.save(r)
	}
}

// restoreOffsets commits the expired offsets on extended topics again. It first records that they are no longer known to
// have expired, so that a group that is deleted just after the commit stays deleted.
func (s *step) restoreOffsets(ctx context.Context) {
	due := s.restorable(func(r savedReader) bool {
		d := s.decisionOn(r.topic)
		extended := d != nil && d.Status.Extended && s.in.Topics[r.topic].ID == s.in.saved[r.topic].TopicID
		return r.Expired && r.Fetched && extended && !s.in.Snapshot.Groups[r.group].HasMembers()
	})
	if len(due) == 0 || !s.in.current() || s.in.Release != nil {
		return
	}
	retention, _ := OffsetsRetention(s.in.Snapshot)
	for _, r := range due {
		r.Expired, r.Expires, r.Offsets = false, s.now().Add(retention), s.atLeastLogStart(r)
		s.save(r)
	}
	deadline := s.now().Add(model.MillisOf(writeWindow))
	if !s.commit(ctx, false) {
		return
	}
	for _, r := range due {
		if err := s.recommit(ctx, r, deadline); err != nil {
			s.save(r)
			s.refusals = append(s.refusals, Problem{
				Topic: r.topic, Group: r.group, Reason: Refused, Critical: true,
				Message: "Its expired offsets could not be committed again: " + human.Escape(err.Error()) + ". Run doctor --policy.",
			})
		}
	}
}

// atLeastLogStart moves the offsets whose records are deleted, because a consumer would reset from them.
func (s *step) atLeastLogStart(r savedReader) map[int32]Commit {
	out := map[int32]Commit{}
	for partition, c := range r.Offsets {
		start, _ := s.in.Snapshot.Partitions[model.PartitionKey{Topic: r.topic, Partition: partition}].LogStart.Get()
		out[partition] = Commit{max(c.Offset, start), c.Metadata}
	}
	return out
}

// recommit leaves the offsets that exist. Kafka has no conditional commit, so it fetches them last thing.
func (s *step) recommit(ctx context.Context, r savedReader, deadline model.Instant) error {
	present, err := s.Cluster.FetchOffsets(ctx, r.group, r.topic)
	if err != nil {
		return err
	}
	offsets := s.atLeastLogStart(r)
	for partition := range present {
		delete(offsets, partition)
	}
	left := deadline.Sub(s.now()).Duration()
	switch {
	case len(offsets) == 0:
		return nil
	case left <= 0:
		return errTooLate
	}
	ctx, cancel := context.WithTimeout(ctx, left)
	defer cancel()
	if err := s.Cluster.CommitOffsets(ctx, r.group, r.topic, offsets); err != nil {
		return err
	}
	s.Logger.Info("Committed the expired offsets again", "topic", r.topic, "group", r.group, "partitions", len(offsets))
	return nil
}
