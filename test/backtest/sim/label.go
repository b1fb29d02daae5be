package sim

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/backtest/track"
)

// truth is the true state of the pair at one poll.
type truth struct {
	at               model.Instant
	topic            int // How often the topic had been deleted and created again.
	committed        model.Offset
	hasOffset        bool
	end              model.Offset
	lost             bool // The committed offset is below the log start.
	groupState       string
	paused           bool                       // The group is not reading.
	idle             model.Millis               // The time since the committed offset last changed.
	rewound          model.Maybe[model.Instant] // When a reset last moved the committed offset back.
	advances         int                        // How often the committed offset has advanced since that reset.
	minRate, maxRate float64                    // The range of recent produce rates, in records per millisecond.
	stale            bool                       // The read failed, so the committed offset is from an earlier poll.
	sized            model.Maybe[model.Bytes]   // The bytes ever produced; known only if the poll read the size.
	restart          bool                       // This is the first poll after a start without a state file.
}

// label adds the true outcomes to a poll, whose true state is m. knownPeak is the highest produce rate that the
// exporter could have known at that poll, in bytes per millisecond.
func (w *world) label(p *track.Poll, m truth, knownPeak float64) {
	p.Gone = w.deletedAt(m)
	p.Loss = w.loss(m)
	p.States = w.states(m)
	if m.stale && p.Seen.Start > m.committed {
		// The group may have moved on since the last successful read, so the deletion of its old offset says nothing.
		p.Gone = model.Maybe[model.Instant]{}
	}
	gone, ok := p.Gone.Get()
	if floor, hasFloor := p.Said.IfStopped.Floor.Get(); ok && hasFloor && floor > gone {
		p.Surge = model.Known(w.peakRate(p.At, gone) / knownPeak)
	}
}

// peakRate returns the highest byte rate (per millisecond) over any poll interval between two
// times.
func (w *world) peakRate(from, to model.Instant) float64 {
	return w.records.peakRate(from.Add(-w.plan.Exporter.Poll), to, w.plan.Exporter.Poll, w.plan.Exporter.Poll/4)
}

// peakRate returns the highest byte rate (per millisecond) over sliding windows of a given length.
func (r *records) peakRate(from, to model.Instant, length, step model.Millis) float64 {
	most := model.Bytes(0)
	for t := from; t.Add(length) <= to; t = t.Add(step) {
		most = max(most, r.arrivedBy(t.Add(length))-r.arrivedBy(t))
	}
	return float64(most) / float64(length)
}

// observedPeak is the highest produce rate that an exporter could know of. It knows rates from its reads of the size
// and, for the time before its start, from the time index in windows of a 24th of the retention.
type observedPeak struct {
	rate  float64       // The peak, in bytes per millisecond.
	total model.Bytes   // The bytes produced up to the last read of the size.
	at    model.Instant // The time of that read, or 0 before the first.
}

// initialPeak returns the peak produce rate that the time index shows for the retention before an exporter's start.
func (r *records) initialPeak(at model.Instant, retention model.Millis) observedPeak {
	return observedPeak{rate: r.peakRate(at.Add(-retention), at, retention/24, retention/96)}
}

// observe raises the peak if the rate since the previous read of the size is higher. total is the bytes ever produced.
// The rate is averaged over at least one poll interval.
func (s *observedPeak) observe(at model.Instant, total model.Bytes, poll model.Millis) {
	if s.at != 0 && at > s.at {
		s.rate = max(s.rate, float64(total-s.total)/float64(max(poll, at.Sub(s.at))))
	}
	s.total, s.at = total, at
}

// deletedAt returns when the log start passed the committed offset, if it did.
func (w *world) deletedAt(m truth) model.Maybe[model.Instant] {
	i := sort.Search(len(w.starts), func(i int) bool {
		s := w.starts[i]
		if s.topic != m.topic {
			return s.topic > m.topic // Offsets of different incarnations of the topic cannot be compared.
		}
		return s.start > m.committed
	})
	if !m.hasOffset || i == len(w.starts) {
		return model.Maybe[model.Instant]{}
	}
	return model.Known(w.starts[i].at)
}

// loss returns when the log start next overtook the group after the poll m, or Forever if it never will. During a loss
// it returns the start of that loss. The result is unknown without a committed offset, and if the episode ended first.
func (w *world) loss(m truth) model.Maybe[model.Instant] {
	if !m.hasOffset {
		return model.Maybe[model.Instant]{}
	}
	i := sort.Search(len(w.losses), func(i int) bool { return w.losses[i].to > m.at })
	switch {
	case i < len(w.losses):
		return model.Known(w.losses[i].from)
	case w.group.Sound || w.drained():
		return model.Known(model.Forever)
	}
	return model.Maybe[model.Instant]{}
}

// drained reports whether the group has read everything and the producer has stopped.
func (w *world) drained() bool {
	return w.group.committed >= w.log.End() && w.producer.next() == model.Forever
}

// truth returns the present true state of the pair.
func (w *world) truth() truth {
	g := w.group
	m := truth{
		at: w.now, topic: w.topic, committed: g.committed, hasOffset: g.exists, end: w.log.End(),
		lost: g.exists && g.committed < w.log.Start(), groupState: g.groupState(w.now), paused: g.paused(w.now),
		idle: w.now.Sub(g.movedAt), rewound: g.rewound, advances: g.advances,
	}
	m.minRate, m.maxRate = w.produceRates(w.now, w.commitInterval())
	return m
}

// commitInterval returns the interval between commits as polls see it, which is at least the poll interval.
func (w *world) commitInterval() model.Millis { return max(w.group.Gap, w.plan.Exporter.Poll) }

// asRead returns m as the exporter knows it. If the read of the offsets failed, the committed offset is that in before.
func (m truth) asRead(before truth, read bool) truth {
	if !read {
		m.topic = before.topic
		m.committed = before.committed
		m.hasOffset = before.hasOffset
		m.stale = true
	}
	return m
}

// states returns the states that count as correct at the poll m, or none if the state cannot be scored. Near a
// threshold or timeout, the states on both sides of it are correct.
func (w *world) states(m truth) []forecast.State {
	gap := w.commitInterval()
	switch {
	case !m.hasOffset || m.stale:
		return nil
	case m.lost:
		return []forecast.State{forecast.Lost}
	}
	var correct []forecast.State
	add := func(s forecast.State) { correct = append(correct, s) }
	if _, ok := m.rewound.Get(); ok && m.advances < 4 {
		add(forecast.Rewound)
	}
	if g := (model.Group{State: m.groupState}); g.Rebalancing() {
		add(forecast.Rebalancing)
	}
	batch := len(w.group.Runs) > 0
	if batch {
		add(forecast.Batch)
	}
	if m.groupState == "Empty" && w.group.Protocol != "" {
		return append(correct, forecast.Empty)
	}
	lag := float64(m.end - m.committed)
	// A group is caught up if its lag was produced in two commit intervals. A factor of 2 either way is tolerated.
	const caughtUpIntervals, tolerance = 2.0, 2.0
	if lag <= caughtUpIntervals*tolerance*m.maxRate*float64(gap) || lag == 0 {
		add(forecast.CaughtUp)
	}
	missedCommit := m.idle > gap && lag > 0
	longIdle := m.idle > 3*gap+6*w.plan.Exporter.Poll && lag > 0
	if missedCommit && (m.paused || longIdle) {
		add(forecast.Stalled)
	}
	if !longIdle && lag > caughtUpIntervals/tolerance*m.minRate*float64(gap) {
		add(forecast.Progressing)
	}
	return correct
}

// produceRates returns the lowest and the highest of three mean produce rates, in records per millisecond: over the
// last gap, over a 24th of the retention, and over a quarter of the retention.
func (w *world) produceRates(at model.Instant, gap model.Millis) (least, most float64) {
	end := w.records.endBy(at)
	for i, span := range [...]model.Millis{gap, w.plan.Retention / 24, w.plan.Retention / 4} {
		rate := float64(end-w.records.endBy(at.Add(-span))) / float64(span)
		if i == 0 {
			least = rate
		}
		least, most = min(least, rate), max(most, rate)
	}
	return least, most
}
