package collector

import (
	"slices"

	"kafka-retention-exporter/internal/partmap"
	"kafka-retention-exporter/model"
)

// partition is the working copy of a watched partition. Snapshots share its slices and maps: replace
// them, never modify them.
type partition struct {
	model.Partition
	startDue     bool // every poll requests the log start offset until one succeeds
	oldestLookup model.Maybe[oldestLookup]
}

type partitions = partmap.Map[partition]

// online reports whether a partition's leader is a live broker. part may be nil.
func (p *poll) online(part *partition) bool {
	return part != nil && part.LeaderKnown && p.brokers[part.Leader] != nil
}

// replicasOf returns the brokers, live or not, that are assigned a replica of a topic.
func (p *poll) replicasOf(topic string) (ids []model.BrokerID) {
	for _, part := range p.parts.Topic(topic) {
		for _, id := range part.Replicas {
			if i, found := slices.BinarySearch(ids, id); !found {
				ids = slices.Insert(ids, i, id)
			}
		}
	}
	return ids
}
