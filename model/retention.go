package model

import "sort"

// Rule is a reason for which a retention check deletes a segment.
type Rule int

// The three rules of UnifiedLog.deleteOldSegments.
const (
	RuleStart Rule = iota + 1 // wholly below the log start offset
	RuleSize                  // retention.bytes
	RuleTime                  // retention.ms
)

// String names the rule.
func (r Rule) String() string {
	switch r {
	case RuleStart:
		return "start"
	case RuleSize:
		return "size"
	case RuleTime:
		return "time"
	}
	return "invalid"
}

// Marks holds the offsets of a replica that a retention check uses.
type Marks struct {
	Start         Offset // log start offset; may lie inside a segment
	HighWatermark Offset
	End           Offset // log end offset of this replica
}

// Share is the number of segments that one rule deleted.
type Share struct {
	Rule     Rule
	Segments int
}

// Verdict is the outcome of one retention check on one replica.
type Verdict struct {
	Deleted int      // number of leading segments deleted
	Start   Offset   // the log start offset afterwards
	Roll    bool     // all segments are deleted, so an empty one is first rolled at the log end
	Shares  [3]Share // deletions by rule, in the order the rules ran
}

// Decide computes one retention check on a replica without tiered storage
// (UnifiedLog.deleteOldSegments, Kafka 1.0 and later). Each rule starts where the previous one
// stopped and stops at the first segment it must keep. Decide is pure, takes linear time and does
// not allocate.
func Decide(segments []Segment, at Marks, s Settings, now Instant, release Release) Verdict {
	verdict := Verdict{Start: at.Start}
	reach := deletable(segments, at)
	deleted := 0
	for i, rule := range release.ruleOrder() {
		stop := deleted
		switch {
		case !release.runs(rule, s.Policy):
		case rule == RuleStart:
			stop = applyStartRule(segments, deleted, reach, at.Start)
		case rule == RuleSize:
			stop = applySizeRule(segments, deleted, reach, s.RetentionBytes)
		case rule == RuleTime:
			stop = applyTimeRule(segments, deleted, reach, s.RetentionMs, now)
		}
		verdict.Shares[i] = Share{rule, stop - deleted}
		deleted = stop
	}
	if deleted > 0 {
		verdict.Deleted = deleted
		verdict.Roll = deleted == len(segments)
		verdict.Start = max(at.Start, Upper(segments, deleted-1, at.End))
	}
	return verdict
}

// deletable counts the leading segments that any rule may delete. The high watermark must have
// reached a segment's end, so the log start never exceeds it (UnifiedLog.deletableSegments,
// KAFKA-5634, since 1.0). An empty active segment is never deleted, so an idle partition ends up
// with one empty segment.
func deletable(segments []Segment, at Marks) int {
	n := sort.Search(len(segments), func(i int) bool {
		return at.HighWatermark < Upper(segments, i, at.End)
	})
	if n > 0 && n == len(segments) && segments[n-1].Size == 0 {
		n--
	}
	return n
}

// applyStartRule deletes a segment if the next one begins at or below the log start offset, so it
// never deletes the active segment (UnifiedLog.deleteLogStartOffsetBreachedSegments, since 0.11;
// for compact-only topics since 2.1). Like the other rules, it returns the index of the first
// segment kept.
func applyStartRule(segments []Segment, from, reach int, start Offset) (stop int) {
	stop = from
	for stop < reach && stop+1 < len(segments) && segments[stop+1].Base <= start {
		stop++
	}
	return stop
}

// applySizeRule deletes a segment if at least retention.bytes remain after it, so a positive limit
// never deletes the active segment (UnifiedLog.deleteRetentionSizeBreachedSegments, all versions).
// Any negative limit disables the rule.
func applySizeRule(segments []Segment, from, reach int, limit Bytes) (stop int) {
	stop = from
	if limit < 0 {
		return stop
	}
	after := TotalSize(segments[from:])
	for stop < reach {
		after -= segments[stop].Size
		if after < limit {
			break
		}
		stop++
	}
	return stop
}

// applyTimeRule deletes a segment if now - timestamp > retention.ms on the broker's clock
// (UnifiedLog.deleteRetentionMsBreachedSegments, all versions). The comparison is rearranged so
// that no limit overflows. A negative limit disables the rule.
func applyTimeRule(segments []Segment, from, reach int, limit Millis, now Instant) (stop int) {
	stop = from
	if limit < 0 {
		return stop
	}
	oldest := now.Add(-limit) // the oldest timestamp that is kept
	for stop < reach && segments[stop].LargestTimestamp() < oldest {
		stop++
	}
	return stop
}
