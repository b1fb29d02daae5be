package forecast

// This file adds what Kafka shows about records that a group leaves unread for good. No alert depends on it.

import (
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/readers"
)

// Markers is the evidence that all unread offsets of a pair are transaction markers.
type Markers = pairstate.Markers

// These are the values of Markers, which package pairstate describes.
const (
	NoMarkers       = pairstate.NoMarkers
	PossibleMarkers = pairstate.PossibleMarkers
	LikelyMarkers   = pairstate.LikelyMarkers
	SeenMarkers     = pairstate.SeenMarkers
)

// addEvidence sets Position.IsUnassigned, Backlog.Markers and Backlog.CommitIsNotDue.
func (fc *forecaster) addEvidence(e *readers.Entry, f *Pair) {
	g := e.Group
	if !f.Position.IsCommitted() {
		f.Position.IsUnassigned = e.ReadBySibling || e.IsPassedOver && !e.Required
		f.Backlog.CommitIsNotDue = g.HasMembers() && fc.wholeLogUnread().recent
		return
	}
	if f.Lag().Or(0) == 0 {
		return
	}
	hasMember := f.Lag().Or(0) <= threshold.MaxMarkers && g.HasMembers() && g.Assigned.Has(fc.Key)
	f.Backlog.Markers = e.Pair.Markers(fc.State, hasMember)
	if f.Backlog.Markers != NoMarkers || f.Status == StatusRemainder {
		cameAfter, sawArrival := fc.State.Log().HighWatermarks().Before(int64(f.Position.Offset) + 1)
		haveJustCome := sawArrival && fc.Now.Sub(cameAfter) <= CommitLagAge
		f.Backlog.CommitIsNotDue = !pairstate.ConsumersLeft(g) && (haveJustCome || fc.unreadFrom(f.Position.Offset).recent)
	}
}
