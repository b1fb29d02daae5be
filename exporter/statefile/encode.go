package statefile

import (
	"bytes"
	"encoding/json"
	"hash/crc32"
	"io"
	"strconv"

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
	kindRemembered  = "remembered"
	kindForgotten   = "forgotten"
	kindVerdict     = "verdict"
	kindIncident    = "incident"
	kindRaise       = "raise"
	kindHabits      = "habits"
	kindHistory     = "history"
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

// Encode writes a state in the format of the state file.
func Encode(to io.Writer, state engine.State) error {
	first := json.NewEncoder(to)
	first.SetEscapeHTML(false)
	e := encoder{to: to, err: first.Encode(header{format, version, state.Cluster, state.Predictor.At})}
	e.json = json.NewEncoder(&e.buffer)
	writeEntries(&e, kindLoss, state.Predictor.Losses) // these four first, to survive truncation: all else can be learned again
	writeEntries(&e, kindDropped, state.Predictor.DroppedLosses)
	writeEntries(&e, kindRaise, state.Raises)
	writeEntries(&e, kindHistory, state.History)
	writeEntries(&e, kindVerdict, state.Verdicts)
	writeEntries(&e, kindIncident, state.Incidents)
	writeEntries(&e, kindHabits, state.Habits)
	writeEntries(&e, kindCheckTiming, state.Predictor.Timings)
	writeEntries(&e, kindCalibration, state.Predictor.Errors)
	writeEntries(&e, kindGroup, state.Predictor.Groups)
	writeEntries(&e, kindPartition, state.Predictor.Partitions)
	writeEntries(&e, kindPair, state.Predictor.Pairs)
	writeEntries(&e, kindRemembered, state.Predictor.Remembered)
	writeEntries(&e, kindForgotten, state.Predictor.RememberedDroppedAt)
	writeEntries(&e, kindEnd, []int{e.n})
	return e.err
}

// encoder writes one line at a time and reuses its buffers, so that a large state leaves little garbage.
type encoder struct {
	to     io.Writer
	json   *json.Encoder // writes to buffer
	buffer bytes.Buffer
	line   []byte
	n      int
	err    error
}

func writeEntries[T any](e *encoder, kind string, values []T) {
	for i := 0; i < len(values) && e.err == nil; i++ {
		e.err = e.writeEntry(kind, &values[i])
		e.n++
	}
}

// writeEntry writes a [line]. Encoding that type would parse the value a second time.
func (e *encoder) writeEntry(kind string, value any) error {
	e.buffer.Reset()
	if err := e.json.Encode(value); err != nil {
		return err
	}
	encoded := bytes.TrimSuffix(e.buffer.Bytes(), []byte("\n"))
	e.line = append(append(e.line[:0], `{"k":"`...), kind...)
	e.line = strconv.AppendUint(append(e.line, `","c":`...), uint64(checksum(kind, encoded)), 10)
	e.line = append(append(e.line, `,"v":`...), encoded...)
	e.line = append(e.line, "}\n"...)
	_, err := e.to.Write(e.line)
	return err
}
