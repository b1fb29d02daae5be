// Package retention holds the facts about Kafka's retention that several parts of the predictor need.
package retention

import (
	"strings"

	"kafka-retention-exporter/model"
)

// Rule is the limit that deletes a segment; 0 if none does. The values are saved in the state file.
type Rule uint8

// The rules.
const (
	ByTime Rule = iota + 1 // retention.ms
	BySize                 // retention.bytes
)

const (
	// Day is also the period with which traffic is assumed to repeat.
	Day = 86_400_000 // ms
	// MaxSpan caps the windows and timeouts that scale with retention, at 35 years.
	MaxSpan = model.Millis(1 << 40)
	// MaxSavedAge is the age up to which a saved size or rate stands in for a measured one. It covers a restart, but
	// not an ACL that was revoked long ago.
	MaxSavedAge = model.Millis(900_000)
)

// defaultMaxAhead is Kafka's default of message.timestamp.after.max.ms.
const defaultMaxAhead = 3_600_000

// Expiry returns the first instant at which a segment with the given largest timestamp may be deleted
// (UnifiedLog.deleteRetentionMsBreachedSegments).
func Expiry(timestamp model.Instant, age model.Millis) model.Instant {
	return timestamp.Add(age).Add(1)
}

// Timed reports whether retention.ms applies.
func Timed(s *model.Settings) bool {
	_, ok := s.TimeLimit()
	return ok
}

// Sized reports whether retention.bytes applies.
func Sized(s *model.Settings) bool {
	_, ok := s.SizeLimit()
	return ok
}

// Deletes reports whether either limit applies.
func Deletes(s *model.Settings) bool { return Timed(s) || Sized(s) }

// Fraction returns a share of retention.ms.
func Fraction(age model.Millis, share float64) model.Millis {
	return model.Millis(share * float64(age))
}

// Blocks reports whether a timestamp is too far ahead for clock skew: further than a broker accepts by default, or
// than the retention (at least a second). Its segment and all later ones outlive their retention.
func Blocks(timestamp model.Instant, age model.Millis, now model.Instant) bool {
	return timestamp.Sub(now) > min(defaultMaxAhead, max(age, 1000))
}

// NeverExpires reports whether a timestamp is further ahead than records are kept, as when microseconds are sent
// for milliseconds. A wrong time zone only delays the deletion.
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

// PurgedByStreams reports whether Kafka Streams calls DeleteRecords on a topic, up to its own commits.
func PurgedByStreams(topic string) bool { return strings.HasSuffix(topic, "-repartition") }
