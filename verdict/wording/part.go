package wording

// This file has what an exporter says that watches only a part of the cluster.

import (
	"fmt"

	"kafka-retention-exporter/model"
)

// PartNotice says which part of the cluster an exporter watches, or returns "" for the whole.
func PartNotice(p model.Part) (notice string) {
	if broker, isSidecar := p.LeadersOf.Get(); isSidecar {
		notice = fmt.Sprintf("This sidecar watches only the %s that broker %d leads. The other sidecars have the alerts, losses and commands for the rest.", p.Share(), broker)
	}
	if p.Shard {
		notice = sentences(notice, "This shard watches only a part of the groups. The other shards have the rest.")
	}
	return notice
}

// PartClause says why an exporter cannot answer for all groups and partitions, or returns "" if it can.
func PartClause(p model.Part) string {
	switch {
	case p.Shard:
		return "this exporter covers only a part of the groups"
	case p.LacksPartitions():
		return "this exporter watches " + p.Share()
	}
	return ""
}

// partText qualifies the counts, rates and sizes of a message.
func partText(p model.Part) string {
	if !p.LacksPartitions() {
		return ""
	}
	return "All figures are for the " + p.Share() + " that one sidecar watches."
}
