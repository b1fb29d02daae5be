package scenario

import (
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Record holds the ground truth and the forecasts of one pair.
type Record struct {
	Pair      Pair
	Scenario  Scenario
	Group     Group
	Start     int64              // log start offset in the first sample
	Samples   []kafkatest.Sample // of the log, oldest first
	Moves     []kafkatest.Change // log start advances, oldest first
	Commits   []Commit           // oldest first
	Happened  []Happening        // the scenario's events, oldest first
	Polls     []Poll             // oldest first
	PollEvery time.Duration
	Check     time.Duration // log.retention.check.interval.ms of the broker

	received map[int64]bool // offsets delivered to the group's members
}

// Commit is a committed offset. It took effect between Sent and Acked.
type Commit struct {
	Offset      int64
	Sent, Acked time.Time
}

// Happening is an event that has been run.
type Happening struct {
	Name       string
	Kind       Accident
	Group      string // the affected group; empty for a topic event
	Mends      bool   // a stopped group resumes
	Begin, End time.Time
	Breaks     bool // it is unforeseeable and changes what is deleted
	Recreates  bool // it replaces the topic, so offsets are not comparable across it
}

// Poll is one reading of a pair's forecast. Forecast is nil if there was none.
type Poll struct {
	At       time.Time
	Forecast *Forecast
}

// deletion is the log start advance that deleted an offset.
type deletion struct {
	move kafkatest.Change
	// disrupted is true if an unforeseeable event came between the forecast and the deletion.
	disrupted bool
	// ok is false if the run ended or the topic was re-created first.
	ok bool
	// already is true if the offset had been deleted before the forecast.
	already bool
}

// deletionOf finds the deletion of offset p after time m.
func (r *Record) deletionOf(p int64, m time.Time) deletion {
	start := r.Start
	for _, c := range r.Moves {
		if !c.Before.After(m) {
			start = c.To
			continue
		}
		switch {
		case start > p:
			return deletion{already: true}
		case c.Recreated:
			return deletion{disrupted: true}
		case c.To > p:
			return deletion{move: c, ok: true, disrupted: r.disruptedBetween(m, c.Before)}
		}
	}
	return deletion{already: start > p}
}

// disruptedBetween reports whether an unforeseeable event overlaps the interval.
func (r *Record) disruptedBetween(from, to time.Time) bool {
	for _, h := range r.Happened {
		if h.Breaks && h.Begin.Before(to) && h.End.After(from) {
			return true
		}
	}
	return false
}

// Positions returns the range of the committed offset during an interval. ok is false if there was
// no commit.
func (r *Record) Positions(from, to time.Time) (least, greatest int64, ok bool) {
	for i, c := range r.Commits {
		if !r.inForce(i, from, to) {
			continue
		}
		if !ok {
			least, greatest, ok = c.Offset, c.Offset, true
		}
		least, greatest = min(least, c.Offset), max(greatest, c.Offset)
	}
	return least, greatest, ok
}

// committedAt reports whether offset was the committed offset at some time in the interval.
func (r *Record) committedAt(offset int64, from, to time.Time) bool {
	for i, c := range r.Commits {
		if c.Offset == offset && r.inForce(i, from, to) {
			return true
		}
	}
	return false
}

// dropDelay is how long a broker may take to drop the commits on a topic that was deleted.
const dropDelay = 2 * time.Second

// inForce reports whether OffsetFetch could have returned commit i during the interval. That holds
// from when it was sent until the next commit was acknowledged or the topic was deleted.
func (r *Record) inForce(i int, from, to time.Time) bool {
	c := r.Commits[i]
	if c.Sent.After(to) || i+1 < len(r.Commits) && r.Commits[i+1].Acked.Before(from) {
		return false
	}
	for _, h := range r.Happened {
		if h.Recreates && c.Sent.Before(h.Begin) && h.End.Add(dropDelay).Before(from) {
			return false
		}
	}
	return true
}

// forecasts returns the forecasts with distinct MadeAt, oldest first.
func (r *Record) forecasts() []*Forecast {
	var all []*Forecast
	for _, p := range r.Polls {
		if f := p.Forecast; f != nil && (len(all) == 0 || f.MadeAt.After(all[len(all)-1].MadeAt)) {
			all = append(all, f)
		}
	}
	return all
}
