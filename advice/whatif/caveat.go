package whatif

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Caveat is a doubt or a note in the answer of WhatIf. Caveats of one kind differ only in their subjects and figures.
type Caveat struct {
	Kind string
	// Subject is the group, topic or config that it concerns. It is empty if the caveat concerns the whole cluster.
	Subject string
	Text    string
	// canBeAccepted is set for a doubt that --accept-loss clears, which a failed reading is not.
	canBeAccepted bool
}

const (
	kindRejected       = "rejected"        // The brokers would refuse the change.
	kindDefaultUnknown = "default_unknown" // The change removes an override, and what takes its place cannot be read.
)

// String returns the text.
func (c Caveat) String() string { return c.Text }

func groupCaveat(kind, group, format string, args ...any) Caveat {
	return Caveat{Kind: kind, Subject: group, Text: "group " + human.Name(group) + ": " + fmt.Sprintf(format, args...)}
}

func partitionCaveat(kind string, key model.PartitionKey, text string) Caveat {
	return Caveat{Kind: kind, Subject: key.Topic, Text: fmt.Sprintf("%s/%d: %s", key.Topic, key.Partition, text)}
}

// caveatsOf returns a caveat of one kind for each text.
func caveatsOf(kind string, texts ...string) (all []Caveat) {
	for _, text := range texts {
		all = append(all, Caveat{Kind: kind, Text: text})
	}
	return all
}
