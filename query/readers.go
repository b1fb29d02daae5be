package query

import (
	"slices"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/predictor/forecast"
)

// withOffsetsToRead returns the report without the pairs whose missing offset the list of readers explains.
func withOffsetsToRead(r *engine.Result) *forecast.Report {
	if r.Report == nil {
		return nil
	}
	return asRequired(r).Derive(func(f *forecast.Forecast) bool { return !f.ExpiredUnread.IsKnown() && !f.Status.Retired() })
}

// onlyLeftOut reports whether a topic has groups, and none of them is a reader.
func onlyLeftOut(t readers.Topic) bool {
	isReader := func(r readers.Reader) bool { return !r.Standing.IsLeftOut() }
	return len(t.Readers) > 0 && !slices.ContainsFunc(t.Readers, isReader)
}
