package deadline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/retention"
)

// NextDeletion returns the time of the retention check that deletes the oldest segment, or model.Forever if nothing
// can be deleted. ok is false if that time is not known yet.
func (s *Schedule) NextDeletion() (check model.Instant, ok bool) {
	p, l := s.loc.part, s.loc.log
	missing := p.Missing()
	missing.Size = p.LacksSize() || p.SizeIsGuessed() // A confirmed estimate of the size will do.
	switch {
	case !l.HasSettings() || !l.HasOffsets():
		return 0, false
	case !l.Deletable():
		return model.Forever, true
	case missing.Any() || p.AwaitsLookups(l.Start(), s.loc.now):
		return 0, false
	}
	due, ok := s.Due(l.Start())
	_, nextBase := p.Bases().Around(l.Start())
	// The deadline of an active segment depends on whether records still arrive, which takes two polls to see. The
	// result is settled sooner only if the oldest segment is closed or is never deleted.
	settled := due.At == model.Forever || nextBase.IsKnown() || l.HighWatermarks().Span() > 0
	return s.CheckAfter(due.At), ok && settled
}

// Overdue returns since when retention.ms should have advanced the log start offset. ok is true only if that was so
// long ago that the deletion must be stuck.
//
// since is never before the last advance of the log start offset, because a broker that still deletes is not stuck,
// even if producers send records that have already expired. Nor is it before the last config change, because the broker
// needs a retention check to apply new settings.
func (s *Schedule) Overdue() (since model.Instant, ok bool) {
	p, l := s.loc.part, s.loc.log
	age, timed := l.Settings().TimeLimit()
	grace := max(overdueChecks*p.Checks().Interval, retention.Fraction(age, overdueShare))
	cutoff := s.loc.now.Add(-grace)
	if due, ok := s.Due(l.Start()); !timed || l.SizeIsEstimated() || !ok || due.At > cutoff {
		return 0, false
	}
	deadline, _ := s.Deadline(l.Start())
	lastAdvance, _ := p.StartUnchanged()
	since = max(deadline.Hi, lastAdvance, p.SettingsSince())
	return since, since <= cutoff
}

// BytesDeleted returns how many bytes of the present log are deleted by the time of the given retention check. ok is
// false if sizes or deadlines are unknown, or if the deletion reaches beyond the known segment bases.
func (s *Schedule) BytesDeleted(check model.Instant) (n model.Bytes, ok bool) {
	l := s.loc.log
	total, sized := l.BytesFrom(l.Start())
	if !sized || l.SizeIsEstimated() {
		return max(0, total), false
	}
	for i := s.RowIndex(l.Start()); i < max(1, len(s.loc.bases)); i++ {
		due, known := s.RowDue(i)
		if !known {
			return max(0, total), false
		}
		if base := s.rows[i].from; base > l.Start() && due.At > check { // This is the first segment that stays.
			kept, ok := l.BytesFrom(base)
			return max(0, total-kept), ok
		}
	}
	return max(0, total), s.loc.complete
}
