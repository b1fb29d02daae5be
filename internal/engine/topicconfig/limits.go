// Package topicconfig holds a topic's two retention limits, and writes the commands that change a topic's config.
// The verdicts, the findings, the rollback advice and protect all use its types.
package topicconfig

import (
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Key is the name of a retention limit.
type Key string

// The two limits.
const (
	RetentionMs    Key = "retention.ms"
	RetentionBytes Key = "retention.bytes"
)

// Keys lists both limits.
func Keys() [2]Key { return [2]Key{RetentionMs, RetentionBytes} }

// IsLimit reports whether k is one of them.
func (k Key) IsLimit() bool { return k == RetentionMs || k == RetentionBytes }

// Unlimited is the usual value of a limit that deletes nothing.
const Unlimited = -1

// Normalize returns Unlimited for any value that deletes nothing, and otherwise the value.
func (k Key) Normalize(value int64) int64 {
	return LimitsOf(Limits{}.With(k, value).Apply(model.Settings{})).Get(k)
}

// KeepsLess reports whether the value a deletes records that b keeps.
func (k Key) KeepsLess(a, b int64) bool {
	a, b = k.Normalize(a), k.Normalize(b)
	return a != Unlimited && (b == Unlimited || a < b)
}

// Format writes a value for people.
func (k Key) Format(value int64) string {
	switch {
	case k.Normalize(value) == Unlimited:
		return "unlimited"
	case k == RetentionMs:
		return human.Retention(model.Millis(value))
	}
	return human.Bytes(value)
}

// Entry returns the config entry that gives the limit a value.
func (k Key) Entry(value int64) Entry { return Entry{string(k), strconv.FormatInt(value, 10)} }

// Limits are a topic's retention.ms and retention.bytes. A negative value is unlimited.
type Limits struct {
	Age  model.Millis
	Size model.Bytes
}

// LimitsOf returns those of a topic's settings, whatever its cleanup policy.
func LimitsOf(s model.Settings) Limits { return Limits{s.RetentionMs, s.RetentionBytes} }

// Get returns one of the limits.
func (l Limits) Get(k Key) int64 {
	if k == RetentionMs {
		return int64(l.Age)
	}
	return int64(l.Size)
}

// With returns l with one limit replaced.
func (l Limits) With(k Key, value int64) Limits {
	if k == RetentionMs {
		l.Age = model.Millis(value)
	} else {
		l.Size = model.Bytes(value)
	}
	return l
}

// Has reports whether a limit deletes records.
func (l Limits) Has(k Key) bool { return k.Normalize(l.Get(k)) != Unlimited }

// Apply returns the normalized settings with these limits.
func (l Limits) Apply(s model.Settings) model.Settings {
	s.RetentionMs, s.RetentionBytes = l.Age, l.Size
	return s.Normalized()
}

// Longest returns, for each limit, the one that keeps more.
func (l Limits) Longest(other Limits) Limits {
	return Limits{Longest(l.Age, other.Age), Longest(l.Size, other.Size)}
}

// Shortest returns, for each limit, the one that keeps less.
func (l Limits) Shortest(other Limits) Limits {
	return Limits{shortest(l.Age, other.Age), shortest(l.Size, other.Size)}
}

// Longest returns the value of a limit that keeps more.
func Longest[T ~int64](a, b T) T {
	if a < 0 || b < 0 {
		return Unlimited
	}
	return max(a, b)
}

func shortest[T ~int64](a, b T) T {
	if a < 0 || b < 0 {
		return max(a, b)
	}
	return min(a, b)
}

// LongestOf returns the longest limits that any broker applies to a topic. Broker defaults can differ, and a lower
// topic config would delete records on some broker. ok is false if no broker returned the config.
func LongestOf(t model.Topic) (l Limits, ok bool) {
	for _, read := range t.Settings {
		if s, known := read.Get(); known {
			l, ok = l.Longest(LimitsOf(s.Normalized())), true
		}
	}
	return l, ok
}

// Names returns, for example, "retention.ms (6h) or retention.bytes (1 GiB per partition)".
func (l Limits) Names() string {
	var names []string
	if l.Age >= 0 {
		names = append(names, "retention.ms ("+human.Retention(l.Age)+")")
	}
	if l.Size >= 0 {
		names = append(names, "retention.bytes ("+human.Bytes(l.Size)+" per partition)")
	}
	if len(names) == 0 {
		return "retention"
	}
	return strings.Join(names, " or ")
}

// Setting is the value of a limit and where it comes from. The JSON tags are those of protect's state topic.
type Setting struct {
	Value  int64              `json:"value"`
	Source model.ConfigSource `json:"source"`
}

// Of returns the limit's setting among a topic's settings.
func (k Key) Of(s model.Settings) Setting {
	if k == RetentionMs {
		return Setting{int64(s.RetentionMs), s.RetentionMsSource}
	}
	return Setting{int64(s.RetentionBytes), s.RetentionBytesSource}
}

// Inherited reports whether the topic has no override.
func (s Setting) Inherited() bool { return s.Source != model.SourceTopic }

// Same reports whether both settings are inherited, or are equal overrides.
func (s Setting) Same(other Setting) bool { return s.Inherited() && other.Inherited() || s == other }
