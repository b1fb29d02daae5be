package score

import "time"

// pairScorer scores one pair. Its durations are in the run's compressed time.
type pairScorer struct {
	run             Run
	fate            Fate
	horizon, notice time.Duration
}

// verdict classifies a firing; see the package documentation.
type verdict int

const (
	right verdict = iota + 1
	early
	wrong
	open
	after
)

func (p pairScorer) addTo(f *Figures, fired []Span) {
	begun := 0
	for _, s := range fired {
		switch p.classify(s) {
		case right:
			f.Right++
		case early:
			f.Early++
		case wrong:
			f.False++
		case open:
			f.Open++
		case after:
			f.After++
			continue
		}
		begun++
	}
	loss, ok := p.episode()
	if !ok {
		return
	}
	f.Episodes++
	f.Flaps += max(0, begun-1)
	if lead, ok := p.lead(loss, fired); ok {
		f.Recalled++
		f.Leads = append(f.Leads, p.run.unscaled(lead))
	}
}

// episode returns the time of the pair's first loss. ok is false if there is none, or if it
// followed an unforeseeable event.
func (p pairScorer) episode() (loss time.Time, ok bool) {
	loss, ok = p.loss()
	return loss, ok && !p.disruptedBy(loss)
}

func (p pairScorer) loss() (loss time.Time, ok bool) {
	if len(p.fate.Losses) == 0 {
		return time.Time{}, false
	}
	return p.fate.Losses[0], true
}

// disruptedBy reports whether an unforeseeable event happened at or before the given time.
func (p pairScorer) disruptedBy(by time.Time) bool {
	return len(p.fate.Surprises) > 0 && !p.fate.Surprises[0].After(by)
}

func (p pairScorer) classify(s Span) verdict {
	due := s.From.Add(2 * p.horizon)
	loss, lost := p.loss()
	switch {
	case lost && !s.From.Before(loss):
		return after
	case lost && !loss.After(due) && !p.disruptedBy(loss):
		return right
	case p.disruptedBy(due), !lost && p.run.To.Before(due):
		return open
	case lost:
		return early
	}
	return wrong
}

// lead returns the time to the loss from the start of the first firing that overlaps the window
// from two horizons to the notice before the loss.
func (p pairScorer) lead(loss time.Time, fired []Span) (lead time.Duration, ok bool) {
	for _, s := range fired {
		if s.To.After(loss.Add(-2*p.horizon)) && !s.From.After(loss.Add(-p.notice)) {
			return loss.Sub(s.From), true
		}
	}
	return 0, false
}
