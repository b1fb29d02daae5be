package kafkalog_test

import (
	"fmt"
	"log"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// Kafka deletes whole segments, so a record stays until the newest record of its segment expires.
func ExampleLog() {
	const minute, start = model.Millis(60_000), model.Instant(1_700_000_000_000)
	settings := model.DefaultSettings()
	settings.RetentionMs, settings.SegmentMs = 60*minute, 25*minute
	partition := kafkalog.NewLog(settings, start)
	for offset := range model.Offset(6) { // one record every ten minutes
		now := start.Add(model.Millis(offset) * 10 * minute)
		if err := partition.Append(now, kafkalog.Batch{Base: offset, Last: offset, Size: 100, MaxTimestamp: now, HasTimestamp: true}); err != nil {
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
