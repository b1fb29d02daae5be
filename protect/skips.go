package protect

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
)

// This file keeps the skips that hold an extension in the state topic, so that they outlast a takeover.

// skipsByGroup returns the topic's losses that have a skip, whether or not it is still open.
func (t *topic) skipsByGroup() map[string][]*losses.Record {
	skips := map[string][]*losses.Record{}
	for i := range t.in.Report.Losses {
		if loss := &t.in.Report.Losses[i]; loss.Topic == t.name && loss.Skipped.Len() > 0 {
			skips[loss.Group] = append(skips[loss.Group], loss)
		}
	}
	return skips
}

func holdsExtension(loss *losses.Record) bool { return loss.Skip().HoldsExtension() }

// updateSkipped replaces the group's saved ranges with those of its skips that hold the extension. A saved range that the
// predictor does not know stays until retention has deleted all of it.
func (g *Group) updateSkipped(skips []*losses.Record, pairs []forecast.Pair) {
	g.SkippedFrom, g.SkippedTo, g.SkipDoubts = editable(g.SkippedFrom), editable(g.SkippedTo), editable(g.SkipDoubts)
	for _, f := range pairs {
		if f.Log.Start.Or(0) >= g.SkippedTo[f.Key.Partition] {
			g.removeSkip(f.Key.Partition)
		}
	}
	for _, loss := range skips {
		coversSaved := loss.Skipped.From < g.SkippedTo[loss.Partition] && g.SkippedTo[loss.Partition] <= loss.Readable.To
		_, savedAsDoubt := g.SkipDoubts[loss.Partition]
		// Another instance may have had more evidence for a skip that this one only holds possible.
		state := loss.Skip().State
		knowsAsMuch := savedAsDoubt || state != losses.SkipPossible && state != losses.SkipStartUnseen
		if coversSaved && knowsAsMuch {
			g.removeSkip(loss.Partition)
		}
	}
	for _, loss := range skips {
		if holdsExtension(loss) {
			g.addSkip(loss)
		}
	}
}

// editable returns a copy of a map that is never nil.
func editable[V model.Offset | skipDoubt](m map[int32]V) map[int32]V {
	return maps.Collect(maps.All(m))
}

func (g *Group) removeSkip(partition int32) {
	delete(g.SkippedFrom, partition)
	delete(g.SkippedTo, partition)
	delete(g.SkipDoubts, partition)
}

// addSkip widens the saved range of a partition to cover a skip. The range is a doubt only if all its skips are.
func (g *Group) addSkip(loss *losses.Record) {
	account, partition := loss.Account(), loss.Partition
	_, noted := g.SkippedTo[partition]
	if !account.Skip.DoubtsTool() {
		delete(g.SkipDoubts, partition)
	} else if !noted {
		g.SkipDoubts[partition] = skipDoubt{At: loss.DoubtedAt, Rewound: account.Skip.State == losses.SkipRewindInDoubt}
	}
	if !noted || loss.Skipped.From < g.SkippedFrom[partition] {
		g.SkippedFrom[partition] = loss.Skipped.From
	}
	g.SkippedTo[partition] = max(g.SkippedTo[partition], account.Readable.To)
}

// skips returns the offset ranges that groups may have skipped on topics with a raised retention, as the predictor's
// loss records. They have only the saved facts, and the predictor decides their state.
func (s *State) skips() (out []losses.Record) {
	for _, topic := range slices.Sorted(maps.Keys(s.Records)) {
		r := s.Records[topic]
		if !r.extended() {
			continue
		}
		for _, g := range r.Groups {
			for _, partition := range slices.Sorted(maps.Keys(g.SkippedTo)) {
				doubt := g.SkipDoubts[partition]
				out = append(out, losses.Record{
					Group: g.Name, Topic: topic, Partition: partition, TopicID: r.TopicID, At: r.At, DoubtedAt: doubt.At, Rewound: doubt.Rewound,
					Skipped: losses.OffsetRange{From: g.SkippedFrom[partition], To: g.SkippedTo[partition]},
				})
			}
		}
	}
	return out
}
