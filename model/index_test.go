package model_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// batchesToRoll counts the 100-byte batches that fit before a full index rolls the segment. Batch i
// has timestamps(i). If reloadAfter is positive, the log reloads after that many batches.
func batchesToRoll(t *testing.T, index model.Bytes, timestamps func(i int) model.Instant, reloadAfter int) int {
	t.Helper()
	log := kafkalog.NewLog(with(func(s *model.Settings) { s.SegmentIndexBytes, s.IndexIntervalBytes = index, 100 }), 0)
	for i := range 1000 {
		appendBatch(t, log, 0, batch(log, 100, timestamps(i)))
		if len(log.Segments()) == 2 {
			return i
		}
		if i+1 == reloadAfter {
			log.Reload(0)
		}
	}
	t.Fatal("never rolled")
	return 0
}

// With an interval of 100 bytes, batches 2, 4, 6 and so on get index entries. Forty bytes hold five
// offset entries, or three time entries of which one is reserved.
func TestFullIndexesRoll(t *testing.T) {
	rising := func(i int) model.Instant { return model.Instant(i) }
	equal := func(int) model.Instant { return 7 }
	falling := func(i int) model.Instant { return model.Instant(1000 - i) }
	for _, c := range []struct {
		name        string
		index       model.Bytes
		timestamps  func(i int) model.Instant
		reloadAfter int
		want        int
	}{
		{"two time entries at rising timestamps", 40, rising, 0, 5},
		{"one time entry at equal timestamps, five offset entries", 40, equal, 0, 11},
		{"one time entry at falling timestamps, five offset entries", 40, falling, 0, 11},
		{"a restart writes the largest timestamp as a time entry", 40, rising, 4, 4},
		{"a restart at an indexed timestamp writes none", 40, rising, 3, 6},
		{"a restart starts the count of bytes again", 40, equal, 2, 13},
		{"a time index full while empty rolls at every append", 23, rising, 0, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := batchesToRoll(t, c.index, c.timestamps, c.reloadAfter); got != c.want {
				t.Errorf("%d batches fit, want %d", got, c.want)
			}
		})
	}
}

// After an offset gap the new segment begins at the batch, so the old one can be deleted only once
// the high watermark has passed the gap.
func TestRollAcrossAGap(t *testing.T) {
	settings := with(bytes(0))
	settings.SegmentBytes = 100
	log := kafkalog.NewLog(settings, 0)
	appendBatch(t, log, 0, kafkalog.Batch{Base: 0, Last: 9, Size: 100})
	if err := log.Append(0, kafkalog.Batch{Base: 15, Last: 19, Size: 50}); err != nil {
		t.Fatal(err)
	}
	log.CheckRetention(0)
	expect(t, log, 0, 0, 15)
	log.SetHighWatermark(14)
	log.CheckRetention(0)
	expect(t, log, 0, 0, 15)
	log.SetHighWatermark(15)
	log.CheckRetention(0)
	expect(t, log, 15, 15)
}

// An empty active segment with a full index is replaced in place, or, where the batch lies
// beyond a gap, left behind as a closed empty one.
func TestRollOfAnEmptySegment(t *testing.T) {
	log := kafkalog.NewLog(with(func(s *model.Settings) { s.SegmentIndexBytes = 12 }), 0)
	appendBatch(t, log, 0, kafkalog.Batch{Base: 0, Last: 4, Size: 10})
	expect(t, log, 0, 0)
	log = kafkalog.NewLog(log.Settings(), 0)
	appendBatch(t, log, 0, kafkalog.Batch{Base: 3, Last: 4, Size: 10})
	expect(t, log, 0, 0, 3)
}

func TestLargestTimestampOfASegment(t *testing.T) {
	log := kafkalog.NewLog(with(), 0)
	for i, c := range []struct {
		timestamp model.Instant
		want      model.Instant
	}{{500, 500}, {499, 500}, {500, 500}, {501, 501}, {0, 501}} {
		appendBatch(t, log, 900, batch(log, 10, c.timestamp))
		if got := log.Segments()[0].LargestTimestamp(); got != c.want {
			t.Errorf("after batch %d the largest timestamp is %d, want %d", i, got, c.want)
		}
	}
}
