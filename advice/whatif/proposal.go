package whatif

import (
	"slices"

	"kafka-retention-exporter/advice"
)

// Proposal is what a change does to one topic, whatever format it came in.
type Proposal struct {
	Topic   string
	Changes []advice.Change
	// Deletes is set if the topic is deleted or replaced.
	Deletes bool
	// Resource is the address of a Terraform update or deletion. The cluster must then have the topic.
	Resource string
	// SameAsBefore is set if the topic's resource has not changed. A topic that is hidden then counts as unchanged.
	SameAsBefore bool
}

// ChangesNothing reports whether the topic stays as it is, which needs no lookup. config is nil if it is unknown.
func (p Proposal) ChangesNothing(config *TopicConfig) bool {
	switch {
	case p.Deletes:
		return false
	case config == nil:
		return p.SameAsBefore
	}
	return !slices.ContainsFunc(p.Changes, config.IsChangedBy)
}
