package remembered

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

const (
	// readersKeptFor is how long a group that may read and is not required is remembered. It is the time for which its losses are listed.
	readersKeptFor = model.Millis(30 * retention.Day)
	// othersKeptFor is that time for a group that need not read, and for a generated ID that has only visited, was replaced or
	// has left the topic. Such IDs keep arriving, and are hardly ever used again.
	othersKeptFor = model.Millis(7 * retention.Day)
	// sweepEvery is how often the ages of all groups are checked: once an hour, which is little beside either time.
	sweepEvery = model.Millis(3_600_000)

	// MaxPairs is how many offsets are remembered by default. That is enough for 30 days of 2,000 groups a day, each with three
	// partitions.
	MaxPairs = 200_000
	// Above the limit, 1/freeDivisor of it is freed at once, so that not every new group makes a poll sort all of them.
	freeDivisor = 100
)
