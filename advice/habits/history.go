// Package habits remembers for about five weeks how far each group falls behind, and how much is written. No page depends on
// it. The JSON tags define the format in the state file.
package habits

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/disks"
)

const (
	hour = model.Millis(3_600_000)
	week = 7 * 24 * hour
	// keptWeeks is how many whole weeks of watching a reading outlasts. Nothing ages while no exporter polls.
	keptWeeks = 5
)

// History has an entry for each topic. It is never modified: an Update makes the next one.
type History map[string]*topic

type topic struct {
	ID      model.TopicID `json:"i,omitzero"`
	At      model.Instant `json:"a"` // At is the last poll that listed the topic.
	Watched model.Millis  `json:"w"`
	Traffic traffic       `json:"b,omitzero"`
	// Readers is sorted by group.
	Readers []reader `json:"r,omitempty"`
	// present has the groups of the last poll, sorted. listsAll is set if that poll could read all groups.
	present  []presence
	listsAll bool
}

func (t *topic) week() int32 { return int32(t.Watched / week) }

func (t *topic) presenceOf(group string) (p presence) {
	i, found := slices.BinarySearchFunc(t.present, group, func(p presence, name string) int { return cmp.Compare(p.group, name) })
	if found {
		p = t.present[i]
	}
	return p
}

func (t *topic) indexOf(group string) (int, bool) {
	return slices.BinarySearchFunc(t.Readers, group, func(r reader, name string) int { return cmp.Compare(r.Group, name) })
}

// Readers returns the one list of a topic's readers: the groups of the last poll, and those that are remembered.
func (h History) Readers(name string, s *model.Snapshot, report *forecast.Report) (out readers.Topic) {
	t := h[name]
	if t == nil || t.ID != s.Topics[name].ID {
		return out
	}
	out.Watched, out.Hourly = min(t.Watched, keptWeeks*week), t.Traffic.Hourly
	out.IdleFor, out.Rates = out.Watched, disks.TrafficOf(h.Traffic).Rates(s, report, name)
	for n := range s.Topics[name].Partitions {
		outlook, _ := report.Outlook(model.PartitionKey{Topic: name, Partition: n})
		out.Delay = max(out.Delay, outlook.Delay.Or(0))
		if grewAt, hasGrown := outlook.Rose.Get(); hasGrown {
			out.IdleFor = min(out.IdleFor, report.At.Sub(grewAt))
		}
		out.Rate = max(out.Rate, cmp.Or(out.Rates[n].Planned, outlook.ByteRate).Or(0))
	}
	all := slices.Clone(t.Readers)
	for _, p := range t.present {
		if _, isRemembered := t.indexOf(p.group); !isRemembered {
			all = append(all, reader{Group: p.group, Standing: p.standing})
		}
	}
	slices.SortFunc(all, func(a, b reader) int { return cmp.Compare(a.Group, b.Group) })
	for i := range all {
		r, p := all[i].summary().WithDelay(out.Delay), t.presenceOf(all[i].Group)
		r.Backlog, r.Watched = p.backlog, max(0, t.Watched-p.watchedFrom)
		endsUnwatchedStop := p.catchesUp && all[i].ReplaysSince == 0 && r.Largest().Age > r.Watched
		r.Pauses = p.pauses || r.Period > 0 || endsUnwatchedStop
		out.Readers = append(out.Readers, r)
	}
	return out
}

// LargestLag returns the largest lag that is remembered of a topic's readers, apart from replays.
func (h History) LargestLag(name string) (lag advice.Lag) {
	for _, r := range cmp.Or(h[name], &topic{}).Readers {
		if !r.Standing.IsLeftOut() {
			r.raise(&lag, r.summary().Largest())
		}
	}
	return lag
}

// CountedLags returns, by topic, the largest lag that can ask for a raise: a usual lag, or a backlog that is no replay.
// The lags of an incident do not count, because its alerts have said what to do.
func (h History) CountedLags() advice.Lags {
	lags := make(advice.Lags, len(h))
	for name, t := range h {
		var lag advice.Lag
		for i := range t.Readers {
			if t.Readers[i].Standing.IsExpected() {
				r := t.Readers[i].sinceIncident()
				r.raise(&lag, r.summary().Usual())
			}
		}
		for _, p := range t.present {
			if p.standing.IsExpected() && !t.isReplayOrIncident(p) {
				p.raise(&lag)
			}
		}
		lags[name] = lag
	}
	return lags
}

// isReplayOrIncident reports whether a group's present backlog is one of those.
func (t *topic) isReplayOrIncident(p presence) bool {
	i, isRemembered := t.indexOf(p.group)
	if !isRemembered {
		return false
	}
	r := &t.Readers[i]
	return r.ReplaysSince != 0 || r.isOfIncident(t.At, p.backlog.Age)
}

// saved is a line of the state file. A topic with many readers has several, of which the first has its other fields.
type saved struct {
	Name string `json:"n"`
	topic
}

const readersPerLine = 100

// Save returns the lines for the state file.
func (h History) Save() (lines []json.RawMessage) {
	for _, name := range slices.Sorted(maps.Keys(h)) {
		line, rest := saved{name, *h[name]}, h[name].Readers
		for first := true; first || len(rest) > 0; first = false {
			n := min(len(rest), readersPerLine)
			line.Readers, rest = rest[:n], rest[n:]
			text, _ := json.Marshal(line) // It has only strings and integers.
			lines = append(lines, text)
			line.topic = topic{ID: line.ID}
		}
	}
	return lines
}

// Restore reads the lines of Save, and leaves out those that it cannot decode.
func Restore(lines []json.RawMessage) History {
	h := History{}
	for _, text := range lines {
		var line saved
		if json.Unmarshal(text, &line) != nil {
			continue
		}
		if t := h[line.Name]; t != nil {
			t.Readers = append(t.Readers, line.Readers...)
		} else {
			h[line.Name] = &line.topic
		}
	}
	return h
}
