package score

import "kafka-retention-exporter/model"

// horizonDivisors returns the divisors of the retention that give the horizons of the Brier scores.
func horizonDivisors() [horizons]model.Millis { return [horizons]model.Millis{24, 4, 1} }

// probabilities adds poll i to the Brier scores.
func (tr *trackScorer) probabilities(i int) {
	p := &tr.t.Polls[i]
	for h, divisor := range horizonDivisors() {
		until := p.At.Add(tr.t.Retention / divisor)
		happened, ok := tr.happened(i, until)
		if !ok {
			continue
		}
		for player := range tr.players {
			if !tr.players[player].Estimates {
				continue
			}
			off := probability(&tr.predictions[i][player], p.At, until) - happened
			tr.brier[h][player].num += off * off
			tr.brier[h][player].den++
		}
	}
}

// happened returns 1 if a loss came after poll i and by the time until, and 0 if none did. The second result is false
// if the outcome is unknown, or if an unpredictable event or the onset of a fault came first.
func (tr *trackScorer) happened(i int, until model.Instant) (float64, bool) {
	p := &tr.t.Polls[i]
	at, known := p.Loss.Get()
	if !known {
		at = model.Forever
		if tr.observedUntil[i] < until {
			return 0, false
		}
	}
	if shown := min(at, until); tr.t.Disturbed(p.At, shown) || tr.faulted(p.At, shown) {
		return 0, false
	}
	if at <= until {
		return 1, true
	}
	return 0, true
}

// point is a vertex of a piecewise linear distribution function.
type point struct {
	at model.Instant
	p  float64
}

// probability returns the predicted probability of a loss by until.
func probability(s *prediction, now, until model.Instant) float64 {
	loss, ok := s.loss.Get()
	if !ok {
		return 0.5
	}
	if !s.hasInterval {
		if loss <= until {
			return 1
		}
		return 0
	}
	line := []point{{now, 0}}
	if earliest, ok := s.earliest.Get(); ok {
		line = append(line, point{earliest, 0.05})
	}
	line = append(line, point{loss, 0.5})
	if latest, ok := s.latest.Get(); ok {
		line = append(line, point{latest, 0.95}, point{latest.Add(latest.Sub(loss)), 1})
	}
	return interpolate(line, until)
}

// interpolate evaluates the line at a time. It is constant after its last finite point.
func interpolate(line []point, at model.Instant) float64 {
	for i := 1; i < len(line); i++ {
		a, b := line[i-1], line[i]
		switch {
		case b.at == model.Forever:
			return a.p
		case at < b.at:
			if at <= a.at {
				return a.p
			}
			return a.p + (b.p-a.p)*float64(at.Sub(a.at))/float64(b.at.Sub(a.at))
		}
	}
	return line[len(line)-1].p
}
