// Package remote models how Kafka expires segments in remote storage. The backtest simulates tiered topics with it.
package remote

import "kafka-retention-exporter/model"

// Segment is one segment in remote storage whose copy is finished.
type Segment struct {
	Base    model.Offset
	Last    model.Offset // last offset, inclusive
	Size    model.Bytes
	Largest model.Instant // model.Segment.LargestTimestamp at the time of the upload
}

// Verdict is the outcome of one run of the remote expiration task.
type Verdict struct {
	Deleted int          // number of leading segments deleted
	Start   model.Offset // the log start offset afterwards, set before the objects are deleted
	Shares  [3]model.Share
}

// Decide computes one run of RemoteLogManager.RLMExpirationTask (3.6 and later). The leader
// runs that task every remote.log.manager.task.interval.ms, independently of retention checks. It
// applies retention.* to the whole log, even with an empty cleanup.policy, and does nothing without
// remote segments.
//
// remote must be contiguous and in offset order; leader epochs are not modelled. localOnly is the
// result of LocalOnlySize.
func Decide(remote []Segment, localOnly model.Bytes, start model.Offset, s model.Settings, now model.Instant, release model.Release) Verdict {
	verdict := Verdict{Start: start, Shares: [3]model.Share{{Rule: model.RuleStart}, {Rule: model.RuleTime}, {Rule: model.RuleSize}}}
	excess := remoteExcess(remote, localOnly, s)
	for _, segment := range remote {
		switch {
		case segment.Last < start:
			// Kafka counts its bytes in the total but does not subtract them from the excess.
			verdict.Shares[0].Segments++
		case remotelyExpired(segment, s, now, release):
			excess = max(0, excess-segment.Size)
			verdict.Shares[1].Segments++
		case excess > 0 && excess >= segment.Size:
			excess -= segment.Size
			verdict.Shares[2].Segments++
		default:
			return verdict
		}
		verdict.Deleted++
		verdict.Start = max(verdict.Start, segment.Last+1)
	}
	return verdict
}

// remotelyExpired is the remote time rule: strict like the local one since 4.3 (KAFKA-20091);
// 3.6 to 4.2 delete at exactly retention.ms.
func remotelyExpired(segment Segment, s model.Settings, now model.Instant, release model.Release) bool {
	limit := s.RetentionMs
	if !s.Limited() || limit < 0 {
		return false
	}
	age := now.Sub(segment.Largest)
	if release.Before(4, 3) {
		return age >= limit
	}
	return age > limit
}

// remoteExcess returns the bytes by which the whole log exceeds retention.bytes
// (RLMExpirationTask.buildRetentionSizeData), or 0 without a size limit.
func remoteExcess(remote []Segment, localOnly model.Bytes, s model.Settings) model.Bytes {
	limit := s.RetentionBytes
	if !s.Limited() || limit < 0 {
		return 0
	}
	total := localOnly
	for i := range remote {
		total += remote[i].Size
	}
	return max(0, total-limit)
}

// LocalOnlySize returns the size of the local segments whose base is at or above uploaded, the
// highest offset in remote storage (UnifiedLog.onlyLocalLogSegmentsSize). That offset is inclusive,
// so Kafka counts an uploaded one-record segment twice. While it is unknown every segment counts;
// late 4.3 patch releases wait for it instead (KAFKA-20732).
func LocalOnlySize(segments []model.Segment, uploaded model.Maybe[model.Offset]) model.Bytes {
	highest, known := uploaded.Get()
	var sum model.Bytes
	for i := range segments {
		if !known || segments[i].Base >= highest {
			sum += segments[i].Size
		}
	}
	return sum
}
