package model_test

import (
	"fmt"

	"kafka-retention-exporter/model"
)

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
