package plan

import (
	"cmp"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Extension describes a topic whose retention protect has raised. Its alerts are still judged by the original
// retention, because a raise does not fix the consumer and can be undone at any time.
type Extension struct {
	// Original has the forecasts for the topic under the retention that it had before the raise.
	Original *forecast.TopicReport
	// Groups says, by group name, until when the raise protects each group.
	Groups map[string]Protection
}

// Protection is what a retention that protect has raised does for one group.
type Protection struct {
	// Until is when the raised retention stops protecting the group: when the raise ends, or when the group loses
	// records despite it.
	Until model.Maybe[model.Instant]
	// Quiet is set if the policy says "page: false". A coming deletion then only warns, until Until is near.
	Quiet bool
}

// Cover is what protect can be counted on to do for a group on a topic, whether or not it has raised the retention yet.
type Cover struct {
	Matched         bool // Matched is set if a rule of the policy matches, even if protect cannot act on it.
	Raises          bool // Raises is set if protect will raise the retention in time.
	RestoresOffsets bool // RestoresOffsets is set if protect will commit the offsets again when they have expired.
	Quiet           bool // Quiet is set if the group's rule in protect's policy says "page: false".
	// ByDefault is set if only the default of restore_offsets applies, under which protect commits nothing in doubt.
	ByDefault bool
	// Restored has the partitions on which protect has committed the offset by default, and the group has not read since.
	Restored []int32
}

// OriginalOf returns the forecast for the same group and partition under the retention before protect raised it.
// So that no real loss is hidden, it returns f if the group is below the log start, or if the two forecasts
// disagree on when records were last lost.
func (e Extension) OriginalOf(f *forecast.Pair) *forecast.Pair {
	if e.Original == nil || f.State == model.Known(forecast.Lost) {
		return f
	}
	i, found := slices.BinarySearchFunc(e.Original.Pairs, f.Key, func(other forecast.Pair, key model.PairKey) int {
		return cmp.Or(strings.Compare(other.Key.Group, key.Group), other.Key.PartitionKey.Compare(key.PartitionKey))
	})
	if found && e.Original.Pairs[i].Losses.Last == f.Losses.Last {
		return &e.Original.Pairs[i]
	}
	return f
}
