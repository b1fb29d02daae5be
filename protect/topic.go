package protect

import (
	"errors"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/objection"
	"kafka-retention-exporter/verdict/topicconfig"
)

// topic holds the facts about one topic while Decide works on it, and collects the decision in out.
type topic struct {
	in   *Input
	name string
	out  Decision

	record Record // This is a copy of the topic's entry in the state topic. It has no Limits if there is none.
	// settings is the topic's config as the poll saw it, or zero if unknown. It may be older than actualConfig, which
	// is read from the brokers after the poll.
	settings model.Settings
	// actualConfig has the limits that this step read from the replicas. If it is nil, configErr says why.
	actualConfig  configs
	configErr     error
	mixedDefaults bool // The replicas inherit different limits from their brokers.
	lateRaise     bool // The brokers have applied a raise of protect after its extension had ended.
	extended      bool // protect has raised the retention. If actualConfig is nil, this comes from record.
	// presentLimits are the topic's retention.ms and retention.bytes now. restoredLimits are what they would be once
	// protect has undone its raise.
	presentLimits, restoredLimits topicconfig.Limits

	reports map[topicconfig.Limits]*forecast.TopicReport // The map caches the topic's forecasts by retention limits.
	needs   []need
	// objections has what speaks against the original retention. It is empty unless the topic is extended.
	objections objection.List
	// beyondCaps has the groups that will soon lose records by a limit that cannot rise while the other can, each with a
	// message that says so.
	beyondCaps map[string]string
	// obstacle is why the topic's retention cannot be raised as its groups need. Its Reason is empty if it can be.
	obstacle Problem
	// lowFileSystem names a file system of the extended topic that has less than min_free. It is empty if there is none.
	lowFileSystem string
}

// newTopic gathers a topic's config and its Record from the state topic, and updates a copy of the Record to match the
// config. It has two views of the topic: in.Snapshot is from the poll, and in.Topics was read after the poll.
func newTopic(in *Input, name string) *topic {
	stored := in.State.Records[name]
	t := &topic{in: in, name: name, record: stored.clone(), reports: map[topicconfig.Limits]*forecast.TopicReport{}, beyondCaps: map[string]string{}}
	t.settings = settingsOf(in.Snapshot, name)
	described := in.Topics[name]
	t.actualConfig, t.mixedDefaults, t.configErr = described.agreedLimits()

	polledID := in.Snapshot.Topics[name].ID
	// A broker that is starting may wrongly deny that a topic exists, so the topic counts as deleted only if the poll
	// does not show the recorded topic ID either.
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

// deriveLimits sets t.presentLimits, t.restoredLimits (the limits once protect has undone its raise) and t.extended. If
// this step could not read the topic's config, it takes the present limits from the poll, and trusts the record about
// which limits are raised: those with protect's value before (Previous) or after (Next) the last change.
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

// endRecordOfDeletedTopic marks the raised retention in a deleted topic's Record as ended, by setting each limit back
// to its original. The Record keeps its limits, in case the brokers were wrong and the topic still exists.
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

// hasOurValue reports whether a retention limit, as this step read it, has a value that protect wrote. It is false if
// the topic was recreated, so that its ID differs from the record's.
func (t *topic) hasOurValue(key topicconfig.Key) bool {
	limit := t.record.limit(key)
	return limit != nil && t.in.Topics[t.name].ID == t.record.TopicID && limit.isOurs(t.actualConfig[key].Setting)
}

// reportUnder returns the topic's forecasts as they would be under the given limits. The reports for all limits list
// the same pairs of group and partition in the same order, so an index into one report is valid in the others.
func (t *topic) reportUnder(limits topicconfig.Limits) *forecast.TopicReport {
	if t.reports[limits] == nil {
		t.reports[limits] = t.in.Under(t.name, limits)
	}
	return t.reports[limits]
}

// hasCurrentForecast reports whether the topic's forecasts can be acted on: the poll is recent, and has the topic's
// config.
func (t *topic) hasCurrentForecast() bool { return settingsKnown(t.settings) && t.in.pollIsRecent() }

// settingsKnown reports whether a topic's settings have been read. Real settings always have a cleanup policy.
func settingsKnown(settings model.Settings) bool { return settings.Policy != 0 }

// settingsOf returns a topic's settings from the broker that was read most recently, or on a tie from the lowest broker
// ID. It returns zero settings if they have not been read, or if the last request for them was refused.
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
			// On marks the settings if this broker is not known to follow Apache Kafka's retention rules.
			settings = settings.On(s.Brokers[broker])
			newestAt, newestBroker = at, broker
		}
	}
	return settings
}

// newIntent begins a config change. It copies the topic's Record, marks the copy as pending, stores it in t.out.Intent
// and returns it. The intent changes no limit yet: the caller sets Limit.Next and t.out.Changes for each limit to
// change.
func (t *topic) newIntent(reason Reason, why string) *Record {
	intent := t.record.clone()
	intent.At = t.in.Now
	intent.Reason = reason
	intent.Pending = true
	intent.Unsafe = ""
	intent.Freed = 0
	for i := range intent.Limits {
		limit := &intent.Limits[i]
		actual := t.actualConfig[limit.Key].Setting
		if !actual.Same(limit.Next) && !t.in.Observations[t.name].refused {
			limit.stopAwaiting()
		}
		limit.Previous, limit.Next = actual, actual
	}
	t.out.Intent = &intent
	t.out.Changes = map[topicconfig.Key]topicconfig.Setting{}
	t.out.Why = why
	return &intent
}
