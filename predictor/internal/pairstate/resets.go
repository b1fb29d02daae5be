package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
	"kafka-retention-exporter/predictor/internal/retention"
)

// resetDetector runs a reset.Tracker while a deletion is near or has just happened. It only reads the Pair.
type resetDetector struct {
	tracker       *reset.Tracker
	nextTimestamp uint32 // Unix seconds at or before the first unread record; 0 if unknown
	sampled       bool   // offsets are read between polls
	purges        bool   // the group deletes what it has read, so the log start follows its commits
	obsolete      bool   // the last poll's commit was; see isObsolete
	jumped        bool   // the consumption history has not seen the offset after a reset yet
}

// observe takes a poll before the pair does.
func (d *resetDetector) observe(q *Pair, p *Poll) (gaps []reset.Gap) {
	l := p.Partition.Log()
	removed := q.removed && p.Snapshot.Started.Sub(q.readAt) > missingPolls*l.Poll()
	if removed || q.recreated || !q.counter.started || q.sourceHadGap(p) {
		d.tracker = nil
		return nil
	}
	commit, fresh := p.Commit.FreshSince(p.Snapshot.Started)
	if !fresh {
		return nil
	}
	if commit.Unfinished == model.Known[model.Offset](0) { // a share group has acknowledged everything
		d.tracker = nil
		return nil
	}
	_, freshStart := l.StartRead().FreshSince(p.Snapshot.Started)
	r := reset.Reading{Start: l.Start(), Committed: q.share.skipFinished(commit.Offset), End: l.End(), OldStart: !freshStart, OldEnd: !p.hasEnd()}
	r.At, _ = p.Commit.At()
	startAt, _ := l.StartRead().At()
	r.EarlyStart = freshStart && r.At.Sub(startAt) > minResetTime // as when another broker hangs
	if r.OldEnd {
		r.End = max(r.Committed, l.ExpectedEnd(r.At))
	}

	// A group that keeps up jumps with every burst.
	harmless := q.consumer.State().KeepsUp || d.purges || retention.PurgedByStreams(p.Key.Topic)
	suspect := q.counter.Below() || r.Committed < r.Start || !harmless && r.Committed > q.offset && (r.OldStart || r.EarlyStart || r.Start > q.offset)
	if suspect || d.tracker != nil {
		t := d.resume(q, l) // on the stack: that of a lagging group is usually idle again at once
		gaps = track(&t, q, p.Group, r)
		d.jumped, d.tracker = d.jumped || t.JumpedSince(q.readAt), nil
		if !t.Idle() || d.sampled || r.OldEnd {
			d.tracker = new(t)
		}
	}
	// A purge is an unexpected deletion that ends just behind a group that reads normally.
	if previous, _, ok := q.consumer.Recent(1); ok && r.Start > q.counter.counted {
		unexpected := d.purges || !p.Partition.StartIsBase()
		d.purges = unexpected && d.tracker == nil && !d.jumped && !q.counter.Below() && r.Start >= previous
	}
	return gaps
}

// isObsolete reports whether a commit moves a reading group back to an offset that was deleted before the previous
// poll. That undoes no reading, unless the group stays there. The slower of several consumers may really be there.
func (q *Pair) isObsolete(committed, start model.Offset, now model.Instant) bool {
	if !q.known || q.share != nil || committed >= min(q.offset, q.counter.counted, start) || q.rare().alternation.isConfirmed() {
		return false
	}
	s := q.consumer.State()
	return (q.resets.obsolete || s.Advancing || s.KeepsUp) && now.Sub(s.ActiveAt) <= q.consumer.CommitInterval()+maxObsoleteAge
}

// resume returns a copy of the tracker, or starts one from the last poll that the pair has taken.
func (d *resetDetector) resume(q *Pair, l *history.Log) reset.Tracker {
	if d.tracker != nil {
		return *d.tracker
	}
	last := reset.Reading{At: q.readAt, Start: q.counter.counted, Committed: q.remainder.Skip(q.offset), End: q.offset}
	if first, _, ok := l.Ends().First(); ok && first.Sub(last.At) < l.Poll() {
		last.End = model.Offset(l.Ends().At(last.At))
	}
	if q.counter.Below() && last.Start <= q.offset { // restarted before the loss was counted
		last.Start = l.Start()
	}
	advancedAt := last.At
	if o, _, ok := q.consumer.Recent(0); ok && o == last.Committed {
		advancedAt = q.consumer.State().ActiveAt
	}
	t := reset.New(l.Poll(), last, advancedAt)
	for offsets, took := range q.consumer.Steps {
		t.AddStep(reset.Step{Offsets: offsets, Took: took})
	}
	return t
}

func track(t *reset.Tracker, q *Pair, g *model.Group, r reset.Reading) []reset.Gap {
	r.Obsolete, r.CommitInterval = q.isObsolete(r.Committed, r.Start, r.At), q.consumer.CommitInterval()
	r.Committed, r.Counted, r.NoMembers = q.remainder.Skip(r.Committed), q.counter.counted, ConsumersLeft(g)
	r.External, r.Required = g.Kind == model.KindExternal, q.Required()
	if q.share != nil {
		r.Share, r.Counted = true, max(r.Counted, q.share.counted)
	}
	return t.Observe(r)
}

// SetSampled says whether ObserveSample will be called before the next poll.
func (q *Pair) SetSampled(l *history.Log, sampled bool) {
	if q.resets.sampled = sampled; sampled {
		q.resets.tracker = new(q.resets.resume(q, l))
	}
}

// ObserveSample takes offsets read between polls and returns the losses they show.
func (q *Pair) ObserveSample(g *model.Group, s model.OffsetSample) []Loss {
	if q.resets.tracker == nil {
		return nil
	}
	return q.countGaps(g, track(q.resets.tracker, q, g, reset.Reading{At: s.At, Start: s.LogStart, Committed: q.share.skipFinished(s.Committed), End: s.End, EarlyStart: true, Sampled: true}))
}

// ResetUndecided reports whether the next commits may reveal a loss.
func (q *Pair) ResetUndecided() bool { return q.resets.tracker != nil && q.resets.tracker.Undecided() }

// JumpUnconfirmed reports whether the committed offset is the result of a reset, unless the next commits disprove it.
func (q *Pair) JumpUnconfirmed() bool {
	if q.resets.tracker == nil {
		return false
	}
	_, ok := q.resets.tracker.BeforeJump()
	return ok
}

// NeedsLogStart reports whether counting losses needs the log start at every poll.
func (q *Pair) NeedsLogStart() bool {
	return !q.counter.started || q.counter.Below() || q.resets.tracker != nil
}
