package statefile

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/input"
)

// ErrForeign means that a file is not a state file, or has an unsupported version.
var ErrForeign = errors.New("not a state file that this version can read")

// Damage describes the unreadable parts of a state file.
type Damage struct {
	Header bool // the header is unusable, so the cluster is unknown and nothing is loaded
	Lines  int  // number of corrupt lines
	Torn   bool // the file is truncated
}

// Any reports whether the file is damaged.
func (d Damage) Any() bool { return d.Header || d.Lines > 0 || d.Torn }

// maxFile limits a state file, which is loaded into memory whole.
const maxFile = 2048 * input.MiB

// Decode reads a state and skips damaged lines. The error is ErrForeign or a read error.
func Decode(from io.Reader) (state engine.State, d Damage, err error) {
	lines := bufio.NewScanner(transform.NewReader(from, unicode.BOMOverride(transform.Nop)))
	lines.Buffer(make([]byte, 0, 1<<16), math.MaxInt) // A verdict grows with the partitions of its topic.
	lines.Split(new(lineSplitter).split)
	d.Torn = true
	first, err := readHeader(lines)
	switch {
	case errors.Is(err, errDamaged):
		d.Header = true
		return state, d, nil
	case err != nil:
		return state, d, err
	}
	state.Cluster, state.Predictor.At = first.Cluster, first.At
	n := 0
	for lines.Scan() {
		l, ok := readLine(lines.Bytes())
		if !ok {
			d.Lines++
			continue
		}
		if l.Kind == kindEnd {
			d.Torn = string(bytes.TrimSpace(l.Value)) != fmt.Sprint(n+d.Lines)
			break
		}
		if addEntry(&state, l) {
			n++
		} else {
			d.Lines++
		}
	}
	return state, d, lines.Err()
}

// readLine parses a line after the header. ok is false if it is malformed or fails its checksum.
func readLine(b []byte) (l line, ok bool) {
	ok = json.Unmarshal(b, &l) == nil && checksum(l.Kind, l.Value) == l.Sum
	return l, ok
}

// addEntry adds a line's value to state and reports whether it could be decoded. Unknown kinds are
// ignored.
func addEntry(state *engine.State, l line) bool {
	switch l.Kind {
	case kindCheckTiming:
		return appendJSON(&state.Predictor.Timings, l.Value)
	case kindCalibration:
		return appendJSON(&state.Predictor.Errors, l.Value)
	case kindGroup:
		return appendJSON(&state.Predictor.Groups, l.Value)
	case kindPartition:
		return appendJSON(&state.Predictor.Partitions, l.Value)
	case kindLoss:
		return appendJSON(&state.Predictor.Losses, l.Value)
	case kindDropped:
		return appendJSON(&state.Predictor.DroppedLosses, l.Value)
	case kindRemembered:
		return appendJSON(&state.Predictor.Remembered, l.Value)
	case kindForgotten:
		return appendJSON(&state.Predictor.RememberedDroppedAt, l.Value)
	case kindVerdict:
		return appendJSON(&state.Verdicts, l.Value)
	case kindIncident:
		return appendJSON(&state.Incidents, l.Value)
	case kindRaise:
		return appendJSON(&state.Raises, l.Value)
	case kindHabits:
		return appendJSON(&state.Habits, l.Value)
	case kindHistory:
		return appendJSON(&state.History, l.Value)
	case kindPair:
		return appendJSON(&state.Predictor.Pairs, l.Value)
	}
	return true
}

func appendJSON[T any](to *[]T, value json.RawMessage) bool {
	var v T
	if json.Unmarshal(value, &v) != nil {
		return false
	}
	*to = append(*to, v)
	return true
}

// Load reads a state file. If there is none, the error wraps fs.ErrNotExist.
func Load(path string) (engine.State, Damage, error) {
	if info, err := os.Stat(path); err == nil {
		if !info.Mode().IsRegular() { // opening a pipe would block
			return engine.State{}, Damage{}, fmt.Errorf("read state file %s: %w: not a regular file", path, ErrForeign)
		}
		if err := maxFile.Check(info.Size()); err != nil {
			return engine.State{}, Damage{}, fmt.Errorf("read state file %s: %w", path, err)
		}
	}
	file, err := os.Open(path)
	if err != nil {
		return engine.State{}, Damage{}, fmt.Errorf("read state file: %w", err)
	}
	defer func() { _ = file.Close() }()
	state, d, err := Decode(file)
	if err != nil {
		return engine.State{}, d, fmt.Errorf("read state file %s: %w", path, err)
	}
	return state, d, nil
}
