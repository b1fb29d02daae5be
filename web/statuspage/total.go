package statuspage

import "kafka-retention-exporter/model"

// total is the sum or the maximum of a value over some partitions.
type total[T any] struct {
	model.Maybe[T]
	partial bool // Some partition's value is unknown, so the total is only a lower bound.
}

func totalOf[T any](value model.Maybe[T]) total[T] { return total[T]{value, !value.IsKnown()} }

func (t *total[T]) add(other total[T], fold func(a, b model.Maybe[T]) model.Maybe[T]) {
	t.Maybe = fold(t.Maybe, other.Maybe)
	t.partial = t.partial || other.partial
}

func (t total[T]) text(format func(T) string) string {
	if t.partial && t.IsKnown() {
		return "≥ " + orUnknown(t.Maybe, format)
	}
	return orUnknown(t.Maybe, format)
}
