package whatif

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// nextCheck applies model.Decide to a log with the proposed config, at the expected and at the
// latest time of the next retention check.
func (q Question) nextCheck(l forecast.Log, now model.Instant) RetentionCheck {
	after := advice.ApplyChanges(l.Settings, q.Changes)
	p := RetentionCheck{
		Key: l.Key, At: l.NextCheck, Latest: now.Add(l.Check), Start: l.Marks.Start, After: l.Marks.Start,
		DiskBack: l.NextCheck.Add(after.FileDeleteDelay),
	}
	segments := segmentsAt(l, p.At, now)
	leader, _ := l.Leader.Get()
	release := q.Release[leader]
	verdict := model.Decide(segments, l.Marks, after, p.At, release)
	anyway := model.Decide(segments, l.Marks, l.Settings, p.At, release)
	deleted := segments[:verdict.Deleted]
	p.Segments, p.After = verdict.Deleted, verdict.Start
	if after.Nominal {
		p.Segments = 0
	}
	p.Bytes = model.TotalSize(deleted)
	p.BytesAnyway = min(p.Bytes, model.TotalSize(segments[:anyway.Deleted]))
	late := segmentsAt(l, p.Latest, now)
	furthest := model.Decide(late, l.Marks, after, p.Latest, release)
	p.Furthest, p.maxBytes = max(p.After, furthest.Start), max(p.Bytes, model.TotalSize(late[:furthest.Deleted]))
	if p.BytesUnknown = !l.Sized; p.BytesUnknown {
		p.Bytes, p.BytesAnyway, p.maxBytes = 0, 0, 0
	}
	p.AllReplicas = p.Bytes * model.Bytes(max(1, q.Replicas[l.Key]))
	p.UpTo = newestOf(deleted)
	for _, share := range verdict.Shares {
		if share.Segments > 0 {
			p.Rules = append(p.Rules, share.Rule)
		}
	}
	return p
}

// segmentsAt projects the segments to a future retention check. All bytes appended until then are
// added to the active segment.
func segmentsAt(l forecast.Log, check, now model.Instant) []model.Segment {
	segments := slices.Clone(l.Segments)
	if last := len(segments) - 1; !l.Sized && last >= 0 && max(segments[last].Base, l.Marks.Start) < l.Marks.End {
		segments[last].Size = 1 // it holds records, and model.Decide keeps an active segment of size 0
	}
	wait := check.Sub(now)
	if l.Arriving <= 0 || wait <= 0 || len(segments) == 0 {
		return segments
	}
	active := &segments[len(segments)-1]
	active.Size += model.Bytes(l.Arriving * float64(wait) / 1000)
	active.Largest, active.HasTimestamp = max(active.Largest, check.Add(-l.Gap)), true // the last record may arrive up to Gap before the check
	return segments
}

func newestOf(segments []model.Segment) (newest model.Maybe[model.Instant]) {
	for i := range segments {
		if at, ok := newest.Get(); segments[i].HasTimestamp && (!ok || segments[i].Largest > at) {
			newest = model.Known(segments[i].Largest)
		}
	}
	return newest
}

// nextLoss returns a group's loss if the next retention check runs as late as possible, or false if
// there is none.
func (l changedLog) nextLoss(r forecast.GroupOnLog) (Loss, bool) {
	p := l.next
	from := max(r.Position, p.Start)
	if from >= p.Furthest {
		return Loss{}, false
	}
	loss := Loss{
		Group: r.Group, Key: l.Key, From: from, To: p.Furthest, Unread: l.Marks.End - from,
		Bytes: max(0, p.maxBytes-r.Before), UpTo: p.UpTo, At: model.Known(p.At), BytesUnknown: p.BytesUnknown,
	}
	// The last of some estimated segments may stand for many. The backlog is then taken to have arrived at an even rate.
	age, isTimed := l.proposed.TimeLimit()
	reachesLastSegment := p.Furthest >= l.Segments[len(l.Segments)-1].Base
	if lag := r.Lag.Or(0); !l.Laid && isTimed && reachesLastSegment && lag > age {
		share := float64(lag-age) / float64(lag)
		loss.To = max(loss.To, from+model.Offset(share*float64(loss.Unread)))
		loss.Bytes = max(loss.Bytes, model.Bytes(share*float64(l.unreadBytes(r))))
	}
	return loss, true
}

// caveats lists the missing information that makes the result for a log uncertain.
func (l changedLog) caveats() (out []Caveat) {
	set := l.proposed
	_, timed := set.TimeLimit()
	_, sized := set.SizeLimit()
	switch {
	case !timed && !sized, len(l.Readers) == 0: // The groups that only may read object whatever the segments are.
		return nil
	case set.Tiered:
		return []Caveat{partitionCaveat("tiered", l.Key, "the topic is tiered, and its remote segments are not visible")}
	}
	if groups := l.groupsInDoubtByCompaction(); len(groups) > 0 {
		doubt := wording.Objection{Clause: "the log is compacted, so its segment boundaries are unknown", Acceptable: groups}
		return []Caveat{partitionCaveat("compacted", l.Key, doubt.Explained("whatif"))}
	}
	if !l.Laid && !set.Nominal && slices.ContainsFunc(l.Readers, l.dependsOnSegments) {
		out = append(out, partitionCaveat("segments_unknown", l.Key, "some of its segment boundaries are unknown"))
	}
	if sized && !l.Sized {
		out = append(out, partitionCaveat("sizes_unknown", l.Key, "sizes cannot be read, and retention.bytes is set"))
	}
	if last := l.Segments[len(l.Segments)-1]; timed && !last.HasTimestamp && l.Marks.Start < l.Marks.End {
		out = append(out, partitionCaveat("log_timestamps_unknown", l.Key, "its record timestamps are unknown"))
	}
	return out
}

// groupsInDoubtByCompaction returns the readers of a compacted log whose backlog may not be kept. Under retention.bytes that is
// every reader, because offsets do not tell the size of a backlog there.
func (l changedLog) groupsInDoubtByCompaction() (groups []string) {
	_, sized := l.proposed.SizeLimit()
	for _, r := range l.Readers {
		if l.Settings.Policy.Compacts() && (sized || l.dependsOnSegments(r)) {
			groups = append(groups, r.Group)
		}
	}
	return groups
}

// dependsOnSegments reports whether the proposed limits alone may not keep a reader's backlog.
func (l changedLog) dependsOnSegments(r forecast.GroupOnLog) bool {
	proposed := advice.ActiveLimits(l.proposed)
	lagUnknown := r.Position < l.Marks.End && !r.Lag.IsKnown()
	return lagUnknown || proposed.Longest(l.leastFor(r).limits) != proposed
}

// Cutoffs returns, for each log, the timestamp lookup that finds the first record to survive the
// proposed retention.ms. Once the predictor has the results, WhatIf is exact for segments rolled by
// time.
func Cutoffs(changes []advice.Change, logs []forecast.Log) []model.TimestampLookup {
	var out []model.TimestampLookup
	for _, l := range logs {
		if age, ok := advice.ApplyChanges(l.Settings, changes).TimeLimit(); ok {
			out = append(out, model.TimestampLookup{Key: l.Key, At: l.NextCheck.Add(-age)})
		}
	}
	return out
}

// localLimits returns the local.retention.* values that a tiered topic sets, and 0 for those that it does not.
func localLimits(s model.Settings) (l topicconfig.Limits) {
	local := s.OnDisk().Normalized()
	if s.Tiered && s.LocalRetentionMs != model.SameAsTotal {
		l.Age = local.RetentionMs
	}
	if s.Tiered && s.LocalRetentionBytes != model.SameAsTotal {
		l.Size = local.RetentionBytes
	}
	return l
}
