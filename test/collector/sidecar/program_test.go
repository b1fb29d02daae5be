package sidecar

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"math/rand"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

func TestBinaryWithLogDirs(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	binary := endtoend.Build(t)
	t.Run("exports segment metrics", func(t *testing.T) { checkSegmentMetrics(t, c.For(t), binary) })
	t.Run("never modifies files, even when killed", func(t *testing.T) { checkReadOnly(t, c.For(t), binary) })
	t.Run("counts down from the last record", func(t *testing.T) { checkActiveSegment(t, c.For(t), binary) })
}

// checkSegmentMetrics writes one record per segment: two deleted, one due in ten minutes, an
// expired one blocked by it, and two newer ones.
func checkSegmentMetrics(t *testing.T, c *kafkatest.Cluster, binary string) {
	ctx := c.Context(2 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{
		"retention.ms": "3600000", "internal.segment.bytes": "300", "file.delete.delay.ms": "600000",
	}}))
	now := time.Now()
	var timestamps []time.Time
	for _, minutes := range []time.Duration{55, 54, 50, 120, 40, 30} {
		timestamps = append(timestamps, now.Add(-minutes*time.Minute).Truncate(time.Millisecond))
		_, err := c.Produce(ctx, "orders", 0, record, timestamps[len(timestamps)-1])
		c.Must(err)
	}
	c.Must(c.DeleteRecords(ctx, "orders", 0, 2))
	folder := filepath.Join(c.Broker(1).LogDir(), "orders-0")
	deleted := awaitFiles(ctx, t, folder, ".log.deleted", 2)
	kept := sizes(t, folder, ".log")

	p := endtoend.Run(t, binary, c.Addresses(), nil, endtoend.FullDetail, "--log.dirs="+c.Broker(1).LogDir())
	due := seconds(timestamps[2]) + 3600
	for name, want := range map[string]func(float64) bool{
		"segments":              exactly(4),
		"replica_deleted_bytes": exactly(sum(deleted)),
		"replica_oldest_record_timestamp_seconds": exactly(seconds(timestamps[2])),
		"replica_newest_record_timestamp_seconds": exactly(seconds(timestamps[5])),
		"replica_blocking_segment_base_offset":    exactly(2),
		// Within one check of when it is due, and not before.
		"replica_next_deletion_timestamp_seconds": func(v float64) bool { return v >= due && v <= due+check.Seconds()+1 },
		"replica_next_deletion_segments":          exactly(2),
		"replica_next_deletion_bytes":             exactly(kept["00000000000000000002.log"] + kept["00000000000000000003.log"]),
		"replica_next_deletion_offsets":           exactly(2),
	} {
		awaitSample(ctx, t, p, "kafka_retention_"+name, want)
	}
}

func exactly(want float64) func(float64) bool { return func(v float64) bool { return v == want } }

func seconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1000 }

// sizes returns the sizes of the files with a suffix, by name.
func sizes(t *testing.T, folder, suffix string) map[string]float64 {
	t.Helper()
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]float64{}
	for _, e := range entries {
		if info, err := e.Info(); err == nil && strings.HasSuffix(e.Name(), suffix) {
			out[e.Name()] = float64(info.Size())
		}
	}
	return out
}

func sum(of map[string]float64) (all float64) {
	for v := range maps.Values(of) {
		all += v
	}
	return all
}

// awaitFiles waits for the given number of files with a suffix and returns their sizes.
func awaitFiles(ctx context.Context, t *testing.T, folder, suffix string, files int) map[string]float64 {
	t.Helper()
	for ctx.Err() == nil {
		if found := sizes(t, folder, suffix); len(found) == files {
			return found
		}
		time.Sleep(200 * time.Millisecond)
	}
	t.Fatalf("timed out waiting for %d %s files", files, suffix)
	return nil
}

// awaitSample scrapes until the sample for broker 1 and topic orders satisfies wanted.
func awaitSample(ctx context.Context, t *testing.T, p *endtoend.Program, name string, wanted func(float64) bool) {
	t.Helper()
	last := "nothing"
	for until := time.Now().Add(20 * time.Second); time.Now().Before(until) && ctx.Err() == nil; time.Sleep(300 * time.Millisecond) {
		body, _ := p.Get("/metrics")
		for line := range strings.Lines(string(body)) {
			if !strings.HasPrefix(line, name+"{") || !strings.Contains(line, `broker="1"`) || !strings.Contains(line, `topic="orders"`) {
				continue
			}
			last = strings.TrimSpace(line[strings.LastIndexByte(line, ' '):])
			if v, err := strconv.ParseFloat(last, 64); err == nil && wanted(v) {
				return
			}
		}
	}
	t.Errorf("%s is %s", name, last)
}

// kills is how often the program is killed.
const kills = 30

// checkReadOnly kills the exporter at random times during its first polls. No file may change,
// appear, disappear or be open for writing.
func checkReadOnly(t *testing.T, c *kafkatest.Cluster, binary string) {
	ctx := c.Context(3 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "wide", Partitions: 200}))
	for p := range int32(200) {
		_, err := c.Produce(ctx, "wide", p, record, time.Now())
		c.Must(err)
	}
	dir := c.Broker(1).LogDir()
	before := stableFingerprints(ctx, t, dir)
	random, open := rand.New(rand.NewSource(3)), 0
	for range kills {
		p := endtoend.Run(t, binary, c.Addresses(), nil, "--log.dirs="+dir)
		for until := time.Now().Add(time.Duration(random.Intn(1500)) * time.Millisecond); time.Now().Before(until); {
			open += openFiles(t, p.PID(), dir)
		}
		p.Kill()
	}
	after := fingerprints(t, dir)
	for name, was := range before {
		if after[name] != was {
			t.Errorf("%s was %s and is %s", name, was, after[name])
		}
	}
	for name := range after {
		if _, there := before[name]; !there {
			t.Errorf("%s was not there before", name)
		}
	}
	t.Logf("%d files, %d times seen open for reading", len(before), open)
	if len(before) < 200*3 {
		t.Errorf("only %d files", len(before))
	}
}

// stableFingerprints waits until the broker has stopped writing.
func stableFingerprints(ctx context.Context, t *testing.T, dir string) map[string]string {
	t.Helper()
	last := fingerprints(t, dir)
	for ctx.Err() == nil {
		time.Sleep(3 * time.Second)
		now := fingerprints(t, dir)
		if maps.Equal(now, last) {
			return now
		}
		last = now
	}
	t.Fatal("the broker's files keep changing")
	return nil
}

// fingerprints returns the inode, modification time and checksum of each file of the two test
// topics. The preallocated indexes total 4 GB, hence the reused buffer and CRC-32C.
func fingerprints(t *testing.T, dir string) map[string]string {
	t.Helper()
	out, buf := map[string]string{}, make([]byte, 256<<10)
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		name, _ := filepath.Rel(dir, path)
		folder := filepath.Dir(name)
		if folder == "." || !strings.HasPrefix(folder, "wide-") && folder != "orders-0" {
			return nil // checkpoints, the metadata log and the offsets topic are written all the time
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		size, sum, err := checksum(path, buf)
		out[name] = fmt.Sprintf("inode %d, %v, mode %v, %d bytes %x", info.Sys().(*syscall.Stat_t).Ino, info.ModTime(), info.Mode(), size, sum)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// checksum returns a file's length and CRC-32C.
func checksum(path string, buf []byte) (size int64, sum uint32, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, 0, err
	}
	defer func() { _ = f.Close() }()
	h := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	size, err = io.CopyBuffer(h, struct{ io.Reader }{f}, buf)
	return size, h.Sum32(), err
}

// openFiles counts the files under dir that a process has open, and fails if one is writable.
func openFiles(t *testing.T, pid int, dir string) (open int) {
	t.Helper()
	descriptors := fmt.Sprintf("/proc/%d/fd", pid)
	entries, _ := os.ReadDir(descriptors) // the process may have exited
	for _, e := range entries {
		target, err := os.Readlink(filepath.Join(descriptors, e.Name()))
		if err != nil || !strings.HasPrefix(target, dir) {
			continue
		}
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/%s", pid, e.Name()))
		_, flags, ok := strings.Cut(string(text), "flags:")
		if err != nil || !ok {
			continue
		}
		if again, _ := os.Readlink(filepath.Join(descriptors, e.Name())); again != target {
			continue // the descriptor was reused
		}
		bits, err := strconv.ParseInt(strings.Fields(flags)[0], 8, 64)
		if open++; err != nil || bits&syscall.O_ACCMODE != syscall.O_RDONLY {
			t.Errorf("%s is open with flags %s", target, flags)
		}
	}
	return open
}
