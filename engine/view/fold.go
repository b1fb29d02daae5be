package view

import (
	"cmp"
	"math"

	"kafka-retention-exporter/model"
)

// Measures describe a partition, or a row of them.
type Measures struct {
	Deadline model.Instant
	Unread   model.Maybe[model.Offset]
	Used     model.Maybe[float64]
}

// Row has the earliest deadline, the sum of the unread offsets and the highest used ratio.
type Row struct {
	Measures
	// Worst is the index of the partition with that deadline. The used ratio breaks a tie.
	Worst int
}

// FoldPartitions combines one or more partitions, of which any value may be unknown.
func FoldPartitions[T any](partitions []T, measure func(*T) Measures) (row Row) {
	worst := measure(&partitions[0])
	for i := range partitions {
		m := measure(&partitions[i])
		if cmp.Or(cmp.Compare(m.Deadline, worst.Deadline), cmp.Compare(worst.Used.Or(0), m.Used.Or(0))) < 0 {
			worst, row.Worst = m, i
		}
		row.Unread, row.Used = Sum(row.Unread, m.Unread), Max(row.Used, m.Used)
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
