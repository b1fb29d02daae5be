// Package fold combines the partitions of one group and topic into one row, for the metrics, the status page and check.
package fold

import (
	"cmp"
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// UnknownDeadline sorts after every loss and before model.Forever: a partition without a forecast neither hides
// a loss nor passes for safe.
const UnknownDeadline = model.Forever - 1

// Measures describe a partition, or a row of them.
type Measures struct {
	Urgency  predictor.Urgency
	Deadline model.Instant
	Unread   model.Maybe[model.Offset]
	Used     model.Maybe[float64]
}

// Compare orders the partitions that page first, and the others by deadline.
func Compare(a, b Measures) int {
	const noPage = predictor.UrgencyWarning
	return cmp.Or(cmp.Compare(min(a.Urgency, noPage), min(b.Urgency, noPage)), cmp.Compare(a.Deadline, b.Deadline), cmp.Compare(a.Urgency, b.Urgency))
}

// Row has the worst partition's deadline, the highest urgency and used ratio, and the sum of the unread offsets.
type Row struct {
	Measures
	// Worst is the index of the first partition by Compare. The used ratio breaks a tie.
	Worst int
	// If a partition's value is unknown, that of the row is only a lower bound.
	UnreadPartial, UsedPartial bool
}

// Partitions folds one or more partitions.
func Partitions[T any](partitions []T, measure func(*T) Measures) Row {
	worst := measure(&partitions[0])
	row := Row{Measures: Measures{Urgency: worst.Urgency}}
	for i := range partitions {
		m := measure(&partitions[i])
		if cmp.Or(Compare(m, worst), cmp.Compare(worst.Used.Or(0), m.Used.Or(0))) < 0 {
			worst, row.Worst = m, i
		}
		row.Urgency = min(row.Urgency, m.Urgency)
		row.Unread, row.UnreadPartial = Sum(row.Unread, m.Unread), row.UnreadPartial || !m.Unread.IsKnown()
		row.Used, row.UsedPartial = Max(row.Used, m.Used), row.UsedPartial || !m.Used.IsKnown()
	}
	row.Deadline = worst.Deadline
	return row
}

// Min returns the smallest of the known values.
func Min[T cmp.Ordered](a, b model.Maybe[T]) model.Maybe[T] {
	return combine(a, b, func(x, y T) T { return min(x, y) })
}

// Max returns the largest of the known values.
func Max[T cmp.Ordered](a, b model.Maybe[T]) model.Maybe[T] {
	return combine(a, b, func(x, y T) T { return max(x, y) })
}

// Sum adds the known values. It saturates at the largest int64.
func Sum[T ~int64](a, b model.Maybe[T]) model.Maybe[T] {
	return combine(a, b, func(x, y T) T { return x + min(y, math.MaxInt64-max(x, 0)) })
}

func combine[T any](a, b model.Maybe[T], join func(x, y T) T) model.Maybe[T] {
	x, hasA := a.Get()
	y, hasB := b.Get()
	if !hasA || !hasB {
		return model.MaybeOf(a.Or(y), hasA || hasB)
	}
	return model.Known(join(x, y))
}
