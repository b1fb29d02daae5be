package predictor

import "kafka-retention-exporter/model"

// moving tells whether the group was on its way at the newest poll that counts: of one that fell off the log
// the last before it did.
func (p *pace) moving(poll model.Millis) bool {
	return p.trail.len() > 0 && !p.stalled && p.seen.Sub(p.lively) <= p.parting(poll)
}

// carry takes in where a group comes back onto the log. What lies between it never read, and it goes on as it did
// before it fell: as if neither the time nor the records in between had been.
func (p *pace) carry(at model.Instant, position model.Offset) {
	last, _ := p.trail.last()
	since := at.Sub(last)
	p.trail.carry(at, position)
	p.regime, p.behind = p.regime.Add(since), p.behind.Add(since)
	p.swings.begin(at, position)
	p.lively, p.seen, p.rewound = at, at, 0
}

// carry moves the trail so that it ends there.
func (t *trail) carry(at model.Instant, position model.Offset) {
	last, old := t.last()
	t.begin = t.begin.Add(at.Sub(last))
	t.base += position - old
	t.newest = position
}
