package capacity_test

import "kafka-retention-exporter/model"

const (
	second = model.Millis(1000)
	hour   = 3600 * second
	day    = 24 * hour
	mib    = model.Bytes(1 << 20)
	gib    = 1024 * mib
	noon   = model.Instant(1_700_000_000_000)
)
