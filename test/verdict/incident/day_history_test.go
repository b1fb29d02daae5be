package incident

import (
	"encoding/json"
	"slices"
	"time"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/test/helpers/harness"
)

// historyEntry is an entry of /api/v1/history.
type historyEntry struct {
	Kind   history.Kind
	At     struct{ Time time.Time }
	Topics int
}

// event is what a history must have: entries of a kind for some topics in all, of which the first is near a time.
type event struct {
	kind   history.Kind
	topics int
	near   time.Time
}

const anyTopics = 0

// wantHistory checks that the history of billing has each event and the total of its deleted records.
func (m *monitor) wantHistory(deleted int64, events ...event) {
	const (
		path = "/api/v1/history?group=" + billing
		// The test learns of an event after a poll, a scrape, an evaluation and Alertmanager's group_interval.
		tolerance = 3 * time.Minute
	)
	markdown, _ := m.exporter.Get(path + "&format=markdown")
	m.t.Logf("the history:\n%s", markdown)
	body, _ := m.exporter.Get(path)
	var answer struct {
		Entries []historyEntry
		Totals  struct{ Deleted, Skipped int64 }
	}
	harness.Must(m.t, json.Unmarshal(body, &answer))
	if answer.Totals.Deleted != deleted || answer.Totals.Skipped != 0 {
		m.t.Errorf("the history's totals are %+v, want %d deleted records", answer.Totals, deleted)
	}
	for _, want := range events {
		entries := slices.DeleteFunc(slices.Clone(answer.Entries), func(e historyEntry) bool { return e.Kind != want.kind })
		if len(entries) == 0 {
			m.t.Errorf("the history has no entry %q", want.kind)
			continue
		}
		topics := 0
		for _, e := range entries {
			topics += e.Topics
		}
		if want.topics != anyTopics && topics != want.topics {
			m.t.Errorf("the entries %q have %d topics, want %d", want.kind, topics, want.topics)
		}
		if off := entries[0].At.Time.Sub(want.near); off.Abs() > tolerance {
			m.t.Errorf("the entry %q is %v off", want.kind, off)
		}
	}
}
