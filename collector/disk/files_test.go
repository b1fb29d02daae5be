package disk_test

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/collector/disk"
	"kafka-retention-exporter/model"
)

// logDir is a temporary log dir of broker 7.
type logDir struct {
	t    testing.TB
	path string
}

var topicID = model.TopicID{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}

func newLogDir(t testing.TB) *logDir {
	t.Helper()
	d := &logDir{t, t.TempDir()}
	d.write("meta.properties", []byte("#\n#Mon Nov 30 2026\nversion=1\nnode.id=7\ncluster.id=c-1\ndirectory.id=x\n"))
	return d
}

func (d *logDir) write(name string, text []byte) {
	d.t.Helper()
	path := filepath.Join(d.path, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		d.t.Fatal(err)
	}
	if err := os.WriteFile(path, text, 0o644); err != nil {
		d.t.Fatal(err)
	}
}

// partition creates a partition directory.
func (d *logDir) partition(name string) {
	d.t.Helper()
	d.write(name+"/partition.metadata", []byte("version: 0\ntopic_id: "+base64.RawURLEncoding.EncodeToString(topicID[:])+"\n"))
}

// record is a batch of one record.
type record struct {
	offset    model.Offset
	timestamp model.Instant
}

const batchSize = 100

// batches encodes each record as a 100-byte batch with magic 2.
func batches(records ...record) (log []byte) {
	for _, r := range records {
		b := make([]byte, batchSize)
		binary.BigEndian.PutUint64(b, uint64(r.offset))
		binary.BigEndian.PutUint32(b[8:], batchSize-12)
		b[16] = 2
		binary.BigEndian.PutUint64(b[27:], uint64(r.timestamp))
		binary.BigEndian.PutUint64(b[35:], uint64(r.timestamp))
		binary.BigEndian.PutUint32(b[57:], 1)
		log = append(log, b...)
	}
	return log
}

// encodeTimeIndex encodes a time index with an entry for each new maximum timestamp.
func encodeTimeIndex(base model.Offset, records ...record) (index []byte) {
	newest := model.Instant(-1)
	for _, r := range records {
		if r.timestamp > newest {
			newest = r.timestamp
			index = binary.BigEndian.AppendUint64(index, uint64(r.timestamp))
			index = binary.BigEndian.AppendUint32(index, uint32(r.offset-base))
		}
	}
	return index
}

// segment writes a segment. Its indexes get allocated zero entries, as those of an active segment
// have.
func (d *logDir) segment(dir string, base model.Offset, allocated int, records ...record) {
	d.t.Helper()
	name := fmt.Sprintf("%s/%020d", dir, base)
	d.write(name+".log", batches(records...))
	d.write(name+".timeindex", append(encodeTimeIndex(base, records...), make([]byte, 12*allocated)...))
	d.write(name+".index", make([]byte, 8*allocated))
}

// read reads the log dir and fails the test on any problem.
func (d *logDir) read(r *disk.Scanner) model.LocalBroker {
	d.t.Helper()
	broker, problems := r.Read(time.Now().Add(time.Hour))
	for _, p := range problems {
		d.t.Errorf("problem %+v", p)
	}
	return broker
}

func (d *logDir) reader() *disk.Scanner { return disk.NewScanner(d.path) }
