package logstate

import (
	"slices"

	"kafka-retention-exporter/model"
)

// confirmation lists the replicas whose last deletion ended where a segment was estimated to. Each replica rolls its own
// segments, so it says nothing about the others.
type confirmation struct {
	replicas []model.BrokerID
	config   [2]int64 // The confirmation holds only under this segment.ms and segment.bytes.
}

func segmentConfig(s *model.Settings) [2]int64 {
	return [2]int64{int64(s.SegmentMs), int64(s.SegmentBytes)}
}

// KnowsSegmentOf reports whether the leader's segment files were read, or a deletion has confirmed the estimate for an offset.
// A deletion says nothing about later records that arrived before the first poll, because they may have had another size.
func (p *Partition) KnowsSegmentOf(o model.Offset) bool {
	isConfirmed := p.confirmed != nil && slices.Contains(p.confirmed.replicas, p.leader.ID.Or(-1))
	return p.files != nil || isConfirmed && p.log.SawArrive(o)
}

// NewestIfActive returns the largest timestamp of the log, if the leader's segment files show that an offset is in the active segment.
func (p *Partition) NewestIfActive(o model.Offset) (newest model.Instant, isActive bool) {
	if p.files == nil || o < p.files.Segments[len(p.files.Segments)-1].Base {
		return 0, false
	}
	for i := range p.files.Segments { // A retention check stops at the first segment that it must keep.
		newest = max(newest, p.files.Segments[i].LargestTimestamp())
	}
	return newest, true
}

// confirmSegments compares a rise of the leader's log start with the estimated segments, before it corrects those.
func (p *Partition) confirmSegments(a *Advance) {
	if !a.ByRetention {
		p.confirmed = nil
		return
	}
	leader := p.leader.ID.Or(-1)
	p.confirmed.drop(func(id model.BrokerID) bool { return id == leader })
	if !a.NearBase || len(p.Bases().All()) < 2 {
		return
	}
	if p.confirmed == nil {
		p.confirmed = &confirmation{config: segmentConfig(p.log.Settings())}
	}
	p.confirmed.replicas = append(p.confirmed.replicas, leader)
}

// holdsUnder reports whether the segment config is unchanged. With jitter, one segment says nothing about the next.
func (c *confirmation) holdsUnder(s *model.Settings) bool {
	return c != nil && segmentConfig(s) == c.config && s.SegmentJitterMs == 0
}

func (c *confirmation) drop(isVoid func(model.BrokerID) bool) {
	if c != nil {
		c.replicas = slices.DeleteFunc(c.replicas, isVoid)
	}
}
