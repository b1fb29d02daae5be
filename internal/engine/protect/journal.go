package protect

import (
	"bytes"
	"context"
	"errors"
	"maps"

	"kafka-retention-exporter/model"
)

// loadTimeout leaves time for the rest of a step.
const loadTimeout = stepTimeout / 2

// journal is an instance's copy of the state topic, and its right to write there.
type journal struct {
	// stored is what the topic has of this cluster. state adds what it has lost, which the next commit writes again.
	state, stored State
	known         bool // it was read once
	// here is the last poll, which identifies the cluster.
	here *model.Snapshot
	// foreignAt is when the latest value of another cluster was written, or 0.
	foreignAt model.Instant
	// acquired is set from Store.Acquire until a commit fails or there is nothing to write. The copy is then complete.
	acquired bool
	writable bool // the last write succeeded, or was fenced
	// heardAt is when this process first saw the heartbeat.
	heardAt           model.Instant
	readErr, writeErr error
}

func (j *journal) load(ctx context.Context, store Store, instance string, now func() model.Instant) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	values, err := store.Load(ctx)
	if j.readErr = err; err != nil {
		return
	}
	loaded, last := Decode(values), j.state.Heartbeat
	ours := j.acquired && loaded.Heartbeat.Instance == instance
	if ours && loaded.Heartbeat != last { // it lacks our latest commits
		return
	}
	j.adopt(loaded)
	if j.acquired = ours; j.state.Heartbeat != last {
		j.heardAt = now()
	}
}

// adopt replaces the copy. It keeps what only an accident can have removed: the topic was created anew, or another
// cluster's value has replaced ours.
func (j *journal) adopt(loaded State) {
	j.foreignAt = max(j.foreignAt, loaded.dropForeign(j.here))
	next, disturbed := loaded.clone(), loaded.Heartbeat == Heartbeat{}
	for topic, r := range j.state.Records {
		if _, has := next.Records[topic]; !has && next.Invalid[topic] == nil && (disturbed || r.extended()) {
			next.Records[topic] = r
		}
	}
	for topic, saved := range j.state.Offsets {
		if _, has := next.Offsets[topic]; !has && disturbed {
			next.Offsets[topic] = saved
		}
	}
	if disturbed {
		next.Heartbeat = j.state.Heartbeat
	}
	next.moveOffsets()
	j.state, j.stored, j.known = next, loaded, true
}

// taken reports whether another instance is active. Clock skew can only hasten a takeover, which is safe.
func (j *journal) taken(instance string, now model.Instant) bool {
	beat := j.state.Heartbeat
	return beat.Instance != instance && now < min(beat.At, j.heardAt).Add(beat.Lasts)
}

func (j *journal) acquire(ctx context.Context, store Store) bool {
	values, err := store.Acquire(ctx)
	if j.noteWrite(err); err == nil {
		j.adopt(Decode(values))
	}
	return err == nil
}

// update is a change of the state topic, by topic. nil deletes a value.
type update struct {
	records map[string]*Record
	offsets map[string]*SavedOffsets
}

func (u update) isEmpty() bool { return len(u.records)+len(u.offsets) == 0 }

// addIfChanged adds a value to a part of an update unless it is stored already.
func addIfChanged[T Record | SavedOffsets](changed map[string]*T, stored map[string]T, topic string, value *T) {
	old, exists := stored[topic]
	if exists != (value != nil) || exists && !bytes.Equal(encode(old), encode(*value)) {
		changed[topic] = value
	}
}

// commit writes a heartbeat with an update.
func (j *journal) commit(ctx context.Context, store Store, beat Heartbeat, u update) error {
	beat.Version, beat.Cluster = FormatVersion, j.here.ClusterID
	values := map[string][]byte{heartbeatKey: encode(beat)}
	addValues(values, topicPrefix, u.records)
	addValues(values, offsetsPrefix, u.offsets)
	err := store.Commit(ctx, values)
	if j.noteWrite(err); err == nil {
		for _, s := range []*State{&j.state, &j.stored} {
			*s = State{Heartbeat: beat, Records: updated(s.Records, u.records), Offsets: updated(s.Offsets, u.offsets), Invalid: s.Invalid}
		}
	}
	return err
}

func addValues[T Record | SavedOffsets](values map[string][]byte, prefix string, changed map[string]*T) {
	for topic, value := range changed {
		values[prefix+topic] = nil
		if value != nil {
			values[prefix+topic] = encode(*value)
		}
	}
}

// updated returns a copy, because decisions and statuses share the maps of a State.
func updated[T any](old map[string]T, changed map[string]*T) map[string]T {
	out := maps.Clone(old)
	for topic, value := range changed {
		delete(out, topic)
		if value != nil {
			out[topic] = *value
		}
	}
	return out
}

func (j *journal) noteWrite(err error) {
	j.acquired = err == nil
	if errors.Is(err, ErrFenced) {
		err = nil
	}
	j.writable, j.writeErr = err == nil, err
}
