package api

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

// jsonFloat is a float64, the string "+Inf", or nil for an unknown value.
type jsonFloat any

func valueJSON[T any](m model.Maybe[T]) *T {
	if v, ok := m.Get(); ok {
		return new(v)
	}
	return nil
}

func enumJSON[T interface{ String() string }](m model.Maybe[T]) *string {
	if v, ok := m.Get(); ok {
		return new(v.String())
	}
	return nil
}

func numberJSON(m model.Maybe[float64]) jsonFloat {
	if v, ok := m.Get(); ok {
		return floatJSON(v)
	}
	return nil
}

// floatJSON writes infinity as a string, since JSON has no number for it.
func floatJSON(v float64) jsonFloat {
	if math.IsInf(v, 1) {
		return "+Inf"
	}
	return v
}

func maybeInstantJSON(m model.Maybe[model.Instant]) answers.When { return answers.When{Maybe: m} }

func instantJSON(t model.Instant) answers.When { return maybeInstantJSON(model.Known(t)) }
