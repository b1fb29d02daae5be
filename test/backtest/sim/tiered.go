package sim

import "kafka-retention-exporter/model"

// remoteTask is remote.log.manager.task.interval.ms.
const remoteTask = 30 * second

// expireRemote runs remote segment expiration (model.DecideRemote), assuming that all closed
// segments are uploaded. Local retention is not modelled because it loses no records.
func expireRemote(log *model.Log, now model.Instant) {
	segments := log.Segments()
	var remote []model.RemoteSegment
	for i := range segments[:len(segments)-1] {
		s := segments[i]
		remote = append(remote, model.RemoteSegment{Base: s.Base, Last: segments[i+1].Base - 1, Size: s.Size, Largest: s.Stamp()})
	}
	uploaded := model.Maybe[model.Offset]{}
	if n := len(remote); n > 0 {
		uploaded = model.Known(remote[n-1].Last)
	}
	local := model.LocalOnlySize(segments, uploaded)
	verdict := model.DecideRemote(remote, local, log.Start(), log.Settings(), now, model.Release{})
	if verdict.Deleted > 0 {
		_ = log.RaiseStart(verdict.Start) // This cannot fail: the new start is never above the high watermark.
	}
	dropBelowStart(log, now)
}

// dropBelowStart deletes only the segments below the log start, by running a retention check without any limit.
func dropBelowStart(log *model.Log, now model.Instant) {
	original := log.Settings()
	unlimited := original
	unlimited.RetentionMs, unlimited.RetentionBytes = -1, -1
	log.Configure(unlimited)
	log.Pass(now)
	log.Configure(original)
}
