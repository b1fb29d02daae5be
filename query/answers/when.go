package answers

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"time"

	"kafka-retention-exporter/model"
)

// When is an optional time. Its JSON form is {"time", "unix"}, null if unknown, or "+Inf" for
// never. "time" is in RFC 3339, and null outside the years 0 to 9999. "unix" is in seconds.
type When struct{ model.Maybe[model.Instant] }

func at(t model.Instant) When { return When{model.Known(t)} }

// MarshalJSON implements json.Marshaler. It avoids reflection, because an answer has about ten times for each pair.
func (w When) MarshalJSON() ([]byte, error) {
	t, ok := w.Get()
	switch {
	case !ok:
		return []byte("null"), nil
	case t == model.Forever:
		return []byte(`"+Inf"`), nil
	}
	const usualLength = 64
	text := append(make([]byte, 0, usualLength), `{"time":`...)
	if u := time.UnixMilli(int64(t)).UTC(); u.Year() >= 0 && u.Year() <= 9999 {
		text = u.AppendFormat(text, `"2006-01-02T15:04:05.000Z07:00"`)
	} else {
		text = append(text, "null"...)
	}
	text = append(text, `,"unix":`...)
	text = strconv.AppendFloat(text, float64(t)/1000, 'f', -1, 64)
	return append(text, '}'), nil
}

// UnmarshalJSON implements json.Unmarshaler.
func (w *When) UnmarshalJSON(text []byte) error {
	switch string(text) {
	case "null":
		*w = When{}
		return nil
	case `"+Inf"`:
		*w = at(model.Forever)
		return nil
	}
	var in struct {
		Unix float64 `json:"unix"`
	}
	if err := json.Unmarshal(text, &in); err != nil {
		return fmt.Errorf("parse time: %w", err)
	}
	*w = at(model.Saturate[model.Instant](math.Round(in.Unix * 1000)))
	return nil
}

// String returns the time in UTC, "never" or "unknown".
func (w When) String() string {
	t, ok := w.Get()
	switch {
	case !ok:
		return "unknown"
	case t == model.Forever:
		return "never"
	}
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02 15:04:05.000")
}

// Number is an optional integer. Its JSON form is null if unknown.
type Number struct{ model.Maybe[int64] }

func number[T ~int64](m model.Maybe[T]) Number {
	if v, ok := m.Get(); ok {
		return Number{model.Known(int64(v))}
	}
	return Number{}
}

// MarshalJSON implements json.Marshaler.
func (n Number) MarshalJSON() ([]byte, error) {
	if v, ok := n.Get(); ok {
		return strconv.AppendInt(nil, v, 10), nil
	}
	return []byte("null"), nil
}

// UnmarshalJSON implements json.Unmarshaler.
func (n *Number) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		*n = Number{}
		return nil
	}
	v, err := strconv.ParseInt(string(text), 10, 64)
	if err != nil {
		return fmt.Errorf("parse number: %w", err)
	}
	*n = Number{model.Known(v)}
	return nil
}

// String returns the number or "unknown".
func (n Number) String() string {
	if v, ok := n.Get(); ok {
		return strconv.FormatInt(v, 10)
	}
	return "unknown"
}
