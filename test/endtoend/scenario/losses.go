package scenario

import "time"

// Losses returns the times at which the log start certainly passed the committed offset, oldest
// first. Each is the start of the sampling window, or its end if an unforeseeable event overlaps
// it, so that a loss never precedes its cause.
func (r *Record) Losses() []time.Time {
	var all []time.Time
	for _, c := range r.Moves {
		_, greatest, ok := r.Positions(c.After, c.Before)
		switch {
		case !ok || c.Recreated || greatest >= c.To:
		case r.disruptedBetween(c.After, c.Before):
			all = append(all, c.Before)
		default:
			all = append(all, c.After)
		}
	}
	return all
}

// Surprises returns the start times of unforeseeable events.
func (r *Record) Surprises() []time.Time {
	var all []time.Time
	for _, h := range r.Happened {
		if h.Breaks {
			all = append(all, h.Begin)
		}
	}
	return all
}
