package rollback

import (
	"maps"
	"slices"
	"sync"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
)

const (
	minute = model.Millis(60_000)
	day    = 24 * 60 * minute

	// recently is how long after a risk a raise still counts, and how long a topic may be missing from the metadata.
	recently = 15 * minute
	// loweredFor is how long a lowered value is no rollback target. It may be a mistake, or have emptied the topic.
	loweredFor = day
	// A raise is taken as permanent once it has been safe for safeFor, and in any case after raisedFor.
	safeFor   = 3 * day
	raisedFor = 30 * day
)

// Tracker finds the topics whose retention is raised while a group is at risk. The zero value is ready. After each
// poll that reached a broker, call Update. Save may run beside it.
type Tracker struct {
	mu sync.Mutex
	// records has only the topics that are raised, or were lately at risk, lowered or extended.
	records map[string]*record
	topics  map[string]model.Topic // of the last poll
}

// record is what is remembered of a topic. The JSON tags are those of the state file. An instant of 0 is never.
type record struct {
	Topic    string        `json:"t"`
	ID       model.TopicID `json:"i,omitzero"`
	Limits   [keys]limit   `json:"l"`
	Extended bool          `json:"e,omitempty"`
	// AtRisk is when a group last was, under the old retention.
	AtRisk   model.Instant `json:"r,omitempty"`
	RaisedAt model.Instant `json:"a,omitempty"`
	// Behind are the groups that are at risk under the old retention, or were when their offsets vanished. It is sorted.
	Behind []string `json:"g,omitempty"`
	// SafeSince starts the polls that all found a rollback safe. Announced is when that was first said since a risk.
	SafeSince model.Instant `json:"s,omitempty"`
	Announced model.Instant `json:"n,omitempty"`

	missing  model.Instant     // since when the topic is not listed
	underOld verdict.Judge     // judges the forecasts under the old retention
	verdicts []verdict.Verdict // its last result
}

type limit struct {
	Old    topicconfig.Setting
	Raised bool
	Value  int64 // while Raised
	// Lowered is since when the value is below Old.
	Lowered model.Instant
}

func (r *record) raised() bool {
	return slices.ContainsFunc(r.Limits[:], func(l limit) bool { return l.Raised })
}

// Input is what Update needs of a poll.
type Input struct {
	Poll
	Verdicts []verdict.Verdict
	// Extended has the topics on which the snapshot shows, or may show, a value of protect.
	Extended map[string]Originals
	// ExtendedUnknown is set while protect cannot read its state.
	ExtendedUnknown bool
}

// Originals are the settings that protect will restore, for the limits that it has raised.
type Originals = map[topicconfig.Key]topicconfig.Setting

// Update returns the raises, sorted by topic. changed is set if one has begun, ended or has another value.
func (t *Tracker) Update(in *Input) (raised []Raise, changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addLowered(in)
	for name, originals := range in.Extended {
		t.addExtended(name, originals, in)
	}
	t.topics = in.Snapshot.Topics
	brokerDefaults := sync.OnceValue(func() defaults { return defaultsOf(in.Snapshot) })
	for _, name := range slices.Sorted(maps.Keys(t.records)) {
		r := t.records[name]
		before := *r
		keep := r.follow(in)
		if keep && r.raised() && !r.Extended && r.missing == 0 {
			raise := r.judge(in, brokerDefaults)
			if keep = !r.permanent(raise, in.Report.At); keep {
				raised = append(raised, raise)
			}
		}
		if !keep {
			delete(t.records, name)
		}
		changed = changed || (before.raised() || r.raised()) && (!keep || before.Limits != r.Limits)
	}
	t.watch(in)
	return raised, changed
}

// watch notes the settings of the topics on which a group is at risk.
func (t *Tracker) watch(in *Input) {
	for i := range in.Verdicts {
		if v := &in.Verdicts[i]; v.RetentionAlerts() {
			if r := t.add(v.Topic, in.Snapshot.Topics[v.Topic], in.Interval); r != nil {
				r.AtRisk = in.Report.At
			}
		}
	}
}

// add returns a topic's record. A new one takes the topic's settings as the old ones; without any it is nil.
func (t *Tracker) add(name string, topic model.Topic, interval model.Millis) *record {
	if r := t.records[name]; r != nil {
		return r
	}
	spans, known := spansOf(topic, interval)
	if !known {
		return nil
	}
	r := &record{Topic: name, ID: topic.ID}
	for i := range keys {
		r.Limits[i].Old = spans[i].shortest
	}
	t.put(r)
	return r
}

func (t *Tracker) put(r *record) {
	if t.records == nil {
		t.records = map[string]*record{}
	}
	t.records[r.Topic] = r
}

func (t *Tracker) addLowered(in *Input) {
	for name, topic := range in.Snapshot.Topics {
		if wasLowered(t.topics[name], topic, in.Snapshot.Started) {
			t.add(name, t.topics[name], in.Interval)
		}
	}
}

// addExtended keeps protect's originals, for the case that a person overwrites its values.
func (t *Tracker) addExtended(name string, originals Originals, in *Input) {
	r := t.add(name, in.Snapshot.Topics[name], in.Interval)
	for i, k := range topicconfig.Keys() {
		if old, known := originals[k]; known && r != nil && !r.Limits[i].Raised {
			r.Limits[i] = limit{Old: old}
		}
	}
}

// follow brings a record up to date with the topic's config, and reports whether it is still needed.
func (r *record) follow(in *Input) (keep bool) {
	now := in.Report.At
	topic, listed := in.Snapshot.Topics[r.Topic]
	if !listed {
		if r.missing == 0 {
			r.missing = now
		}
		return r.ID != model.TopicID{} && now.Sub(r.missing) < recently
	}
	if r.missing = 0; topic.ID != r.ID {
		return false
	}
	if !in.ExtendedUnknown {
		_, r.Extended = in.Extended[r.Topic]
	}
	if r.Extended {
		r.AtRisk, r.SafeSince, r.Announced = now, 0, 0
		return true
	}
	spans, known := spansOf(topic, in.Interval)
	if !known {
		return true
	}
	// A change dates from some time after the last poll, however long ago that was.
	wasAtRisk := r.AtRisk != 0
	if now.Sub(r.AtRisk) >= max(recently, 3*in.Interval) {
		r.AtRisk = 0
	}
	for i, k := range topicconfig.Keys() {
		l := &r.Limits[i]
		before := *l
		l.follow(k, spans[i], wasAtRisk, now)
		if l.Raised && *l != before {
			r.RaisedAt = now
		}
		if l.Raised && !before.Raised {
			r.SafeSince, r.Announced = 0, 0
		}
		keep = keep || l.Raised || l.Lowered != 0
	}
	return keep || r.AtRisk != 0
}

// follow starts a raise when all brokers show it, and ends it when none does.
func (l *limit) follow(k topicconfig.Key, s span, atRisk bool, now model.Instant) {
	switch {
	case l.Raised && raises(k, l.Old, s.longest), atRisk && raises(k, l.Old, s.shortest):
		*l = limit{Old: l.Old, Raised: true, Value: s.longest.Value}
	case !raises(k, s.shortest, l.Old), l.Lowered != 0 && now.Sub(l.Lowered) >= loweredFor:
		*l = limit{Old: s.shortest}
	case l.Lowered == 0:
		*l = limit{Old: l.Old, Lowered: now}
	}
}

func (r *record) permanent(raise Raise, now model.Instant) bool {
	return raise.Safe && now.Sub(r.Announced) >= safeFor || now.Sub(r.RaisedAt) >= raisedFor
}
