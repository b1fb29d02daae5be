package report

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
)

// shortestWatch is the time after which a topic seems unused if no poll has seen a record arrive.
const shortestWatch = model.Millis(15 * 60_000)

// Topic is a topic that is too short, could be shorter, has no reader or gets no records.
type Topic struct {
	// Fit compares its retention with what its readers need for an outage of three days.
	Fit answers.TopicFit `json:"fit"`
	// HasNoReader is true if no group must or may read it. It is absent if the exporter cannot see every group.
	HasNoReader bool `json:"no_reader,omitempty"`
	// IdleMs is for how long it has got no record. It is absent unless that is three days, or all the time watched.
	IdleMs int64 `json:"idle_ms,omitempty"`
}

// topics returns those that are too short first, and the others by their disk space.
func (m *maker) topics() []Topic {
	all := []Topic{}
	for i := range m.plan.Topics {
		fit := &m.plan.Topics[i]
		t := Topic{HasNoReader: len(fit.Readers)+len(fit.MayRead) == 0 && !m.plan.MayLackReaders}
		idle := m.at.Sub(fit.LastWritten.Or(m.at.Add(-fit.Watched)))
		if idle >= longIdle || idle >= fit.Watched && fit.Watched >= shortestWatch {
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
