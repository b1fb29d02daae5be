// Package retention holds the facts about Kafka's retention that several parts of the predictor need.
package retention

import (
	"cmp"
	"math"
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
	// MaxSpan caps a duration, at 35 years, so that arithmetic on it cannot overflow.
	MaxSpan = model.Millis(1 << 40)
	// MaxAge does the same for a retention.ms that is about to be divided.
	MaxAge = model.Millis(1 << 50)
)

// Kafka's defaults.
const (
	defaultCheckInterval  = 300_000   // log.retention.check.interval.ms
	defaultCleanerBackoff = 15_000    // log.cleaner.backoff.ms
	defaultRemoteTask     = 30_000    // remote.log.manager.task.interval.ms
	defaultMaxAhead       = 3_600_000 // message.timestamp.after.max.ms
)

// Expiry returns the first instant at which a segment with the given largest timestamp may be deleted
// (UnifiedLog.deleteRetentionMsBreachedSegments).
func Expiry(timestamp model.Instant, age model.Millis) model.Instant {
	return timestamp.Add(age).Add(1)
}

// Timed reports whether retention.ms applies.
func Timed(s *model.Settings) bool { return s.RetentionMs >= 0 && s.Limited() }

// Sized reports whether retention.bytes applies.
func Sized(s *model.Settings) bool { return s.RetentionBytes >= 0 && s.Limited() }

// DeletesByTime is Timed without values near 2^63-1, which operators use for "keep forever".
func DeletesByTime(s *model.Settings) bool { return Timed(s) && s.RetentionMs < math.MaxInt64/2 }

// Deletes reports whether either limit ever deletes a record.
func Deletes(s *model.Settings) bool { return DeletesByTime(s) || Sized(s) }

// Fraction returns a share of retention.ms.
func Fraction(age model.Millis, share float64) model.Millis {
	return model.Millis(share * float64(min(age, MaxAge)))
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

// CheckInterval returns how often a broker checks retention on a topic with the given settings.
func CheckInterval(b model.Broker, topic *model.Settings) model.Millis {
	set, _ := b.Settings.Get()
	switch {
	case topic.Policy.Compacts():
		return cmp.Or(max(0, set.CleanerBackoff), defaultCleanerBackoff)
	case topic.Tiered:
		return cmp.Or(max(0, set.RemoteTaskMs), defaultRemoteTask)
	}
	return cmp.Or(max(0, set.CheckInterval), defaultCheckInterval)
}

// Release returns the Kafka release that a broker runs, or the zero Release.
func Release(b model.Broker) (r model.Release) {
	if version, ok := b.Version.Get(); ok {
		r, _ = model.ParseRelease(version)
	}
	return r
}

// PurgedByStreams reports whether Kafka Streams calls DeleteRecords on a topic, up to its own commits.
func PurgedByStreams(topic string) bool { return strings.HasSuffix(topic, "-repartition") }
