package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/predictor/readers"
	"kafka-retention-exporter/predictor/remembered"
)

// Saved is what the predictor has learned and cannot read from Kafka again.
type Saved struct {
	At model.Instant // At is the time of the last poll.
	// Timings say when each broker runs its retention checks.
	Timings []checkpoint.Timing
	// Errors are those of past forecasts, pooled over similar partitions. They set the width of the prediction intervals.
	Errors        []checkpoint.Errors
	Groups        []checkpoint.Group
	Partitions    []checkpoint.Partition
	Pairs         []SavedPair
	Losses        []losses.Record
	DroppedLosses []losses.Dropped
	// Remembered are the groups of a remembered.List. RememberedDroppedAt has its DroppedAt, unless that is 0.
	Remembered          []*remembered.Group
	RememberedDroppedAt []model.Instant
}

// SavedPair is the state of one group on one partition.
type SavedPair = readers.SavedPair

// Restore loads a state before the first poll. The saved state of a partition or group takes effect when a poll finds
// it, and only as far as it still matches the cluster. After the first poll, Restore only merges the list of losses,
// which another exporter may have saved.
func (p *Predictor) Restore(state Saved) {
	for _, dropped := range state.DroppedLosses {
		p.readers.LossList().NoteDropped(dropped)
	}
	if p.snapshot != nil {
		p.readers.LossList().Merge(state.Losses)
		return
	}
	topicIDs := map[model.PartitionKey]model.TopicID{}
	var recent []checkpoint.Partition
	for _, part := range state.Partitions {
		topicIDs[part.Key()] = part.ID
		if state.At.Sub(part.At) < readers.MaxSavedAge {
			recent = append(recent, part)
		}
	}
	p.logs.Restore(state.Timings, state.Errors, recent)
	p.readers.Restore(state.At, state.Groups, state.Pairs, state.Losses, topicIDs)
	p.readers.Remembered().Restore(state.Remembered, state.RememberedDroppedAt)
}

// Save returns the state, with its lists in a fixed order. It is empty before the first poll.
func (p *Predictor) Save() Saved {
	if p.snapshot == nil {
		return Saved{}
	}
	lost := p.readers.LossList()
	state := Saved{At: p.snapshot.At, Losses: lost.Copy(), DroppedLosses: lost.ListDropped()}
	state.Timings, state.Errors, state.Partitions = p.logs.Save()
	state.Groups, state.Pairs = p.readers.Save()
	state.Remembered, state.RememberedDroppedAt = p.readers.Remembered().Save()
	return state
}
