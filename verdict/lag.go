package verdict

// This file says how far a group is behind. No alert depends on it.

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/unread"
)

// Lag is the age of the oldest unread record on the worst of some partitions. The zero value covers no partition.
type Lag struct {
	Age    model.Maybe[model.Millis]
	Margin model.Millis // Margin is that of [forecast.Backlog.AgeMargin].
	Trend  Trend        // Trend is set only for a whole topic.
	// CatchUp is the time until the group has read its backlog. It is 0 unless the trend is CatchingUp.
	CatchUp model.Millis
	// Partial is set if the age on some partition is unknown or leaves out older records, so that Age is only a lower bound.
	Partial bool
	// Carried is set if a committed offset comes from an earlier poll.
	Carried bool

	inUse   bool // The group is expected to read these partitions.
	keepsUp bool // The group's commit interval explains the age.
	// lastProgress is in Unix seconds, or 0. It is set only for a whole topic, and fits into the padding of a Verdict.
	lastProgress uint32
}

// Trend is the direction in which a group's backlog changes. Its values appear in the label "trend".
type Trend string

// These are the trends.
const (
	NoTrend       Trend = ""
	FallingBehind Trend = "falling_behind"
	CatchingUp    Trend = "catching_up"
)

// LagOf returns the lag of a verdict's group on its topic.
func LagOf(v *Verdict) Lag { return v.lag }

// LagOn is LagOf for a group and topic among some sorted verdicts.
func LagOn(verdicts []Verdict, key model.ReaderKey) Lag {
	if v := find(verdicts, key); v != nil {
		return v.lag
	}
	return Lag{}
}

// PairLag returns the lag on one partition.
func PairLag(f *forecast.Pair, requirement unread.Requirement) Lag {
	if hasNoPosition(f) {
		return Lag{}
	}
	return Lag{
		Age: f.Backlog.Age, Margin: f.Backlog.AgeMargin, Partial: !f.Backlog.Age.IsKnown() || f.HasOlderRecords(),
		inUse:   requirement.MustRead(!f.Status.Retired()),
		keepsUp: f.State == model.Known(forecast.CaughtUp),
	}
}

func hasNoPosition(f *forecast.Pair) bool {
	return f.Status == forecast.StatusNeverCommitted && !f.Lag().IsKnown()
}

// CompareLags orders the worse lag last. A partition that is in use is worse than any that the group has left.
func CompareLags(a, b Lag) int {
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
	if CompareLags(other, *l) > 0 {
		*l, other = other, *l
	}
	if other.Partial && other.inUse == l.inUse {
		l.Partial = true
	}
}

// IsUpperBound reports whether the true age may be anything up to Age plus Margin.
func (l Lag) IsUpperBound() bool { return l.Margin > 0 && l.Margin >= l.Age.Or(0) }

// BehindBy returns the figure that every output shows. It is a lower bound if the lag is partial.
func (l Lag) BehindBy() model.Maybe[model.Millis] {
	age, known := l.Age.Get()
	if l.Partial {
		return model.MaybeOf(age-l.Margin, age > l.Margin)
	}
	return model.MaybeOf(age, known && !l.IsUpperBound())
}

// Backlog returns the least age of a lag that matters: it is 0 if the group keeps up or has left the partitions.
func (l Lag) Backlog() model.Millis {
	if !l.inUse || l.keepsUp {
		return 0
	}
	return max(0, l.Age.Or(0)-l.Margin)
}

// IsBehind reports whether a group in use is certainly further behind than polls and commits explain.
func (l Lag) IsBehind(poll model.Millis) bool { return l.Backlog() > threshold.NoisePolls*poll }

// lagOn returns the lag on all of a group's partitions of a topic, without a trend.
func (e *evaluation) lagOn(pairs []forecast.Pair, requirement unread.Requirement) (lag Lag) {
	var hasUndated, isCarried bool
	lastProgress := model.Forever
	for i := range pairs {
		f := &pairs[i]
		own := PairLag(f, requirement)
		if f.IsStale(e.now, e.in.MaxAge) {
			own = Lag{Partial: true, inUse: own.inUse}
		}
		lag.Add(own)
		if f.HasStopped(e.now) {
			lastProgress = min(lastProgress, f.Pace.ProgressAt.Or(model.Forever))
		}
		hasUndated = hasUndated || hasNoPosition(f) && f.Unconsumed.Offsets.Or(0) > 0
		isCarried = isCarried || f.Position.ReadAt.Or(e.now) < e.snapshot.Started && f.Standing.GroupKind != model.KindExternal
	}
	lag.Partial = lag.Partial || hasUndated
	lag.Carried = isCarried
	if lastProgress != model.Forever {
		lag.lastProgress = uint32(lastProgress / 1000)
	}
	return lag
}

// ReadRate returns the offsets per second that a group reads on a partition. It is unknown for a few polls after a group that
// is behind has started or was reset.
func ReadRate(report *forecast.Report, f *forecast.Pair) model.Maybe[float64] {
	switch {
	case f.Quality.Reason == model.Known(forecast.Stale):
		return model.Maybe[float64]{}
	case f.Status != forecast.StatusActive || f.Position.HasExpired():
		return model.Known(0.0)
	case f.KeepsUp():
		return report.WriteRate(f.Key.PartitionKey)
	}
	return f.Pace.RecentRead
}

// BehindSince returns about when a group that is behind on a topic last kept up. pair returns a forecast of its report by index.
func BehindSince(v *Verdict, pair func(int) forecast.Pair, now model.Instant, poll model.Millis) model.Maybe[model.Instant] {
	if !v.lag.IsBehind(poll) {
		return model.Maybe[model.Instant]{}
	}
	since := now.Add(-v.lag.BehindBy().Or(v.lag.Backlog())) // A group that was first seen behind has been so for at least as long as a record has waited.
	for i := v.From; i < v.To; i++ {
		f := pair(i)
		// No poll sees a short run of a job keep up.
		lastCommitWasAtEnd := f.Backlog.Age.Or(0) <= now.Sub(f.Pace.ProgressAt.Or(now))+threshold.NoisePolls*poll
		if PairLag(&f, v.Requirement).IsBehind(poll) && !lastCommitWasAtEnd {
			since = min(since, f.Pace.KeptUpAt.Or(since))
		}
	}
	return model.Known(since)
}

// LastProgress returns when a group last advanced on the partition that has waited longest, if it has stopped or stalled with
// unread records.
func (l Lag) LastProgress() model.Maybe[model.Instant] {
	return model.MaybeOf(model.Instant(l.lastProgress)*1000, l.lastProgress != 0)
}
