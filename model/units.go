package model

import (
	"math"
	"time"
)

// Offset is a Kafka offset. A committed offset is the next one to be read.
type Offset int64

// Bytes is a size on disk as the broker counts it: the .log files only, as stored.
type Bytes int64

// Millis is a duration in whole milliseconds, the unit of every comparison a broker makes.
type Millis int64

// Instant is a time on the brokers' clock, or a record timestamp, in Unix milliseconds.
type Instant int64

// Forever is the largest Instant. As a deadline it means never.
const Forever Instant = math.MaxInt64

// Add returns t+d, saturating on overflow: retention.ms may be 2^63-1.
func (t Instant) Add(d Millis) Instant {
	switch sum := int64(t) + int64(d); {
	case d > 0 && sum < int64(t):
		return Forever
	case d < 0 && sum > int64(t):
		return math.MinInt64
	default:
		return Instant(sum)
	}
}

// Sub returns t-u, saturating on overflow.
func (t Instant) Sub(u Instant) Millis {
	d := int64(t) - int64(u)
	switch {
	case t > u && d < 0:
		return math.MaxInt64
	case t < u && d > 0:
		return math.MinInt64
	default:
		return Millis(d)
	}
}

// Before reports whether t is earlier than u.
func (t Instant) Before(u Instant) bool { return t < u }

// String returns RFC 3339 with milliseconds, or "∞" for Forever.
func (t Instant) String() string {
	if t == Forever {
		return "∞"
	}
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02T15:04:05.000Z")
}

// InstantOf converts a time.Time.
func InstantOf(t time.Time) Instant { return Instant(t.UnixMilli()) }

// MillisOf converts a time.Duration, rounding towards zero.
func MillisOf(d time.Duration) Millis { return Millis(d.Milliseconds()) }

// Duration converts to a time.Duration, saturating at its maximum.
func (d Millis) Duration() time.Duration {
	if d > math.MaxInt64/Millis(time.Millisecond) {
		return math.MaxInt64
	}
	return time.Duration(d) * time.Millisecond
}

// Saturate converts f, rounding towards zero and saturating at the limits of int64. NaN gives 0. Go's own
// conversion is undefined there, and gives a negative number on amd64.
func Saturate[T ~int64](f float64) T {
	switch {
	case f >= math.MaxInt64:
		return math.MaxInt64
	case f <= math.MinInt64:
		return math.MinInt64
	case math.IsNaN(f):
		return 0
	}
	return T(f)
}

// Sum returns a+b, saturating on overflow.
func Sum[T ~int64](a, b T) T { return T(Instant(a).Add(Millis(b))) }
