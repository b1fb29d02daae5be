package whatif

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/topicconfig"
)

// smallest returns the retention that covers Factor times the largest lag, current or past. In
// bytes, that is Factor times the larger of the lag in bytes and the bytes produced during the lag
// in time. It is no less than WhatIf accepts.
func (q Question) smallest(question lowering.Question, logs []changedLog) Smallest {
	out, t := Smallest{Lag: q.Seen}, question.Habits
	present := topicconfig.LimitsOf(logs[0].Settings)
	var least lowerBounds
	for _, l := range logs {
		least.add(lowerBound{limits: localLimits(l.Settings), why: localLimit})
		for _, r := range l.Readers {
			if d := r.Lag.Or(0); d > out.Lag.Time {
				out.Lag.Time, out.Lag.Group, out.Lag.Partition = d, r.Group, l.Key.Partition
			}
			if n := l.unreadBytes(r); n > out.Lag.Bytes {
				out.Lag.Bytes, out.Lag.BytesGroup, out.Lag.BytesSeenOn = n, r.Group, l.Key.Partition
			}
			least.add(l.leastFor(r))
		}
	}
	for _, r := range t.Readers {
		if r.Standing.IsLeftOut() || slices.Contains(q.AcceptLoss, r.Group) {
			continue
		}
		if r.Time.Usual > out.Lag.Time {
			out.Lag.Time, out.Lag.Group = r.Time.Usual, r.Group
		}
		least.add(lowerBound{limits: t.Needs(t.AtBusiest(r.Largest()), 0), why: earlierLag, group: r.Group})
		if r.Standing != readers.Reads {
			least.add(lowerBound{limits: present, why: doesNotReadOn, group: r.Group})
		}
	}
	multiple := topicconfig.Limits{Age: advice.Times(q.Factor, out.Lag.Time), Size: advice.Times(q.Factor, max(out.Lag.Bytes, t.MostWritten(out.Lag.Time)))}
	least.add(unprovenLimits(t, multiple.Longest(least.limits()), present))
	question.Present = advice.ActiveLimits(logs[0].Settings)
	if group, found := groupAgainst(q.Poll, question, multiple.Longest(least.limits()), q.AcceptLoss); found {
		least.add(lowerBound{limits: present, why: doesNotReadOn, group: group})
	}
	smallest := multiple.Longest(least.limits())
	if out.Lag.Time > 0 {
		out.RetentionMs = model.Known(smallest.Age)
		out.explain(topicconfig.RetentionMs, multiple, least.age)
	}
	if out.Lag.Bytes > 0 {
		out.RetentionBytes = model.Known(smallest.Size)
		out.explain(topicconfig.RetentionBytes, multiple, least.size)
	}
	return out
}

// lowerBound has limits that the smallest retention must reach, and the reason.
type lowerBound struct {
	limits topicconfig.Limits
	why    boundReason
	group  string
}

type boundReason uint8

const (
	localLimit boundReason = iota
	earlierLag
	doesNotReadOn
	watchedBriefly
	readsBacklog
	readsSlowly
	isStopped
)

// String returns the end of a sentence about a limit.
func (b lowerBound) String() string {
	backlog, horizon := "covers the backlog of "+human.Name(b.group), human.Words(advice.WhatIfHorizon)
	switch b.why {
	case localLimit:
		return "is the topic's local limit, because brokers reject a lower one"
	case earlierLag:
		return "covers an earlier lag of " + human.Name(b.group)
	case doesNotReadOn:
		return "stays as it is, because no lower limit is known to be safe for " + human.Name(b.group)
	case watchedBriefly:
		return "stays as it is, because a group that pauses was watched too briefly"
	case readsSlowly:
		return backlog + ", and adds " + horizon + " because that group takes longer to read it"
	case isStopped:
		return backlog + ", and adds " + horizon + " because that group has stopped or was not seen to read"
	default:
		return backlog + " until that group has read it, and for two retention checks more"
	}
}

// lowerBounds has the highest bound on each limit.
type lowerBounds struct{ age, size lowerBound }

func (l *lowerBounds) add(b lowerBound) {
	present := l.limits()
	longest := present.Longest(b.limits)
	if longest.Age != present.Age {
		l.age = b
	}
	if longest.Size != present.Size {
		l.size = b
	}
}

func (l *lowerBounds) limits() topicconfig.Limits {
	return topicconfig.Limits{Age: l.age.limits.Age, Size: l.size.limits.Size}
}

// explain adds the reason for a limit, if a bound raises it above the multiple of the lag.
func (s *Smallest) explain(k topicconfig.Key, multiple topicconfig.Limits, b lowerBound) {
	if k.KeepsLess(multiple.Get(k), b.limits.Get(k)) {
		s.Reasons = append(s.Reasons, string(k)+" "+b.String()+".")
	}
}

// unprovenLimits returns the present value of each limit that lasts longer than a stopped group was watched.
func unprovenLimits(t readers.Topic, smallest, present topicconfig.Limits) lowerBound {
	bound := lowerBound{why: watchedBriefly}
	if t.MayOutwait(topicconfig.Limits{Age: smallest.Age, Size: topicconfig.Unlimited}) {
		bound.limits.Age = present.Age
	}
	if t.MayOutwait(topicconfig.Limits{Age: topicconfig.Unlimited, Size: smallest.Size}) {
		bound.limits.Size = present.Size
	}
	return bound
}

func (l changedLog) unreadBytes(r forecast.GroupOnLog) model.Bytes {
	if !l.Sized || r.Position >= l.Marks.End {
		return 0
	}
	return model.TotalSize(l.Segments) - r.Before
}

// leastFor returns limits under which WhatIf finds no loss for a reader. They keep its backlog until it is read or the
// horizon has passed, and for two retention checks more.
func (l changedLog) leastFor(r forecast.GroupOnLog) lowerBound {
	wait, why := 2*l.Check, readsBacklog
	unread := l.Marks.End - max(r.Position, l.Marks.Start)
	if rate, known := r.Rate.Get(); known && unread > 0 {
		toRead := model.Saturate[model.Millis](1000 * float64(unread) / rate)
		wait += min(advice.WhatIfHorizon, toRead)
		if rate == 0 {
			why = isStopped
		} else if toRead > advice.WhatIfHorizon {
			why = readsSlowly
		}
	}
	written := model.Saturate[model.Bytes](l.byteRate() * float64(wait) / 1000)
	return lowerBound{topicconfig.Limits{Age: r.Lag.Or(0) + wait, Size: model.Sum(l.unreadBytes(r), written)}, why, r.Group}
}
