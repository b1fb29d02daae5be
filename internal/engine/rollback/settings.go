package rollback

import (
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
)

// keys is the number of limits. Arrays of that length are in the order of topicconfig.Keys.
const keys = 2

// raises reports whether a change to the topic keeps more records. A change of the broker default is none.
func raises(k topicconfig.Key, from, to topicconfig.Setting) bool {
	return k.KeepsLess(from.Value, to.Value) && (!from.Inherited() || !to.Inherited())
}

// span is the range of a limit over a topic's brokers, which do not all show a change at the same time.
type span struct{ shortest, longest topicconfig.Setting }

// spansOf takes the settings that were read in the same poll as the newest. ok is false if there are none.
func spansOf(t model.Topic, interval model.Millis) (spans [keys]span, ok bool) {
	var newest model.Instant
	for _, read := range t.Settings {
		at, _ := read.At()
		newest = max(newest, at)
	}
	for _, id := range slices.Sorted(maps.Keys(t.Settings)) {
		settings, recent := t.Settings[id].FreshSince(newest.Add(-interval / 2))
		if !recent || t.Unreadable {
			continue
		}
		for i, k := range topicconfig.Keys() {
			s := k.Of(settings)
			if !ok || k.KeepsLess(s.Value, spans[i].shortest.Value) {
				spans[i].shortest = s
			}
			if !ok || k.KeepsLess(spans[i].longest.Value, s.Value) {
				spans[i].longest = s
			}
		}
		ok = true
	}
	return spans, ok
}

// wasLowered reports whether a broker shows a lower limit of the topic's own since an instant.
func wasLowered(before, after model.Topic, since model.Instant) bool {
	for id, read := range after.Settings {
		now, fresh := read.FreshSince(since)
		if !fresh {
			continue
		}
		old, known := before.Settings[id].Get()
		for _, k := range topicconfig.Keys() {
			if known && k.Of(old) != k.Of(now) && raises(k, k.Of(now), k.Of(old)) {
				return before.ID == after.ID
			}
		}
	}
	return false
}

// defaults are the brokers' defaults, as far as a topic without an override shows them.
type defaults map[brokerKey]model.Read[int64]

type brokerKey struct {
	broker model.BrokerID
	key    topicconfig.Key
}

func defaultsOf(s *model.Snapshot) defaults {
	out := defaults{}
	for _, t := range s.Topics {
		for id, read := range t.Settings {
			settings, known := read.Get()
			at, _ := read.At()
			for _, k := range topicconfig.Keys() {
				if last, _ := out[brokerKey{id, k}].At(); known && k.Of(settings).Inherited() && at > last {
					out[brokerKey{id, k}] = model.ReadAt(k.Of(settings).Value, at)
				}
			}
		}
	}
	return out
}

// shortest returns the shortest default of a topic's brokers. seen is false if old had to stand in for one.
func (d defaults) shortest(t model.Topic, k topicconfig.Key, old int64) (value int64, seen bool) {
	if len(t.Settings) == 0 {
		return old, false
	}
	value, seen = -1, true
	for id := range t.Settings {
		one, known := d[brokerKey{id, k}].Get()
		if !known {
			one, seen = old, false
		}
		if k.KeepsLess(one, value) {
			value = one
		}
	}
	return value, seen
}
