package simulation

import (
	"testing"

	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
)

// newFoundStopped returns an incident in which billing has stopped at 10 s, and protect starts at 20 s. The offset expires at 161 s.
func newFoundStopped(t *testing.T) (*incident, *process) {
	scale := seconds
	scale.Poll, scale.Tick = 4*second, second
	s := newIncident(t, scale, byTime)
	s.OffsetsRetention, s.billing.Latest = 150*second, true
	s.Until(10*second + 500)
	s.Stop(s.billing)
	s.Until(20 * second)
	return s, s.start()
}

func TestFoundStoppedGroupSkipsUnseen(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ byCommit, assigns, noEpoch, isDown bool }{
		"between two polls":      {},
		"under KIP-848":          {byCommit: true},
		"with assign()":          {assigns: true},
		"without leader epochs":  {noEpoch: true},
		"while no instance runs": {isDown: true},
	} {
		t.Run(name, func(t *testing.T) {
			s, p := newFoundStopped(t)
			s.billing.ByCommit, s.billing.Assigns, s.billing.NoEpoch = c.byCommit, c.assigns, c.noEpoch
			s.Until(150 * second)
			p.stopping = c.isDown
			s.Until(161*second + 500) // The polls are just after 160 s and 164 s.
			s.expect(s.billing.HasExpired(0), "the offset has not expired")
			s.Read(s.billing, 10)
			if s.Until(166 * second); c.isDown {
				s.start()
			}
			s.Until(260 * second)
			s.expect(s.billing.Missed > 0 && s.first(alerts(s.billing, verdict.RecordsLost)) < 180*second, "the skip of %d records has no alert", s.billing.Missed)
			s.expect(s.always(175*second, never, pages(s.billing)), "the skip does not page")
			s.expect(s.orders.Partitions[0].Log.Start() <= s.billing.Skipped[0].From, "the skipped records are deleted")
		})
	}
}

// The commit after the skip is exactly at the log end, as it would be had billing read its backlog.
func TestFoundStoppedGroupSkipsOnAQuietTopic(t *testing.T) {
	s, _ := newFoundStopped(t)
	s.After(100*second, func() { s.orders.Partitions[0].Quiet = true })
	s.Until(161*second + 500)
	s.Read(s.billing, 10)
	s.Until(260 * second)
	s.expect(s.billing.Missed > 0 && s.always(175*second, never, pages(s.billing)), "the skip of %d records does not page", s.billing.Missed)
	s.expect(s.orders.Partitions[0].Log.Start() <= s.billing.Skipped[0].From, "the skipped records are deleted")
}

func TestFoundStoppedGroupReadsItsBacklogAtOnce(t *testing.T) {
	t.Parallel()
	for name, isDown := range map[string]bool{"between two polls": false, "while no instance runs": true} {
		t.Run(name, func(t *testing.T) {
			s, p := newFoundStopped(t)
			s.Until(116 * second)
			p.stopping = isDown
			s.Until(121 * second)
			s.Read(s.billing, 1000)
			if s.Until(126 * second); isDown {
				s.start()
			}
			s.Until(260 * second)
			s.expectExtension(1, 3, protect.Recovered)
			s.expect(s.first(alerts(s.billing, verdict.RecordsLost)) == never, "a loss is reported")
			s.expectCalm()
		})
	}
}
