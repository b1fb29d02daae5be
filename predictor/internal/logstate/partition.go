// Package logstate feeds each poll of a partition to the components that model its log, in the order they need,
// and resets them when the topic, the leader or the log itself changes.
package logstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/floor"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// Partition is all that is known about one log, regardless of who reads it. There may be 100,000, so rare parts are
// behind pointers and small fields are adjacent, here and in its components.
type Partition struct {
	id       model.TopicID
	previous *DeletedLog // nil unless the topic was re-created
	leader   Leader
	// leaderChanged keeps the previous leader's segments as the estimate until the new one has returned its log start.
	leaderChanged bool
	restored      bool // from a checkpoint, until the first Observe
	inTransaction bool
	stable        model.Offset // if inTransaction; see OpenTransaction
	checks        checktime.Checks
	// The log start is known to have been at its present offset from startSince to startAsOf.
	startSince, startAsOf model.Instant
	settingsSince         model.Instant

	log       history.Log
	arrivals  *history.Arrivals
	appends   *history.Appends
	segments  segments.Estimator
	compacted *segments.Compacted
	bounds    bounds.Evidence
	peak      traffic.Peak
	traffic   *traffic.Forecast
	lookups   lookup.Planner
	remote    *remoteSize // nil unless the log is tiered and its remote size was reported
}

// Leader describes the last known leader.
type Leader struct {
	ID    model.Maybe[model.BrokerID]
	Epoch int32
	Files *model.LocalReplica // nil unless they were read in the last poll
}

// DeletedLog is the last known extent of a log that was deleted with its topic.
type DeletedLog struct {
	ID         model.TopicID
	Start, End model.Offset
}

// New returns a partition that has not been polled.
func New(poll model.Millis) Partition { return Partition{log: history.New(poll)} }

// ID returns the topic id.
func (p *Partition) ID() model.TopicID { return p.id }

// Replaced returns the log of topic id if this partition has taken its name, or nil.
func (p *Partition) Replaced(id model.TopicID) *DeletedLog {
	if p.previous == nil || p.previous.ID != id {
		return nil
	}
	return p.previous
}

// Leader returns the last known leader.
func (p *Partition) Leader() Leader { return p.leader }

// Checks returns the retention checks that visit the partition. Under nominal settings their interval is 0.
func (p *Partition) Checks() checktime.Checks { return p.checks }

// StartUnchanged returns the period for which the log start is known or, while its read is deferred, assumed to hold.
func (p *Partition) StartUnchanged() (since, asOf model.Instant) { return p.startSince, p.startAsOf }

// SettingsSince returns the first poll that showed the present settings.
func (p *Partition) SettingsSince() model.Instant { return p.settingsSince }

// Log returns the observed history.
func (p *Partition) Log() *history.Log { return &p.log }

// Arrivals returns nil unless the records lack timestamps.
func (p *Partition) Arrivals() *history.Arrivals { return p.arrivals }

// Appends returns nil unless the log is compacted and DateAppends was called.
func (p *Partition) Appends() *history.Appends { return p.appends }

// DateAppends starts Appends. Only logs that a group reads need them.
func (p *Partition) DateAppends() {
	if p.appends == nil {
		p.appends = p.appends.Update(&p.log)
	}
}

// OpenTransaction returns the last stable offset if a transaction held it back when it was last read.
func (p *Partition) OpenTransaction() model.Maybe[model.Offset] {
	return model.MaybeOf(p.stable, p.inTransaction)
}

// Bases returns the estimated segment bases.
func (p *Partition) Bases() *segments.Bases { return p.segments.Bases() }

// StartIsBase reports whether retention, rather than DeleteRecords, may have set the log start.
func (p *Partition) StartIsBase() bool { return p.segments.StartIsBase() }

// SegmentLength is segments.Estimator.Length.
func (p *Partition) SegmentLength() (model.Offset, bool) { return p.segments.Length(&p.log) }

// Compacted returns what is known about merged segments.
func (p *Partition) Compacted() *segments.Compacted { return p.compacted }

// Traffic returns the forecast of appended bytes.
func (p *Partition) Traffic() *traffic.Forecast { return p.traffic }

// Lookups returns the planner of timestamp lookups.
func (p *Partition) Lookups() *lookup.Planner { return &p.lookups }

// FloorInputs returns what floors are computed from.
func (p *Partition) FloorInputs() floor.Inputs {
	return floor.Inputs{Log: &p.log, Segments: &p.segments, Compacted: p.compacted, Bounds: &p.bounds, Peak: &p.peak, Lookups: &p.lookups, Files: p.leader.Files}
}

// Missing lists the inputs that a partition's forecasts lack.
type Missing struct {
	Size       bool // retention.bytes applies to a log of unknown size; see SizeIsLocal
	Timestamps bool // retention.ms applies, and records can only be dated by their arrival
	Rules      bool // a limit applies, and the broker's segments and retention checks are unknown
}

// Any reports whether an input is missing. There is then no floor.
func (m Missing) Any() bool { return m.Size || m.Timestamps || m.Rules }

// Missing returns the missing inputs. Segment files replace timestamps with their modification times.
func (p *Partition) Missing() Missing {
	set := p.log.Settings()
	_, _, sized := p.log.Volume().Last()
	return Missing{
		Size:       retention.Sized(set) && (!sized || p.SizeIsLocal()),
		Timestamps: p.arrivals != nil && p.leader.Files == nil && retention.Timed(set),
		Rules:      set.Nominal && retention.Deletes(set),
	}
}

// SizeIsLocal reports whether the log is tiered and its sizes omit the remote segments.
func (p *Partition) SizeIsLocal() bool { return p.log.Settings().Tiered && p.remote == nil }

// AwaitsLookups reports whether the timestamp at o is still too uncertain for a forecast.
func (p *Partition) AwaitsLookups(o model.Offset, now model.Instant) bool {
	return p.arrivals == nil && p.lookups.Awaits(&p.log, o, now)
}

// Save returns the partition's checkpoint.
func (p *Partition) Save(key model.PartitionKey) checkpoint.Partition {
	c := checkpoint.Partition{Topic: key.Topic, Partition: key.Partition, ID: p.id, Leader: p.leader.ID.Or(0), Epoch: p.leader.Epoch}
	p.log.Save(&c)
	p.segments.Save(&c)
	p.bounds.Save(&c, &p.segments)
	p.peak.Save(&c)
	p.traffic.Save(&c)
	if p.arrivals != nil {
		p.arrivals.Save(&c)
	}
	if p.appends != nil {
		p.appends.Save(&c)
	}
	if p.inTransaction {
		c.Stable = new(p.stable)
	}
	return c
}

// Restore loads as much of a checkpoint as still holds at a poll, and reports whether it is of the same topic.
// Segments hold only for the same leader epoch, and the log start is a base only if it has not moved.
func (p *Partition) Restore(c *checkpoint.Partition, f *model.Partition) bool {
	if c.ID != f.TopicID && c.ID != (model.TopicID{}) {
		p.previous = &DeletedLog{c.ID, c.Start, c.End}
		return false
	}
	p.peak.Restore(c, p.log.Poll())
	end, hasEnd := f.End.Get()
	if hasEnd && end < c.End {
		return true
	}
	if len(c.Arrivals) > 0 {
		p.arrivals = history.RestoreArrivals(c)
	}
	if c.Stable != nil {
		p.stable, p.inTransaction = *c.Stable, true
	}
	p.appends = history.RestoreAppends(c)
	p.log.Restore(c)
	if now, read := f.End.At(); read {
		p.traffic = traffic.Restore(c, p.log.Poll(), now)
	}
	p.restored = c.At != 0
	if !f.LeaderKnown || f.Leader != c.Leader || f.LeaderEpoch != c.Epoch {
		p.forgetReplica()
		return true
	}
	p.leader = Leader{ID: model.Known(c.Leader), Epoch: c.Epoch}
	p.segments.Restore(c)
	p.bounds.Restore(c)
	if start, ok := f.LogStart.Get(); ok && start == c.Start && c.Base {
		p.log.ObserveStart(model.ReadAt(start, c.At))
		p.segments.Restart(start, true)
	}
	return true
}
