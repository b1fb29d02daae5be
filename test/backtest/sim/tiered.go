package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
	"kafka-retention-exporter/test/model/remote"
)

// remoteTask is remote.log.manager.task.interval.ms.
const remoteTask = 30 * second

// expireRemote runs remote segment expiration (remote.Decide), assuming that all closed
// segments are uploaded. Local retention is not modelled because it loses no records.
func expireRemote(log *kafkalog.Log, now model.Instant) {
	segments := log.Segments()
	var copies []remote.Segment
	for i := range segments[:len(segments)-1] {
		s := segments[i]
		copies = append(copies, remote.Segment{Base: s.Base, Last: segments[i+1].Base - 1, Size: s.Size, Largest: s.LargestTimestamp()})
	}
	uploaded := model.Maybe[model.Offset]{}
	if n := len(copies); n > 0 {
		uploaded = model.Known(copies[n-1].Last)
	}
	local := remote.LocalOnlySize(segments, uploaded)
	verdict := remote.Decide(copies, local, log.Start(), log.Settings(), now, model.Release{})
	if verdict.Deleted > 0 {
		_ = log.RaiseStart(verdict.Start) // This cannot fail: the new start is never above the high watermark.
	}
	dropBelowStart(log, now)
}

// dropBelowStart deletes only the segments below the log start, by running a retention check without any limit.
func dropBelowStart(log *kafkalog.Log, now model.Instant) {
	original := log.Settings()
	unlimited := original
	unlimited.RetentionMs, unlimited.RetentionBytes = -1, -1
	log.Configure(unlimited)
	log.CheckRetention(now)
	log.Configure(original)
}
