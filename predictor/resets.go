package predictor

import (
	"math"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/reset"
)

// resetState connects a pair to package reset.
type resetState struct {
	tracker *reset.Tracker // nil unless a deletion is near or has just happened
	// nextTimestamp is at or before the timestamp of the first unread record, in Unix seconds; 0 if unknown.
	nextTimestamp uint32
	sampled       bool // the pair is in Report.Sample
	purges        bool // the log start follows the group's commits: it deletes what it has read
	jumped        bool // the last poll's committed offset is the result of a reset
}

// waiting reports whether a loss is not to be counted yet.
func (r *resetState) waiting() bool { return r.tracker != nil && r.tracker.Waiting() }

// detectReset takes a poll's committed offset, before the pair does.
func (q *pair) detectReset(s *model.Snapshot, part *partition, g *model.Group, commit model.Read[model.Commit]) []reset.Gap {
	c, fresh := commit.FreshSince(s.Started)
	start, hasStart := part.start.Get()
	end, hasEnd := part.end.Get()
	q.reset.jumped = false
	if g.Kind == model.KindShare || q.absent || q.recreated || !q.loss.started {
		q.reset.tracker = nil
		return nil
	}
	if !fresh || !hasStart || !hasEnd {
		return nil
	}
	_, startFresh := part.start.FreshSince(s.Started)
	r := reset.Reading{Start: start, Committed: c.Offset, End: end, OldStart: !startFresh}
	r.At, _ = commit.At()

	var gaps []reset.Gap
	if q.reset.tracker == nil && q.mayBeReset(part, r) {
		q.reset.tracker = new(q.newTracker(part))
	}
	if t := q.reset.tracker; t != nil {
		gaps = q.track(t, g, r)
		previous, _ := q.position.At()
		q.reset.jumped = t.JumpedSince(previous)
		if t.Idle() && !q.reset.sampled {
			q.reset.tracker = nil
		}
	}
	q.notePurge(r)
	return gaps
}

// mayBeReset reports whether a reading of a pair without a tracker needs one. A group that keeps up
// follows every burst of its producers, so its jumps mean nothing.
func (q *pair) mayBeReset(part *partition, r reset.Reading) bool {
	previous, _ := q.position.Get()
	switch {
	case q.isLost() || r.Committed < r.Start:
		return true
	// Kafka Streams purges its repartition topics up to its own commits.
	case q.pace.near || q.reset.purges || strings.HasSuffix(part.key.Topic, "-repartition"):
		return false
	}
	return r.Committed > previous && (r.OldStart || r.Start > previous)
}

// notePurge learns from each deletion whether it ended just behind a group that was reading normally,
// at a time when no deletion by retention was expected there.
func (q *pair) notePurge(r reset.Reading) {
	if n := q.pace.trail.len(); n >= 2 && r.Start > q.loss.counted {
		q.reset.purges = q.reset.tracker == nil && !q.reset.jumped && !q.isLost() && r.Start >= q.pace.trail.position(n-2)
	}
}

// newTracker starts from the last poll that the pair has taken.
func (q *pair) newTracker(part *partition) reset.Tracker {
	last := reset.Reading{Start: q.loss.counted}
	last.Committed, _ = q.position.Get()
	last.At, _ = q.position.At()
	last.End = last.Committed
	if first, _, ok := part.ends.First(); ok && first.Sub(last.At) < part.poll {
		last.End = model.Offset(part.ends.At(last.At))
	}
	if q.isLost() && last.Start <= last.Committed { // restarted before the loss was counted
		last.Start, _ = part.start.Get()
	}
	last.Committed = q.remainder.skip(last.Committed)

	history, advancedAt := &q.pace.trail, last.At
	if history.len() > 0 && history.newest == last.Committed {
		advancedAt = q.pace.lively
	}
	t := reset.New(part.poll, last, advancedAt)
	for i := 1; i < history.len(); i++ {
		// The first point is when the offset was first seen, not when it was committed.
		if history.at(i) > q.pace.regime && (i > 1 || history.len() == 2) {
			t.AddStep(reset.Step{Offsets: history.position(i) - history.position(i-1), Took: min(history.at(i), q.pace.lively).Sub(history.at(i - 1))})
		}
	}
	return t
}

func (q *pair) track(t *reset.Tracker, g *model.Group, r reset.Reading) []reset.Gap {
	r.Committed, r.Counted, r.NoMembers = q.remainder.skip(r.Committed), q.loss.counted, consumersLeft(g)
	return t.Observe(r)
}

// countGap adds a gap to the pair's counters and to the loss records. It returns false if all of it
// was counted before.
func (p *Predictor) countGap(key model.PairKey, g *model.Group, q *pair, gap reset.Gap) bool {
	skipped := OffsetRange{gap.Start, gap.Resumed}
	if gap.Lost == 0 && skipped.Len() == 0 {
		return false
	}
	q.loss.add(int64(gap.Lost), gap.At)
	q.loss.counted = max(q.loss.counted, gap.Start)
	r := q.lossRecord(key, g, gap.At)
	r.Deleted = OffsetRange{min(gap.From, gap.Start), gap.Start}
	r.Lost, r.Inferred = int64(gap.Lost), !gap.Observed
	if skipped.Len() > 0 {
		r.Skipped = skipped
		q.loss.skipped += skipped.Len()
		if g.HasMembers() { // an operator who moves a stopped group is not paged for it
			q.loss.last = gap.At
		}
	}
	p.losses.add(r)
	return true
}

func (q *pair) lossRecord(key model.PairKey, g *model.Group, at model.Instant) LossRecord {
	return LossRecord{
		Group: key.Group, Topic: key.Topic, Partition: key.Partition, TopicID: q.topic, External: g.Kind == model.KindExternal,
		At: at, Updated: at, FromTime: model.Instant(q.reset.nextTimestamp) * 1000,
	}
}

// noteNextTimestamp keeps the record timestamp at the first unread offset, which cannot be looked up
// once that offset is deleted.
func (q *pair) noteNextTimestamp(part *partition) {
	committed, ok := q.position.Get()
	if !ok || q.reset.tracker != nil && !q.reset.tracker.Idle() && q.reset.nextTimestamp != 0 {
		return
	}
	at, _ := part.times.Newest(max(committed, q.loss.counted))
	q.reset.nextTimestamp = uint32(min(max(0, valueOr(at, 0)/1000), math.MaxUint32))
}
