package simulation

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
)

// freezeBefore freezes the instance that next sends a change for a reason, until a time. Another instance takes over.
func (s *incident) freezeBefore(reason protect.Reason, until model.Millis) {
	isDone := false
	s.faults.boundary = func(p *process, c call, after bool) {
		if intent, _ := recordOf(p.step.committed, s.orders); c == alter && !after && intent.Reason == reason && !isDone {
			isDone = true
			s.start()
			p.pause(until - s.Elapsed())
		}
	}
}

func TestLateRaiseIsUndoneAfterAChangeByOthers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		changeAt model.Millis
		value    int64
	}{
		"a revert during the extension":      {160 * second, 90_000},
		"another value during the extension": {160 * second, int64(hour)},
		"another value after the extension":  {280 * second, int64(hour)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, seconds, byTime)
			s.begin()
			s.freezeBefore(protect.AtRisk, 300*second)
			s.After(c.changeAt-s.Elapsed(), func() { s.Set(s.orders, ms, sim.Override(c.value)) })
			s.comeBack()
			s.expect(s.checker.counts[overwrittenRisk] == 1, "no raise came late")
			s.expect(s.orders.Config().Overrides[ms] == c.value, "the retention is %v", s.orders.Config().Overrides)
		})
	}
}

func TestRestoreArrivesDuringTheNextExtension(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.begin()
	s.freezeBefore(protect.Recovered, 410*second)
	s.comeBack()
	s.Stop(s.billing)
	s.Until(409 * second)
	s.expect(s.orders.Config().Extended(), "the next extension has not begun")
	s.Until(500 * second)
	s.Read(s.billing, 10)
	s.Until(600 * second)
	s.expect(s.checker.counts[oldValueRisk] == 1 && !s.orders.Config().Extended(), "no restore came late, or the last is missing")
	s.expectNothingMissed()
	s.expectProblems()
}
