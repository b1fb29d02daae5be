package report

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/query/answers"
)

// Topic is a topic that is too short, could be shorter, has no reader or gets no records.
type Topic struct {
	// Fit compares its retention with what its readers need for an outage of three days.
	Fit answers.TopicFit `json:"fit"`
	// HasNoReader is true if no group is known to read it.
	HasNoReader bool `json:"no_reader,omitempty"`
	// IdleMs is for how long it has got no record. It is absent unless that is three days, or all the time watched.
	IdleMs int64 `json:"idle_ms,omitempty"`
}

// topics returns those that are too short first, and the others by their disk space.
func (m *maker) topics() []Topic {
	all := []Topic{}
	for i := range m.plan.Topics {
		fit := &m.plan.Topics[i]
		t := Topic{HasNoReader: len(fit.Readers) == 0}
		if idle, isLong := m.idleFor(fit.LastWritten, fit.Watched); isLong {
			t.IdleMs = int64(idle)
		}
		if fit.Fit == capacity.TooShort || fit.Fit == capacity.CanShorten || t.HasNoReader || t.IdleMs > 0 {
			t.Fit = answers.NewTopicFit(fit)
			all = append(all, t)
		}
	}
	rest := slices.IndexFunc(all, func(t Topic) bool { return t.Fit.Fit != capacity.TooShort.String() })
	if rest >= 0 {
		slices.SortStableFunc(all[rest:], func(a, b Topic) int { return cmp.Compare(b.Fit.Disk.Or(0), a.Fit.Disk.Or(0)) })
	}
	return all
}
