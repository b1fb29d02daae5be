package advice

import (
	"math"

	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// smallest returns the retention that covers Factor times the largest lag, current or past. In
// bytes, that is Factor times the larger of the lag in bytes and the bytes produced during the lag
// in time. It is no less than WhatIf accepts.
func (q Question) smallest(t readers.Topic, logs []changedLog) Smallest {
	out := Smallest{Lag: q.Seen}
	var least topicconfig.Limits
	for _, l := range logs {
		least = least.Longest(localLimits(l.Settings)) // Brokers reject a limit below the local one.
		for _, r := range l.Readers {
			if d := r.Lag.Or(0); d > out.Lag.Time {
				out.Lag.Time, out.Lag.Group, out.Lag.Partition = d, r.Group, l.Key.Partition
			}
			if n := l.unreadBytes(r); n > out.Lag.Bytes {
				out.Lag.Bytes, out.Lag.BytesGroup, out.Lag.BytesSeenOn = n, r.Group, l.Key.Partition
			}
			least = least.Longest(l.leastFor(r))
		}
	}
	for _, r := range t.Readers {
		if r.Standing.IsLeftOut() || len(logs) == 0 {
			continue
		}
		if r.Time.Usual > out.Lag.Time {
			out.Lag.Time, out.Lag.Group = r.Time.Usual, r.Group
		}
		least = least.Longest(t.Needs(t.AtBusiest(r.Largest()), 0))
		if r.Standing != readers.Reads { // No lower limit is known to be safe for it.
			least = least.Longest(topicconfig.LimitsOf(logs[0].Settings))
		}
	}
	if out.Lag.Time > 0 {
		out.RetentionMs = model.Known(topicconfig.Longest(least.Age, times(q.Factor, out.Lag.Time)))
	}
	if out.Lag.Bytes > 0 {
		bytes := max(out.Lag.Bytes, t.MostWritten(out.Lag.Time))
		out.RetentionBytes = model.Known(topicconfig.Longest(least.Size, times(q.Factor, bytes)))
	}
	if len(logs) > 0 {
		out.keepUnprovenLimits(t, topicconfig.LimitsOf(logs[0].Settings))
	}
	return out
}

// keepUnprovenLimits raises each limit to the present one if a stopped group was not watched for as long as it lasts.
func (s *Smallest) keepUnprovenLimits(t readers.Topic, present topicconfig.Limits) {
	if age, known := s.RetentionMs.Get(); known && t.MayOutwait(topicconfig.Limits{Age: age, Size: topicconfig.Unlimited}) {
		s.RetentionMs = model.Known(topicconfig.Longest(age, present.Age))
	}
	if size, known := s.RetentionBytes.Get(); known && t.MayOutwait(topicconfig.Limits{Age: topicconfig.Unlimited, Size: size}) {
		s.RetentionBytes = model.Known(topicconfig.Longest(size, present.Size))
	}
}

func times[T ~int64](factor float64, n T) T { return model.Saturate[T](math.Ceil(factor * float64(n))) }

func (l changedLog) unreadBytes(r forecast.GroupOnLog) model.Bytes {
	if !l.Sized || r.Position >= l.Marks.End {
		return 0
	}
	return model.TotalSize(l.Segments) - r.Before
}

// leastFor returns limits under which WhatIf finds no loss for a reader. They keep its backlog until it is read or the
// horizon has passed, and for two retention checks more.
func (l changedLog) leastFor(r forecast.GroupOnLog) topicconfig.Limits {
	wait := 2 * l.Check
	unread := l.Marks.End - max(r.Position, l.Marks.Start)
	if rate, known := r.Rate.Get(); known && unread > 0 {
		wait += min(WhatIfHorizon, model.Saturate[model.Millis](1000*float64(unread)/rate))
	}
	written := model.Saturate[model.Bytes](max(l.Arriving, l.ByteRate.Or(0)) * float64(wait) / 1000)
	return topicconfig.Limits{Age: r.Lag.Or(0) + wait, Size: model.Sum(l.unreadBytes(r), written)}
}
