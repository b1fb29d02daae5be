package raised

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// numLimits is the number of retention limits. An array of this length holds retention.ms and then retention.bytes, in
// the order of topicconfig.Keys.
const numLimits = 2

// isRaise reports whether changing the limit k of a topic from one setting to another keeps more records. If both
// settings are inherited, only the broker default has changed, which does not count as a raise of the topic.
func isRaise(k topicconfig.Key, from, to topicconfig.Setting) bool {
	bothInherited := from.Inherited() && to.Inherited()
	return k.KeepsLess(from.Value, to.Value) && !bothInherited
}

// settingRange holds the lowest and the highest setting that a topic's brokers report for one retention limit. They can
// differ, because the brokers do not all show a config change at the same time.
type settingRange struct{ lowest, highest topicconfig.Setting }

// settingRangesOf returns, for each retention limit, the lowest and the highest setting among a topic's brokers. It
// ignores a broker whose settings were read more than half a poll interval before the newest ones, because they come
// from an earlier poll. ok is false if the topic's config is unreadable or has never been read.
func settingRangesOf(t model.Topic, interval model.Millis) (ranges [numLimits]settingRange, ok bool) {
	var newest model.Instant
	for _, read := range t.Settings {
		at, _ := read.At()
		newest = max(newest, at)
	}
	for _, broker := range slices.Sorted(maps.Keys(t.Settings)) {
		settings, recent := t.Settings[broker].FreshSince(newest.Add(-interval / 2))
		if !recent || t.Unreadable {
			continue
		}
		isFirstBroker := !ok
		for i, k := range topicconfig.Keys() {
			setting := k.Of(settings)
			if isFirstBroker || k.KeepsLess(setting.Value, ranges[i].lowest.Value) {
				ranges[i].lowest = setting
			}
			if isFirstBroker || k.KeepsLess(ranges[i].highest.Value, setting.Value) {
				ranges[i].highest = setting
			}
		}
		ok = true
	}
	return ranges, ok
}

// wasLowered compares a topic in two polls, before and after, and reports whether any broker now shows a lower
// retention limit. It ignores settings that were last read earlier than since. A lower broker default does not count,
// nor does a topic that was deleted and created again.
func wasLowered(before, after model.Topic, since model.Instant) bool {
	for broker, read := range after.Settings {
		newSettings, fresh := read.FreshSince(since)
		if !fresh {
			continue
		}
		oldSettings, known := before.Settings[broker].Get()
		if !known {
			continue
		}
		for _, k := range topicconfig.Keys() {
			old, present := k.Of(oldSettings), k.Of(newSettings)
			// The limit was lowered if going back to the old setting would be a raise.
			if old != present && isRaise(k, present, old) {
				return before.ID == after.ID
			}
		}
	}
	return false
}

// defaults holds each broker's default for each retention limit. A default is known only if some topic inherits it.
type defaults map[brokerKey]model.Read[int64]

type brokerKey struct {
	broker model.BrokerID
	key    topicconfig.Key
}

// defaultsOf learns the brokers' default retention limits from the topics that inherit them. If several topics inherit
// a limit from the same broker, the most recently read value is used.
func defaultsOf(s *model.Snapshot) defaults {
	out := defaults{}
	for _, topic := range s.Topics {
		for broker, read := range topic.Settings {
			settings, known := read.Get()
			if !known {
				continue
			}
			readAt, _ := read.At()
			for _, k := range topicconfig.Keys() {
				setting := k.Of(settings)
				newestSoFar, _ := out[brokerKey{broker, k}].At()
				if setting.Inherited() && readAt > newestSoFar {
					out[brokerKey{broker, k}] = model.ReadAt(setting.Value, readAt)
				}
			}
		}
	}
	return out
}

// lowestDefault returns the lowest default of the limit k among a topic's brokers. It assumes fallback for a broker
// whose default is unknown, or if the topic has no known brokers; allKnown is then false.
func (d defaults) lowestDefault(t model.Topic, k topicconfig.Key, fallback int64) (lowest int64, allKnown bool) {
	if len(t.Settings) == 0 {
		return fallback, false
	}
	lowest = topicconfig.Unlimited
	allKnown = true
	for broker := range t.Settings {
		value, known := d[brokerKey{broker, k}].Get()
		if !known {
			value = fallback
			allKnown = false
		}
		if k.KeepsLess(value, lowest) {
			lowest = value
		}
	}
	return lowest, allKnown
}
