// Package lag keeps the last hours of each group's lag in time, for the graphs of the status page.
package lag

import (
	"hash/maphash"
	"maps"
	"slices"
	"sync"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// History has a Series for each group and topic that was behind lately. It is safe for concurrent use.
type History struct {
	poll model.Millis
	seed maphash.Seed

	mu       sync.Mutex
	series   map[uint64]Series // The key is a hash of both names, which halves the size of the map.
	lastPoll model.Instant     // It is 0 if the last poll failed.
}

// NewHistory returns an empty history for a poll interval.
func NewHistory(poll model.Millis) *History {
	return &History{poll: poll, seed: maphash.MakeSeed(), series: map[uint64]Series{}}
}

func (h *History) key(group, topic string) uint64 {
	return maphash.Comparable(h.seed, [2]string{group, topic})
}

// Of returns a copy of a group's series on a topic, which is empty unless the group was behind lately.
func (h *History) Of(group, topic string) Series {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.series[h.key(group, topic)])
}

// Record adds the result of a poll, even of a failed one.
func (h *History) Record(r *engine.Result) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !r.Snapshot.Reached {
		h.lastPoll = 0
		return
	}
	now := r.Report.At
	for i := range r.Verdicts {
		v := &r.Verdicts[i]
		h.add(h.key(v.Group, v.Topic), verdict.LagOf(v), now)
	}
	// The series of a deleted group soon ends, or groups with generated names would fill the memory.
	maps.DeleteFunc(h.series, func(_ uint64, s Series) bool { return h.lastPoll.Sub(s.last().At) > maxAbsence })
	h.lastPoll = now
}

// maxAbsence is for how long a series is kept while polls succeed without dating its lag.
const maxAbsence = model.Millis(3_600_000)

func (h *History) add(key uint64, l verdict.Lag, now model.Instant) {
	age, known := l.Age.Get()
	if !known || l.Partial || l.Carried || l.Margin > age {
		return
	}
	s := h.series[key].within(now.Add(-span), now)
	if !l.IsBehind(h.poll) && !s.wasBehind() {
		delete(h.series, key)
		return
	}
	continues := len(s) > 0 && s.last().At == h.lastPoll && now.Sub(h.lastPoll) <= engine.MaxAge(h.poll)
	p := Point{At: now, Age: float32(age), AfterGap: !continues, behind: l.IsBehind(h.poll)}
	h.series[key] = s.with(p, h.poll)
}
