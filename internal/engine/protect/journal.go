package protect

import (
	"context"
	"errors"
	"maps"

	"kafka-retention-exporter/model"
)

// loadTimeout leaves time for the rest of a step.
const loadTimeout = stepTimeout / 2

// journal is an instance's copy of the state topic, and its right to write there.
type journal struct {
	state State
	known bool // it was read once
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
	state := Decode(values)
	if j.acquired && state.Heartbeat.Instance == instance {
		return
	}
	if state.Heartbeat != j.state.Heartbeat {
		j.heardAt = now()
	}
	j.state, j.known, j.acquired = state, true, false
}

// taken reports whether another instance is active. Clock skew can only hasten a takeover, which is safe.
func (j *journal) taken(instance string, now model.Instant) bool {
	beat := j.state.Heartbeat
	return beat.Instance != instance && now < min(beat.At, j.heardAt).Add(beat.Lasts)
}

func (j *journal) acquire(ctx context.Context, store Store) bool {
	values, err := store.Acquire(ctx)
	if j.noteWrite(err); err == nil {
		j.state, j.known = Decode(values), true
	}
	return err == nil
}

// commit writes a heartbeat with the records; nil deletes one.
func (j *journal) commit(ctx context.Context, store Store, beat Heartbeat, records map[string]*Record) error {
	beat.Version = FormatVersion
	values := map[string][]byte{heartbeatKey: encode(beat)}
	next := State{Heartbeat: beat, Records: maps.Clone(j.state.Records), Invalid: j.state.Invalid}
	for topic, r := range records {
		values[topicPrefix+topic] = nil
		delete(next.Records, topic)
		if r != nil {
			values[topicPrefix+topic], next.Records[topic] = encode(*r), *r
		}
	}
	err := store.Commit(ctx, values)
	if j.noteWrite(err); err == nil {
		j.state = next
	}
	return err
}

func (j *journal) noteWrite(err error) {
	j.acquired = err == nil
	if errors.Is(err, ErrFenced) {
		err = nil
	}
	j.writable, j.writeErr = err == nil, err
}
