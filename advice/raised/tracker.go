package raised

import (
	"maps"
	"slices"
	"sync"

	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	minute = model.Millis(60_000)
	day    = 24 * 60 * minute

	// gracePeriod has two uses. A higher retention counts as a response to a risk for this long after a group was last
	// at risk, or for three poll intervals if that is longer. And a topic stays tracked for this long after it has
	// disappeared from the metadata.
	gracePeriod = 15 * minute
	// calmAfterPolls is for how many poll intervals after a risk a further change counts as a response to it. A poll can
	// show a change that much later.
	calmAfterPolls = 3
	// acceptLoweredAfter is how long a lowered retention limit must last before it counts as the topic's normal value,
	// to which a later raise would be rolled back. Until then, it may be a mistake, or meant only to empty the topic.
	acceptLoweredAfter = day
	// keptAfterSafe is how long the notice of a raise lasts once it has said that a rollback is safe. The operator has then
	// chosen to keep the raise.
	keptAfterSafe = 3 * day
	// forgottenAfter is how long after its last change a raise is forgotten, whether or not a rollback is safe.
	forgottenAfter = 30 * day
	// maxGroups limits each list of groups in a record. Consumers that keep changing their ID would make those grow forever.
	maxGroups = 100
)

// Tracker finds the topics whose retention a person raises while a group is at risk of losing records, and follows each
// such raise until it is rolled back or has become permanent. It keeps a record only for the topics that need one; the
// type record describes their states.
//
// The zero value is ready to use. Call Update and NoteRisks after each poll that reached a broker.
// Save may run concurrently.
type Tracker struct {
	mu sync.Mutex
	// records holds, by name, each topic whose retention a person has raised or recently lowered, whose retention
	// protect has extended, or on which a group was recently at risk.
	records map[string]*record
	// kept holds the raises whose notice has ended. In records, their raised limits count as the normal ones.
	kept map[string]*record
	// topics holds the topics of the previous poll, so that Update can notice a lowered limit.
	topics map[string]model.Topic
}

// record is what a Tracker remembers about one topic: above all the old retention, which Kafka does not keep. A record
// is created when a group is at risk on the topic, when a limit is lowered, or when protect extends the topic.
//
// A record is in one of these states:
//   - Watched: no limit is raised. If all brokers show a higher limit while LastAtRisk is set, the record becomes
//     raised. It is dropped when neither a recent risk nor a lowered limit remains.
//   - Raised: a limit is above its old value, and each poll checks whether a rollback is safe. The record becomes watched
//     again when no broker shows the raise. It moves to Tracker.kept when its notice ends.
//   - Extended: protect controls the retention, so config changes are not followed. When the extension ends, the record
//     is watched or raised, depending on the config that the topic is left with.
//   - Missing: the topic is not in the metadata. The record resumes if the topic returns with the same ID within
//     gracePeriod, and is dropped otherwise. Without a topic ID, it is dropped at once.
//
// Only a raised record that is neither extended nor missing is reported. The old value of a limit never changes while
// that limit is raised.
//
// The JSON tags define the format in the state file. An instant of 0 means "not set".
type record struct {
	Topic  string           `json:"t"`
	ID     model.TopicID    `json:"i,omitzero"`
	Limits [numLimits]limit `json:"l"`
	// Extended is set while protect has raised the topic's retention.
	Extended bool `json:"e,omitempty"`
	// LastAtRisk is when a group was last at risk of losing records under the old retention.
	LastAtRisk model.Instant `json:"r,omitempty"`
	// RaisedAt is when a limit was last raised, or when a raised limit last changed its value.
	RaisedAt model.Instant `json:"a,omitempty"`
	// Behind lists the groups that are at risk under the old retention, or were at risk when their committed offsets
	// vanished. It is sorted.
	Behind []string `json:"g,omitempty"`
	// SafeSince is the start of the present unbroken series of polls that found a rollback safe.
	SafeSince model.Instant `json:"s,omitempty"`
	// AnnouncedAt is when the rollback was first reported as safe. It is reset whenever a group is at risk again.
	AnnouncedAt model.Instant `json:"n,omitempty"`
	// ChangedLater is set if a limit was raised or changed while no alert called for that.
	ChangedLater bool `json:"c,omitempty"`
	// For has the sorted groups for which the topic was raised. It is empty if they are too many, and in older state files.
	For    []string `json:"f,omitempty"`
	Alerts alerts   `json:"x,omitzero"`
	// Kept is set for the records in Tracker.kept.
	Kept bool `json:"k,omitempty"`
	// Undoing is set for a while after a raised limit was lowered.
	Undoing undoing `json:"u,omitzero"`

	missingSince model.Instant // missingSince is when the topic disappeared from the metadata.
	oldJudge     verdict.Judge // oldJudge keeps the alerts that the groups would have under the old retention.
	// clearSince has, by group, since when it has had no objection, or 0 while it has one. It is nil until a raise is judged.
	clearSince map[objector]model.Instant
}

// limit follows one retention limit of a topic between polls. It is in one of three states:
//   - Steady: Old follows the lowest setting that the brokers show.
//   - Raised: all brokers showed a value above Old while a group was at risk, and at least one broker still does.
//   - Lowered: a broker shows a value below Old. If that lasts for acceptLoweredAfter, the low value becomes Old.
//
// The method follow makes the transitions. A limit is never both raised and lowered.
type limit struct {
	// Old is the setting that a rollback would restore.
	Old    topicconfig.Setting
	Raised bool
	// Value is the raised value of the retention limit: the highest that any broker shows. It is 0 unless Raised is
	// set.
	Value int64
	// LoweredAt is when a broker first showed the retention limit below its old value, or 0 if it is not lowered.
	LoweredAt model.Instant
}

// raised reports whether at least one of the topic's retention limits is raised.
func (r *record) raised() bool {
	return slices.ContainsFunc(r.Limits[:], func(l limit) bool { return l.Raised })
}

// Input is what [Tracker.Update] needs to know about one poll.
type Input struct {
	lowering.Poll
	// Extended holds the original settings of each topic whose retention protect has raised. A topic that protect has
	// just restored has a nil entry for as long as the snapshot may still show the raised retention.
	Extended map[string]Originals
	// ExtendedUnknown is set while protect cannot read its state topic. Extended, the map of the topics whose retention
	// protect has raised, may then be incomplete.
	ExtendedUnknown bool
	Habits          habits.History
}

// Originals are the settings that protect will restore, for the limits that it has raised.
type Originals = map[topicconfig.Key]topicconfig.Setting

// Update processes one poll, and returns the topics whose retention a person has raised while a group was at risk,
// sorted by name. kept has those whose notice has ended. changed reports whether any raise has begun, ended or changed its value.
func (t *Tracker) Update(in *Input) (raises, kept []Raise, changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := in.Report.At
	t.addLowered(in)
	for name, originals := range in.Extended {
		t.addExtended(name, originals, in)
	}
	t.topics = in.Snapshot.Topics
	// Finding the brokers' default retention scans every topic, so it is done only if a rollback needs it.
	brokerDefaults := sync.OnceValue(func() defaults { return defaultsOf(in.Snapshot) })
	for _, name := range slices.Sorted(maps.Keys(t.records)) {
		r := t.records[name]
		before := *r
		keep := r.follow(in) && !r.isForgotten(now)
		if keep && r.isReported() {
			raise := r.judge(in, brokerDefaults)
			if raise.Safe && now.Sub(r.AnnouncedAt) >= keptAfterSafe {
				keep, r.Kept = false, true
				t.put(r)
			} else {
				raises = append(raises, raise)
			}
		}
		if !keep {
			delete(t.records, name)
		}
		isOrWasRaised := before.raised() || r.raised()
		recordChanged := !keep || before.Limits != r.Limits
		if isOrWasRaised && recordChanged {
			changed = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.kept)) {
		r := t.kept[name]
		limits := r.Limits
		if isUnchanged := r.follow(in) && r.Limits == limits; !isUnchanged || r.isForgotten(now) {
			delete(t.kept, name)
			changed = true
		} else if r.isReported() {
			kept = append(kept, r.judge(in, brokerDefaults))
		}
	}
	return raises, kept, changed
}

// isReported reports whether the operator should be told about the topic: a person has raised its retention, protect is
// not extending it, and it is in the metadata.
func (r *record) isReported() bool {
	return r.raised() && !r.Extended && r.missingSince == 0
}

// Lowered returns, by topic, the retention limits that were lowered within acceptLoweredAfter and are still low.
func (t *Tracker) Lowered() map[string][]plan.Lowering {
	t.mu.Lock()
	defer t.mu.Unlock()
	lowered := map[string][]plan.Lowering{}
	for name, r := range t.records {
		for i, k := range topicconfig.Keys() {
			if l := r.Limits[i]; l.LoweredAt != 0 && !r.Extended {
				lowered[name] = append(lowered[name], plan.Lowering{Key: k, From: k.Normalize(l.Old.Value), At: l.LoweredAt})
			}
		}
	}
	return lowered
}

// findOrAdd returns what the tracker remembers about a topic. If there is no record yet, it creates one, with the
// retention limits in topic as the values that a rollback would restore. It returns nil if it cannot create the record
// because the topic's config is unknown.
func (t *Tracker) findOrAdd(name string, topic model.Topic, interval model.Millis) *record {
	if r := t.records[name]; r != nil {
		return r
	}
	ranges, known := settingRangesOf(topic, interval)
	if !known {
		return nil
	}
	r := &record{Topic: name, ID: topic.ID}
	for i := range numLimits {
		r.Limits[i].Old = ranges[i].lowest
	}
	t.put(r)
	return r
}

func (t *Tracker) put(r *record) {
	if t.records == nil {
		t.records, t.kept = map[string]*record{}, map[string]*record{}
	}
	if r.Kept {
		t.kept[r.Topic] = r
	} else {
		t.records[r.Topic] = r
	}
}

// addLowered tracks each topic whose retention was lowered since the previous poll. A new record gets the settings of
// the previous poll as its old values, so that undoing the change is not mistaken for a raise.
func (t *Tracker) addLowered(in *Input) {
	for name, topic := range in.Snapshot.Topics {
		if wasLowered(t.topics[name], topic, in.Snapshot.Started) {
			t.findOrAdd(name, t.topics[name], in.Interval)
		}
	}
}

// addExtended tracks a topic whose retention protect has raised. The settings from before protect's change become the
// ones that a rollback would restore, in case a person later overwrites protect's values. The exception is a limit that
// a person had already raised: a rollback still restores its value from before that person's change.
func (t *Tracker) addExtended(name string, originals Originals, in *Input) {
	r := t.findOrAdd(name, in.Snapshot.Topics[name], in.Interval)
	if r == nil {
		return
	}
	for i, k := range topicconfig.Keys() {
		if original, known := originals[k]; known && !r.Limits[i].Raised {
			r.Limits[i] = limit{Old: original}
		}
	}
}

// follow updates what the tracker remembers about a topic from a new poll. It reports whether to keep tracking the
// topic.
func (r *record) follow(in *Input) (keep bool) {
	now := in.Report.At
	topic, listed := in.Snapshot.Topics[r.Topic]
	if !listed {
		if r.missingSince == 0 {
			r.missingSince = now
		}
		// Without an ID, a topic that returns cannot be told from a new topic of the same name.
		hasID := r.ID != model.TopicID{}
		return hasID && now.Sub(r.missingSince) < gracePeriod
	}
	r.missingSince = 0
	if topic.ID != r.ID {
		return false // The topic was deleted and created again.
	}
	if !in.ExtendedUnknown {
		_, r.Extended = in.Extended[r.Topic]
	}
	if r.Extended {
		// Protect has raised the retention, which implies that a group is at risk and that a rollback is not safe.
		r.LastAtRisk, r.Alerts.OnTopicAt = now, now
		r.Alerts.notePoll(now)
		r.SafeSince, r.AnnouncedAt, r.clearSince = 0, 0, nil
		return true
	}
	ranges, known := settingRangesOf(topic, in.Interval)
	if !known {
		return true // Keep the record until the config can be read again.
	}
	// Read LastAtRisk before it expires below. A raise that this poll shows may have been made right after the previous
	// poll, when the risk was still recent.
	wasAtRisk := r.LastAtRisk != 0
	wasRaised, hasChanged := r.raised(), false
	if now.Sub(r.LastAtRisk) >= max(gracePeriod, 3*in.Interval) {
		r.LastAtRisk = 0
	}
	r.Undoing.expire(wasAtRisk, now)
	for i, k := range topicconfig.Keys() {
		l := &r.Limits[i]
		before := *l
		l.follow(k, ranges[i], wasAtRisk, now)
		r.Undoing.noteChange(k, before, *l, now)
		hasChanged = hasChanged || l.Raised && *l != before
		if l.Raised && !before.Raised {
			r.SafeSince, r.AnnouncedAt, r.clearSince = 0, 0, nil
		}
		if l.Raised || l.LoweredAt != 0 {
			keep = true
		}
	}
	if hasChanged {
		r.noteChange(!wasRaised, now, in.Interval)
	}
	r.Alerts.notePoll(now)
	return keep || r.LastAtRisk != 0 || r.Undoing.At != 0
}

// follow updates the state of the retention limit k from the settings that the brokers show. A raise begins when all
// brokers show a value above l.Old while a group is at risk, and ends when no broker shows such a value.
func (l *limit) follow(k topicconfig.Key, shown settingRange, atRisk bool, now model.Instant) {
	raiseContinues := l.Raised && isRaise(k, l.Old, shown.highest)
	raiseBegins := atRisk && isRaise(k, l.Old, shown.lowest)
	if raiseContinues || raiseBegins {
		*l = limit{Old: l.Old, Raised: true, Value: shown.highest.Value}
		return
	}
	belowOld := isRaise(k, shown.lowest, l.Old) // The limit is below Old if going back to Old would be a raise.
	loweredLongAgo := l.LoweredAt != 0 && now.Sub(l.LoweredAt) >= acceptLoweredAfter
	if !belowOld || loweredLongAgo {
		*l = limit{Old: shown.lowest} // The present setting becomes the one to roll back to.
		return
	}
	if l.LoweredAt == 0 {
		*l = limit{Old: l.Old, LoweredAt: now}
	}
}

// isForgotten reports whether a raise is too old to be remembered.
func (r *record) isForgotten(now model.Instant) bool {
	return r.isReported() && now.Sub(r.RaisedAt) >= forgottenAfter
}
