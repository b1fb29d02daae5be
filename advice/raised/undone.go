package raised

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Undone is a topic whose raised retention was lowered again although a group needs it, as Strimzi and Terraform do.
type Undone struct {
	Topic string
	At    model.Instant // At is when a poll first showed the lower limit.
}

// undoing is the last lowering of a topic's raised limits. It is a rollback, unless a group is then at risk.
type undoing struct {
	At model.Instant `json:"a"`
	// Needed is set once a verdict has found a group at risk under the lower limits.
	Needed bool `json:"n,omitempty"`
}

// noteChange compares the limit k in two polls. It notes that a raised limit has fallen, and forgets that when a limit rises.
func (u *undoing) noteChange(k topicconfig.Key, before, after limit, now model.Instant) {
	hasFallen := before.Raised && (!after.Raised || k.KeepsLess(after.Value, before.Value))
	hasRisen := after.Raised && (!before.Raised || k.KeepsLess(before.Value, after.Value))
	switch {
	case hasFallen:
		*u = undoing{At: now}
	case hasRisen:
		*u = undoing{}
	}
}

// expire forgets a lowering that no risk has followed within gracePeriod, or whose risk is over.
func (u *undoing) expire(isAtRisk bool, now model.Instant) {
	stillMatters := u.Needed && isAtRisk
	if !stillMatters && now.Sub(u.At) >= gracePeriod {
		*u = undoing{}
	}
}

// EndedRaises returns, by topic, when a raised limit was lately lowered. A group that needs a raise there needed that one.
func (t *Tracker) EndedRaises() (ended map[string]model.Instant) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name, r := range t.records {
		if r.Undoing.At == 0 || r.Extended {
			continue
		}
		if ended == nil {
			ended = map[string]model.Instant{}
		}
		ended[name] = r.Undoing.At
	}
	return ended
}

// Undone returns the needed raises that were undone, sorted by topic. Each stays until the retention is raised again, or
// the risk is over. Call it after NoteRisks.
func (t *Tracker) Undone() (undone []Undone) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name, r := range t.records {
		if r.Undoing.Needed && !r.Extended {
			undone = append(undone, Undone{name, r.Undoing.At})
		}
	}
	slices.SortFunc(undone, func(a, b Undone) int { return cmp.Compare(a.Topic, b.Topic) })
	return undone
}
