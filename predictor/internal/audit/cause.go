package audit

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Cause is why a floor was late. predictor.Cause exports these values.
type Cause int

// The causes.
const (
	UncleanElection Cause = iota + 1
	Failover
	ConfigChanged
	DamagedIndex
	Compaction
	BackDated
	ProduceCeiling
	RecordsDeleted
	Unexplained
)

// initialCheckDelay is the default of log.initial.task.delay.ms: from a broker's start to its first retention check.
const initialCheckDelay = 30_000

// foreseeable reports whether the forecast is at fault, not an outside event.
func (c Cause) foreseeable() bool { return c == Unexplained || c == ProduceCeiling || c == Compaction }

// events detects, by comparing polls, what voids the earlier forecasts of a log.
type events struct {
	leader   model.Maybe[model.BrokerID]
	epoch    int32
	end      model.Offset
	settings *model.Settings
	found    *findings // nil until there is one
}

type findings struct {
	last       Cause
	lastAt     model.Instant
	reloadedAt model.Instant // the same leader began a new epoch, as after a restart
	purges     purges
}

// past returns the findings so far.
func (e *events) past() findings {
	if e.found == nil {
		return findings{}
	}
	return *e.found
}

// update returns the findings for writing.
func (e *events) update() *findings {
	if e.found == nil {
		e.found = &findings{}
	}
	return e.found
}

func (e *events) record(c Cause, now model.Instant) {
	f := e.update()
	f.last, f.lastAt = c, now
}

// observe takes a poll that the log has observed. previous is nil at the first.
func (e *events) observe(l *history.Log, f *model.Partition, previous *model.Snapshot, now model.Instant) {
	if old, set := e.settings, l.Settings(); l.HasSettings() {
		if old != nil && old != set && (old.RetentionMs != set.RetentionMs || old.RetentionBytes != set.RetentionBytes ||
			retention.Timed(old) != retention.Timed(set) || retention.Sized(old) != retention.Sized(set)) {
			e.record(ConfigChanged, now)
		}
		e.settings = set
	}
	if leader, known := e.leader.Get(); f.LeaderKnown {
		switch {
		case !known || f.Leader == leader && f.LeaderEpoch == e.epoch:
		case f.Leader == leader:
			e.update().reloadedAt = now
		case previous != nil && wasOutOfSync(f.Leader, previous.Partitions[f.Key].ISR):
			e.record(UncleanElection, now)
		default:
			e.record(Failover, now)
		}
		e.leader, e.epoch = model.Known(f.Leader), f.LeaderEpoch
	}
	if l.End() < e.end {
		e.record(UncleanElection, now)
	}
	e.end = l.End()
}

func wasOutOfSync(id model.BrokerID, isr []model.BrokerID) bool {
	return len(isr) > 0 && !slices.Contains(isr, id)
}

func (e findings) cause(p *logstate.Partition, v violation) Cause {
	m, a := v.sample, v.advance
	followsRestart := e.reloadedAt != 0 && a.After.Sub(e.reloadedAt) <= initialCheckDelay+p.Checks().Interval
	switch {
	case e.lastAt > m.made:
		return e.last
	case p.Log().Settings().Policy.Compacts():
		return Compaction
	case a.Full:
		return ProduceCeiling
	case v.purged || e.purges.keptAt >= a.Until:
		return RecordsDeleted
	case m.empty:
		return BackDated
	case followsRestart && (a.NearBase || a.Emptied):
		return DamagedIndex
	case !a.Due && (!a.NearBase || m.floorOnly && !a.AtBase): // some DeleteRecords end near a base by chance
		return RecordsDeleted
	case e.reloadedAt > m.made:
		return DamagedIndex
	}
	return Unexplained
}
