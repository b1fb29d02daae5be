package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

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
			s := newScene(t, settings(day, -1, day))
			s.newest, s.end = stamped(0), c.sized
			s.reads("g", c.committed)
			s.at(0)
			s.record, s.end = 0, s.end+1729
			s.at(pollGap)
			if got := s.of("g").Inputs.BytesUnread; got != c.want {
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
