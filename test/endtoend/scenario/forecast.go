package scenario

import "time"

// When is a time that may be unknown or infinite. The zero value is unknown.
type When struct {
	at    time.Time
	never bool
	known bool
}

// At returns a known time.
func At(t time.Time) When { return When{at: t, known: true} }

// Never returns +Inf.
func Never() When { return When{never: true, known: true} }

// Known reports whether w is a time or Never.
func (w When) Known() bool { return w.known }

// Never reports whether w is +Inf.
func (w When) Never() bool { return w.never }

// Time returns the time. ok is false if w is unknown or Never.
func (w When) Time() (t time.Time, ok bool) { return w.at, w.known && !w.never }

// Forecast is the forecast for a pair at one poll.
type Forecast struct {
	Pair        Pair
	MadeAt      time.Time
	Committed   int64 // the committed offset it is based on
	HasPosition bool
	Floor       When
	Stopped     When
	Loss        When
	Earliest    When
	Latest      When
	State       string // label of kafka_retention_group_state; empty if unknown
	Reason      string // why Loss is unknown; empty when it is known
	Lost        int64  // lost records so far
}
