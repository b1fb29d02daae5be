package simulation

import (
	"bytes"
	"fmt"
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
)

// defaults are Kafka's, on a partition that takes longer than segment.ms to fill a segment. The polls are few, to save time.
var defaults = sim.Scale{Retention: 7 * day, Poll: 15 * minute, Tick: 15 * minute, Check: 15 * minute, Segment: 7 * day, Configs: minute, Rate: 0.01}

// The floor of a record is up to segment.ms before its loss. The extension must not be spent by then.
func TestExtensionCoversTheLoss(t *testing.T) {
	t.Parallel()
	// The segment that billing stops in is written from 3.5 to 10.5 days, and so is deleted at 17.5.
	const loss = 17*day + 12*hour
	for name, c := range map[string]struct {
		overrides                   sim.Overrides
		start, stop, duration, gain model.Millis
	}{
		"early in a segment":    {nil, 3 * day, 4 * day, 3 * day, 2 * day},
		"late in a segment":     {nil, 10 * day, 10*day + 6*hour, 3 * day, 2 * day},
		"with a far size limit": {sim.Overrides{size: 1 << 30}, 3 * day, 4 * day, 3 * day, 2 * day},
		"shorter than the lead": {nil, 10 * day, 10*day + 11*hour, 5 * hour, 90 * minute},
	} {
		t.Run(name, func(t *testing.T) {
			s := newIncident(t, defaults, c.overrides)
			rule := &s.policy.Rules[0]
			rule.Caps.Age, rule.Caps.Size, rule.MaxDuration, rule.ReleaseAfter = 14*day, 2<<30, c.duration, s.Poll
			s.Until(0)
			s.After(c.start, func() { s.start() })
			s.After(c.stop, func() { s.Stop(s.billing) })
			s.Until(loss + c.gain)
			s.expect(s.first(pagesFor(s.orders, protect.Ending)) > loss-4*hour, "the end pages at %v", s.first(pagesFor(s.orders, protect.Ending)).Duration())
			s.Read(s.billing, 5000)
			s.Until(loss + c.gain + 2*hour)
			s.expectNothingMissed()
		})
	}
}

// The predictor forgets expired offsets after a day, and at a restart.
func TestRaisesGoOnWithoutOffsets(t *testing.T) {
	t.Parallel()
	for _, restartAt := range []model.Millis{0, 7*day + 12*hour} {
		t.Run(fmt.Sprint("restart at ", restartAt.Duration()), func(t *testing.T) {
			sc := defaults
			sc.Segment = 6 * hour
			s := newIncident(t, sc, nil)
			s.OffsetsRetention, s.policy.Rules[0].RestoreOffsets = 7*day, model.Known(false)
			s.policy.Rules[0].Caps.Age, s.policy.Rules[0].MaxDuration = 16*day, 12*day
			if p := s.begin(); restartAt > 0 {
				s.Until(restartAt)
				s.restart(p)
			}
			s.Until(15 * day)
			start := s.orders.Partitions[0].Log.Start()
			s.expect(start <= s.billing.Offsets[0], "the log starts at %d, after %d", start, s.billing.Offsets[0])
			s.Until(16 * day)
			s.expect(s.first(pagesFor(s.orders, protect.Cap)) < 16*day, "the cap does not page")
		})
	}
}

func TestUnreadableGroupIsNotPromisedMoreRaises(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.policy.Rules[0].Page = false
	s.begin()
	s.Until(90 * second)
	s.faults.gaps = func() sim.Gaps { return sim.Gaps{Group: s.billing.Group} }
	s.Until(160 * second)
	paged := s.first(pagesFor(s.orders, protect.UnknownInput))
	s.expect(len(s.writes(s.orders)) == 1 && paged < 140*second, "%d writes, and a page at %d ms; the loss is at 145 s", len(s.writes(s.orders)), paged)
}

// The state topic is read whole at each takeover, and compaction spares its active segment.
func TestRecordIsNotRewrittenAtEachPoll(t *testing.T) {
	s := newIncident(t, seconds, byTime)
	s.begin()
	s.Read(s.billing, 0.1)
	s.Until(190 * second)
	versions := 0
	for i, c := range s.store.history[1:] {
		if !bytes.Equal(c.values["topic/orders"], s.store.history[i].values["topic/orders"]) {
			versions++
		}
	}
	raises := len(s.writes(s.orders))
	s.expect(raises > 0 && versions <= 3*raises, "%d versions of the record for %d raises", versions, raises)
}

func TestHugeLimitIsNone(t *testing.T) {
	s := newIncident(t, seconds, sim.Overrides{ms: math.MaxInt64, size: retentionBytes})
	s.begin()
	s.comeBack()
	s.expectExtension(2, 5, protect.Recovered)
	s.expectNothingMissed()
	s.expect(len(s.shown[len(s.shown)-1].status.Extensions()) == 0, "the verdicts still count the topic as extended")
	s.expect(s.first(alerts(s.billing, verdict.RecordsLost)) == never, "a loss is reported")
}

func TestRaisePrecedesTheExpiry(t *testing.T) {
	s := newIncident(t, defaults, nil)
	s.OffsetsRetention, s.policy.Rules[0].MaxDuration = 7*day, 3*day
	s.Until(9 * day)
	s.start()
	s.Until(9*day + 12*hour) // its offsets expire a day before the loss
	s.Stop(s.billing)
	s.Until(19 * day)
	start := s.orders.Partitions[0].Log.Start()
	s.expect(start <= s.billing.Offsets[0], "the log starts at %d, after %d", start, s.billing.Offsets[0])
}
