package visibility

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/wording"
)

// LeftToOthers returns a warning if other exporters cover part of a topic, or of the cluster if
// topic is "". That happens with sharding and with one exporter per broker.
func LeftToOthers(s *model.Snapshot, topic string) []string {
	if s == nil {
		return nil
	}
	part := s.PartOf(topic)
	if topic == "" {
		part = s.Part()
	}
	if limit := wording.PartClause(part); limit != "" {
		return []string{limit + ": run the command directly against the cluster"}
	}
	return nil
}
