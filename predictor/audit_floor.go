package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
)

// initialCheckDelay is the default of log.initial.task.delay.ms: the time from a broker's start to
// its first retention check.
const initialCheckDelay = model.Millis(30_000)

// auditDeletion adds the floor of the last offset that a poll found deleted to the sampled
// forecasts, if that floor was violated and no sample shows it. Samples alone miss an early deletion
// of the offsets between them. It must run before the partition observes the poll.
func (p *partition) auditDeletion(cfg Config, f model.Partition, previous, now model.Instant, s *schedule) {
	old, known := p.start.Get()
	start, _ := f.LogStart.Get()
	end, _ := p.end.Get()
	last := min(start, end) - 1
	if !known || last < old || p.foreign {
		return
	}
	violated := func(m mark) bool { return m.offset < start && now < m.floor }
	if slices.ContainsFunc(p.audit.marks, violated) {
		return
	}
	s.lay(p, previous)
	floor, ok := s.floorOf(last)
	read, _ := p.start.At()
	m := mark{offset: last, made: read, floor: floor.Add(-cfg.ClockTolerance), floorOnly: true}
	if ok && floor != model.Forever && violated(m) {
		p.audit.add(m)
	}
}

// followsRestart reports whether a log start advance can be the work of the first retention checks
// after the leader loaded the log again.
func (e *events) followsRestart(s stepped, check model.Millis) bool {
	return e.loaded != 0 && s.after.Sub(e.loaded) <= initialCheckDelay+check
}
