package habits

import (
	"slices"

	"kafka-retention-exporter/model"
)

// traffic counts the bytes that a topic's busiest partition gets in each hour. Its slices are never modified.
type traffic struct {
	Hourly []model.Bytes `json:"h,omitempty"`
	// Since is when the present hour began, and Partitions is by partition number.
	Since      model.Instant `json:"s"`
	Partitions []written     `json:"p"`
}

// written is what a partition has got in the present hour, up to the offset End.
type written struct {
	End   model.Offset `json:"e"`
	Bytes model.Bytes  `json:"b"`
}

// add counts what has arrived since the last poll. The records of a longer gap are spread evenly over its hours.
func (t *traffic) add(s *model.Snapshot, topic model.Topic) {
	if t.Since == 0 || t.Since > s.At {
		t.Since = s.At
	}
	partitions := make([]written, max(0, topic.Partitions))
	copy(partitions, t.Partitions)
	t.Partitions = partitions
	var most model.Bytes
	for n := range partitions {
		partitions[n].add(s.Partitions.Get(model.PartitionKey{Topic: topic.Name, Partition: int32(n)}).Size)
		most = max(most, partitions[n].Bytes)
	}
	hours := s.At.Sub(t.Since) / hour
	if hours == 0 {
		return
	}
	const keptHours = int(keptWeeks * week / hour)
	t.Hourly = slices.Concat(t.Hourly, slices.Repeat([]model.Bytes{most / model.Bytes(hours)}, min(int(hours), keptHours)))
	t.Hourly = t.Hourly[max(0, len(t.Hourly)-keptHours):]
	t.Since = t.Since.Add(hours * hour)
	for n := range partitions {
		partitions[n].Bytes = 0
	}
}

// add counts the new offsets at the log's mean size of an offset.
func (w *written) add(read model.Read[model.SizeRead]) {
	size, known := read.Get()
	inLog := size.EndAfter - size.LogStart
	if !known || inLog <= 0 {
		return
	}
	if w.End > 0 && size.EndAfter > w.End {
		w.Bytes += model.Bytes(float64(size.EndAfter-w.End) * float64(size.Bytes) / float64(inLog))
	}
	w.End = size.EndAfter
}
