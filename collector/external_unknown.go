package collector

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// maxUnknownPartitions bounds the series and messages caused by a source of the wrong cluster.
const maxUnknownPartitions = 100

// countPartitions records the partition count of every topic. The snapshot cannot serve for this:
// filters, shards and sidecars leave out partitions that exist.
func (p *poll) countPartitions(topics topicList) {
	if len(p.c.sources) == 0 {
		return
	}
	counts := make(map[string]int, len(topics))
	for _, t := range topics {
		counts[*t.Topic] = len(t.Partitions)
		if t.ErrorCode != 0 { // reported as a metadata problem
			counts[*t.Topic] = math.MaxInt
		}
	}
	p.c.state.partitionCounts = counts
}

// unknownPartitions returns the partitions of a source that metadata does not list, sorted. A
// partition may just have been created, so one that is not in previous waits for fresh metadata.
//
// Only TopicExclude silences a topic, since a misspelled name would not match TopicInclude.
func (p *poll) unknownPartitions(offsets map[model.PartitionKey]model.Offset, previous []model.PartitionKey) (unknown []model.PartitionKey) {
	for key := range offsets {
		if p.parts.Get(key) == nil && int(key.Partition) >= p.c.state.partitionCounts[key.Topic] && matchesFilters(key.Topic, nil, p.c.config.TopicExclude) {
			unknown = append(unknown, key)
		}
	}
	slices.SortFunc(unknown, model.PartitionKey.Compare)
	var confirmed []model.PartitionKey
	for _, key := range unknown[:min(len(unknown), maxUnknownPartitions)] {
		if p.metadataReads > 0 || slices.Contains(previous, key) {
			confirmed = append(confirmed, key)
		} else {
			p.c.state.metadataDue = true
		}
	}
	return confirmed
}
