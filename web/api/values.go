package api

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

func valueJSON[T any](m model.Maybe[T]) any {
	if v, ok := m.Get(); ok {
		return v
	}
	return nil
}

func enumJSON[T interface{ String() string }](m model.Maybe[T]) any {
	if v, ok := m.Get(); ok {
		return v.String()
	}
	return nil
}

func numberJSON(m model.Maybe[float64]) any {
	if v, ok := m.Get(); ok {
		return floatJSON(v)
	}
	return nil
}

// floatJSON writes infinity as a string, since JSON has no number for it.
func floatJSON(v float64) any {
	if math.IsInf(v, 1) {
		return "+Inf"
	}
	return v
}

func maybeInstantJSON(m model.Maybe[model.Instant]) any { return answers.When{Maybe: m} }

func instantJSON(t model.Instant) any { return maybeInstantJSON(model.Known(t)) }
