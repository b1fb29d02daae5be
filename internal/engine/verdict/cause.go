package verdict

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

const emptyState = "Empty"

// causeOf returns why the condition's partition is at risk.
func (s *subject) causeOf(c *condition) Cause {
	f := c.pair
	status, state := StatusOf(f), f.State.Or(0)
	switch {
	case c.risk == Unknown:
		return NoCause
	case c.risk == Skipped, c.risk == Lost:
		return Reset
	case !status.Expected():
		return Cause(status.String())
	case f.StaleAge.IsKnown():
		return StaleOffsets
	case state == predictor.Batch:
		return Batch
	case s.membersLeft(f), c.risk == OffsetsExpired && !s.snapshot.Groups[s.group].HasMembers():
		return NoMembers
	case status == predictor.StatusStopped && f.Inputs.GroupState == emptyState && len(s.previous) > 0 && s.previous[0].state.Cause == NoMembers:
		return NoMembers // a commit after an expiry has created the group anew, without a protocol type
	case s.hasLeft():
		return Left
	case f.OpenTransaction:
		return OpenTransaction
	case status == predictor.StatusStopped, state == predictor.Stalled:
		return Stalled
	case state == predictor.Rebalancing:
		return Rebalancing
	case f.Lag == model.Known[model.Offset](0):
		return NoCause
	case f.Inputs.Pace.IsKnown() && f.Inputs.ProduceRate.IsKnown():
		return Slow
	}
	return Behind
}

// hasLeft reports whether the group has members, of which none subscribes to the topic.
func (s *subject) hasLeft() bool {
	g := s.snapshot.Groups[s.group]
	return g.HasMembers() && g.Subscribed != nil && !g.Subscribed[s.topic]
}

// membersLeft is false for a group that only commits, which is always listed as empty.
func (s *subject) membersLeft(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.Empty) || f.Inputs.GroupState == emptyState && s.snapshot.Groups[s.group].ProtocolType != ""
}

// why returns the sentence for a cause.
func (s *subject) why(c *condition, a state) string {
	switch a.Cause {
	case NoMembers:
		return "It has stopped: it has no members."
	case Stalled:
		if slices.ContainsFunc(s.pairs, func(f *predictor.Forecast) bool { return f.Status == predictor.StatusActive && f.Inputs.Pace.Or(0) > 0 }) {
			return "It has stalled on some partitions: their committed offsets do not advance."
		}
		return "It has stalled: its committed offsets do not advance."
	case OpenTransaction:
		return "It is blocked by an open transaction at the last stable offset."
	case Slow:
		return a.Rates.sentence()
	case Rebalancing:
		return "It is rebalancing."
	case Batch:
		return "It reads in batches."
	case StaleOffsets:
		return "Its offsets are stale: the consumer has stopped, or their source is broken."
	case Behind:
		return "It lags, and its consumption rate is not known."
	case Left:
		return leftText
	case Abandoned, NeverCommitted, Remainder:
		return NoteOn(c.pair).Text
	case Reset, NoCause:
	}
	return ""
}

// rates are records per second, over all partitions of a topic.
type rates struct {
	Read    float64 `json:"r"`
	Written float64 `json:"w"`
}

func ratesOf(pairs []*predictor.Forecast) (r rates) {
	for _, f := range pairs {
		written := f.Inputs.ProduceRate.Or(0)
		read := f.Inputs.Pace.Or(0)
		if f.State == model.Known(predictor.CaughtUp) {
			read = written
		}
		r.Read += max(0, read)
		r.Written += max(0, written)
	}
	return r
}

// update returns r while it is still a fair description of current.
func (r rates) update(current rates) rates {
	similar := func(a, b float64) bool { return math.Abs(a-b) <= rateTolerance*max(a, b) }
	if similar(r.Read, current.Read) && similar(r.Written, current.Written) && (r.Read < r.Written) == (current.Read < current.Written) {
		return r
	}
	return current
}

func (r rates) sentence() string {
	read, written := roundRate(r.Read, 2), roundRate(r.Written, 2)
	if read == written {
		read, written = roundRate(r.Read, 3), roundRate(r.Written, 3)
	}
	if r.Read < r.Written {
		return fmt.Sprintf("It reads %s of the %s records written each second.", read, written)
	}
	return fmt.Sprintf("It reads %s records each second while %s are written, and has a backlog.", read, written)
}

// roundRate writes a rate with that many significant digits, and no exponent.
func roundRate(rate float64, digits int) string {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(rate, 'g', digits, 64), 64)
	if rounded >= 1000 {
		return human.Int(model.Saturate[int64](rounded))
	}
	return strconv.FormatFloat(math.Round(rounded*1e4)/1e4, 'f', -1, 64)
}
