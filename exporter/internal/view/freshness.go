package view

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Freshness decides at request time which values are stale. Each value is judged by the age of its
// own inputs, so a hung poll loop cannot keep a forecast alive, and a dead broker affects only the
// values it supplies.
type Freshness struct {
	Now        model.Instant
	MaxAge     model.Millis
	SizesEvery model.Millis // time between routine reads of log sizes
}

func (f Freshness) expiry(at model.Instant) model.Instant { return at.Add(f.MaxAge) }

func (f Freshness) isFresh(at model.Instant) bool { return !f.expiry(at).Before(f.Now) }

// offset returns an offset and whether it is fresh.
func (f Freshness) offset(r model.Read[model.Offset]) (model.Offset, bool) {
	return r.FreshSince(f.Now.Add(-f.MaxAge))
}

// logStart returns the log start offset and whether it is fresh. A read that the collector defers
// on purpose does not make it stale.
func (f Freshness) logStart(p model.Partition) (model.Offset, bool) {
	start, read := p.LogStart.Get()
	at, ok := p.LogStartAsOf()
	return start, read && ok && f.isFresh(at)
}

// size returns a log size and whether it is fresh. An old size stays fresh until its next read is
// due, provided that its broker responds and DescribeLogDirs did not just fail.
func (f Freshness) size(r model.Read[model.SizeRead], lastResponse model.Read[struct{}], failed bool) (model.SizeRead, bool) {
	s, ok := r.Get()
	at, _ := r.At()
	responded, known := lastResponse.At()
	notDue := known && f.isFresh(responded) && !failed && f.isFresh(at.Add(f.SizesEvery))
	return s, ok && (f.isFresh(at) || notDue)
}

// settings returns a topic config and whether it is fresh. Configs may be read less often than
// offsets, so age alone does not count: a config goes stale when a later read fails (unreadable) or
// its broker stops responding.
func (f Freshness) settings(r model.Read[model.Settings], unreadable bool, lastResponse model.Read[struct{}]) (model.Settings, bool) {
	s, ok := r.Get()
	at, _ := r.At()
	if responded, known := lastResponse.At(); known && !unreadable {
		at = max(at, responded)
	}
	return s, ok && f.isFresh(at)
}

// cleared returns fc itself if nothing in it is stale, and otherwise the result of forecast, stored in into.
func (f Freshness) cleared(into, fc *predictor.Forecast, reported model.Instant) *predictor.Forecast {
	if f.isFresh(fc.PositionAt.Or(f.Now)) && f.isFresh(fc.InputsAt.Or(reported)) {
		return fc
	}
	*into = f.forecast(*fc, reported)
	return into
}

// forecast clears the fields of a forecast whose inputs are stale. Past losses, with their times
// and counts, stay as long as the pair exists.
func (f Freshness) forecast(fc predictor.Forecast, reported model.Instant) predictor.Forecast {
	if at, ok := fc.PositionAt.Get(); ok && !f.isFresh(at) {
		fc.Position = model.Maybe[model.Offset]{}
	}
	if f.isFresh(inputsAt(fc, reported)) {
		return fc
	}
	fc.Lag, fc.NextStamp, fc.Used = model.Maybe[model.Offset]{}, model.Maybe[model.Instant]{}, model.Maybe[float64]{}
	fc.FailoverExposed, fc.ExpiredUnread = model.Maybe[model.Offset]{}, model.Maybe[model.Offset]{}
	fc.ExpiredOffset, fc.ExpiredDeadline = model.Maybe[model.Offset]{}, model.Maybe[model.Instant]{}
	fc.OffsetExpires, fc.TombstonesExpire = model.Maybe[model.Instant]{}, model.Maybe[model.Instant]{}
	fc.Incomplete, fc.OpenTransaction = true, false
	if IsLost(fc) { // keep Unsubscribed too, or the alerts would page for an old loss
		return fc
	}
	fc.Unsubscribed, fc.Unconsumed = false, predictor.Unconsumed{}
	unknown := model.Maybe[model.Instant]{}
	fc.State = model.Maybe[predictor.State]{}
	fc.Loss, fc.Earliest, fc.Latest, fc.Stopped, fc.Floor = unknown, unknown, unknown, unknown, unknown
	fc.StaleAge = model.Maybe[model.Millis]{}
	fc.Rule, fc.Closest = model.Maybe[predictor.Rule]{}, model.Maybe[model.Millis]{}
	if !lacksCommit(fc.Reason) {
		fc.Reason = model.Known(predictor.Stale)
	}
	return fc
}

// lacksCommit reports whether the reason is a missing committed offset. Such a pair keeps its
// reason when its inputs go stale.
func lacksCommit(r model.Maybe[predictor.Reason]) bool {
	reason, ok := r.Get()
	return ok && (reason == predictor.NoCommit || reason == predictor.ExpiredPosition)
}

func inputsAt(f predictor.Forecast, reported model.Instant) model.Instant {
	if at, ok := f.InputsAt.Get(); ok {
		return at
	}
	return reported
}
