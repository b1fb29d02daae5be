package advice

import (
	"fmt"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/unread"
)

// UnknownOffset says why a pair's committed offset cannot be relied on. kind is empty if it can.
func UnknownOffset(f *forecast.Pair) (kind, text string) {
	if f.Status == forecast.StatusNeverCommitted || f.HasUncommittedBacklog() {
		return "", ""
	}
	group, topic, partition := human.Name(f.Key.Group), f.Key.Topic, f.Key.Partition
	if age, isStale := f.Quality.StaleAge.Get(); isStale {
		return "offset_stale", fmt.Sprintf("group %s: its offset on %s/%d is %s old (stale)", group, topic, partition, human.Duration(age))
	}
	if reason, hasReason := f.Quality.Reason.Get(); hasReason && !f.Position.IsCommitted() {
		return "offset_unknown", fmt.Sprintf("group %s: its committed offset on %s/%d is unknown (%s)", group, topic, partition, reason)
	}
	return "", ""
}

// DependsOnOffset reports whether the answer about a pair needs its committed offset.
func DependsOnOffset(reason unread.Reason) bool {
	return reason == unread.InUse || reason == unread.Visitor || reason == unread.MayBeMarkers
}

// WatchedNote says for how long the readers were watched, and what that leaves unknown.
func WatchedNote(watched model.Millis) string {
	if watched.Duration() < time.Minute {
		return "the readers were watched for less than a minute, so their usual lag is unknown: ask an exporter that has run for longer, on its status page or with --from"
	}
	return "the readers were watched for " + human.Duration(watched) + ", so rarer runs and peaks are unknown"
}
