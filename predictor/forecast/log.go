package forecast

import "kafka-retention-exporter/model"

// Log is the estimated layout of a partition on its leader. Callers can pass it to model.Decide to see what other
// retention settings would delete.
type Log struct {
	Key      model.PartitionKey
	Leader   model.Maybe[model.BrokerID]
	Settings model.Settings
	Marks    model.Marks
	// Segments lists the log's segments, oldest first, and ends with the active one. On a broker that is not Apache Kafka
	// (Settings.Nominal), segments are unknown, and each element is the range between two offsets with known timestamps.
	Segments []model.Segment
	Sized    bool // Sized is set if the segment sizes are known. Otherwise they are 0.
	// Goes holds, for each segment, the time of the retention check that is expected to delete it, or model.Forever.
	// Goes is nil if those times are unknown.
	Goes []model.Instant
	// Laid is set if Segments has one element for every segment of the log. If it is false, the later segment boundaries
	// are unknown, and the last element may cover several segments.
	Laid      bool
	Check     model.Millis         // Check is the interval between retention checks.
	NextCheck model.Instant        // NextCheck is the time of the next retention check.
	ByteRate  model.Maybe[float64] // ByteRate is the long-run produce rate, in bytes per second.
	Arriving  float64              // Arriving is the present produce rate, in bytes per second.
	Gap       model.Millis         // Gap is the present time between two records, or 0 if no records arrive.
	Readers   []GroupOnLog         // Readers is sorted by group.
	// ActiveSince is the timestamp of the first record in the active segment. It is unknown while no records arrive.
	ActiveSince model.Maybe[model.Instant]
}

// GroupOnLog is a group that can lose records on a partition. If the group never committed there, its Position is the log
// start offset.
type GroupOnLog struct {
	Group    string
	Position model.Offset
	Before   model.Bytes // Before counts the bytes in the log that precede the next unread record.
	// Lag is the time lag: the age of the largest record timestamp up to and including the next unread record. It is
	// unknown if nothing is unread.
	Lag model.Maybe[model.Millis]
	// SegmentsKnown is as in Deletion.
	SegmentsKnown bool
	Progress
}

// Progress says how a group is advancing through a partition, which does not depend on the retention settings. The zero
// value is a group whose consumption rate is unknown.
type Progress struct {
	Status Status
	// Rate is the consumption rate in offsets per second. A group that is behind and was not seen to read gets 0.
	Rate model.Maybe[float64]
	// KeepsUp is set if the lag is no more than a healthy consumer has between two commits.
	KeepsUp bool
	// FallsBehind is set if the group reads, but clearly slower than records arrive.
	FallsBehind bool
}
