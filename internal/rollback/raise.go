package rollback

// Raise is a topic whose retention someone raised while a group was at risk.
type Raise struct {
	Topic string
	// Safe is whether the old retention can be restored without a loss. It is false while that is unknown.
	Safe bool
	// Message is whole sentences that change only when the facts do. It ends with a colon if there is a Command.
	Message string
	// Command restores the old retention, and Strimzi does so through the KafkaTopic. Both are empty unless Safe.
	Command, Strimzi string
}
