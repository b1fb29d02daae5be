package advice

import (
	"fmt"

	"kafka-retention-exporter/model"
)

// LeftToOthers returns a warning if other exporters cover part of a topic, or of the cluster if
// topic is "". That happens with sharding and with one exporter per broker.
func LeftToOthers(s *model.Snapshot, topic string) []string {
	if s == nil {
		return nil
	}
	if !s.Portion.Whole() {
		return []string{"this exporter covers only a part of the groups: run the command directly against the cluster"}
	}
	watched, total := 0, int(s.Topics[topic].Partitions)
	for i := range s.Topics[topic].Partitions {
		if _, ok := s.Partitions[model.PartitionKey{Topic: topic, Partition: i}]; ok {
			watched++
		}
	}
	if topic == "" {
		watched = len(s.Partitions)
		for _, t := range s.Topics {
			total += int(t.Partitions)
		}
	}
	if watched >= total {
		return nil
	}
	return []string{fmt.Sprintf("this exporter watches %d of %d partitions: run the command directly against the cluster", watched, total)}
}
