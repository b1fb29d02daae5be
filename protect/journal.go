package protect

import (
	"bytes"
	"context"
	"errors"
	"maps"

	"kafka-retention-exporter/model"
)

// loadTimeout bounds one read of the state topic, so that half of a step's time is left for the rest.
const loadTimeout = stepTimeout / 2

// journal holds an instance's copy of the state topic, and its right to write there.
//
// A journal is in one of these states:
//
//   - Unknown: the state topic has not been read yet. The first load that succeeds ends this state.
//   - Following: the copy comes from Store.Load, so it may lack the latest commits.
//   - Acquired: acquire has fenced the other writers, so the copy is complete and commit may be called. The journal
//     goes back to following when a write fails, when load finds a heartbeat that is not this instance's, or when the
//     Controller has nothing to write or stops.
//
// Invariant: the copy has no entry that was written on another Kafka cluster and mirrored into this state topic. It
// keeps the Record of a topic with a raised retention even if the state topic loses that Record.
type journal struct {
	// stored is what the state topic holds, without the entries that were mirrored into it from another Kafka cluster.
	stored State
	// state is the field stored plus the entries that the state topic has lost by accident, as when it was recreated.
	// The next commit writes those entries again.
	state    State
	everRead bool // The state topic has been read at least once.
	// snapshot is the last poll. Its cluster ID and topic IDs show which entries of the state topic were written on
	// this Kafka cluster, and which were mirrored from another.
	snapshot *model.Snapshot
	// MirrorMaker 2 may copy another Kafka cluster's state topic into this one. otherClusterWroteAt is the latest time
	// in any such copied entry that this process has seen, or 0 if it has seen none.
	otherClusterWroteAt model.Instant
	acquired            bool // This instance has fenced the other writers, and may commit.
	writable            bool // The last write to the state topic succeeded, or failed only by being fenced.
	// heartbeatSeenAt is when load last found a new heartbeat, by this process's clock.
	heartbeatSeenAt model.Instant
	// readErr and writeErr are the errors of the last read and the last write of the state topic, or nil.
	readErr, writeErr error
}

// load refreshes the copy of the state topic without fencing any writer. After an error, the old copy stays and readErr
// is set. instance is this process's name in the heartbeat. The process keeps its right to write (j.acquired) only if
// the loaded heartbeat is its own.
func (j *journal) load(ctx context.Context, store Store, instance string, now func() model.Instant) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	values, err := store.Load(ctx)
	j.readErr = err
	if err != nil {
		return
	}
	loaded := Decode(values)
	lastHeartbeat := j.state.Heartbeat
	stillAcquired := j.acquired && loaded.Heartbeat.Instance == instance
	if stillAcquired && loaded.Heartbeat != lastHeartbeat {
		return // The read missed this instance's latest writes, so the copy in memory is newer and stays.
	}
	j.adopt(loaded)
	j.acquired = stillAcquired
	if j.state.Heartbeat != lastHeartbeat {
		j.heartbeatSeenAt = now()
	}
}

// adopt replaces the copy in memory with what was read from the state topic. It keeps the old entries that only an
// accident can have removed: the state topic was recreated, or an entry mirrored from another Kafka cluster has
// overwritten this cluster's. protect never deletes the heartbeat, or the Record of a topic whose retention is raised,
// so the lack of either shows such an accident.
func (j *journal) adopt(loaded State) {
	otherClusterWroteAt := loaded.dropOtherClusters(j.snapshot)
	j.otherClusterWroteAt = max(j.otherClusterWroteAt, otherClusterWroteAt)
	next := loaded.clone()
	heartbeatLost := loaded.Heartbeat == Heartbeat{}
	for topic, r := range j.state.Records {
		if _, exists := next.Records[topic]; exists || next.Invalid[topic] != nil {
			continue
		}
		if heartbeatLost || r.extended() {
			next.Records[topic] = r
		}
	}
	if heartbeatLost {
		for topic, saved := range j.state.Offsets {
			if _, exists := next.Offsets[topic]; !exists {
				next.Offsets[topic] = saved
			}
		}
		next.Heartbeat = j.state.Heartbeat
	}
	next.migrateOffsets()
	j.state = next
	j.stored = loaded
	j.everRead = true
}

// heldByOther reports whether another instance's heartbeat has yet to run out. A heartbeat counts from its own
// timestamp or from when this process saw it, whichever is earlier. Clock skew can therefore only hasten a takeover,
// which fencing makes safe.
func (j *journal) heldByOther(instance string, now model.Instant) bool {
	heartbeat := j.state.Heartbeat
	runsOut := min(heartbeat.At, j.heartbeatSeenAt).Add(heartbeat.ValidFor)
	return heartbeat.Instance != instance && now < runsOut
}

// acquire fences the other writers and reads the whole state topic. It reports whether that succeeded.
func (j *journal) acquire(ctx context.Context, store Store) bool {
	values, err := store.Acquire(ctx)
	j.noteWrite(err)
	if err != nil {
		return false
	}
	j.adopt(Decode(values))
	return true
}

// update holds the Records and saved offsets to write to the state topic, each keyed by the name of the topic that it
// is about. A nil pointer deletes that entry.
type update struct {
	records map[string]*Record
	offsets map[string]*SavedOffsets
}

func (u update) isEmpty() bool { return len(u.records)+len(u.offsets) == 0 }

// addIfChanged adds a topic's value to changed, unless stored has an equal value. A nil value stands for a deletion,
// and is added only if stored has the topic.
func addIfChanged[T Record | SavedOffsets](changed map[string]*T, stored map[string]T, topic string, value *T) {
	old, exists := stored[topic]
	if value == nil {
		if exists {
			changed[topic] = nil
		}
		return
	}
	if !exists || !bytes.Equal(encode(old), encode(*value)) {
		changed[topic] = value
	}
}

// commit writes a heartbeat and an update in one transaction. If that succeeds, it applies both to the copy.
func (j *journal) commit(ctx context.Context, store Store, heartbeat Heartbeat, u update) error {
	heartbeat.Version = FormatVersion
	heartbeat.Cluster = j.snapshot.ClusterID
	values := map[string][]byte{heartbeatKey: encode(heartbeat)}
	addEncoded(values, topicPrefix, u.records)
	addEncoded(values, offsetsPrefix, u.offsets)
	err := store.Commit(ctx, values)
	j.noteWrite(err)
	if err != nil {
		return err
	}
	for _, s := range []*State{&j.state, &j.stored} {
		s.Heartbeat = heartbeat
		s.Records = withChanges(s.Records, u.records)
		s.Offsets = withChanges(s.Offsets, u.offsets)
	}
	return nil
}

// addEncoded adds each changed value to values as JSON, under the key prefix+topic. A nil value becomes a tombstone.
func addEncoded[T Record | SavedOffsets](values map[string][]byte, prefix string, changed map[string]*T) {
	for topic, value := range changed {
		if value == nil {
			values[prefix+topic] = nil
		} else {
			values[prefix+topic] = encode(*value)
		}
	}
}

// withChanges returns a copy of old with the changes applied, where a nil value deletes its entry. old is not modified,
// because decisions and statuses share the maps of a State.
func withChanges[T any](old map[string]T, changed map[string]*T) map[string]T {
	out := maps.Clone(old)
	for topic, value := range changed {
		if value == nil {
			delete(out, topic)
		} else {
			out[topic] = *value
		}
	}
	return out
}

// noteWrite records the result of Store.Acquire or Store.Commit. Any error ends the right to write, but being fenced
// by another instance is normal, and is not kept as a write error.
func (j *journal) noteWrite(err error) {
	j.acquired = err == nil
	if errors.Is(err, ErrFenced) {
		err = nil
	}
	j.writable = err == nil
	j.writeErr = err
}
