package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// Incident is a scheduled change to the brokers or the topic.
type Incident struct {
	At   model.Instant
	Kind IncidentKind
	// Times is the factor applied to a setting, or the fraction of the log that is deleted.
	Times float64
	// Down is how long the leader is unavailable.
	Down model.Millis
}

// IncidentKind is the type of an Incident.
type IncidentKind uint8

// Kinds of incidents.
const (
	BrokerRestarts IncidentKind = iota + 1
	LeaderChanges
	RetentionChanges
	SegmentBytesChange
	RecordsAreDeleted
	TopicIsRecreated
)

// cause returns the unpredictable event that an incident of this kind counts as. ok is false for a broker restart,
// which is no such event because it moves no deletion by more than one interval of the retention check.
func (k IncidentKind) cause() (c track.Cause, ok bool) {
	switch k {
	case LeaderChanges:
		return track.Failover, true
	case RetentionChanges, SegmentBytesChange:
		return track.ConfigChanged, true
	case RecordsAreDeleted:
		return track.RecordsDeleted, true
	case TopicIsRecreated:
		return track.Recreated, true
	}
	return 0, false
}

// applyIncident carries out the next incident of the plan.
func (w *world) applyIncident() {
	i := w.incidents[0]
	w.incidents = w.incidents[1:]
	switch i.Kind {
	case BrokerRestarts:
		w.upAt = w.now.Add(i.Down)
		w.log.Reload(w.upAt)
		w.nextCheck[w.leader] = w.upAt.Add(30 * second)
	case LeaderChanges:
		w.failOver()
	case RetentionChanges:
		s := w.log.Settings()
		if s.RetentionMs >= 0 {
			s.RetentionMs = model.Millis(float64(s.RetentionMs) * i.Times)
		}
		if s.RetentionBytes >= 0 {
			s.RetentionBytes = model.Bytes(float64(s.RetentionBytes) * i.Times)
		}
		w.configure(s)
	case SegmentBytesChange:
		s := w.log.Settings()
		s.SegmentBytes = model.Bytes(float64(s.SegmentBytes) * i.Times)
		w.configure(s)
	case RecordsAreDeleted:
		to := w.log.Start() + model.Offset(i.Times*float64(w.log.End()-w.log.Start()))
		_ = w.log.DeleteRecords(to) // This cannot fail: the offset lies within the log.
		w.recordAdvance()
	case TopicIsRecreated:
		w.recreate()
	}
}

func (w *world) configure(s model.Settings) {
	w.log.Configure(s)
	if w.follower != nil {
		w.follower.Configure(s)
	}
}

// failOver makes the follower the leader. The new leader's log start may be higher, which can lose records at once.
func (w *world) failOver() {
	if w.follower == nil {
		return
	}
	w.catchUp()
	w.log, w.follower = w.follower, w.log
	w.leader = w.other()
	w.epoch++
	w.recordAdvance()
	_ = w.follower.RaiseStart(w.log.Start())
}

// recreate deletes the topic and creates it again. Unread records are lost.
func (w *world) recreate() {
	w.starts = append(w.starts, startAdvance{w.now, w.topic, maxOffset})
	w.recordLoss(w.log.Start(), w.log.End())
	w.topic++
	w.log = w.newLog(w.plan.seed(6))
	if w.follower != nil {
		w.follower = w.newLog(w.plan.seed(7))
	}
	w.records, w.unfetched = records{}, kafkalog.Batch{}
	// The broker drops the group's offsets with the topic.
	w.group.committed, w.group.read = 0, 0
	w.group.exists = false
}
