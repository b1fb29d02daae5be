package model_test

import (
	"fmt"
	"log"

	"kafka-retention-exporter/model"
)

// Kafka deletes whole segments, so a record stays until the newest record of its segment expires.
func ExampleLog() {
	const minute, start = model.Millis(60_000), model.Instant(1_700_000_000_000)
	settings := model.DefaultSettings()
	settings.RetentionMs, settings.SegmentMs = 60*minute, 25*minute
	partition := model.NewLog(settings, start)
	for offset := range model.Offset(6) { // one record every ten minutes
		now := start.Add(model.Millis(offset) * 10 * minute)
		if err := partition.Append(now, model.Batch{Base: offset, Last: offset, Size: 100, MaxTimestamp: now, HasTimestamp: true}); err != nil {
			log.Fatal(err)
		}
	}
	partition.SetHighWatermark(partition.End())

	for _, minutes := range []model.Millis{61, 81} {
		partition.CheckRetention(start.Add(minutes * minute)) // a retention check
		fmt.Printf("after %d minutes the log starts at offset %d\n", minutes, partition.Start())
	}
	// Output:
	// after 61 minutes the log starts at offset 0
	// after 81 minutes the log starts at offset 3
}

// retention.bytes is a minimum: a segment is deleted only if at least that much remains after it.
func ExampleDecide() {
	settings := model.DefaultSettings()
	settings.RetentionMs, settings.RetentionBytes = -1, 200
	segments := []model.Segment{{Base: 0, Size: 100}, {Base: 10, Size: 100}, {Base: 20, Size: 100}, {Base: 30, Size: 50}}

	verdict := model.Decide(segments, model.Marks{HighWatermark: 35, End: 35}, settings, 0, model.Release{})
	fmt.Printf("deleted %d, log start %d, %d bytes left\n",
		verdict.Deleted, verdict.Start, model.TotalSize(segments[verdict.Deleted:]))
	// Output: deleted 1, log start 10, 250 bytes left
}
