package api

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/wording"
)

// jsonPart says which part of the cluster a response covers.
type jsonPart struct {
	// Description says in words which part the exporter watches.
	Description string `json:"description"`
	// Shard is true if it watches only some of the groups.
	Shard bool `json:"shard"`
	// LeadersOf is the broker's ID for a sidecar that watches only the partitions which its broker leads, and otherwise null.
	LeadersOf *model.BrokerID `json:"leaders_of"`
}

// partJSON returns nil for the whole cluster.
func partJSON(p model.Part) *jsonPart {
	if p.IsWhole() {
		return nil
	}
	return &jsonPart{Description: wording.PartNotice(p), Shard: p.Shard, LeadersOf: valueJSON(p.LeadersOf)}
}
