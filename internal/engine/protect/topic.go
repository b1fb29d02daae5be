package protect

import (
	"errors"

	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// topic holds the facts about one topic while Decide works on it, and collects the decision in out.
type topic struct {
	in   *Input
	name string
	out  Decision

	record Record // This is a copy of the topic's record. It has no Limits if the state topic has no record.
	// settings is the topic's config in the poll's snapshot, which may be older than actualConfig, or zero if unknown.
	settings model.Settings
	// actualConfig has the limits that this step read from the replicas. If it is nil, configErr says why.
	actualConfig  configs
	configErr     error
	mixedDefaults bool // The replicas inherit different limits from their brokers.
	lateRaise     bool // A raise has taken effect after its extension had ended.
	extended      bool // A limit has a value that protect wrote. Without actualConfig, the record decides this.
	// presentLimits are the topic's limits as they are, and restoredLimits are those that a restore would leave.
	presentLimits, restoredLimits topicconfig.Limits

	reports map[topicconfig.Limits]*predictor.Report // The map caches the results of reportUnder.
	needs   []need
	// obstacle is why the groups cannot count on further raises. Its Reason is empty if they can.
	obstacle Problem
	// lowFileSystem names a file system that is low on space, where ending this extension would free too little. It is
	// empty if there is none.
	lowFileSystem string
}

// newTopic gathers a topic's config and record, and updates its copy of the record to match the config.
func newTopic(in *Input, name string) *topic {
	stored := in.State.Records[name]
	t := &topic{in: in, name: name, record: stored.clone(), reports: map[topicconfig.Limits]*predictor.Report{}}
	t.settings = settingsOf(in.Snapshot, name)
	described := in.Topics[name]
	t.actualConfig, t.mixedDefaults, t.configErr = described.agreedLimits()

	polledID := in.Snapshot.Topics[name].ID
	// A broker that is starting may not know a topic yet, so the poll must confirm a deletion.
	deleted := errors.Is(described.Err, ErrNoTopic) && polledID != t.record.TopicID
	recreated := described.Err == nil && described.ID != t.record.TopicID
	switch {
	case deleted || recreated:
		t.endRecordOfDeletedTopic()
	case t.actualConfig != nil:
		t.lateRaise = t.record.reconcile(in.Now, t.actualConfig)
	}
	t.deriveLimits()

	polledSameTopic := described.ID == polledID && described.ID != model.TopicID{}
	if t.actualConfig != nil && !polledSameTopic {
		t.settings = model.Settings{} // The forecasts may be of another topic with this name, so they must not be used.
	}
	return t
}

// deriveLimits sets t.presentLimits, t.restoredLimits and t.extended. If the topic's config cannot be read, it takes
// the present limits from the snapshot, and trusts the record about which limits are raised.
func (t *topic) deriveLimits() {
	t.presentLimits = topicconfig.LimitsOf(t.settings)
	for key, config := range t.actualConfig {
		t.presentLimits = t.presentLimits.With(key, config.Value)
	}
	t.restoredLimits = t.presentLimits
	presumedExtended := t.actualConfig == nil && t.record.extended()
	t.extended = presumedExtended
	for _, limit := range t.record.Limits {
		presumedRaised := presumedExtended && (limit.isOurs(limit.Next) || limit.isOurs(limit.Previous))
		if t.hasOurValue(limit.Key) || presumedRaised {
			t.extended = true
			t.restoredLimits = t.restoredLimits.With(limit.Key, limit.Original.Value)
		}
	}
}

// endRecordOfDeletedTopic marks the record's extension as ended. It keeps the original settings, in case the brokers
// were wrong and the topic still exists.
func (t *topic) endRecordOfDeletedTopic() {
	r := &t.record
	if r.extended() {
		r.At = t.in.Now
		r.Unsafe = ""
	}
	r.Groups = nil
	r.ChangedByOthers = false
	r.Pending = false
	for i := range r.Limits {
		r.Limits[i].Next = r.Limits[i].Original
	}
}

// hasOurValue reports whether this step read a value for a limit that protect wrote, on a topic with the record's ID.
func (t *topic) hasOurValue(key topicconfig.Key) bool {
	limit := t.record.limit(key)
	return limit != nil && t.in.Topics[t.name].ID == t.record.TopicID && limit.isOurs(t.actualConfig[key].Setting)
}

// reportUnder returns the topic's forecasts as they would be under the given limits. The reports for all limits list
// the same pairs of group and partition in the same order, so an index into one report is valid in the others.
func (t *topic) reportUnder(limits topicconfig.Limits) *predictor.Report {
	if t.reports[limits] == nil {
		t.reports[limits] = t.in.ReportUnder(t.name, limits)
	}
	return t.reports[limits]
}

// hasCurrentForecast reports whether the topic's forecasts can be acted on: the poll is recent, and knows the config of
// the topic that this step has described.
func (t *topic) hasCurrentForecast() bool { return settingsKnown(t.settings) && t.in.pollIsRecent() }

// settingsKnown reports whether a topic's settings have been read. Real settings always have a cleanup policy.
func settingsKnown(settings model.Settings) bool { return settings.Policy != 0 }

// settingsOf returns a topic's settings from the broker that was read last, or on a tie from the lowest broker ID. It
// returns zero settings if they have not been read, or if the last request for them was refused.
func settingsOf(s *model.Snapshot, name string) (settings model.Settings) {
	if s.Topics[name].Unreadable {
		return model.Settings{}
	}
	var newestAt model.Instant
	var newestBroker model.BrokerID
	for broker, read := range s.Topics[name].Settings {
		at, wasRead := read.At()
		if !wasRead {
			continue
		}
		winsTie := at == newestAt && broker < newestBroker
		if at > newestAt || winsTie {
			settings, _ = read.Get()
			settings = settings.On(s.Brokers[broker])
			newestAt, newestBroker = at, broker
		}
	}
	return settings
}

// newIntent begins a config change: it makes a pending copy of the record the decision's intent, and returns that copy.
// The intent changes no limit yet. The caller sets Limit.Next and t.out.Changes for each limit to change.
func (t *topic) newIntent(reason Reason, why string) *Record {
	intent := t.record.clone()
	intent.At = t.in.Now
	intent.Reason = reason
	intent.Pending = true
	intent.Unsafe = ""
	intent.Freed = 0
	for i := range intent.Limits {
		limit := &intent.Limits[i]
		limit.Previous = t.actualConfig[limit.Key].Setting
		limit.Next = limit.Previous
	}
	t.out.Intent = &intent
	t.out.Changes = map[topicconfig.Key]topicconfig.Setting{}
	t.out.Why = why
	return &intent
}
