package advice

// Proposal is what a change does to one topic, whatever format it came in.
type Proposal struct {
	Topic   string
	Changes []Change
	// Deletes is set if the topic is deleted or replaced.
	Deletes bool
	// Resource is the address of a Terraform update or deletion. The cluster must then have the topic.
	Resource string
	// SameAsBefore is set if the topic's resource has not changed. A topic that is hidden then counts as unchanged.
	SameAsBefore bool
}
