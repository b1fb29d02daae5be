// Package readers judges a topic's retention limits against the groups that read it. Package lowering, plan --outage and the
// finding retention_short all use [Topic.Judge]. No page depends on it.
package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Behavior is what was seen of a group on the worst partition of a topic.
type Behavior struct {
	Group    string
	Standing Standing
	Period   model.Millis // Period is the time between the runs of a job, or 0.
	Time     Peaks[model.Millis]
	Bytes    Peaks[model.Bytes]
	// Replay has the largest lag that began with a rewind or with the group's first read.
	Replay Peaks[model.Millis]
	// Backlog is what it has yet to read of the log.
	Backlog topicconfig.Limits
	// Pauses is set if the group is stopped, runs on a schedule, or is catching up after a stop that no poll saw.
	Pauses bool
	// Watched is how long polls have seen it on the topic.
	Watched model.Millis
}

// Peaks sums up the occasions on which a lag has risen.
type Peaks[T ~int64] struct {
	Usual    T // Usual was reached on at least two occasions.
	Largest  T // Largest was seen at At.
	At       model.Instant
	SecondAt model.Instant // SecondAt is when the second highest occasion had its peak, or 0 if there was none.
}

// Standing says whether a group still reads a topic. The state file has these values.
type Standing string

// These are the values of a Standing.
const (
	Reads       Standing = ""
	FallsBehind Standing = "falls_behind"
	Expired     Standing = "expired" // Its offsets have expired, and it is still followed or required.
	Gone        Standing = "gone"    // Only its lags are remembered.
	Abandoned   Standing = "abandoned"
	Exempt      Standing = "exempt"
	Visitor     Standing = "visitor"
	Replaced    Standing = "replaced"
	Deleted     Standing = "deleted"
	Left        Standing = "left"
)

// IsExpected reports whether the group is expected to read on, so that its habits can ask for a raise.
func (s Standing) IsExpected() bool { return s == Reads || s == FallsBehind || s == Expired }

// IsLeftOut reports whether the group's past lags do not count. Its unread records may, which package lowering decides.
func (s Standing) IsLeftOut() bool { return !s.IsExpected() && s != Gone && s != Abandoned }

// mayPauseFor reports whether a group that reads the topic with pauses may stay away for longer than it was watched.
func (r Behavior) mayPauseFor(pause model.Millis) bool {
	return r.Standing == Reads && r.Pauses && r.Watched < pause
}

// WithDelay returns the reader with a usual lag of at least its period and the age of the records on arrival.
func (r Behavior) WithDelay(delay model.Millis) Behavior {
	r.Time.Usual = max(r.Time.Usual, r.Period+delay)
	// Runs count as regular if their gaps differ by up to a quarter, so such a lag is no exception.
	if r.Time.Largest <= r.Time.Usual+r.Time.Usual/4 {
		r.Time.Usual = max(r.Time.Usual, r.Time.Largest)
	}
	if r.Period > 0 && r.Time.Largest > 0 { // A job's backlog recurs, even if only one whole period was seen.
		share := min(1, float64(r.Time.Usual)/float64(r.Time.Largest))
		r.Bytes.Usual = max(r.Bytes.Usual, model.Bytes(share*float64(r.Bytes.Largest)))
	}
	return r
}

// Peak returns the largest lag, which may be that of a replay, and when it was seen.
func (r Behavior) Peak() (model.Millis, model.Instant) {
	if r.Replay.Largest > r.Time.Largest {
		return r.Replay.Largest, r.Replay.At
	}
	return r.Time.Largest, r.Time.At
}

// Usual returns the lag that recurs.
func (r Behavior) Usual() topicconfig.Limits {
	return topicconfig.Limits{Age: r.Time.Usual, Size: r.Bytes.Usual}
}

// Largest returns the largest lag apart from replays.
func (r Behavior) Largest() topicconfig.Limits {
	return r.Usual().Longest(topicconfig.Limits{Age: r.Time.Largest, Size: r.Bytes.Largest})
}
