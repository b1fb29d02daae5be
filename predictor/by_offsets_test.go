package predictor_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

// countedLog gets an offset each second. At each retention check, it deletes the segments beyond a number of offsets.
type countedLog struct {
	*fixture
	kept, segment model.Offset
	polledUntil   model.Millis
}

// newCountedLog returns a log whose retention.bytes keeps two hours, with a group that keeps up and one that stops after three hours.
func newCountedLog(t *testing.T) *countedLog {
	l := &countedLog{fixture: newFixture(t, settings(7*day, 7200*kib, 7*day)), kept: 7200, segment: 1200}
	l.settings.SegmentBytes = 1200 * kib
	l.maxTimestamp, l.recordSize = evenTimestamps(0, second), 0
	l.addGroup("healthy", 0)
	l.addGroup("stopped", 0)
	return l
}

func (l *countedLog) pollUntil(until model.Millis) {
	l.pollRange(l.polledUntil+30*second, until, func(t model.Millis) {
		l.end = model.Offset(t / second)
		l.groups["healthy"].committed, l.groups["stopped"].committed = l.end-3, min(l.end-3, model.Offset(3*hour/second))
		if t%(5*minute) == 0 {
			l.start = max(l.start, (l.end-l.kept)/l.segment*l.segment)
		}
	})
	l.polledUntil = until
}

func (l *countedLog) wantLimit(offsets float64) {
	l.t.Helper()
	f := l.forecast("healthy")
	if got := float64(f.Log.RetentionOffsets.Or(0)); math.Abs(got/offsets-1) > 0.01 || f.Log.Basis.Has(logs.Unconfirmed) {
		l.t.Errorf("retention.bytes stands for %v offsets under the basis %v, want %v", got, f.Log.Basis.Names(), offsets)
	}
}

func TestTwoDeletionsGiveAForecastByOffsets(t *testing.T) {
	for name, c := range map[string]struct {
		platform func(*fixture)
		basis    logs.Basis
		left     model.Millis
	}{
		"log dirs denied": {func(*fixture) {}, logs.Offsets, 80 * minute},
		"tiered":          {func(s *fixture) { s.settings.Tiered, s.recordSize = true, 1000 }, logs.Offsets, 80 * minute},
		"nominal":         {func(s *fixture) { s.settings.Nominal = true }, logs.Offsets | logs.Nominal, hour},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newCountedLog(t)
			c.platform(l.fixture)
			l.pollUntil(2*hour + 35*minute)
			l.forecast("stopped").wantNoFloor(c.basis&^logs.Offsets | logs.TimeOnly)

			l.pollUntil(4 * hour)
			l.wantLimit(7200)
			f := l.forecast("stopped")
			f.wantNoFloor(c.basis)
			f.wantUsed(0.5)
			f.wantBetween("loss", f.AtItsRate.At, 4*hour+c.left-minute, 4*hour+c.left+5*minute)
			if f.Log.Size.IsKnown() || f.Log.ByteRate.IsKnown() || f.Backlog.Bytes.IsKnown() {
				t.Errorf("estimated bytes are reported as facts: %+v, %+v", f.Log, f.Backlog)
			}
		})
	}
}

func TestTheLimitInOffsetsFollowsTheLog(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*countedLog)
		after  model.Millis
		want   float64
	}{
		"a raise scales it":                {func(l *countedLog) { l.settings.RetentionBytes, l.kept = 3*7200*kib, 3*7200 }, hour, 3 * 7200},
		"a lowered limit scales it":        {func(l *countedLog) { l.settings.RetentionBytes, l.kept = 3600*kib, 3600 }, 10 * minute, 3600},
		"larger records shorten it":        {func(l *countedLog) { l.kept = 6000 }, hour, 6000},
		"smaller records lengthen it":      {func(l *countedLog) { l.kept = 12000 }, 3 * hour, 12000},
		"a call of DeleteRecords does not": {func(l *countedLog) { l.start += 2400 }, 10 * minute, 7200},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newCountedLog(t)
			l.pollUntil(3*hour + 18*minute)
			c.change(l)
			l.pollUntil(l.polledUntil + c.after)
			l.wantLimit(c.want)
		})
	}
}

func TestSizesReplaceTheEstimate(t *testing.T) {
	l := newCountedLog(t)
	l.pollUntil(3*hour + 30*minute)
	l.recordSize = kib
	l.pollUntil(4 * hour)
	f := l.forecast("stopped")
	if f.Log.Basis != 0 || f.Backlog.Bytes != model.Known[model.Bytes](3600*kib) {
		t.Errorf("basis %v and %v unread bytes, want the full model and 3,600 KiB", f.Log.Basis.Names(), f.Backlog.Bytes)
	}
	f.wantBetween("floor", f.IfStopped.Floor, 4*hour, 5*hour+20*minute)
}
