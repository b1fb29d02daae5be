package model

// ReadSchedule is the read schedule that the predictor passes to the collector after each poll. It
// lists the reads that may be deferred, and until when. Unlisted partitions are read at every poll
// and entries expire, so a missing or stale schedule is safe.
type ReadSchedule struct {
	// LogStarts holds partitions on which no group is stopped or close to a loss, with the earliest
	// time at which retention could advance the log start.
	LogStarts map[PartitionKey]Instant
	// Sizes holds partitions with retention.bytes, with the time from which an old size would make a
	// forecast imprecise.
	Sizes map[PartitionKey]Instant
	// SizesNow holds partitions whose size the next poll must read, even without retention.bytes.
	SizesNow map[PartitionKey]bool
	// LastStable holds the partitions on which a group with members is stalled. The last stable offset is read
	// only there.
	LastStable map[PartitionKey]bool
	// Topics holds the topics on which a group's offsets are remembered. A shard must watch them even if none of its groups
	// consumes them any longer.
	Topics []string
	// SettingsPolls is the number of polls within which a topic config change must be noticed. 0
	// leaves it to the collector's configuration.
	SettingsPolls int
}

// DefersLogStart reports whether reading the partition's log start may be deferred at now.
func (a ReadSchedule) DefersLogStart(key PartitionKey, now Instant) bool {
	return deferred(a.LogStarts, key, now)
}

// DefersSize reports whether reading the partition's size may be deferred at now.
func (a ReadSchedule) DefersSize(key PartitionKey, now Instant) bool {
	return deferred(a.Sizes, key, now)
}

func deferred(until map[PartitionKey]Instant, key PartitionKey, now Instant) bool {
	at, listed := until[key]
	return listed && now < at
}
