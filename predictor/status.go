package predictor

import "kafka-retention-exporter/model"

// Status classifies a pair by whether its group is expected to read the partition. docs/pairs.md has the rules.
type Status uint8

// The statuses. Only active and stopped pairs can page before a loss.
const (
	StatusActive         Status = iota // reading, or not known to have stopped
	StatusStopped                      // stalled, or without members
	StatusAbandoned                    // the group was found below the log start and has shown no activity since
	StatusLeft                         // the group went on without this topic
	StatusNeverCommitted               // the group has no committed offset on this partition
	StatusRemainder                    // only a few offsets at the end of an idle log are unread, probably not records
)

var statusWords = [...]string{"active", "stopped", "abandoned", "left", "never_committed", "remainder"}

// String returns the value of the status label and JSON field.
func (s Status) String() string {
	if int(s) >= len(statusWords) {
		return "invalid"
	}
	return statusWords[s]
}

// Expected reports whether the group is expected to consume the pair's unread offsets. If not, Forecast.Unconsumed
// describes them.
func (s Status) Expected() bool { return s == StatusActive || s == StatusStopped }

// Retired reports whether the committed offset is probably obsolete. Losses are then counted but do not page, and the
// offset may be deleted or expire without an alert.
func (s Status) Retired() bool { return s == StatusAbandoned || s == StatusLeft }

// Unconsumed describes offsets that may hold records and that the group is not expected to read.
type Unconsumed struct {
	Offsets model.Maybe[model.Offset] // how many are still in the log
	// Deadline is when retention deletes the first of them: model.Forever if nothing is at stake.
	Deadline model.Maybe[model.Instant]
	Deleted  bool // some are gone already, and Deadline is when that was seen
}

func nothingUnconsumed() Unconsumed {
	return Unconsumed{Offsets: model.Known[model.Offset](0), Deadline: infinite()}
}

// statusOf classifies a pair, which is nil before its first commit. It returns StatusActive for stopped pairs too:
// classify separates the two once the state is known.
func statusOf(g *model.Group, q *pair) Status {
	_, answered := g.OffsetsRead.Get()
	switch {
	case q == nil && answered && g.Refused == "":
		return StatusNeverCommitted
	case q == nil:
		return StatusActive
	case q.activity.Abandoned:
		return StatusAbandoned
	case q.activity.Left:
		return StatusLeft
	case !q.hasOffset() && q.loss.last != 0: // its topic was re-created
		return StatusNeverCommitted
	case q.remainder.current() && !q.absent && !q.isLost():
		return StatusRemainder
	}
	return StatusActive
}

// classify sets Status and Unconsumed of an otherwise complete forecast on the partition of p.plan.
func (p *Predictor) classify(f *Forecast, g *model.Group, q *pair) {
	f.Status, f.Inputs.GroupKind = statusOf(g, q), g.Kind
	if q != nil && q.remainder != nil && f.Lag.IsKnown() && !q.isLost() {
		// The estimates skip a remainder. Lag and floor do not depend on that assumption.
		committed, _ := q.position.Get()
		exact := p.stoppedAt(g, committed)
		f.Lag = exact.Lag
		if floor, ok := exact.Floor.Get(); !ok || valueOr(f.Floor, floor) > floor {
			f.Floor = exact.Floor
		}
	}
	switch f.Status {
	case StatusAbandoned, StatusLeft:
		f.Unconsumed = f.unconsumed()
	case StatusNeverCommitted:
		if !commitsOffsets(g) {
			f.Unconsumed = nothingUnconsumed()
		} else if !g.Lapsed(p.plan.now) {
			p.unconsumedFrom(f, g, 0)
		}
	case StatusRemainder:
		p.unconsumedFrom(f, g, q.remainder.NoRecordsBelow)
		if at := q.remainder.DeletedAt; at != 0 && p.plan.now.Sub(at) < remainderDeletedFor {
			f.Unconsumed.Deadline, f.Unconsumed.Deleted = model.Known(at), true
		}
	default:
		state, _ := f.State.Get()
		if state == Stalled || state == Empty || state == Lost && (consumersLeft(g) || !q.committedLately(p.plan.now, p.cfg.Poll)) {
			f.Status = StatusStopped
		}
	}
}

// committedLately works below the log start too, where q.pace is not updated.
func (q *pair) committedLately(now model.Instant, poll model.Millis) bool {
	return now.Sub(max(q.committedAfter, q.pace.lively)) <= q.pace.parting(poll)
}

// commitsOffsets is false for groups that use Kafka only to assign partitions.
func commitsOffsets(g *model.Group) bool { return len(g.Offsets) > 0 }

// unconsumedFrom sets f.Unconsumed to the offsets from the given one on, unless a commit is probably on its way.
func (p *Predictor) unconsumedFrom(f *Forecast, g *model.Group, from model.Offset) {
	stopped := p.stoppedAt(g, from)
	f.Unconsumed = stopped.unconsumed()
	if g.HasMembers() && stopped.barelyBehind(p.plan.now) {
		f.Unconsumed.Deadline = infinite()
	}
	if !f.InputsAt.IsKnown() {
		f.InputsAt = stopped.InputsAt
	}
}

// stoppedAt forecasts a consumer without history at an offset, or at the log start if that is higher.
func (p *Predictor) stoppedAt(g *model.Group, offset model.Offset) (f Forecast) {
	part, now := p.plan.partition, p.plan.now
	start, _ := part.start.Get()
	offset = max(offset, start)
	q := pair{position: model.ReadAt(offset, now)}
	j := judge{group: g, pair: &q, part: part, now: now, cfg: p.cfg, position: offset, plan: &p.plan, times: 1}
	if _, ok := j.bind(); ok {
		f.InputsAt = model.Known(j.inputsAt())
		j.measures(&f)
		j.instants(&f)
	}
	return f
}

// unconsumed returns what the pair loses if it never reads again.
func (f *Forecast) unconsumed() Unconsumed {
	lost := f.State == model.Known(Lost)
	if lag, ok := f.Lag.Get(); ok && lag == 0 && !lost {
		return nothingUnconsumed()
	}
	return Unconsumed{Offsets: f.Lag, Deadline: f.Stopped, Deleted: lost}
}

func valueOr[T any](m model.Maybe[T], fallback T) T {
	if v, ok := m.Get(); ok {
		return v
	}
	return fallback
}
