package score

import (
	"slices"
	"time"
)

// Spans merges sample times that are at most step apart into spans. The times may be unordered and
// repeated.
func Spans(instants []time.Time, step time.Duration) []Span {
	var all []Span
	for _, at := range slices.SortedFunc(slices.Values(instants), time.Time.Compare) {
		if n := len(all); n > 0 && !at.After(all[n-1].To) {
			all[n-1].To = at.Add(step)
			continue
		}
		all = append(all, Span{at, at.Add(step)})
	}
	return all
}
