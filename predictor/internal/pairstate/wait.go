package pairstate

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Wait dates a pair's unread records by the polls that first saw them, so that a producer's timestamps do not matter. The
// log's own history of polls is too coarse for a limit of minutes. A Wait is saved in the state file.
type Wait struct {
	Committed model.Offset `json:"c"`
	// FirstRecord keeps the result of OldestUnread, which could not be found again after a restart.
	FirstRecord model.Offset `json:"f"`
	// MarkersUntil is until when FirstRecord may still change. It is 0 afterwards.
	MarkersUntil model.Instant `json:"m,omitempty"`
	// Arrivals ascend in both offset and time. Each covers some unread record.
	Arrivals []Arrival `json:"a,omitempty"`
}

// Arrival says that the offsets below End were in the log at a time. It is an alias, so that predictor.WaitMemory exposes no
// internal type.
type Arrival = struct {
	End model.Offset  `json:"e"`
	At  model.Instant `json:"t"`
}

// ObserveWait notes when the pair's unread records arrived, as precisely as a limit on their wait needs. A limit of 0 makes
// it forget them.
func (q *Pair) ObserveWait(part *logstate.Partition, limit model.Millis) {
	if limit == 0 {
		q.ForgetWait()
		return
	}
	log := part.Log()
	polledAt, hasEnd := log.EndRead().At()
	if !hasEnd {
		return
	}
	w := q.rare().wait
	if w == nil || w.wasTruncated(log.End()) {
		w = &Wait{Committed: -1}
		q.editRare().wait = w
	}
	w.noteCommit(q.SlowestOffset(log), q.readAt)
	first := q.OldestUnread(part)
	w.FirstRecord = first
	if polledAt >= w.MarkersUntil {
		w.MarkersUntil = 0
	}
	w.Arrivals = slices.DeleteFunc(w.Arrivals, func(a Arrival) bool { return a.End <= first })
	if log.End() > first {
		w.add(Arrival{log.End(), polledAt}, limit)
	}
}

// ForgetWait drops what ObserveWait has noted.
func (q *Pair) ForgetWait() {
	if q.uncommon != nil {
		q.uncommon.wait = nil
	}
}

// Waited returns a lower bound on how long the oldest unread record had been in the log at a time. It is unknown for a pair
// that ObserveWait has no limit for.
func (q *Pair) Waited(log *history.Log, at model.Instant) model.Maybe[model.Millis] {
	w := q.rare().wait
	if w == nil || len(w.Arrivals) == 0 {
		return model.MaybeOf[model.Millis](0, w != nil)
	}
	arrivedBy := w.Arrivals[0].At
	if seenAt, seen := log.SeenAt(max(w.FirstRecord, log.Start())); seen {
		arrivedBy = min(arrivedBy, seenAt) // The record may be older than the limit's entry in the overrides file.
	}
	return model.Known(max(0, at.Sub(arrivedBy)))
}

func (w *Wait) wasTruncated(end model.Offset) bool {
	return len(w.Arrivals) > 0 && end < w.Arrivals[len(w.Arrivals)-1].End
}

// noteCommit takes in the committed offset that a poll read at readAt.
func (w *Wait) noteCommit(committed model.Offset, readAt model.Instant) {
	if committed != w.Committed {
		w.Committed = committed
		w.MarkersUntil = readAt.Add(markersSettle)
	}
}

// hasSettled reports whether FirstRecord is final for a committed offset. w may be nil.
func (w *Wait) hasSettled(committed model.Offset) bool {
	return w != nil && w.Committed == committed && w.MarkersUntil == 0
}

// add appends an arrival, unless the previous one is nearly the same. Of those that are older than the limit, only the
// oldest and the newest stay: the one shows how long the wait is, and the other when it is below the limit again.
func (w *Wait) add(a Arrival, limit model.Millis) {
	if n := len(w.Arrivals); n > 0 {
		resolution := max(min(limit/arrivalsPerLimit, coarsestArrival), limit/maxArrivals)
		if last := w.Arrivals[n-1]; a.End == last.End || a.At.Sub(last.At) < resolution {
			return
		}
	}
	w.Arrivals = append(w.Arrivals, a)
	firstWithinLimit := slices.IndexFunc(w.Arrivals, func(other Arrival) bool { return a.At.Sub(other.At) <= limit })
	if firstWithinLimit > 2 {
		w.Arrivals = slices.Delete(w.Arrivals, 1, firstWithinLimit-1)
	}
}

// clone returns a copy that shares nothing with w, which may be nil.
func (w *Wait) clone() *Wait {
	c := cloneOf(w)
	if c != nil {
		c.Arrivals = slices.Clone(w.Arrivals)
	}
	return c
}
