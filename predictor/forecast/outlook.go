package forecast

import "kafka-retention-exporter/model"

// Outlook is the forecast for a partition regardless of who reads it: what the broker is expected to delete next, and
// how the log grows.
type Outlook struct {
	// NextDeletion is the time of the next retention check that is expected to delete a segment. It is model.Forever if
	// nothing can be deleted.
	NextDeletion model.Maybe[model.Instant]
	// NextBytes is how much the retention check at NextDeletion deletes. It is unknown if nothing can be deleted.
	NextBytes model.Maybe[model.Bytes]
	// Overdue is set if the broker fails to delete the oldest segment: several retention checks have kept it although it
	// was deletable. The value is the latest time by which the segment should have been deleted.
	Overdue model.Maybe[model.Instant]
	// FailoverLogStart is the highest log start offset among the in-sync replicas, including the leader. It
	// is unknown if the log start offset of a follower could not be read.
	FailoverLogStart model.Maybe[model.Offset]
	// Newest is an upper bound on the record timestamps in the log. If no upper bound is known yet but a record with a
	// future timestamp has been found, Newest is that record's timestamp.
	Newest model.Maybe[model.Instant]
	// Blocker is the first record whose timestamp is so far in the future that it blocks deletion by retention.ms.
	Blocker model.Maybe[model.OffsetAndTimestamp]
	// Behind is the base offset of the segment after the one that holds Blocker, a record with a far-future timestamp. It
	// is unknown if that record is in the active segment.
	Behind model.Maybe[model.Offset]
	// Rose is when the high watermark was last seen to rise. It is unknown if no poll has seen a rise.
	Rose      model.Maybe[model.Instant]
	Active    model.Maybe[model.Bytes]  // Active is the size of the active segment.
	ByteRate  model.Maybe[float64]      // ByteRate is the long-run produce rate, in bytes per second.
	Lifetime  model.Maybe[model.Millis] // Lifetime is how long a record is kept, as in Inputs.Lifetime.
	WriteRate model.Maybe[float64]      // WriteRate is the offsets appended per second in the last few minutes.
	// Delay is how old the timestamps of the newest records were on arrival. It is unknown if they were not clearly old.
	Delay model.Maybe[model.Millis]
	// Surge is known only while traffic is far above its usual rate.
	Surge model.Maybe[Surge]
	Basis Basis // Basis lists the ways in which missing inputs simplify all forecasts on this partition.
}

// GroupOutlook is the forecast for a group as a whole.
type GroupOutlook struct {
	// OffsetsExpire is the earliest time at which a committed offset of the group may expire. It is model.Forever while
	// no offset can expire. It is unknown if the exporter did not see the event from which offsets.retention.minutes
	// counts, such as the last member leaving.
	OffsetsExpire model.Maybe[model.Instant]
	// OffsetsRetention is the shortest offsets.retention.minutes of the brokers.
	OffsetsRetention model.Millis
}

// ReplicaOutlook is what retention will do next to a replica whose segment files the exporter reads.
type ReplicaOutlook struct {
	// Next is the time of the next retention check that deletes a segment, or model.Forever if no check will.
	Next model.Maybe[model.Instant]
	// Segments, Bytes and Offsets say how much the retention check at Next deletes.
	Segments int
	Bytes    model.Bytes
	Offsets  model.Offset
	// Blocker is the base offset of the first segment that retention.ms still keeps. It is known only if the next segment
	// is already older than retention.ms, and so is kept only because deletion stops at this one.
	Blocker model.Maybe[model.Offset]
	Newest  model.Maybe[model.Instant] // Newest is the largest timestamp in the replica.
}

// Surge is traffic far above the usual rate of a log to which retention.bytes applies.
type Surge struct {
	Since    model.Instant
	ByteRate float64 // ByteRate is the produce rate during the surge, in bytes per second.
}
