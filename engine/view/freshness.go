package view

import (
	"kafka-retention-exporter/model"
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

// since returns the time of the oldest reading that is fresh.
func (f Freshness) since() model.Instant { return f.Now.Add(-f.MaxAge) }

func (f Freshness) isFresh(at model.Instant) bool { return !f.expiry(at).Before(f.Now) }

// offset returns an offset and whether it is fresh.
func (f Freshness) offset(r model.Read[model.Offset]) (model.Offset, bool) {
	return r.FreshSince(f.since())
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
