package statefile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
)

const (
	format  = "kafka-retention-exporter memory"
	version = 1
)

// The kinds of lines. Their values are part of the file format.
const (
	kindCheckTiming = "phase"
	kindCalibration = "width"
	kindGroup       = "group"
	kindPartition   = "partition"
	kindPair        = "pair"
	kindLoss        = "loss"
	kindDropped     = "dropped"
	kindVerdict     = "verdict"
	kindRaise       = "raise"
	kindHabits      = "habits"
	kindEnd         = "end"
)

// header is the first line.
type header struct {
	Format  string        `json:"format"`
	Version int           `json:"version"`
	Cluster string        `json:"cluster"`
	At      model.Instant `json:"at"`
}

// line is one entry after the header.
type line struct {
	Kind  string          `json:"k"`
	Sum   uint32          `json:"c"`
	Value json.RawMessage `json:"v"`
}

// checksum is CRC-32C of the kind and the value.
func checksum(kind string, value []byte) uint32 {
	table := crc32.MakeTable(crc32.Castagnoli)
	return crc32.Update(crc32.Checksum([]byte(kind), table), table, value)
}

// Encode writes a checkpoint in the state file format.
func Encode(to io.Writer, m engine.State) error {
	first := json.NewEncoder(to)
	first.SetEscapeHTML(false)
	e := encoder{to: to, err: first.Encode(header{format, version, m.Cluster, m.Predictor.At})}
	e.values = json.NewEncoder(&e.value)
	writeEntries(&e, kindLoss, m.Predictor.Losses) // these three first, to survive truncation: all else can be learned again
	writeEntries(&e, kindDropped, m.Predictor.DroppedLosses)
	writeEntries(&e, kindRaise, m.Raises)
	writeEntries(&e, kindVerdict, m.Verdicts)
	writeEntries(&e, kindHabits, m.Habits)
	writeEntries(&e, kindCheckTiming, m.Predictor.Timings)
	writeEntries(&e, kindCalibration, m.Predictor.Errors)
	writeEntries(&e, kindGroup, m.Predictor.Groups)
	writeEntries(&e, kindPartition, m.Predictor.Partitions)
	writeEntries(&e, kindPair, m.Predictor.Pairs)
	writeEntries(&e, kindEnd, []int{e.n})
	return e.err
}

// encoder reuses its buffers, so that a large checkpoint leaves little garbage.
type encoder struct {
	to     io.Writer
	values *json.Encoder // writes to value
	value  bytes.Buffer
	n      int
	err    error
}

func writeEntries[T any](e *encoder, kind string, values []T) {
	for i := 0; i < len(values) && e.err == nil; i++ {
		e.value.Reset()
		e.err = e.values.Encode(&values[i])
		if e.err != nil {
			return
		}
		// This is the JSON of a line. The package json would parse the value again.
		value := bytes.TrimSpace(e.value.Bytes())
		_, e.err = fmt.Fprintf(e.to, `{"k":%q,"c":%d,"v":%s}`+"\n", kind, checksum(kind, value), value)
		e.n++
	}
}

// Save replaces the state file atomically. If path is a symbolic link, it replaces the target.
func Save(path string, m engine.State) (err error) {
	if to, err := filepath.EvalSymlinks(path); err == nil {
		path = to
	}
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return fmt.Errorf("write state file: %w", err)
	}
	defer func() {
		if err != nil {
			_ = file.Close()
			_ = os.Remove(file.Name())
			err = fmt.Errorf("write state file: %w", err)
		}
	}()
	buffered := bufio.NewWriterSize(file, 1<<16)
	if err = Encode(buffered, m); err != nil {
		return err
	}
	if err = buffered.Flush(); err != nil {
		return err
	}
	if err = file.Sync(); err != nil {
		return err
	}
	if err = file.Close(); err != nil {
		return err
	}
	if err = os.Rename(file.Name(), path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// syncDir makes a rename in the directory durable.
func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	return dir.Sync()
}
