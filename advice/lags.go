package advice

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// Lag is the largest lag seen on a topic: in time (by Group on Partition) and in bytes (by
// BytesGroup on partition BytesSeenOn).
type Lag struct {
	Time        model.Millis
	Group       string
	Partition   int32
	Bytes       model.Bytes
	BytesGroup  string
	BytesSeenOn int32
}

// Lags holds the largest lag seen on each topic.
type Lags map[string]Lag

// With returns a copy of l updated with report, which may be nil, and without deleted topics. The
// lag in time is the age of the largest timestamp up to the next unread record.
func (l Lags) With(s *model.Snapshot, report *forecast.Report) Lags {
	out := make(Lags, len(l))
	for topic, lag := range l {
		if _, exists := s.Topics[topic]; exists {
			out[topic] = lag
		}
	}
	if report == nil {
		return out
	}
	for _, f := range report.All() {
		out.Add(f, report.At)
	}
	return out
}

// Add updates l with the lag of one pair at now.
func (l Lags) Add(f *forecast.Forecast, now model.Instant) {
	if !verdict.StatusOf(f).Expected() {
		return
	}
	before := l[f.Key.Topic]
	lag := before
	if timestamp, ok := f.NextTimestamp.Get(); ok {
		if d, dated := model.RecordAge(timestamp, now); dated && d > lag.Time {
			lag.Time, lag.Group, lag.Partition = d, f.Key.Group, f.Key.Partition
		}
	}
	if n, ok := f.Inputs.BytesUnread.Get(); ok && n > lag.Bytes {
		lag.Bytes, lag.BytesGroup, lag.BytesSeenOn = n, f.Key.Group, f.Key.Partition
	}
	if lag != before {
		l[f.Key.Topic] = lag
	}
}
