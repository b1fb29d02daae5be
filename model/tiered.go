package model

import "sort"

// Tier holds the additional offsets of a replica with tiered storage.
type Tier struct {
	LocalStart Offset        // local log start offset, never below the (total) log start
	Uploaded   Maybe[Offset] // highest offset in remote storage, inclusive; unknown if there is none
}

// LocalVerdict is the outcome of one retention check on the local part of a tiered log. While
// remote copying is on, a local deletion loses no records, so Verdict.Start does not move. Roll is
// also set if the active segment breaches a limit and is rolled so that it can be uploaded.
type LocalVerdict struct {
	Verdict
	LocalStart Offset
}

// Copies reports whether segments are copied to the remote tier: tiered storage is on (3.6 and
// later) and remote.log.copy.disable, which exists since 3.9 (KIP-950), is not set
// (UnifiedLog.remoteLogEnabledAndRemoteCopyEnabled).
func (s Settings) Copies(release Release) bool {
	if !s.Tiered || release.Before(3, 6) {
		return false
	}
	return !s.RemoteCopyDisabled || release.Before(3, 9)
}

// LocalLimits returns local.retention.ms and local.retention.bytes, with -2 resolved to retention.*
// (UnifiedLog.localRetentionMs, localRetentionSize).
func (s Settings) LocalLimits() (d Millis, b Bytes) {
	d, b = s.LocalRetentionMs, s.LocalRetentionBytes
	if d == SameAsTotal {
		d = s.RetentionMs
	}
	if b == SameAsTotal {
		b = s.RetentionBytes
	}
	return d, b
}

// DecideLocal computes one retention check on the local segments of a tiered topic
// (UnifiedLog.deleteOldSegments and deletableSegments, 3.6 and later). It applies Decide's rules
// with the local limits, even under the empty policy (4.2), but deletes only segments that are
// uploaded or wholly below the log start. With remote copying off it equals Decide.
func DecideLocal(segments []Segment, at Marks, tier Tier, s Settings, now Instant, release Release) LocalVerdict {
	localStart := max(tier.LocalStart, at.Start)
	if !s.Copies(release) {
		verdict := Decide(segments, at, s, now, release)
		return LocalVerdict{verdict, max(localStart, verdict.Start)}
	}
	limitMs, limitBytes := s.LocalLimits()
	reach := deletable(segments, at)
	verdict := Verdict{Start: at.Start}
	deleted := 0
	for i, rule := range release.ruleOrder() {
		stop := deleted
		switch rule {
		case RuleStart:
			stop = applyStartRule(segments, deleted, reach, localStart)
		case RuleSize:
			stop = applySizeRule(segments, deleted, reach, limitBytes)
		case RuleTime:
			stop = applyTimeRule(segments, deleted, reach, limitMs, now)
		}
		eligible := max(deleted, removable(segments, at, tier, verdict.Roll))
		if rollsActive(len(segments), stop, eligible, release) {
			verdict.Roll = true
		}
		stop = min(stop, eligible)
		verdict.Shares[i] = Share{rule, stop - deleted}
		deleted = stop
	}
	if deleted > 0 {
		verdict.Deleted = deleted
		verdict.Roll = verdict.Roll || deleted == len(segments)
		localStart = max(localStart, Upper(segments, deleted-1, at.End))
	}
	return LocalVerdict{verdict, localStart}
}

// removable counts the leading segments that are uploaded or wholly below the log start. rolled is
// true if this check has already rolled a new segment after the last one.
func removable(segments []Segment, at Marks, tier Tier, rolled bool) int {
	uploaded, known := tier.Uploaded.Get()
	return sort.Search(len(segments), func(i int) bool {
		upper := Upper(segments, i, at.End)
		hasNext := i+1 < len(segments) || rolled
		return !(known && upper-1 <= uploaded) && !(hasNext && upper <= at.Start)
	})
}

// rollsActive reports whether a rule rolls the active segment so that it can be uploaded
// (KAFKA-15047, since 3.7; 3.6 waits until it is full). That requires the segment to breach the
// limit and all earlier segments to be removable.
func rollsActive(segments, breached, eligible int, release Release) bool {
	return !release.Before(3, 7) && segments > 0 && breached == segments && eligible >= segments-1
}
