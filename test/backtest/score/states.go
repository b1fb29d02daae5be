package score

import "slices"

// states returns the fraction of polls with a correct state.
func (tr *trackScorer) states() fraction {
	var states fraction
	for i := range tr.t.Polls {
		if right, scored := tr.stateRight(i); scored {
			states.den++
			if right {
				states.num++
			}
		}
	}
	return states
}

// stateRight reports whether the exporter's state at poll i is correct. scored is false if the true state is unknown.
func (tr *trackScorer) stateRight(i int) (right, scored bool) {
	p := &tr.t.Polls[i]
	state, ok := p.Said.State.Get()
	return ok && slices.Contains(p.States, state), len(p.States) > 0
}
