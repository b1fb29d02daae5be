package logs

import (
	"maps"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Restore loads the checkpoints of a state file. That of a partition takes effect when a poll finds the partition.
func (ls *Set) Restore(timings []checkpoint.Timing, errors []checkpoint.Errors, partitions []checkpoint.Partition) {
	for _, timing := range timings {
		ls.timings[timing.Broker] = checktime.Restore(timing)
	}
	for _, pooled := range errors {
		ls.errors.Restore(pooled)
	}
	clear(ls.saved)
	for _, part := range partitions {
		ls.saved[part.Key()] = part
	}
}

// Save returns the checkpoints for a state file, each list in a fixed order.
func (ls *Set) Save() (timings []checkpoint.Timing, errors []checkpoint.Errors, partitions []checkpoint.Partition) {
	for _, id := range slices.Sorted(maps.Keys(ls.timings)) {
		timings = append(timings, ls.timings[id].Save(id))
	}
	return timings, ls.errors.Save(), ls.savePartitions()
}

// savePartitions returns the checkpoints of the partitions, in key order. A loaded checkpoint that no poll has validated
// yet is passed on unchanged. A partition whose log start offset was never read is left out.
func (ls *Set) savePartitions() (out []checkpoint.Partition) {
	out = slices.Grow(out, ls.snapshot.Partitions.Len())
	for _, saved := range ls.saved {
		out = append(out, saved)
	}
	for _, part := range ls.partitions.All() {
		_, read := part.State.Log().StartRead().Get()
		if _, isPending := ls.saved[part.Key]; read && !isPending {
			saved := part.State.Save(part.Key)
			part.errors.Save(&saved)
			out = append(out, saved)
		}
	}
	slices.SortFunc(out, func(a, b checkpoint.Partition) int { return a.Key().Compare(b.Key()) })
	return out
}

// RememberDeleted keeps the offset range of a partition whose topic was deleted, in case the topic is created again.
func (ls *Set) RememberDeleted(part *Partition) {
	key, log := part.Key, part.State.Log()
	ls.saved[key] = checkpoint.Partition{
		Topic: key.Topic, Partition: key.Partition, ID: part.State.ID(), At: ls.snapshot.At, Leader: -1, Start: log.Start(), End: log.End(),
	}
}

// ForgetDeleted undoes RememberDeleted.
func (ls *Set) ForgetDeleted(key model.PartitionKey) { delete(ls.saved, key) }

// Deleted returns the offset range of a partition that no poll finds any more, or nil if none with that topic ID is remembered.
func (ls *Set) Deleted(key model.PartitionKey, topic model.TopicID) *logstate.DeletedLog {
	old, isRemembered := ls.saved[key]
	if !isRemembered || old.ID != topic {
		return nil
	}
	return &logstate.DeletedLog{ID: old.ID, Start: old.Start, End: old.End}
}

// upgradePartition turns the rate and the beginning of a rise in traffic, which only the state files of older releases have,
// into one period of recent traffic.
func upgradePartition(saved *checkpoint.Partition) {
	took := saved.At.Sub(saved.PresentSince)
	isPlausibleRate := 0 <= saved.PresentRate && saved.PresentRate <= math.MaxInt32
	if isPlausibleRate && saved.PresentSince > 0 && took > 0 {
		saved.Recent = [][2]int64{{int64(took), int64(saved.PresentRate * float64(took))}}
	}
}
