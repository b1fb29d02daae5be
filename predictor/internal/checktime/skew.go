package checktime

import "kafka-retention-exporter/model"

// skew holds a lower and an upper bound on how far our clock is ahead of a broker's. Each deletion gives such bounds,
// because the records expire by the broker's clock and we see their deletion by ours.
//
// The clocks count as equal until the bounds have excluded 0 for minSkewChecks retention checks; then the skew is
// known. Each deletion narrows the bounds, or replaces them if it contradicts them. lo <= hi always holds.
type skew struct {
	lo, hi model.Millis
	checks int           // checks counts the retention checks since lo and hi have ruled out a skew of 0.
	last   model.Instant // last is when the last counted check was seen.
}

// observe narrows the bounds on the clock skew to lo and hi, which come from a deletion seen at the given time. It
// reports whether the skew became known or unknown. It ignores bounds that imply a skew of more than half a check
// interval (period), because clock skew is then unlikely to explain the time of the deletion.
func (s *skew) observe(lo, hi, period model.Millis, at model.Instant) (changed bool) {
	if lo > hi || lo > period/2 || hi < -period/2 {
		return false
	}
	wasKnown := s.known()
	isFirst := s.lo == s.hi // Both are 0 until a deletion has given bounds.
	clockCorrected := lo > s.hi || hi < s.lo
	if isFirst || clockCorrected {
		*s = skew{lo: lo, hi: hi}
	}
	s.lo, s.hi = max(s.lo, lo), min(s.hi, hi)
	if s.lo <= 0 && s.hi >= 0 { // The clocks may be equal.
		s.checks = 0
	} else if at.Sub(s.last) > period/2 { // The deletions of one retention check count only once.
		s.checks++
		s.last = at
	}
	return wasKnown != s.known()
}

// known reports whether enough retention checks have shown that the two clocks differ.
func (s *skew) known() bool { return s.checks >= minSkewChecks }

// estimate returns how far our clock is ahead of the broker's, and the possible error in either direction. Both are 0
// until the skew is known.
func (s *skew) estimate() (ahead, margin model.Millis) {
	if !s.known() {
		return 0, 0
	}
	return (s.lo + s.hi) / 2, (s.hi - s.lo + 1) / 2
}
