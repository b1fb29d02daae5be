package audit

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// initialCheckDelay is the time in milliseconds from a broker's start to its first retention check. It is the default
// of log.initial.task.delay.ms.
const initialCheckDelay = 30_000

// foreseeable reports whether an early deletion with this cause is the fault of the forecast, not of an outside event.
func foreseeable(c Cause) bool {
	return c == Unexplained || c == PeakRateExceeded || c == Compaction
}

// events detects the events that invalidate a log's earlier forecasts: a change of its retention settings, a new leader
// and a truncation. It keeps the last known leader, high watermark and settings, and compares each poll with them.
type events struct {
	leader   model.Maybe[model.BrokerID]
	epoch    int32
	end      model.Offset
	settings *model.Settings
	found    *findings // This is the evidence that may explain an early deletion, or nil if there is none.
}

// findings is what polls have shown of a log that may explain an early deletion.
type findings struct {
	lastEvent   Cause         // This is the log's latest config change, leader change or truncation.
	lastEventAt model.Instant // A poll last saw a config change, new leader or truncation then; 0 if never.
	restartedAt model.Instant // A poll last saw a new epoch of the same leader then, which suggests a restart.
	purges      purges
}

// findingsSoFar returns a copy of what polls have shown that may explain an early deletion. It may be empty.
func (e *events) findingsSoFar() findings {
	if e.found == nil {
		return findings{}
	}
	return *e.found
}

// editFindings returns the evidence that may explain an early deletion, for the caller to change. It allocates that
// evidence on first use.
func (e *events) editFindings() *findings {
	if e.found == nil {
		e.found = &findings{}
	}
	return e.found
}

// record notes that a poll at the time now showed a config change, a new leader or a truncation, as c says.
func (e *events) record(c Cause, now model.Instant) {
	f := e.editFindings()
	f.lastEvent, f.lastEventAt = c, now
}

// observe records a config change, a new leader, a restart or a truncation, if a poll shows one. The log l must already
// have observed f, the partition's entry in that poll. previous is the snapshot before, or nil at the first poll.
func (e *events) observe(l *history.Log, f *model.Partition, previous *model.Snapshot, now model.Instant) {
	if l.HasSettings() {
		if e.settings != nil && limitsDiffer(e.settings, l.Settings()) {
			e.record(ConfigChanged, now)
		}
		e.settings = l.Settings()
	}
	if f.LeaderKnown {
		e.observeLeader(f, previous, now)
	}
	if l.End() < e.end { // The log was truncated, as after an unclean election.
		e.record(UncleanElection, now)
	}
	e.end = l.End()
}

// limitsDiffer reports whether two settings differ in retention.ms or retention.bytes, or in which of these apply.
func limitsDiffer(a, b *model.Settings) bool {
	if a == b {
		return false
	}
	if a.RetentionMs != b.RetentionMs || a.RetentionBytes != b.RetentionBytes {
		return true
	}
	// Timed and Sized report whether retention.ms and retention.bytes apply.
	return retention.Timed(a) != retention.Timed(b) || retention.Sized(a) != retention.Sized(b)
}

// observeLeader records a change of the partition's leader, or a restart of the same leader.
func (e *events) observeLeader(f *model.Partition, previous *model.Snapshot, now model.Instant) {
	oldLeader, hadLeader := e.leader.Get()
	oldEpoch := e.epoch
	e.leader, e.epoch = model.Known(f.Leader), f.LeaderEpoch
	if !hadLeader {
		return
	}
	switch {
	case f.Leader == oldLeader:
		if restarted := f.LeaderEpoch != oldEpoch; restarted {
			e.editFindings().restartedAt = now
		}
	case previous != nil && wasOutOfSync(f.Leader, previous.Partitions.Get(f.Key).ISR):
		e.record(UncleanElection, now)
	default:
		e.record(Failover, now)
	}
}

func wasOutOfSync(id model.BrokerID, isr []model.BrokerID) bool {
	return len(isr) > 0 && !slices.Contains(isr, id)
}

// cause returns the likeliest reason why records were deleted before the time that was forecast as the earliest
// possible. v.advance is the rise of the log start offset that showed the deletion.
func (f findings) cause(p *logstate.Partition, v violation) Cause {
	sample, advance := v.sample, v.advance
	// Retention frees the bytes at once, so deleted records that stay on disk point to DeleteRecords.
	stillOnDisk := f.purges.stillOnDiskAt >= advance.Until
	followsRestart := f.restartedAt != 0 && advance.After.Sub(f.restartedAt) <= initialCheckDelay+p.Checks().Interval
	// The deletion ended near an estimated segment boundary, or at the log end.
	wholeSegments := advance.NearBase || advance.Emptied
	// Retention deletes up to a segment's base offset, but DeleteRecords can end near one by chance. A floorOnly sample
	// is added for any early deletion, so for such a sample only an exact match counts as a segment boundary.
	atBoundary := advance.NearBase && (advance.AtBase || !sample.floorOnly)
	switch {
	case f.lastEventAt > sample.madeAt: // A config change, new leader or truncation came after the forecast.
		return f.lastEvent
	case p.Log().Settings().Policy.Compacts():
		return Compaction
	case advance.AtSizeLimit:
		return PeakRateExceeded // The log reached retention.bytes faster than was thought possible.
	case v.purged || stillOnDisk:
		return RecordsDeleted
	case sample.emptyLog:
		return BackDated // The empty log must have received records with old timestamps.
	// A restart can leave a damaged time index, which makes segments look older than they are.
	case followsRestart && wholeSegments:
		return DamagedIndex
	case !advance.ByRetention && !atBoundary:
		return RecordsDeleted
	case f.restartedAt > sample.madeAt:
		return DamagedIndex
	}
	return Unexplained
}
