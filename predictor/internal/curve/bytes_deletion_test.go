package curve_test

import (
	"encoding/json"
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

// smallRecordBurst is a log of 1000-byte records, except for 3000 records of 900 bytes from offset
// small.
type smallRecordBurst struct{ small model.Offset }

func (l smallRecordBurst) total(o model.Offset) model.Bytes {
	return 1000*model.Bytes(o) - 100*model.Bytes(min(max(0, o-l.small), 3000))
}

// A burst during a deletion must not shift the segment bases if the deleted range was observed or
// the segment size is known.
func TestByteCurveCorrectsForDeletedBytes(t *testing.T) {
	const segment = 500_000
	l := smallRecordBurst{small: 10_000}
	filled := curve.Filled{Bytes: segment, Off: segment / 256}
	for _, c := range []struct {
		name     string
		since    model.Offset // log end at the first read
		full     curve.Filled
		accurate bool
	}{{"observed range", 1000, curve.Filled{}, true}, {"whole segments", 7000, filled, true}, {"neither", 7000, curve.Filled{}, false}} {
		var sizes curve.ByteCurve
		observe := func(start, end model.Offset) {
			sizes.Observe(model.SizeRead{Bytes: l.total(end) - l.total(start), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, true, c.full)
		}
		for end := c.since; end <= 10_000; end += 50 {
			observe(max(0, end-6000)/500*500, end)
		}
		observe(4500, 13_000)
		from, _ := sizes.At(4500)
		upTo, _ := sizes.At(9500)
		off := float64(upTo-from)/(10*segment) - 1
		if accurate := off > -0.01 && off < 0.01; accurate != c.accurate {
			t.Errorf("%s: relative size error of ten segments is %+.3f", c.name, off)
		}
	}
}

func TestByteCurveCheckpointRoundTrip(t *testing.T) {
	total := func(o model.Offset) model.Bytes { return model.Bytes(o)*100 + model.Bytes(o)*model.Bytes(o)/200 }
	var c, d curve.ByteCurve
	observe := func(c *curve.ByteCurve, end model.Offset) {
		start := max(0, end-8000) / 1000 * 1000
		c.Observe(model.SizeRead{Bytes: total(end) - total(start), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, true, curve.Filled{})
	}
	for end := model.Offset(100); end < 20_000; end += 100 {
		observe(&c, end)
	}
	text, err := json.Marshal(c.Checkpoint())
	if err != nil {
		t.Fatal(err)
	}
	var s curve.ByteCheckpoint
	if err := json.Unmarshal(text, &s); err != nil {
		t.Fatal(err)
	}
	d.Restore(&s)
	observe(&c, 20_500)
	observe(&d, 20_500)
	for o := model.Offset(12_500); o < 20_500; o += 500 {
		a, _ := c.At(o)
		b, _ := d.At(o)
		x, _ := c.At(12_000)
		y, _ := d.At(12_000)
		if off := (b - y) - (a - x); off > 2000 || off < -2000 {
			t.Errorf("offset %d: %d bytes before the checkpoint, %d after restoring", o, a-x, b-y)
		}
	}
}

// Whatever a checkpoint holds, the restored sizes must be monotonic.
func TestByteCurveIgnoresInvalidCheckpoints(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	for range 20_000 {
		s := curve.ByteCheckpoint{End: model.Offset(random.Intn(100)), Size: model.Bytes(random.Intn(100)), Back: model.Offset(random.Intn(200) - 50)}
		for range random.Intn(4) {
			s.Points = append(s.Points, [4]int64{random.Int63n(40) - 5, random.Int63n(40) - 5, random.Int63n(9) - 1, random.Int63n(9) - 3})
		}
		var c curve.ByteCurve
		c.Restore(&s)
		before := model.Bytes(-1 << 60)
		for o := range model.Offset(100) {
			at, _ := c.At(o)
			if at < before {
				t.Fatalf("%+v: %d bytes up to %d, and %d before", s, at, o, before)
			}
			before = at
		}
	}
}
