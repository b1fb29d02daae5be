package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/readers"
)

// nextPoll takes from each forecast of a report what the next poll needs. It is the only step in which a forecast changes a
// partition or a pair.
type nextPoll struct {
	index        *readers.Index
	now          model.Instant
	awaitsRewind map[model.PairKey]bool

	reads   readPlan
	samples sampleCandidates
}

// Pair implements [forecast.Observer].
func (n *nextPoll) Pair(position int32, f *forecast.Pair, held pairstate.Held) {
	e := &n.index.Entries[position]
	if e.Pair != nil {
		e.Pair.ObserveReport(e.Part.State.Log(), held)
		e.RememberExpiry(n.now)
		observeBacklog(f, e)
		observePurge(e, n.index.Polled)
	}
	n.samples.add(position, e, f, n.awaitsRewind[f.Key], n.now)
	n.reads.addPair(e, f, n.now)
}

// Partition implements [forecast.Observer].
func (n *nextPoll) Partition(part *logs.Partition, o logs.Outlook) {
	part.SetAtRisk(n.reads.partitions[part.Rank].unconsumedAtRisk || o.Overdue.IsKnown())
	n.reads.probes.add(part, o.NextDeletion, n.now)
}

// observePurge keeps a log start offset that follows a group's commits from counting as the work of retention.bytes.
func observePurge(e *readers.Entry, polled model.Instant) {
	part := &e.Part.State
	after, isNew := part.NewEvidence(polled)
	if isNew && (retention.PurgedByStreams(e.Part.Key.Topic) || e.Pair.LeadsLogStart(part.Log(), after)) {
		part.ObservePurge()
	}
}

// observeBacklog lets a pair follow its backlog under retention.bytes, so that it learns from which it recovers by itself.
func observeBacklog(f *forecast.Pair, e *readers.Entry) {
	limit := f.Log.RetentionBytes.Or(0)
	unread := f.BytesOfLimit()
	measured := unread.IsKnown() || f.Lag() == model.Known[model.Offset](0)
	if limit <= 0 || !measured || !e.HasOffset() {
		return
	}
	left, scheduled := pairstate.ConsumersLeft(e.Group), f.State == model.Known(forecast.Batch)
	e.Pair.ObserveBacklog(pairstate.Backlog{
		Unread: unread.Or(0), Limit: limit,
		Resting:     left || scheduled,
		MovedByTool: left && !scheduled && !e.Pair.LastCommit().HasEpoch(),
	})
}
