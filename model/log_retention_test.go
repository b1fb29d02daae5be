package model_test

import (
	"errors"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// appendBatch appends and lets the high watermark follow, as a healthy leader does.
func appendBatch(t *testing.T, log *kafkalog.Log, now model.Instant, b kafkalog.Batch) {
	t.Helper()
	if err := log.Append(now, b); err != nil {
		t.Fatal(err)
	}
	log.SetHighWatermark(log.End())
}

// batch returns a one-record batch at the log end.
func batch(log *kafkalog.Log, size model.Bytes, timestamp model.Instant) kafkalog.Batch {
	return kafkalog.Batch{Base: log.End(), Last: log.End(), Size: size, MaxTimestamp: timestamp, HasTimestamp: true}
}

// orderedLog returns a log that holds orderedSegments.
func orderedLog(t *testing.T, s model.Settings) *kafkalog.Log {
	t.Helper()
	s.SegmentBytes = 100
	log := kafkalog.NewLog(s, 5000)
	for _, b := range []kafkalog.Batch{{Base: 0, Last: 9, Size: 100, MaxTimestamp: 5000, HasTimestamp: true}, {Base: 10, Last: 19, Size: 100, MaxTimestamp: 6000, HasTimestamp: true}, {Base: 20, Last: 24, Size: 50, MaxTimestamp: 7000, HasTimestamp: true}} {
		appendBatch(t, log, b.MaxTimestamp, b)
	}
	return log
}

func bases(log *kafkalog.Log) []model.Offset {
	var b []model.Offset
	for _, s := range log.Segments() {
		b = append(b, s.Base)
	}
	return b
}

func expect(t *testing.T, log *kafkalog.Log, start model.Offset, keeps ...model.Offset) {
	t.Helper()
	if log.Start() != start || !slices.Equal(bases(log), keeps) {
		t.Errorf("start %d, segments %d; want %d, %d", log.Start(), bases(log), start, keeps)
	}
}

func TestDeleteRecords(t *testing.T) {
	for _, c := range []struct {
		name   string
		before model.Offset
		start  model.Offset
		keeps  []model.Offset // after the next retention check
	}{
		{"inside a segment", 15, 15, []model.Offset{10, 20}},
		{"at a segment's base", 20, 20, []model.Offset{20}},
		{"-1 is the high watermark", -1, 25, []model.Offset{20}},
	} {
		t.Run(c.name, func(t *testing.T) {
			log := orderedLog(t, with())
			if err := log.DeleteRecords(c.before); err != nil {
				t.Fatal(err)
			}
			expect(t, log, c.start, 0, 10, 20)
			log.CheckRetention(8000)
			expect(t, log, c.start, c.keeps...)
		})
	}
	t.Run("above the high watermark", func(t *testing.T) {
		log := orderedLog(t, with())
		if err := log.DeleteRecords(26); !errors.Is(err, kafkalog.ErrOffsetOutOfRange) {
			t.Errorf("error %v", err)
		}
		expect(t, log, 0, 0, 10, 20)
	})
	t.Run("a negative offset other than -1", func(t *testing.T) {
		if err := orderedLog(t, with()).DeleteRecords(-2); !errors.Is(err, kafkalog.ErrOffsetOutOfRange) {
			t.Errorf("error %v", err)
		}
	})
	t.Run("below the start", func(t *testing.T) {
		log := orderedLog(t, with())
		for _, before := range []model.Offset{10, 5} {
			if err := log.DeleteRecords(before); err != nil {
				t.Fatal(err)
			}
		}
		expect(t, log, 10, 0, 10, 20)
	})
	for p, want := range map[model.Policy]error{model.PolicyCompact: kafkalog.ErrPolicyViolation, model.PolicyCompactDelete: nil, model.PolicyNone: nil} {
		t.Run("policy "+p.String(), func(t *testing.T) {
			if err := orderedLog(t, with(policy(p))).DeleteRecords(5); !errors.Is(err, want) {
				t.Errorf("error %v, want %v", err, want)
			}
		})
	}
}

func TestLogRetentionCheck(t *testing.T) {
	t.Run("one empty segment is left", func(t *testing.T) {
		log := orderedLog(t, with(ms(1000)))
		if freed := log.CheckRetention(8001).Freed; freed != 250 || log.Size() != 0 {
			t.Errorf("freed %d, size %d", freed, log.Size())
		}
		expect(t, log, 25, 25)
	})
	t.Run("size counts the remaining segments", func(t *testing.T) {
		log := orderedLog(t, with(ms(1000)))
		log.CheckRetention(6001)
		if log.Size() != 150 {
			t.Errorf("size %d", log.Size())
		}
		expect(t, log, 10, 10, 20)
	})
	t.Run("a follower adopts the leader's log start", func(t *testing.T) {
		log := orderedLog(t, with())
		if err := log.RaiseStart(9); err != nil {
			t.Fatal(err)
		}
		log.CheckRetention(8000)
		expect(t, log, 9, 0, 10, 20)
	})
	t.Run("a follower that expires earlier is ahead", func(t *testing.T) {
		leader, follower := orderedLog(t, with()), orderedLog(t, with(ms(1000)))
		leader.CheckRetention(6001)
		follower.CheckRetention(6001)
		const committed = 5
		if committed < leader.Start() || committed >= follower.Start() {
			t.Errorf("leader start %d, follower start %d", leader.Start(), follower.Start())
		}
	})
	t.Run("an offset committed at the log end is never lost", func(t *testing.T) {
		log := orderedLog(t, with(ms(1000)))
		committed := log.End()
		log.CheckRetention(8001)
		if committed != log.Start() {
			t.Errorf("committed %d, start %d", committed, log.Start())
		}
	})
}

// With one record an hour, retention.ms of one day and the default segment.ms of seven, the oldest
// record lives for about eight days.
func TestLowTrafficOutlivesRetention(t *testing.T) {
	const t0, hour = model.Instant(1_700_000_000_000), model.Millis(60 * 60 * 1000)
	log := kafkalog.NewLog(with(ms(day)), t0)
	rolled, gone := model.Forever, model.Forever
	for now := t0; gone == model.Forever; now = now.Add(hour) {
		appendBatch(t, log, now, batch(log, 100, now))
		if len(log.Segments()) == 2 && rolled == model.Forever {
			rolled = now
		}
		if log.CheckRetention(now).Deleted > 0 {
			gone = now
		}
	}
	if want := t0.Add(7*day + hour); rolled != want {
		t.Errorf("rolled at %s, want %s", rolled, want)
	}
	if want := t0.Add(8*day + hour); gone != want {
		t.Errorf("first record gone at %s, want %s", gone, want)
	}
}

func TestRollBySizeAndTime(t *testing.T) {
	timestamped := func(size model.Bytes, timestamp model.Instant) kafkalog.Batch {
		return kafkalog.Batch{Base: 1, Last: 1, Size: size, MaxTimestamp: timestamp, HasTimestamp: true}
	}
	halfSecond := func(s *model.Settings) { s.SegmentMs = 500 }
	kilobyte := func(s *model.Settings) { s.SegmentBytes = 1000 }
	plain := kafkalog.Batch{Base: 1, Last: 1, Size: 10}
	for _, c := range []struct {
		name     string
		settings model.Settings
		first    kafkalog.Batch
		second   kafkalog.Batch
		now      model.Instant // time of the second append; the first is at 1000
		rolls    bool
	}{
		{"event time at segment.ms", with(halfSecond), timestamped(10, 1000), timestamped(10, 1500), 1000, false},
		{"event time above segment.ms", with(halfSecond), timestamped(10, 1000), timestamped(10, 1501), 1000, true},
		{"older input never rolls by time", with(halfSecond), timestamped(10, 1000), timestamped(10, 900), 864_001_000, false},
		{"input without timestamps never rolls by time", with(halfSecond), timestamped(10, 1000), plain, 864_001_000, false},
		{"wall clock at segment.ms", with(halfSecond), plain, plain, 1500, false},
		{"wall clock above segment.ms", with(halfSecond), plain, plain, 1501, true},
		{"exactly segment.bytes", with(kilobyte), timestamped(900, 1000), timestamped(100, 1000), 1000, false},
		{"one byte more", with(kilobyte), timestamped(900, 1000), timestamped(101, 1000), 1000, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			log := kafkalog.NewLog(c.settings, 1000)
			for i, b := range []kafkalog.Batch{c.first, c.second} {
				b.Base, b.Last = model.Offset(i), model.Offset(i)
				appendBatch(t, log, []model.Instant{1000, c.now}[i], b)
			}
			if rolled := len(log.Segments()) == 2; rolled != c.rolls {
				t.Errorf("rolled %t, want %t", rolled, c.rolls)
			}
		})
	}
	t.Run("a restart resets the wall-clock age", func(t *testing.T) {
		log := kafkalog.NewLog(with(halfSecond), 1000)
		appendBatch(t, log, 1000, kafkalog.Batch{Size: 10})
		log.Reload(1400)
		appendBatch(t, log, 1900, kafkalog.Batch{Base: 1, Last: 1, Size: 10})
		expect(t, log, 0, 0)
		appendBatch(t, log, 1901, kafkalog.Batch{Base: 2, Last: 2, Size: 10})
		expect(t, log, 0, 0, 2)
	})
	t.Run("an empty segment does not roll by time", func(t *testing.T) {
		log := kafkalog.NewLog(with(halfSecond), 1000)
		appendBatch(t, log, far, timestamped(10, far))
		expect(t, log, 0, 0)
	})
}
