package rollback

import (
	"maps"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// key is one of the two limits.
type key int

const (
	retentionMs key = iota
	retentionBytes
	keys
)

func (k key) String() string { return [keys]string{"retention.ms", "retention.bytes"}[k] }

func (k key) format(value int64) string {
	switch {
	case k.limit(value) < 0:
		return "unlimited"
	case k == retentionMs:
		return human.Retention(model.Millis(value))
	}
	return human.Bytes(value)
}

// limit returns -1 for any value that deletes nothing.
func (k key) limit(value int64) int64 {
	return k.of(model.Settings{RetentionMs: model.Millis(value), RetentionBytes: model.Bytes(value)}.Normalized()).Value
}

// keepsLess compares two values.
func (k key) keepsLess(a, b int64) bool {
	a, b = k.limit(a), k.limit(b)
	return a >= 0 && (b < 0 || a < b)
}

// raises reports whether a change to the topic keeps more records. A change of the broker default is none.
func (k key) raises(from, to Setting) bool {
	return k.keepsLess(from.Value, to.Value) && (!from.Inherited || !to.Inherited)
}

// Setting is the value of a limit, and whether it is the broker's default. The JSON tags are those of the state file.
type Setting struct {
	Value     int64 `json:"v"`
	Inherited bool  `json:"i,omitempty"`
}

func (k key) of(s model.Settings) Setting {
	if k == retentionMs {
		return Setting{int64(s.RetentionMs), s.RetentionMsSource != model.SourceTopic}
	}
	return Setting{int64(s.RetentionBytes), s.RetentionBytesSource != model.SourceTopic}
}

// span is the range of a limit over a topic's brokers, which do not all show a change at the same time.
type span struct{ shortest, longest Setting }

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
		for k := range keys {
			s := k.of(settings)
			if !ok || k.keepsLess(s.Value, spans[k].shortest.Value) {
				spans[k].shortest = s
			}
			if !ok || k.keepsLess(spans[k].longest.Value, s.Value) {
				spans[k].longest = s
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
		for k := range keys {
			if known && k.of(old) != k.of(now) && k.raises(k.of(now), k.of(old)) {
				return before.ID == after.ID
			}
		}
	}
	return false
}

// defaults are the brokers' defaults, as far as a topic without an override shows them.
type defaults map[model.BrokerID][keys]model.Read[int64]

func defaultsOf(s *model.Snapshot) defaults {
	out := defaults{}
	for _, t := range s.Topics {
		for id, read := range t.Settings {
			settings, known := read.Get()
			at, _ := read.At()
			values := out[id]
			for k := range keys {
				if last, _ := values[k].At(); known && k.of(settings).Inherited && at > last {
					values[k] = model.ReadAt(k.of(settings).Value, at)
				}
			}
			out[id] = values
		}
	}
	return out
}

// shortest returns the shortest default of a topic's brokers. seen is false if old had to stand in for one.
func (d defaults) shortest(t model.Topic, k key, old int64) (value int64, seen bool) {
	if len(t.Settings) == 0 {
		return old, false
	}
	value, seen = -1, true
	for id := range t.Settings {
		one, known := d[id][k].Get()
		if !known {
			one, seen = old, false
		}
		if k.keepsLess(one, value) {
			value = one
		}
	}
	return value, seen
}
