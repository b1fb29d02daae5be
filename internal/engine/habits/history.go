// Package habits remembers for about five weeks how far each group falls behind, and how much is written. No page depends on
// it. The JSON tags define the format in the state file.
package habits

import (
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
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
}

func (t *topic) week() int32 { return int32(t.Watched / week) }

// reader is a group that has been behind on a topic.
type reader struct {
	Group  string                `json:"g"`
	Period reading[model.Millis] `json:"p,omitzero"`
	Time   peaks[model.Millis]   `json:"t,omitzero"`
	Bytes  peaks[model.Bytes]    `json:"b,omitzero"`
}

// Usage returns what is known of a topic in a snapshot.
func (h History) Usage(name string, s *model.Snapshot, report *predictor.Report) (u advice.Usage) {
	t := h[name]
	if t == nil || t.ID != s.Topics[name].ID {
		return u
	}
	u.Watched, u.Hourly = min(t.Watched, keptWeeks*week), t.Traffic.Hourly
	for _, r := range t.Readers {
		u.Habits = append(u.Habits, advice.Habit{Group: r.Group, Period: r.Period.Value, Time: r.Time.summary(), Bytes: r.Bytes.summary()})
	}
	for n := range s.Topics[name].Partitions {
		outlook, _ := report.Outlook(model.PartitionKey{Topic: name, Partition: n})
		u.Delay = max(u.Delay, outlook.Delay.Or(0))
	}
	return u
}

// AddLargest raises each topic's lag in lags to the largest that is remembered.
func (h History) AddLargest(lags advice.Lags) {
	for name, t := range h {
		for i := range t.Readers {
			r, lag := &t.Readers[i], lags[name]
			if p := r.Time.largest(); p.Value > lag.Time {
				lag.Time, lag.Group, lag.Partition = p.Value, r.Group, p.Partition
			}
			if p := r.Bytes.largest(); p.Value > lag.Bytes {
				lag.Bytes, lag.BytesGroup, lag.BytesSeenOn = p.Value, r.Group, p.Partition
			}
			lags[name] = lag
		}
	}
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
