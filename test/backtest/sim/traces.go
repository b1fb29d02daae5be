package sim

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"kafka-retention-exporter/model"
)

// Trace is a recorded traffic rate, sampled at a fixed step.
type Trace struct {
	Name   string
	Step   model.Millis
	Values []float64
}

// Traces reads the CSV files of a folder in the order of their names. A missing folder gives no traces and no error.
// The columns are timestamp and value. The first two rows give the step, and later gaps between rows are ignored.
func Traces(folder string) ([]Trace, error) {
	names, err := filepath.Glob(filepath.Join(folder, "*.csv"))
	if err != nil {
		return nil, fmt.Errorf("list traces: %w", err)
	}
	slices.Sort(names)
	var all []Trace
	for _, name := range names {
		t, err := readTrace(name)
		if err != nil {
			return nil, fmt.Errorf("read trace %s: %w", name, err)
		}
		all = append(all, t)
	}
	return all, nil
}

func readTrace(path string) (Trace, error) {
	file, err := os.Open(path)
	if err != nil {
		return Trace{}, err
	}
	defer func() { _ = file.Close() }() // The file is only read, so a failed close loses nothing.
	rows, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return Trace{}, err
	}
	trace := Trace{Name: filepath.Base(path)}
	var timestamps []time.Time
	for _, row := range rows[min(1, len(rows)):] { // The first row is the header.
		at, err := time.Parse(time.DateTime, row[0])
		if err != nil {
			return Trace{}, err
		}
		value, err := strconv.ParseFloat(row[1], 64)
		if err != nil {
			return Trace{}, err
		}
		timestamps = append(timestamps, at)
		trace.Values = append(trace.Values, max(0, value))
	}
	if len(timestamps) < 2 {
		return Trace{}, fmt.Errorf("%d values, need at least 2", len(timestamps))
	}
	trace.Step = model.MillisOf(timestamps[1].Sub(timestamps[0]))
	return trace, nil
}

// From returns a shape that has the trace's i-th value at the given time and repeats the trace.
func (t Trace) From(at model.Instant, i int) Shape {
	n := len(t.Values)
	return func(now model.Instant) float64 {
		k := int(now.Sub(at)/t.Step) + i
		return t.Values[((k%n)+n)%n]
	}
}
