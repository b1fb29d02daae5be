package predictor_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Sizes are read less often than log starts. The last size then includes deleted records, which the
// log's time span no longer covers.
func TestByteRateAcrossADeletion(t *testing.T) {
	const perSecond, observed = 10 * (61 + recordBytes), 60_000
	w := &simulation{t: t, settings: settings(120_000, -1, 12_000), produce: steadyProducer(100, 1),
		consume:       func(_ model.Instant, at, _, _ model.Offset) model.Offset { return at },
		checkInterval: 1000, poll: 1000, sizeInterval: 30_000, state: "Empty", proto: "consumer", restart: epoch + 300_000}
	known := 0
	w.afterPoll = func() {
		rate, ok := reporttest.Outlook(w.pred.Report(w.now), key).ByteRate.Get()
		if since := w.now.Sub(w.restart); !ok || since < 0 {
			return
		}
		known++
		if off := rate/perSecond - 1; math.Abs(off) > 0.02 {
			t.Errorf("%d ms after the start the log grows by %.0f bytes a second, %+.1f %% off", w.now.Sub(w.restart), rate, 100*off)
		}
	}
	w.run(300_000 + observed)
	if known < observed/1000-2 {
		t.Errorf("byte rate known at only %d polls", known)
	}
}

func TestUnreadBytesOfRecordsWrittenSinceTheSizeWasRead(t *testing.T) {
	for name, c := range map[string]struct {
		sized, committed model.Offset
		want             model.Maybe[model.Bytes]
	}{
		"the log was empty":       {0, 0, model.Maybe[model.Bytes]{}},
		"the group was caught up": {100, 100, model.Known[model.Bytes](172_900)},
		"the group was behind":    {100, 90, model.Known[model.Bytes](173_900)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, settings(day, -1, day))
			s.maxTimestamp, s.end = sameTimestamp(0), c.sized
			s.addGroup("g", c.committed)
			s.pollAt(0)
			s.recordSize, s.end = 0, s.end+1729
			s.pollAt(pollInterval)
			if got := s.forecast("g").Backlog.Bytes; got != c.want {
				t.Errorf("unread bytes %v, want %v", got, c.want)
			}
			l := s.pred.Logs("t", s.now)[0]
			want, known := c.want.Get()
			if got := model.TotalSize(l.Segments) - l.Readers[0].Before; l.Sized != known || got != want {
				t.Errorf("log has %d unread bytes (sized %v), want %v", got, l.Sized, c.want)
			}
		})
	}
}
