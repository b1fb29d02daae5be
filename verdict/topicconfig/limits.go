// Package topicconfig holds a topic's two retention limits, and writes the commands that change a topic's config.
// The verdicts, the findings, the rollback advice and protect all use its types.
package topicconfig

import (
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Key is the name of a retention limit: retention.ms or retention.bytes.
type Key string

// A topic has two retention limits, one by time and one by size.
const (
	RetentionMs    Key = "retention.ms"
	RetentionBytes Key = "retention.bytes"
)

// Keys returns retention.ms and retention.bytes, in that order.
func Keys() [2]Key { return [2]Key{RetentionMs, RetentionBytes} }

// IsLimit reports whether k is retention.ms or retention.bytes.
func (k Key) IsLimit() bool { return k == RetentionMs || k == RetentionBytes }

// Unlimited is the value of retention.ms or retention.bytes that turns off deletion by that limit.
const Unlimited = -1

// Normalize returns Unlimited for a value that deletes nothing, because it is negative or too large ever to be reached.
// It returns any other value unchanged.
func (k Key) Normalize(value int64) int64 {
	limits := Limits{}.With(k, value)
	normalized := limits.Apply(model.Settings{})
	return LimitsOf(normalized).Get(k)
}

// KeepsLess reports whether a is a lower value of the limit k than b, where unlimited is the highest value.
func (k Key) KeepsLess(a, b int64) bool {
	a, b = k.Normalize(a), k.Normalize(b)
	return a != Unlimited && (b == Unlimited || a < b)
}

// Format returns a value of the limit k in readable form: a duration, a size or "unlimited".
func (k Key) Format(value int64) string {
	switch {
	case k.Normalize(value) == Unlimited:
		return "unlimited"
	case k == RetentionMs:
		return RetentionText(model.Millis(value))
	}
	return human.Bytes(value)
}

// Entry returns the config entry that sets the limit k to value.
func (k Key) Entry(value int64) Entry { return Entry{string(k), strconv.FormatInt(value, 10)} }

// Limits are a topic's retention.ms and retention.bytes. A negative value is unlimited.
type Limits struct {
	Age  model.Millis
	Size model.Bytes
}

// LimitsOf returns retention.ms and retention.bytes from a topic's settings, whatever the topic's cleanup policy.
func LimitsOf(s model.Settings) Limits { return Limits{s.RetentionMs, s.RetentionBytes} }

// Get returns the value of the limit k, in milliseconds or bytes.
func (l Limits) Get(k Key) int64 {
	if k == RetentionMs {
		return int64(l.Age)
	}
	return int64(l.Size)
}

// With returns a copy of l in which the limit k has the given value.
func (l Limits) With(k Key, value int64) Limits {
	if k == RetentionMs {
		l.Age = model.Millis(value)
	} else {
		l.Size = model.Bytes(value)
	}
	return l
}

// Has reports whether the retention limit k is finite, so that it can delete records.
func (l Limits) Has(k Key) bool { return k.Normalize(l.Get(k)) != Unlimited }

// Apply returns a copy of the settings s in which retention.ms and retention.bytes come from l. The copy is normalized,
// so a limit that deletes nothing is Unlimited.
func (l Limits) Apply(s model.Settings) model.Settings {
	s.RetentionMs, s.RetentionBytes = l.Age, l.Size
	return s.Normalized()
}

// Longest compares each limit in l and other, and returns the values that keep more records.
func (l Limits) Longest(other Limits) Limits {
	return Limits{Longest(l.Age, other.Age), Longest(l.Size, other.Size)}
}

// Shortest compares each limit in l and other, and returns the values that keep fewer records.
func (l Limits) Shortest(other Limits) Limits {
	return Limits{shortest(l.Age, other.Age), shortest(l.Size, other.Size)}
}

// Longest returns whichever of two values of a limit keeps more records. A negative value is unlimited.
func Longest[T ~int64](a, b T) T {
	if a < 0 || b < 0 {
		return Unlimited
	}
	return max(a, b)
}

// shortest returns whichever of two values of a limit keeps fewer records. A negative value is unlimited.
func shortest[T ~int64](a, b T) T {
	if a < 0 || b < 0 {
		return max(a, b)
	}
	return min(a, b)
}

// LongestOf returns the highest limits that any broker applies to a topic. The brokers' defaults can differ, so a topic
// override below these limits would delete records on some broker. ok is false if no broker returned the topic's
// config.
func LongestOf(t model.Topic) (l Limits, ok bool) {
	for _, read := range t.Settings {
		if s, known := read.Get(); known {
			l = l.Longest(LimitsOf(s.Normalized()))
			ok = true
		}
	}
	return l, ok
}

// ShortestOf returns the lowest limits that any broker applies to a topic. They are unlimited if no broker returned its config.
func ShortestOf(t model.Topic) Limits {
	l := Limits{Unlimited, Unlimited}
	for _, read := range t.Settings {
		if s, known := read.Get(); known {
			l = l.Shortest(LimitsOf(s.Normalized()))
		}
	}
	return l
}

// KeepsLess reports whether either limit of l keeps fewer records than that of other.
func (l Limits) KeepsLess(other Limits) bool {
	return RetentionMs.KeepsLess(int64(l.Age), int64(other.Age)) || RetentionBytes.KeepsLess(int64(l.Size), int64(other.Size))
}

// Names lists the finite limits for a message, for example "retention.ms (6h) or retention.bytes (1 GiB per
// partition)". It returns "retention" if both are unlimited.
func (l Limits) Names() string {
	var names []string
	if l.Age >= 0 {
		names = append(names, "retention.ms ("+RetentionText(l.Age)+")")
	}
	if l.Size >= 0 {
		names = append(names, "retention.bytes ("+human.Bytes(l.Size)+" per partition)")
	}
	if len(names) == 0 {
		return "retention"
	}
	return strings.Join(names, " or ")
}

// Setting is the value of retention.ms or retention.bytes, with its config source. The JSON tags define how protect
// stores it in its state topic. Source is Kafka's number: 1 is a topic override, and any other is inherited.
type Setting struct {
	Value  int64              `json:"value"`
	Source model.ConfigSource `json:"source"`
}

// NewSetting returns a setting of which it is only known whether it is inherited, and not from which kind of default.
func NewSetting(value int64, isInherited bool) Setting {
	if isInherited {
		return Setting{value, model.SourceDefault}
	}
	return Setting{value, model.SourceTopic}
}

// Of returns the value and the source of the limit k in a topic's settings.
func (k Key) Of(s model.Settings) Setting {
	if k == RetentionMs {
		return Setting{int64(s.RetentionMs), s.RetentionMsSource}
	}
	return Setting{int64(s.RetentionBytes), s.RetentionBytesSource}
}

// Inherited reports whether the value comes from a broker default, and not from an override on the topic.
func (s Setting) Inherited() bool { return s.Source != model.SourceTopic }

// Same reports whether two settings mean the same topic config: either both inherit the broker default, whatever its
// value, or both override it with the same value.
func (s Setting) Same(other Setting) bool {
	bothInherited := s.Inherited() && other.Inherited()
	return bothInherited || s == other
}
