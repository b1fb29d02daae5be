package whatif

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// LossCause is what removes the records of a Loss.
type LossCause int

// The causes.
const (
	CauseNextCheck  LossCause = iota // the next retention check
	CauseLaterCheck                  // a later one, once the segment is due
	CauseCompaction                  // the log cleaner, if a later record has the same key
	CauseHabit                       // a later check, when the group next has its usual lag; the offsets are unknown
	CauseDeletion                    // the deletion of the topic
)

// String returns the value of the JSON field.
func (c LossCause) String() string {
	switch c {
	case CauseLaterCheck:
		return "later_check"
	case CauseCompaction:
		return "compaction"
	case CauseHabit:
		return "habit"
	case CauseDeletion:
		return "topic_deleted"
	}
	return "next_check"
}

// changedLog is a log with a proposed config.
type changedLog struct {
	forecast.Log
	// others are the groups that only may read, or whose loss is accepted. Only their losses count, and not what is unknown of them.
	others   []forecast.GroupOnLog
	proposed model.Settings
	next     RetentionCheck
	now      model.Instant
}

// evaluate adds a group's loss on this log to out, and reports whether the group is safe.
func (l changedLog) evaluate(r forecast.GroupOnLog, out *Outcome) (safe bool) {
	loss, loses := l.nextLoss(r)
	unread := max(r.Position, l.Marks.Start) < l.Marks.End
	if !loses && unread {
		loss, loses = l.compactionLoss(r)
	}
	if !loses && unread && (!r.KeepsUp || l.exceedsLimit(r)) {
		var due bool
		loss, due = l.laterLoss(r)
		at, _ := loss.At.Get()
		soon := due && at <= l.now.Add(advice.WhatIfHorizon)
		loses = due && l.exceedsLimit(r) || soon && r.Rate.IsKnown()
		switch {
		case !soon && l.timestampUnknown(r):
			out.Unsure = append(out.Unsure, groupCaveat("timestamps_unknown", r.Group, "the timestamps of its unread records on %s/%d are not known", l.Key.Topic, l.Key.Partition))
			return false
		case due && !loses:
			out.Pending = append(out.Pending, loss)
		}
	}
	if loses {
		out.Losing = append(out.Losing, loss)
	}
	return !loses
}

// compactionLoss returns the unread records that the log cleaner could remove sooner. Keys are not visible with Describe ACLs,
// so these are all of them, unless the group reads them before the cleaner can reach them.
func (l changedLog) compactionLoss(r forecast.GroupOnLog) (Loss, bool) {
	wait, isSooner := l.cleanerWaits().Get()
	active := len(l.Segments) - 1
	isBeforeCleaner := r.KeepsUp && (r.Position >= l.Segments[active].Base || !l.switchesCompactionOn())
	readsInTime := r.Lag.IsKnown() && l.leastFor(r).limits.Age <= wait
	if !isSooner || isBeforeCleaner || readsInTime {
		return Loss{}, false
	}
	return l.lossThrough(r, active, CauseCompaction), true
}

// exceedsLimit reports whether the lag already exceeds a proposed limit, so that the unread records
// survive only because they share a segment with newer ones.
func (l changedLog) exceedsLimit(r forecast.GroupOnLog) bool {
	age, timed := l.proposed.TimeLimit()
	size, sized := l.proposed.SizeLimit()
	lag, _ := r.Lag.Get()
	return timed && lag > age || sized && model.TotalSize(l.Segments)-r.Before > size
}

// timestampUnknown reports whether a time limit is proposed and the group's segment has no known
// timestamp.
func (l changedLog) timestampUnknown(r forecast.GroupOnLog) bool {
	_, timed := l.proposed.TimeLimit()
	for i, segment := range l.Segments {
		if model.Upper(l.Segments, i, l.Marks.End) > max(r.Position, l.Marks.Start) {
			return timed && !segment.HasTimestamp
		}
	}
	return false
}

// laterLoss finds the first segment that is due before the group has read it. An unknown
// consumption rate counts as 0.
func (l changedLog) laterLoss(r forecast.GroupOnLog) (Loss, bool) {
	rate, _ := r.Rate.Get()
	due, bytesAfter := l.NextCheck, model.TotalSize(l.Segments)
	for i, segment := range l.Segments {
		bytesAfter -= segment.Size
		if due = max(due, l.due(i, bytesAfter)); due == model.Forever {
			break
		}
		reached := float64(max(r.Position, l.Marks.Start)) + rate*float64(due.Sub(l.now))/1000
		if reached >= float64(model.Upper(l.Segments, i, l.Marks.End)) {
			continue
		}
		loss := l.lossThrough(r, i, CauseLaterCheck)
		unread := loss.Records()
		loss.From, loss.At = model.Offset(reached), model.Known(due)
		loss.ByAge = l.byAge(r, due)
		loss.Bytes = model.Bytes(float64(loss.Bytes) * float64(loss.Records()) / float64(unread))
		return loss, true
	}
	return Loss{}, false
}

// byAge returns when a group has an unread record as old as the proposed retention.ms, if that is before an estimated deletion.
// The status page goes by that time too.
func (l changedLog) byAge(r forecast.GroupOnLog, estimate model.Instant) model.Maybe[model.Instant] {
	age, timed := l.proposed.TimeLimit()
	lag, isDated := r.Lag.Get()
	at := max(l.NextCheck, l.now.Add(age-lag))
	staysAsOld := lag >= age || r.Rate.Or(0) == 0
	return model.MaybeOf(at, timed && isDated && staysAsOld && !r.SegmentsKnown && at < estimate)
}

// lossThrough returns the unread records up to the end of segment i.
func (l changedLog) lossThrough(r forecast.GroupOnLog, i int, cause LossCause) Loss {
	deleted := l.Segments[:i+1]
	return Loss{
		Group: r.Group, Key: l.Key, From: max(r.Position, l.Marks.Start), To: model.Upper(l.Segments, i, l.Marks.End),
		Unread: l.Marks.End - max(r.Position, l.Marks.Start), Bytes: max(0, model.TotalSize(deleted)-r.Before), BytesUnknown: !l.Sized, UpTo: newestOf(deleted), Cause: cause,
	}
}

// due estimates when segment i, which is followed by bytesAfter bytes, breaches a proposed limit.
func (l changedLog) due(i int, bytesAfter model.Bytes) model.Instant {
	segment, closes, due := l.Segments[i], l.now, model.Forever
	if i == len(l.Segments)-1 {
		open := l.untilRoll()
		segment.Largest, closes = segment.Largest.Add(open), l.now.Add(open)
	}
	if age, timed := l.proposed.TimeLimit(); timed && segment.HasTimestamp {
		due = segment.Largest.Add(age).Add(1)
	}
	limit, sized := l.proposed.SizeLimit()
	switch rate := l.byteRate(); {
	case !sized || !l.Sized:
	case bytesAfter >= limit:
		due = l.now
	case rate > 0:
		due = min(due, advice.AddSeconds(closes, float64(limit-bytesAfter)/rate))
	}
	return due
}

// untilRoll is how long the active segment still receives records; 0 for an idle log.
func (l changedLog) untilRoll() model.Millis {
	first, live := l.ActiveSince.Get()
	if !live {
		return 0
	}
	active := l.Segments[len(l.Segments)-1]
	open := l.proposed.RollAfter() - max(0, active.Largest.Sub(first))
	if rate := l.byteRate(); rate > 0 {
		open = min(open, advice.AddSeconds(l.now, float64(l.proposed.SegmentBytes-active.Size)/rate).Sub(l.now))
	}
	return max(0, open)
}

// byteRate is the expected bytes per second: the rate to plan with, or the present one if that is higher.
func (l changedLog) byteRate() float64 { return max(l.Arriving, l.ByteRate.Or(0)) }
