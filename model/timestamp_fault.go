package model

// TimestampFault is a producer's mistake that makes a record timestamp useless as a time. Brokers
// apply retention.ms to such a timestamp all the same.
type TimestampFault string

// The faults. Each completes the sentence "The timestamps are ...".
const (
	TimestampUnset        TimestampFault = "0 or close to it instead of Unix milliseconds"
	TimestampSeconds      TimestampFault = "in seconds instead of milliseconds"
	TimestampMicroseconds TimestampFault = "in microseconds instead of milliseconds"
	TimestampNanoseconds  TimestampFault = "in nanoseconds instead of milliseconds"
)

// TimestampFaultOf recognizes a fault by the order of magnitude of a record timestamp. Every time
// from May 1970 to the year 5000 counts as real, and so does any time on a clock that starts near 0.
func TimestampFaultOf(timestamp, now Instant) (fault TimestampFault, faulty bool) {
	switch {
	case now < 1e11:
	case timestamp < 1e8:
		fault = TimestampUnset
	case timestamp < 1e10:
		fault = TimestampSeconds
	case timestamp >= 1e17:
		fault = TimestampNanoseconds
	case timestamp >= 1e14:
		fault = TimestampMicroseconds
	}
	return fault, fault != ""
}

// RecordAge returns now - timestamp. ok is false if the timestamp has a TimestampFault.
func RecordAge(timestamp, now Instant) (age Millis, ok bool) {
	if _, faulty := TimestampFaultOf(timestamp, now); faulty {
		return 0, false
	}
	return now.Sub(timestamp), true
}
