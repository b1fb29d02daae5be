package human

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
)

// maxUnfolded is how many items of one kind still get a row each.
const maxUnfolded = 3

// Fold returns the items of each row of a table. More than three items of the same kind share a row, which stands where
// the first of them stood. Every other item has its own.
//
// Each cell of a shared row must hold for all its items: it is a part of their kind, or comes from [Names], [Sum] or [Span].
func Fold[T any, K comparable](items []T, kindOf func(T) K) (rows [][]T) {
	kinds, count := make([]K, len(items)), map[K]int{}
	for i, item := range items {
		kinds[i] = kindOf(item)
		count[kinds[i]]++
	}
	sharedRow := map[K]int{}
	for i, kind := range kinds {
		if row, exists := sharedRow[kind]; exists {
			rows[row] = append(rows[row], items[i])
			continue
		}
		if count[kind] > maxUnfolded {
			sharedRow[kind] = len(rows)
		}
		rows = append(rows, []T{items[i]})
	}
	return rows
}

// Unfolded gives each item its own row.
func Unfolded[T any](items []T) [][]T { return slices.Collect(slices.Chunk(items, 1)) }

// FoldUnless is [Unfolded] if detail is set, and otherwise [Fold].
func FoldUnless[T any, K comparable](detail bool, items []T, kindOf func(T) K) [][]T {
	if detail {
		return Unfolded(items)
	}
	return Fold(items, kindOf)
}

// Names returns the name that the items of a row share, or counts their names, as in "150 topics (orders, ...)".
func Names[T any](row []T, noun string, nameOf func(T) string) string {
	names := map[string]bool{}
	for _, item := range row {
		names[nameOf(item)] = true
	}
	if len(names) == 1 {
		return nameOf(row[0])
	}
	return Count(len(names), noun) + " (" + nameOf(row[0]) + ", ...)"
}

// Sum adds up a value of some items.
func Sum[T any, V ~int64](items []T, valueOf func(T) V) (sum V) {
	for _, item := range items {
		sum = model.Sum(sum, valueOf(item))
	}
	return sum
}

// Span returns the lowest and the highest value in a row, as in "1h to 6h", or one of them if they read the same.
func Span[T any, V cmp.Ordered](row []T, valueOf func(T) V, format func(V) string) string {
	lowest, highest := valueOf(row[0]), valueOf(row[0])
	for _, item := range row[1:] {
		lowest, highest = min(lowest, valueOf(item)), max(highest, valueOf(item))
	}
	from, to := format(lowest), format(highest)
	if from == to {
		return from
	}
	return from + " to " + to
}
