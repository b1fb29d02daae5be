package extremes

import (
	"fmt"
	"maps"
	"math"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
)

const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute

	largest  = math.MaxInt64
	usualAge = int64(6 * hour)
	// The first values that count as no limit.
	noAge, noSize = int64(model.UnlimitedAge), int64(model.UnlimitedSize)
)

// config holds topic configs by Kafka's names.
type config map[string]string

// brokerDefaults is what a topic inherits.
var brokerDefaults = config{
	"cleanup.policy": "delete", "retention.ms": fmt.Sprint(usualAge), "retention.bytes": "-1",
	"segment.ms": "600000", "segment.bytes": "1073741824", "segment.jitter.ms": "0", "file.delete.delay.ms": "60000",
	"remote.storage.enable": "false", "remote.log.copy.disable": "false", "local.retention.ms": "-2", "local.retention.bytes": "-2",
	"message.timestamp.type": "CreateTime", "message.timestamp.after.max.ms": "3600000",
}

// with returns a copy with alternating names and values set.
func (c config) with(pairs ...any) config {
	out := config{}
	maps.Copy(out, c)
	for i := 0; i < len(pairs); i += 2 {
		out[fmt.Sprint(pairs[i])] = fmt.Sprint(pairs[i+1])
	}
	return out
}

// over returns c on top of defaults.
func (c config) over(defaults config) config {
	out := maps.Clone(defaults)
	maps.Copy(out, c)
	return out
}

func (c config) number(name string) int64 {
	n, _ := strconv.ParseInt(c[name], 10, 64) // rejection reports a malformed one
	return n
}

func (c config) tiered() bool   { return c["remote.storage.enable"] == "true" }
func (c config) compacts() bool { return strings.Contains(c["cleanup.policy"], "compact") }
func (c config) deletes() bool  { return c.tiered() || strings.Contains(c["cleanup.policy"], "delete") }

// limit returns the retention.ms or retention.bytes that a broker applies, or largest.
func (c config) limit(name string) int64 {
	if !c.deletes() || c.number(name) < 0 {
		return largest
	}
	return c.number(name)
}

// rejection returns why a broker rejects a complete config (LogConfig.validate), or "".
func (c config) rejection() string {
	for name, bounds := range map[string][2]int64{
		"retention.ms": {-1, largest}, "retention.bytes": {math.MinInt64, largest}, "segment.ms": {1, largest}, "segment.bytes": {1 << 20, math.MaxInt32},
		"local.retention.ms": {-2, largest}, "local.retention.bytes": {-2, largest}, "file.delete.delay.ms": {0, largest},
	} {
		if n, err := strconv.ParseInt(c[name], 10, 64); err != nil || n < bounds[0] || n > bounds[1] {
			return name + " is out of range"
		}
	}
	switch {
	case len(c) > len(brokerDefaults):
		return "unknown config"
	case !c.tiered():
		return ""
	case c.compacts():
		return "a tiered topic cannot be compacted"
	}
	for _, name := range []string{"retention.ms", "retention.bytes"} {
		switch total, local := c.number(name), c.number("local."+name); {
		case local == -2:
		case total >= 0 && (local == -1 || local > total):
			return "local." + name + " exceeds " + name
		case c["remote.log.copy.disable"] == "true" && local != total:
			return "local." + name + " differs from " + name
		}
	}
	return ""
}

// deletesMoreThan reports whether complete config c deletes records, now or later, that before keeps.
// Smaller segments count, because a record is kept for as long as its segment.
func (c config) deletesMoreThan(before config) bool {
	limited := c.limit("retention.ms") < noAge || c.limit("retention.bytes") < noSize
	lower := func(name string) bool { return c.number(name) < before.number(name) }
	return c.limit("retention.ms") < before.limit("retention.ms") || c.limit("retention.bytes") < before.limit("retention.bytes") ||
		c.compacts() && !before.compacts() || limited && (lower("segment.ms") || lower("segment.bytes")) || before.tiered() && !c.tiered()
}

// settings returns what the collector reads from a broker with the given defaults.
func (c config) settings(defaults config) model.Settings {
	all, s := c.over(defaults), model.DefaultSettings()
	s.Policy, _ = model.ParsePolicy(all["cleanup.policy"])
	s.RetentionMs, s.RetentionBytes = model.Millis(all.number("retention.ms")), model.Bytes(all.number("retention.bytes"))
	s.LocalRetentionMs, s.LocalRetentionBytes = model.Millis(all.number("local.retention.ms")), model.Bytes(all.number("local.retention.bytes"))
	s.SegmentMs, s.SegmentBytes = model.Millis(all.number("segment.ms")), model.Bytes(all.number("segment.bytes"))
	s.SegmentJitterMs, s.FileDeleteDelay = model.Millis(all.number("segment.jitter.ms")), model.Millis(all.number("file.delete.delay.ms"))
	s.Tiered, s.RemoteCopyDisabled = all.tiered(), all["remote.log.copy.disable"] == "true"
	if c["retention.ms"] != "" {
		s.RetentionMsSource = model.SourceTopic
	}
	if c["retention.bytes"] != "" {
		s.RetentionBytesSource = model.SourceTopic
	}
	return s
}

// withoutHugeLimits returns c with -1 for every limit that counts as none.
func (c config) withoutHugeLimits() config {
	out := c.with()
	for name, none := range map[string]int64{"retention.ms": noAge, "retention.bytes": noSize} {
		for _, name := range []string{name, "local." + name} {
			if c.number(name) >= none {
				out[name] = "-1"
			}
		}
	}
	return out
}

// scenario is a topic's own config and what else sets it apart.
type scenario struct {
	own      config
	follower config       // the follower's defaults that differ from the leader's
	skew     model.Millis // of the record timestamps
}

// scenarios returns the matrix. With each config it has the one that withoutHugeLimits returns.
func scenarios() (all []scenario) {
	seen := map[string]bool{}
	add := func(c config) {
		for _, c := range []config{c, c.withoutHugeLimits()} {
			if key := fmt.Sprint(c); !seen[key] && c.over(brokerDefaults).rejection() == "" {
				seen[key] = true
				all = append(all, scenario{own: c})
			}
		}
	}
	limits := func(age, size int64) config { return config{}.with("retention.ms", age, "retention.bytes", size) }
	for _, age := range []int64{0, 1, -1, usualAge, noAge - 1, noAge, largest - 1, largest} {
		for _, size := range []int64{0, 1, -1, 1e10, noSize - 1, largest} {
			add(limits(age, size))
		}
	}
	for _, size := range []int64{-2, 1e13, 1e16, noSize, 1 << 62, largest - 1} {
		add(limits(usualAge, size))
		add(limits(-1, size))
	}
	tiered := config{"remote.storage.enable": "true"}
	for _, kind := range []config{
		{"cleanup.policy": "compact"}, {"cleanup.policy": "compact,delete"}, {"cleanup.policy": ""}, tiered, tiered.with("cleanup.policy", ""),
	} {
		for _, c := range []config{limits(0, -1), limits(-1, 1), limits(usualAge, largest), limits(largest, largest), limits(noAge-1, noSize-1)} {
			add(c.over(kind))
		}
	}
	for _, local := range []int64{0, 1, -1, 1 << 20, noAge - 1, largest} {
		for _, c := range []config{limits(usualAge, 1e13), limits(-1, -1), limits(largest, largest)} {
			add(c.over(tiered).with("local.retention.ms", local))
			add(c.over(tiered).with("local.retention.bytes", local))
		}
	}
	add(limits(usualAge, 1e13).over(tiered))
	add(limits(usualAge, 1e13).over(tiered).with("remote.log.copy.disable", true, "local.retention.ms", usualAge, "local.retention.bytes", int64(1e13)))
	for _, c := range []config{limits(1, -1), limits(usualAge, -1), limits(noAge-1, -1), limits(-1, 1e7), limits(-1, noSize-1)} {
		add(c.with("segment.ms", 1))
		add(c.with("segment.ms", largest-1, "segment.bytes", math.MaxInt32))
		add(c.with("segment.ms", largest, "segment.bytes", 1<<20))
		add(c.with("segment.ms", largest, "segment.jitter.ms", largest, "file.delete.delay.ms", largest))
	}
	return append(all,
		scenario{own: config{}},
		scenario{own: config{}, follower: config{}.with("retention.ms", 100*usualAge)},
		scenario{own: config{}, follower: config{}.with("retention.ms", largest, "retention.bytes", 1)},
		scenario{own: config{}, follower: config{}.with("retention.ms", 100*usualAge), skew: -12 * hour},
		scenario{own: config{}, skew: 72 * hour},
	)
}
