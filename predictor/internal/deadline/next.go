package deadline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// NextDeletion returns the retention check that deletes the oldest segment; model.Forever if nothing can be deleted.
func (s *Schedule) NextDeletion() (check model.Instant, ok bool) {
	p, l := s.loc.part, s.loc.log
	switch {
	case !l.HasSettings() || !l.HasOffsets():
		return 0, false
	case !l.Deletable():
		return model.Forever, true
	case p.Missing().Any() || p.AwaitsLookups(l.Start(), s.loc.now):
		return 0, false
	}
	d, ok := s.Due(l.Start())
	_, next := p.Bases().Around(l.Start())
	// One poll does not show whether the active segment still grows.
	return s.CheckAfter(d.At), ok && (d.At == model.Forever || next.IsKnown() || l.Ends().Span() > 0)
}

// Overdue returns since when retention.ms should have moved the log start. One that moved recently is not stuck:
// the broker is deleting records that arrived late. Settings that changed recently may not have met a retention check.
func (s *Schedule) Overdue() (since model.Instant, ok bool) {
	p, l := s.loc.part, s.loc.log
	age, timed := l.Settings().TimeLimit()
	cutoff := s.loc.now.Add(-max(overdueChecks*p.Checks().Interval, retention.Fraction(age, overdueShare)))
	if d, ok := s.Due(l.Start()); !timed || !ok || d.At > cutoff {
		return 0, false
	}
	d, _ := s.Deadline(l.Start())
	moved, _ := p.StartUnchanged()
	since = max(d.Hi, moved, p.SettingsSince())
	return since, since <= cutoff
}

// BytesDeleted returns how much a retention check deletes. ok is false without sizes or beyond the known bases.
func (s *Schedule) BytesDeleted(check model.Instant) (n model.Bytes, ok bool) {
	l := s.loc.log
	n, ok = l.BytesFrom(l.Start())
	for i := s.Index(l.Start()); ok && i < max(1, len(s.loc.bases)); i++ {
		var d Due
		if d, ok = s.Row(i); ok && s.rows[i].from > l.Start() && d.At > check {
			kept, ok := l.BytesFrom(s.rows[i].from)
			return max(0, n-kept), ok
		}
	}
	return max(0, n), ok && s.loc.complete
}
