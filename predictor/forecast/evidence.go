package forecast

// This file adds what Kafka shows about records that a group leaves unread for good.

import (
	"kafka-retention-exporter/model"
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

// addEvidence sets Position.IsUnassigned, and the fields of Backlog from Markers on.
func (fc *forecaster) addEvidence(e *readers.Entry, f *Pair) {
	g := e.Group
	f.Backlog.HasLoneRecord = e.Pair != nil && e.Pair.HasLoneRecord()
	if f.Position.HasExpired() {
		cameAfter, sawArrival := fc.State.Log().HighWatermarks().Before(int64(f.Position.Offset) + 1)
		f.Backlog.CameLately = sawArrival && fc.Now.Sub(cameAfter).Duration() < threshold.UnresolvedLoss
	}
	if !f.Position.IsCommitted() {
		f.Position.IsUnassigned = e.ReadBySibling || e.IsPassedOver && !e.Required
		f.Backlog.CommitIsNotDue = g.HasMembers() && fc.wholeLogUnread().recent && !fc.hasOutwaitedCommit(fc.Log.Start())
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
		rest := fc.unreadFrom(f.Position.Offset)
		// Records with old timestamps can be due as soon as they arrive.
		outlastCommit := rest.Deadline.Or(model.Forever) > fc.Now.Add(CommitLagAge)
		isRecent := rest.recent && !fc.hasOutwaitedCommit(f.Position.Offset)
		f.Backlog.CommitIsNotDue = !pairstate.ConsumersLeft(g) && (haveJustCome && outlastCommit || isRecent)
	}
}

// hasOutwaitedCommit reports whether the polls have shown an offset in the log for longer than a healthy consumer leaves it.
// That needs no timestamp, which is not looked up far from a deletion.
func (fc *forecaster) hasOutwaitedCommit(offset model.Offset) bool {
	ends := fc.Log.HighWatermarks()
	cameBy, sawArrival := ends.Passed(int64(offset) + 1)
	if !sawArrival {
		cameBy, _, _ = ends.First()
	}
	return offset < fc.Log.End() && fc.Now.Sub(cameBy) > CommitLagAge
}

// MayHaveLag reports whether the pair has unread offsets in the log, or its lag is unknown.
func (f *Pair) MayHaveLag() bool { return f.Lag().Or(1) > 0 }

// IsStale reports whether the inputs of the forecast are older than maxAge. With 0, they never are.
func (f *Pair) IsStale(now model.Instant, maxAge model.Millis) bool {
	return maxAge != 0 && now.Sub(f.InputsAt(now)) > maxAge
}

// ShareOfSizeLimit returns some bytes as a share of the pair's retention.bytes, if both are known.
func (f *Pair) ShareOfSizeLimit(bytes model.Maybe[model.Bytes]) (share float64, known bool) {
	limit := f.Log.RetentionBytes.Or(0)
	return float64(bytes.Or(0)) / float64(limit), bytes.IsKnown() && limit > 0
}

// RecentRates returns the records that are read and written each second. A group that keeps up reads all that is written.
func (f *Pair) RecentRates() (read, written float64) {
	written = max(0, f.Pace.RecentWritten.Or(f.Log.ProduceRate.Or(0)))
	if f.KeepsUp() {
		return written, written
	}
	return max(0, f.Pace.RecentRead.Or(0)), written
}
