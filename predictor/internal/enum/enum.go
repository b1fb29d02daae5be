// Package enum names the values of enumerations that start at 1. labels has the name of each value at its index.
package enum

import "strconv"

// Label returns the name of a value, or "invalid(n)" if there is no such value.
func Label[T ~int](labels []string, value T) string {
	if value <= 0 || int(value) >= len(labels) {
		return "invalid(" + strconv.Itoa(int(value)) + ")"
	}
	return labels[value]
}

// Values returns all values in order.
func Values[T ~int](labels []string) (all []T) {
	for value := 1; value < len(labels); value++ {
		all = append(all, T(value))
	}
	return all
}
