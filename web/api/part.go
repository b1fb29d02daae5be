package api

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/wording"
)

// jsonPart says which part of the cluster a response covers.
type jsonPart struct {
	Description string          `json:"description"`
	Shard       bool            `json:"shard"`
	LeadersOf   *model.BrokerID `json:"leaders_of"`
}

// partJSON returns nil for the whole cluster.
func partJSON(p model.Part) *jsonPart {
	if p.IsWhole() {
		return nil
	}
	return &jsonPart{Description: wording.PartNotice(p), Shard: p.Shard, LeadersOf: valueJSON(p.LeadersOf)}
}
