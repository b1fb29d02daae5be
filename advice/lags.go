package advice

import "kafka-retention-exporter/model"

// Lag is the largest lag seen on a topic: in time (by Group on Partition) and in bytes (by
// BytesGroup on partition BytesSeenOn).
type Lag struct {
	Time        model.Millis
	Group       string
	Partition   int32
	Bytes       model.Bytes
	BytesGroup  string
	BytesSeenOn int32
}

// Lags holds the largest lag seen on each topic.
type Lags map[string]Lag
