// Package lag sums up by how much time groups are behind, and keeps the last hours of that for the status page. No verdict
// reads it.
package lag

import (
	"cmp"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// noisePolls is how many poll intervals of lag, or of a change in it, the timing of polls and commits can explain.
const noisePolls = 2

// Lag is the age of the oldest unread record on the worst of some partitions. The zero value covers no partition.
type Lag struct {
	Age    model.Maybe[model.Millis]
	Margin model.Millis // Margin is that of [predictor.Forecast.AgeMargin].
	// Partial is set if the age on some partition is unknown, so that Age is only a lower bound.
	Partial bool

	inUse   bool // The group is expected to read these partitions.
	keepsUp bool // The group's commit interval explains the age.
	stopped bool
	paused  model.Millis // paused is the time since the committed offset last advanced.
	rough   bool         // Further timestamp lookups may correct the age by its margin.
}

// Of returns the lag of one pair.
func Of(f *predictor.Forecast, requirement verdict.Requirement) Lag {
	if f.Status == predictor.StatusNeverCommitted && !f.Lag.IsKnown() {
		return Lag{}
	}
	return Lag{
		Age: f.Age, Margin: f.AgeMargin, Partial: !f.Age.IsKnown(),
		inUse:   requirement.MustRead(!f.Status.Retired()),
		keepsUp: f.State == model.Known(predictor.CaughtUp),
		stopped: f.Status == predictor.StatusStopped,
		paused:  f.PositionAt.Or(0).Sub(cmp.Or(f.ProgressAt, f.PositionAt).Or(0)),
		rough:   f.AgeMargin > 0 && !f.NextStamp.IsKnown(),
	}
}

// Compare orders the worse lag last. A partition that is in use is worse than any that the group has left.
func Compare(a, b Lag) int {
	switch {
	case a.inUse == b.inUse:
		return cmp.Compare(a.Age.Or(-1), b.Age.Or(-1))
	case a.inUse:
		return 1
	}
	return -1
}

// Add makes l cover further partitions.
func (l *Lag) Add(other Lag) {
	if Compare(other, *l) > 0 {
		*l, other = other, *l
	}
	if other.Partial && other.inUse == l.inUse {
		l.Partial = true
	}
}

// Backlog returns the least age of a lag that matters: it is 0 if the group keeps up or has left the partitions.
func (l Lag) Backlog() model.Millis {
	if !l.inUse || l.keepsUp {
		return 0
	}
	return max(0, l.Age.Or(0)-l.Margin)
}

// IsBehind reports whether a group in use is certainly further behind than polls and commits explain.
func (l Lag) IsBehind(poll model.Millis) bool { return l.Backlog() > noisePolls*poll }
