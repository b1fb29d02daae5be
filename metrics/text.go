package metrics

import (
	"bufio"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// textFormat writes the Prometheus text format or OpenMetrics.
type textFormat struct{ openMetrics bool }

// appendLabel appends ,name="value".
func (textFormat) appendLabel(b []byte, name, value string) []byte {
	b = append(append(append(b, ','), name...), '=', '"')
	return append(appendEscaped(b, value, true), '"')
}

// writeFamily writes HELP, TYPE and the samples.
func (t textFormat) writeFamily(w *bufio.Writer, f *family, set sampleSet) {
	line := w.AvailableBuffer()
	line = append(append(append(line, "# HELP "...), t.familyName(f)...), ' ')
	line = append(appendEscaped(line, f.help, t.openMetrics), '\n')
	line = append(append(append(line, "# TYPE "...), t.familyName(f)...), ' ')
	line = append(append(line, f.typeName()...), '\n')
	_, _ = w.Write(line)
	var ending []byte // formatting is slow, and neighbors often have the same value
	last := math.NaN()
	for labels, value := range set.families[f].all {
		if value != last {
			ending, last = append(t.appendFloat(append(ending[:0], ' '), value), '\n'), value
		}
		line = append(w.AvailableBuffer(), f.name...)
		if len(labels) > 0 {
			line = append(set.appendLabels(line, labels), '}')
			line[len(f.name)] = '{' // in place of the first comma
		}
		_, _ = w.Write(append(line, ending...))
	}
}

// familyName returns the name for HELP and TYPE, where OpenMetrics omits a counter's _total suffix.
func (t textFormat) familyName(f *family) string {
	if t.openMetrics && f.valueType == prometheus.CounterValue {
		return strings.TrimSuffix(f.name, "_total")
	}
	return f.name
}

// appendFloat formats v as expfmt does, in the shortest form that round-trips.
func (t textFormat) appendFloat(b []byte, v float64) []byte {
	if math.IsInf(v, 1) {
		return append(b, "+Inf"...)
	}
	before := len(b)
	b = strconv.AppendFloat(b, v, 'g', -1, 64)
	if t.openMetrics && !slices.ContainsFunc(b[before:], func(c byte) bool { return c == 'e' || c == '.' }) {
		b = append(b, ".0"...)
	}
	return b
}

// appendEscaped appends s, escaping backslashes, newlines and optionally quotes.
func appendEscaped(b []byte, s string, quotes bool) []byte {
	for i := range len(s) {
		switch c := s[i]; {
		case c == '\\':
			b = append(b, `\\`...)
		case c == '\n':
			b = append(b, `\n`...)
		case c == '"' && quotes:
			b = append(b, `\"`...)
		default:
			b = append(b, c)
		}
	}
	return b
}
