package disk_test

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/collector/disk"
	"kafka-retention-exporter/model"
)

const segmentsEach = 20

// large writes a segment with a 1 MiB batch and two small ones, the first of which is in the offset
// index.
func (d *logDir) large(dir string, base model.Offset, timestamp model.Instant) {
	const first = 1 << 20
	name := fmt.Sprintf("%s/%020d", dir, base)
	head := batches(record{base, timestamp})
	binary.BigEndian.PutUint32(head[8:], first-12)
	tail := batches(record{base + 1, timestamp + 1}, record{base + 2, timestamp + 2})
	d.write(name+".log", head)
	path := filepath.Join(d.path, name+".log")
	if err := os.Truncate(path, first); err != nil { // a sparse file
		d.t.Fatal(err)
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err == nil {
		_, err = f.Write(tail)
	}
	if err != nil {
		d.t.Fatal(err)
	}
	f.Close()
	d.write(name+".timeindex", encodeTimeIndex(base, record{base, timestamp}, record{base + 1, timestamp + 1}, record{base + 2, timestamp + 2}))
	d.write(name+".index", binary.BigEndian.AppendUint32([]byte{0, 0, 0, 1}, first))
}

// largeLogDir creates a log dir with checkpoints and 20 segments per partition.
func largeLogDir(t testing.TB, partitions int) *logDir {
	d := newLogDir(t)
	checkpoint := fmt.Appendf(nil, "0\n%d\n", partitions)
	for p := range partitions {
		checkpoint = fmt.Appendf(checkpoint, "t %d %d\n", p, 10*(segmentsEach-1))
	}
	d.write("replication-offset-checkpoint", checkpoint)
	d.write("log-start-offset-checkpoint", checkpoint)
	for p := range partitions {
		dir := fmt.Sprintf("t-%d", p)
		d.partition(dir)
		for s := range segmentsEach {
			d.large(dir, model.Offset(10*s), model.Instant(1000+10*s))
		}
	}
	return d
}

// later returns a time well beyond the modification time granularity, so that listings are cached.
func later() time.Time { return time.Now().Add(time.Hour) }

// readCost returns the system calls of one Read, which must return all replicas.
func readCost(t testing.TB, r *disk.Scanner, partitions int) disk.Calls {
	t.Helper()
	before := r.Calls()
	broker, problems := r.Read(later())
	if len(broker.Replicas) != partitions || len(problems) > 0 {
		t.Fatalf("%d replicas of %d, problems %+v", len(broker.Replicas), partitions, problems)
	}
	after := r.Calls()
	return disk.Calls{after.Stats - before.Stats, after.Lists - before.Lists, after.Opens - before.Opens, after.Reads - before.Reads}
}

// The first read makes a constant number of system calls per segment. Later ones stat each
// directory and active segment, and read only what changed.
func TestCost(t *testing.T) {
	for _, partitions := range []int64{5, 50} {
		d := largeLogDir(t, int(partitions))
		r := d.reader()
		first := readCost(t, r, int(partitions))
		segments := partitions * segmentsEach
		// Per segment: the .log and the time index. Per partition: the directory, partition.metadata,
		// the first batch and the active offset index.
		most := disk.Calls{Stats: segments + 2*partitions, Lists: partitions, Opens: 2*segments + 4*partitions, Reads: 2*segments + 4*partitions}
		if first != most {
			t.Errorf("first read of %d segments: %+v, want %+v", segments, first, most)
		}
		if again := readCost(t, r, int(partitions)); again != (disk.Calls{Stats: 2 * partitions}) {
			t.Errorf("read of %d unchanged partitions: %+v", partitions, again)
		}
		d.append("t-1", 10*(segmentsEach-1), record{10*segmentsEach - 1, 5000})
		if grown := readCost(t, r, int(partitions)); grown.Lists != 0 || grown.Opens != 1 || grown.Reads > 2 {
			t.Errorf("one active segment grew: %+v", grown)
		}
		d.large("t-2", 10*segmentsEach, 6000)
		// Only the rolled and the new segment are read; the others get one stat.
		if rolled := readCost(t, r, int(partitions)); rolled.Lists != 1 || rolled.Opens > 1+3+3 || rolled.Stats > 2*partitions+segmentsEach+4 {
			t.Errorf("one segment rolled: %+v", rolled)
		}
	}
}

// append adds a batch to a segment.
func (d *logDir) append(dir string, base model.Offset, r record) {
	d.t.Helper()
	f, err := os.OpenFile(filepath.Join(d.path, fmt.Sprintf("%s/%020d.log", dir, base)), os.O_WRONLY|os.O_APPEND, 0)
	if err == nil {
		_, err = f.Write(batches(r))
	}
	if err != nil {
		d.t.Fatal(err)
	}
	f.Close()
}

// BenchmarkRead measures the first and later reads of up to 10,000 partitions. On a shared machine,
// compare cpu-ms/op.
func BenchmarkRead(b *testing.B) {
	partitions := 1000
	if os.Getenv("KRE_FULL") != "" {
		partitions = 10_000
	}
	d := largeLogDir(b, partitions)
	b.Run(fmt.Sprintf("first/%dx%d", partitions, segmentsEach), func(b *testing.B) {
		measured(b, func() { readCost(b, d.reader(), partitions) })
	})
	b.Run(fmt.Sprintf("unchanged/%dx%d", partitions, segmentsEach), func(b *testing.B) {
		r := d.reader()
		readCost(b, r, partitions)
		measured(b, func() { readCost(b, r, partitions) })
	})
}

func measured(b *testing.B, read func()) {
	before := processorTime(b)
	for b.Loop() {
		read()
	}
	b.ReportMetric(float64((processorTime(b)-before).Milliseconds())/float64(b.N), "cpu-ms/op")
}

func processorTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
