package model

// DefaultSettings returns Kafka's default topic config (LogConfig, ServerLogConfigs): seven days of
// retention, no size limit, and segments of 1 GiB or seven days.
func DefaultSettings() Settings {
	const week Millis = 7 * 24 * 60 * 60 * 1000
	return Settings{
		Policy:               PolicyDelete,
		RetentionMs:          week,
		RetentionBytes:       -1,
		SegmentBytes:         1 << 30,
		SegmentMs:            week,
		SegmentIndexBytes:    10 << 20,
		IndexIntervalBytes:   4096,
		TimestampType:        CreateTime,
		FileDeleteDelay:      60_000,
		LocalRetentionMs:     SameAsTotal,
		LocalRetentionBytes:  SameAsTotal,
		RetentionMsSource:    SourceDefault,
		RetentionBytesSource: SourceDefault,
	}
}

// SameAsTotal is the value of local.retention.* that defers to retention.*.
const SameAsTotal = -2
