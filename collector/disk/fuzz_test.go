package disk_test

import (
	"encoding/binary"
	"fmt"
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
)

// files holds the contents of a segment's files.
type files struct{ log, timeIndex, index []byte }

// fuzzed returns a log dir to reuse for all inputs, since creating one takes longer than reading
// it.
func fuzzed(f *testing.F) *logDir {
	d := newLogDir(f)
	d.partition("or-ders-3")
	return d
}

func (d *logDir) files(base model.Offset, f files) {
	name := fmt.Sprintf("or-ders-3/%020d", base)
	d.write(name+".log", f.log)
	d.write(name+".timeindex", f.timeIndex)
	d.write(name+".index", f.index)
}

// checkAgainstReference writes a closed and an active segment, reads them twice and compares with the reference. It
// returns the number of successful reads.
func (d logDir) checkAgainstReference(t *testing.T, closed, active files, next model.Offset) (successes int) {
	t.Helper()
	d.t = t
	d.files(0, closed)
	d.files(next, active)
	r := d.reader()
	for range 2 {
		broker, problems := r.Read(later())
		replica := broker.Replicas[key]
		if replica == nil {
			if len(problems) == 0 {
				t.Error("no replica and no problem")
			}
			continue
		}
		if successes++; len(replica.Segments) != 2 {
			t.Fatalf("replica %+v", replica)
		}
		for i, f := range []files{closed, active} {
			got := replica.Segments[i]
			own := referenceOf(f.log, got.Base)
			if err := own.check(f.log, f.timeIndex, got, i == 1); err != nil {
				t.Errorf("segment %d: %v\nlog %x\ntime index %x\noffset index %x", i, err, f.log, f.timeIndex, f.index)
			}
		}
	}
	return successes
}

// FuzzFiles reads any bytes as the files of a log dir.
func FuzzFiles(f *testing.F) {
	log, index := batches(record{0, 100}, record{1, 50}, record{2, 300}), encodeTimeIndex(0, record{0, 100}, record{2, 300})
	f.Add(log, index, []byte{0, 0, 0, 1, 0, 0, 0, 100})
	f.Add(log[:150], index[:13], make([]byte, 80))
	f.Add(append(log, make([]byte, 99)...), make([]byte, 120), []byte{})
	f.Add([]byte{}, []byte{}, []byte{})
	written := randomSegment(rand.New(rand.NewSource(1)), 0)
	f.Add(written.log, written.timeIndex, written.index)
	d := fuzzed(f)
	f.Fuzz(func(t *testing.T, log, timeIndex, index []byte) {
		one := files{log, timeIndex, index}
		d.checkAgainstReference(t, one, one, 0x7000)
	})
}

// randomSegment generates a valid segment with random batch sizes, timestamp disorder and index interval.
func randomSegment(random *rand.Rand, base model.Offset) (f files) {
	interval, since := []int{1, 300, 4096}[random.Intn(3)], 0
	offset, newest, of := base, model.Instant(-1), base
	last := model.Instant(-1) // of the time index
	entry := func() {
		if newest > last {
			f.timeIndex = binary.BigEndian.AppendUint64(f.timeIndex, uint64(newest))
			f.timeIndex = binary.BigEndian.AppendUint32(f.timeIndex, uint32(of-base))
			last = newest
		}
	}
	disorder := 1 + random.Intn(3)*500
	for n := 1 + random.Intn(150); n > 0; n-- {
		records, timestamp := model.Offset(1+random.Intn(5)), model.Instant(1_700_000_000_000+100*int(offset)+random.Intn(disorder))
		b := make([]byte, headerBytes+random.Intn(120))
		copy(b, batches(record{offset, timestamp}))
		binary.BigEndian.PutUint32(b[8:], uint32(len(b)-12))
		binary.BigEndian.PutUint32(b[23:], uint32(records-1))
		if timestamp > newest {
			newest, of = timestamp, offset+records-1
		}
		if since > interval {
			f.index = binary.BigEndian.AppendUint32(f.index, uint32(offset+records-1-base))
			f.index = binary.BigEndian.AppendUint32(f.index, uint32(len(f.log)))
			entry()
			since = 0
		}
		f.log = append(f.log, b...)
		since += len(b)
		offset += records
	}
	entry() // as when it rolls
	return f
}

const headerBytes = 61

// corrupted corrupts one or two files, or replaces them with another segment's.
func (f files) corrupted(random *rand.Rand, foreign files) files {
	for range 1 + random.Intn(2) {
		which, unit := random.Intn(3), []int{1, 4, 8, 12, 61, 4096}[random.Intn(6)]
		from := []*[]byte{&foreign.log, &foreign.timeIndex, &foreign.index}[which]
		of := []*[]byte{&f.log, &f.timeIndex, &f.index}[which]
		if random.Intn(5) == 0 || len(*of) == 0 {
			*of = *from
			continue
		}
		*of = corrupt(random, *of, unit)
	}
	return f
}

// FuzzSpoiled corrupts the files of valid segments.
func FuzzSpoiled(f *testing.F) {
	for seed := range int64(200) {
		f.Add(seed)
	}
	d := fuzzed(f)
	f.Fuzz(func(t *testing.T, seed int64) {
		random := rand.New(rand.NewSource(seed))
		const next = 1000
		closed, active := randomSegment(random, 0), randomSegment(random, next)
		if random.Intn(2) == 0 { // preallocated indexes
			active.timeIndex = append(active.timeIndex, make([]byte, 12*random.Intn(50))...)
			active.index = append(active.index, make([]byte, 8*random.Intn(50))...)
		}
		if whole := d.checkAgainstReference(t, closed, active, next); whole != 2 {
			t.Error("valid files were not read")
		}
		d.checkAgainstReference(t, closed.corrupted(random, active), active.corrupted(random, closed), next)
	})
}

// FuzzCheckpoint reads any bytes as both checkpoints.
func FuzzCheckpoint(f *testing.F) {
	for _, text := range []string{
		"0\n1\nor-ders 3 1\n", "0\n0\n", "1\n", "", "0\n2\nor-ders 3 7\nor-ders 3 9\n", "0\n1\nor-ders 3 -1\n", "0\n1\nor-ders 3 99999999999999999999\n",
		"0\r\n1\r\nor-ders 3 5\r\n", "0\n1\nor-ders\t3\t5", "0\n2\nor-ders 3 5\nor-ders 4 6", "0\n1\n\n",
		"0\n2\nor-ders 3 5\nor-ders 3 5\nor 4 6", "0\n1\nor-ders 3 7\nor-ders 3 9\n",
	} {
		f.Add([]byte(text))
	}
	d := fuzzed(f)
	d.files(0, files{batches(record{0, 1}), nil, nil})
	f.Fuzz(func(t *testing.T, text []byte) {
		d := &logDir{t, d.path}
		d.write("log-start-offset-checkpoint", text)
		d.write("replication-offset-checkpoint", text)
		broker, problems := d.reader().Read(later())
		want, ok := referenceCheckpoint(text)
		got, known := broker.Replicas[key].HighWatermark.Get()
		if known && (!ok || got != want || broker.Replicas[key].Start != want) {
			t.Errorf("%q: want %d (%t), got %d and %d", text, want, ok, got, broker.Replicas[key].Start)
		}
		if ok && !known && len(problems) == 0 {
			t.Errorf("%q: want %d, got neither a value nor a problem", text, want)
		}
	})
}
