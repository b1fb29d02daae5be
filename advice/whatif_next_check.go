package advice

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// nextCheck applies model.Decide to a log with the proposed config, at the expected and at the
// latest time of the next retention check.
func (q Question) nextCheck(l forecast.Log, now model.Instant) RetentionCheck {
	after := applyChanges(l.Settings, q.Changes)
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

// lossOf returns a group's loss if the next retention check runs as late as possible, or false if
// there is none.
func lossOf(r forecast.GroupOnLog, l forecast.Log, p RetentionCheck) (Loss, bool) {
	from := max(r.Position, p.Start)
	if from >= p.Furthest {
		return Loss{}, false
	}
	return Loss{
		Group: r.Group, Key: l.Key, From: from, To: p.Furthest, Bytes: max(0, p.maxBytes-r.Before), UpTo: p.UpTo,
		At: model.Known(p.At), BytesUnknown: p.BytesUnknown,
	}, true
}

// caveats lists the missing information that makes the result for a log uncertain.
func (l changedLog) caveats() (out []string) {
	set := l.proposed
	_, timed := set.TimeLimit()
	_, sized := set.SizeLimit()
	name := fmt.Sprintf("%s/%d", l.Key.Topic, l.Key.Partition)
	switch {
	case !timed && !sized:
		return nil
	case set.Tiered:
		return []string{name + ": the topic is tiered, and its remote segments are not visible"}
	case l.Settings.Policy.Compacts():
		return []string{name + ": the log is compacted, so its segment boundaries are unknown"}
	}
	if !l.Laid && !set.Nominal && slices.ContainsFunc(l.Readers, l.dependsOnSegments) {
		out = append(out, name+": some of its segment boundaries are unknown")
	}
	if sized && !l.Sized {
		out = append(out, name+": sizes cannot be read, and retention.bytes is set")
	}
	if last := l.Segments[len(l.Segments)-1]; timed && !last.HasTimestamp && l.Marks.Start < l.Marks.End {
		out = append(out, name+": its record timestamps are unknown")
	}
	return out
}

// dependsOnSegments reports whether the proposed limits alone may not keep a reader's backlog.
func (l changedLog) dependsOnSegments(r forecast.GroupOnLog) bool {
	proposed := activeLimits(l.proposed)
	lagUnknown := r.Position < l.Marks.End && !r.Lag.IsKnown()
	return lagUnknown || proposed.Longest(l.leastFor(r).limits) != proposed
}

// Cutoffs returns, for each log, the timestamp lookup that finds the first record to survive the
// proposed retention.ms. Once the predictor has the results, WhatIf is exact for segments rolled by
// time.
func Cutoffs(changes []Change, logs []forecast.Log) []model.TimestampLookup {
	var out []model.TimestampLookup
	for _, l := range logs {
		if age, ok := applyChanges(l.Settings, changes).TimeLimit(); ok {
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
