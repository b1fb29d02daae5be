package protect

import (
	"errors"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// topic is one topic while its decision is made.
type topic struct {
	in   *Input
	name string
	out  Decision

	record Record // without Limits if there is none
	// settings are those of the snapshot, which may lag behind actual. They are zero if unknown.
	settings model.Settings
	// actual is nil if unreadable says why it could not be read.
	actual     configs
	unreadable error
	mixed      bool // see Description.agreed
	late       bool // see Record.reconcile
	extended   bool
	// present are the limits now, and restored those after a restore.
	present, restored topicconfig.Limits

	reports map[topicconfig.Limits]*predictor.Report
	needs   []need
	// obstacle is why the groups cannot count on more raises, if they cannot.
	obstacle Problem
	// shortOf names a file system that lacks space which ending the extension would not free, or is empty.
	shortOf string
}

func newTopic(in *Input, name string) *topic {
	stored := in.State.Records[name]
	t := &topic{in: in, name: name, record: stored.clone(), reports: map[topicconfig.Limits]*predictor.Report{}}
	t.settings = settingsOf(in.Snapshot, name)
	d := in.Topics[name]
	t.actual, t.mixed, t.unreadable = d.agreed()
	// A broker that is starting may not know a topic yet.
	gone := errors.Is(d.Err, ErrNoTopic) && in.Snapshot.Topics[name].ID != t.record.TopicID || d.Err == nil && d.ID != t.record.TopicID
	switch {
	case gone:
		t.setAside()
	case t.actual != nil:
		t.late = t.record.reconcile(in.Now, t.actual)
	}
	t.extended = t.record.extended() && t.actual == nil
	t.present = topicconfig.LimitsOf(t.settings)
	for key, c := range t.actual {
		t.present = t.present.With(key, c.Value)
	}
	t.restored = t.present
	for _, l := range t.record.Limits {
		if t.holds(l.Key) || t.extended && t.actual == nil && (l.ours(l.Next) || l.ours(l.Previous)) {
			t.extended, t.restored = true, t.restored.With(l.Key, l.Original.Value)
		}
	}
	if t.actual != nil && (d.ID != in.Snapshot.Topics[name].ID || d.ID == model.TopicID{}) {
		t.settings = model.Settings{} // the forecasts may be of another topic
	}
	return t
}

// setAside ends the record of a deleted topic. It keeps the original, in case the brokers were wrong.
func (t *topic) setAside() {
	r := &t.record
	if r.extended() {
		r.At, r.Unsafe = t.in.Now, ""
	}
	r.Groups, r.Yielded, r.Pending = nil, false, false
	for i := range r.Limits {
		r.Limits[i].Next = r.Limits[i].Original
	}
}

// holds reports whether a key was just seen with our value, on the topic of the record.
func (t *topic) holds(key topicconfig.Key) bool {
	l := t.record.limit(key)
	return l != nil && t.in.Topics[t.name].ID == t.record.TopicID && l.ours(t.actual[key].Setting)
}

// under returns the forecasts under some limits. All have the same pairs in the same order.
func (t *topic) under(limits topicconfig.Limits) *predictor.Report {
	if t.reports[limits] == nil {
		t.reports[limits] = t.in.Under(t.name, limits)
	}
	return t.reports[limits]
}

// forecastable reports whether the poll is recent, and of the topic that was described.
func (t *topic) forecastable() bool { return t.settings.Policy != 0 && t.in.current() }

// settingsOf returns those that were read last, or zero.
func settingsOf(s *model.Snapshot, name string) (settings model.Settings) {
	var newest model.Instant
	var from model.BrokerID
	for id, read := range s.Topics[name].Settings {
		if at, ok := read.At(); ok && !s.Topics[name].Unreadable && (at > newest || at == newest && id < from) {
			settings, _ = read.Get()
			settings, newest, from = settings.On(s.Brokers[id]), at, id
		}
	}
	return settings
}

// intend returns a copy of the record for a change, and sets it as the decision.
func (t *topic) intend(reason Reason, why string) *Record {
	r := t.record.clone()
	r.At, r.Reason, r.Pending, r.Unsafe, r.Freed = t.in.Now, reason, true, "", 0
	for i := range r.Limits {
		l := &r.Limits[i]
		l.Previous, l.Next = t.actual[l.Key].Setting, t.actual[l.Key].Setting
	}
	t.out.Intent, t.out.Changes, t.out.Why = &r, map[topicconfig.Key]topicconfig.Setting{}, why
	return &r
}
