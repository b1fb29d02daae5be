// Package retention holds the facts about Kafka's retention that several parts of the predictor need.
package retention

import (
	"strings"

	"kafka-retention-exporter/model"
)

// Rule names the retention limit that deletes a segment. It is 0 if no limit does. The values are saved in the state
// file, so they must not change.
type Rule uint8

// These are Kafka's two retention limits.
const (
	ByTime Rule = iota + 1 // retention.ms
	BySize                 // retention.bytes
)

const (
	// Day is one day in milliseconds. Traffic is assumed to repeat with this period.
	Day = 86_400_000
	// FineDivisor divides retention.ms to give the precision of the timestamps at committed offsets and at the ends of
	// their segments.
	FineDivisor = 1000
	// MaxSpan caps the windows and timeouts that scale with retention, at 35 years.
	MaxSpan = model.Millis(1 << 40)
	// MaxSavedAge (15 minutes) is the greatest age at which a size or rate from the state file is still used. That
	// bridges a restart, but does not hide for long that sizes can no longer be read, as after an ACL change.
	MaxSavedAge = model.Millis(900_000)
)

// defaultMaxAhead is Kafka's default of message.timestamp.after.max.ms.
const defaultMaxAhead = 3_600_000

// Expiry returns the first instant at which a segment with the given largest timestamp may be deleted
// (UnifiedLog.deleteRetentionMsBreachedSegments).
func Expiry(timestamp model.Instant, age model.Millis) model.Instant {
	return timestamp.Add(age).Add(1)
}

// Timed reports whether retention.ms applies to a topic.
func Timed(s *model.Settings) bool {
	_, ok := s.TimeLimit()
	return ok
}

// Sized reports whether retention.bytes applies to a topic.
func Sized(s *model.Settings) bool {
	_, ok := s.SizeLimit()
	return ok
}

// Deletes reports whether retention.ms or retention.bytes applies to a topic.
func Deletes(s *model.Settings) bool { return Timed(s) || Sized(s) }

// Fraction returns the given share of age, which is a topic's retention.ms.
func Fraction(age model.Millis, share float64) model.Millis {
	return model.Millis(share * float64(age))
}

// Blocks reports whether a record's timestamp is so far in the future that it keeps its segment, and all later
// segments, beyond age (retention.ms). The timestamp must be ahead by more than an hour (defaultMaxAhead) or by more
// than retention.ms, and by more than a second in any case. A smaller lead is put down to clock skew.
func Blocks(timestamp model.Instant, age model.Millis, now model.Instant) bool {
	return timestamp.Sub(now) > min(defaultMaxAhead, max(age, 1000))
}

// NeverExpires reports whether a record's timestamp is so far in the future that retention.ms (age) is not expected
// to delete the record, as when a producer sends microseconds for milliseconds. The timestamp must be ahead by more
// than both an hour and retention.ms. A smaller error, such as a wrong time zone, only delays the deletion.
func NeverExpires(timestamp model.Instant, age model.Millis, now model.Instant) bool {
	return timestamp.Sub(now) > max(defaultMaxAhead, age)
}

// CheckInterval returns the time between the retention checks that move a topic's log start.
func CheckInterval(b model.Broker, topic *model.Settings) model.Millis {
	if topic.Tiered && !topic.Policy.Compacts() {
		return b.RemoteCheckInterval()
	}
	return b.CheckInterval(topic.Policy)
}

// PurgedByStreams reports whether a topic is named like a repartition topic of Kafka Streams. Streams purges such a
// topic with DeleteRecords, up to its own committed offsets.
func PurgedByStreams(topic string) bool { return strings.HasSuffix(topic, "-repartition") }
