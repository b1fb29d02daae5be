package predictor_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs/audit"
)

// Forecasts are scored under either retention limit, and no floor is violated.
func TestAuditAgainstTheModel(t *testing.T) {
	for _, c := range []struct {
		name   string
		sim    simulation
		scored int64
	}{
		{"time", simulation{settings: settings(120_000, -1, 12_000), produce: steadyProducer(100, 1)}, 150},
		{"time, batches", simulation{settings: settings(120_000, -1, 12_000), produce: steadyProducer(500, 7)}, 150},
		{"size", simulation{settings: settings(-1, 200_000, 12_000), produce: steadyProducer(100, 1)}, 150},
		{"both, size first", simulation{settings: settings(240_000, 200_000, 12_000), produce: steadyProducer(100, 1)}, 150},
		{"idle producer", simulation{settings: settings(60_000, -1, 6000), produce: producerUntil(epoch+50_000, steadyProducer(100, 1))}, 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := c.sim
			w.t, w.checkInterval, w.poll, w.checkOffset, w.consume = t, 1000, 1000, 300, steadyConsumer(100, 1000)
			w.run(900_000)
			a := w.pred.Report(w.now).Audit
			for _, cause := range audit.Causes() {
				if n := a.Violations[cause]; n > 0 {
					t.Errorf("%d floors were late: %v", n, cause)
				}
			}
			if a.Deadlines < c.scored || a.IntervalHits*100 < a.Deadlines*88 {
				t.Errorf("%d deadlines scored, %d within the interval; want at least %d and 88 %% coverage", a.Deadlines, a.IntervalHits, c.scored)
			}
			if within := a.Errors.Counts[slices.Index(a.Errors.Bounds, 500)]; within*2 <= a.Deadlines {
				t.Errorf("only %d of %d errors are within 500 ms; want more than half", within, a.Deadlines)
			}
			if n := a.Errors.Counts[len(a.Errors.Counts)-1]; a.Errors.All != a.Deadlines || n != a.Deadlines {
				t.Errorf("%d errors, %d of them in buckets, of %d deadlines", a.Errors.All, n, a.Deadlines)
			}
		})
	}
}

// fastPollFixture polls and checks retention every 10 s. Use it with retain, whose segments hold
// five minutes: a segment accepts records up to and including segment.ms after its first.
func fastPollFixture(t *testing.T, s model.Settings) *fixture {
	sc := newFixtureWithPoll(t, s, 10*second)
	sc.checkInterval = 10 * second
	return sc
}

const perSegment = 301

// retain sets the log start and end at t for one record per second and a retention.ms of age.
func (s *fixture) retain(t, age model.Millis) {
	s.end = model.Offset(t / second)
	if expired := model.Offset((t - age) / second); expired > 0 {
		s.start = max(s.start, expired/perSegment*perSegment)
	}
}

// Records are deleted before their floor, and the audit must name the cause.
func TestFloorViolationCauses(t *testing.T) {
	hourly := settings(hour, -1, 5*minute)
	withLeader := func(leader model.BrokerID, epoch int32, isr ...model.BrokerID) func(*model.Snapshot) {
		return func(s *model.Snapshot) {
			p := s.Partitions.Get(key)
			p.Leader, p.LeaderEpoch, p.ISR = leader, epoch, isr
			s.Partitions.Put(key, p)
			set := s.Topics["t"].Settings
			set[leader] = set[1]
			s.Brokers[leader] = model.Broker{ID: leader, Up: true, Settings: s.Brokers[1].Settings}
		}
	}
	for _, c := range []struct {
		name     string
		settings model.Settings
		event    func(s *fixture)
		want     audit.Cause
	}{
		{"no known cause", hourly, func(*fixture) {}, audit.Unexplained},
		{"DeleteRecords", hourly, func(s *fixture) { s.start += 120 }, audit.RecordsDeleted},
		{"DeleteRecords of everything", hourly, func(s *fixture) { s.start = s.end }, audit.RecordsDeleted},
		{"retention lowered", hourly, func(s *fixture) { s.settings.RetentionMs = 10 * minute }, audit.ConfigChanged},
		{"another leader", hourly, func(s *fixture) { s.editSnapshot = withLeader(2, 1, 1, 2) }, audit.Failover},
		{"a leader out of sync", hourly, func(s *fixture) { s.editSnapshot = withLeader(3, 1, 3) }, audit.UncleanElection},
		{"log truncated", hourly, func(s *fixture) { s.end -= 50 }, audit.UncleanElection},
		{"leader reloaded its log", hourly, func(s *fixture) { s.editSnapshot = withLeader(1, 2, 1, 2) }, audit.DamagedIndex},
		{"compaction", compacted(hourly), func(*fixture) {}, audit.Compaction},
		{"byte rate above the assumed peak", settings(-1, 100*3600, 5*minute), func(s *fixture) { s.end += 20_000; s.start = s.end - 3600 }, audit.PeakRateExceeded},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := fastPollFixture(t, c.settings)
			s.editSnapshot = withLeader(1, 0, 1, 2)
			s.pollRange(0, 3*hour, func(now model.Millis) { s.retain(now, hour) })
			before := s.report.Audit
			s.retain(3*hour+10*second, hour)
			s.start += 8 * perSegment
			c.event(s)
			s.pollAt(3*hour + 10*second)
			s.pollAt(3*hour + 20*second)
			late := int64(0)
			for _, cause := range audit.Causes() {
				if n := before.Violations[cause]; n > 0 {
					t.Errorf("%d floors were late before the event: %v", n, cause)
				}
				n := s.report.Audit.Violations[cause]
				if late += n; n > 0 && cause != c.want {
					t.Errorf("%d floors were late for %v, want %v", n, cause, c.want)
				}
			}
			if late == 0 {
				t.Error("no floor violation was counted")
			}
		})
	}
}

func compacted(s model.Settings) model.Settings {
	s.Policy = model.PolicyCompactDelete
	return s
}

// The floor of an empty log assumes current timestamps. A backdated record is deleted at once.
func TestBackdatedRecordInAnEmptyLog(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.start, s.end = 100, 100
	s.pollRange(0, 10*minute, func(model.Millis) {})
	s.start, s.end = 101, 101
	s.pollRange(10*minute+10*second, 11*minute, func(model.Millis) {})
	if a := s.report.Audit; a.Violations[audit.BackDated] != 1 || a.Deadlines != 0 {
		t.Errorf("%d floors were late for a backdated record, want 1, and %d deadlines scored, want 0", a.Violations[audit.BackDated], a.Deadlines)
	}
}

// Forecasts made before retention was raised do not apply to later deletions.
func TestForecastsForOtherSettingsAreNotScored(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.pollRange(0, 3*hour, func(now model.Millis) { s.retain(now, hour) })
	before := s.report.Audit
	s.settings.RetentionMs = 2 * hour
	s.pollRange(3*hour+10*second, 4*hour, func(now model.Millis) { s.retain(now, 2*hour) })
	s.pollRange(4*hour, 6*hour, func(now model.Millis) { s.retain(now, 2*hour) })
	a := s.report.Audit
	if far := a.Errors.All - a.Errors.Counts[8]; before.Deadlines == 0 || a.Deadlines == before.Deadlines || far > 0 {
		t.Errorf("%d deadlines were scored before the change and %d after it, %d of them off by more than a minute", before.Deadlines, a.Deadlines-before.Deadlines, far)
	}
}

// The records are older than the exporter and 23 h from expiry, so most were never sampled.
func TestEveryEarlyDeletionIsAFloorViolation(t *testing.T) {
	for name, c := range map[string]struct {
		segment model.Millis
		restart bool
		start   model.Offset
		want    audit.Cause
	}{
		"damaged indexes of closed segments": {5 * minute, true, 3 * perSegment, audit.DamagedIndex},
		"damaged indexes of all segments":    {5 * minute, true, 3600, audit.DamagedIndex},
		"no known cause":                     {5 * minute, false, 3 * perSegment, audit.Unexplained},
		"DeleteRecords after a restart":      {5 * minute, true, 1000, audit.RecordsDeleted},
		"DeleteRecords in the only segment":  {day, false, 1000, audit.RecordsDeleted},
	} {
		t.Run(name, func(t *testing.T) {
			s := fastPollFixture(t, settings(day, -1, c.segment))
			s.maxTimestamp, s.end = evenTimestamps(-hour, second), 3600
			s.addGroup("g", 10)
			s.pollRange(0, 4*minute, func(now model.Millis) {
				if now == 2*minute && c.restart {
					s.editSnapshot = func(snap *model.Snapshot) {
						p := snap.Partitions.Get(key)
						p.LeaderEpoch = 2
						snap.Partitions.Put(key, p)
					}
				}
				if now == 2*minute+30*second {
					s.start = c.start
				}
			})
			a := s.report.Audit
			for _, cause := range audit.Causes() {
				if n := a.Violations[cause]; n > 1 || (n == 1) != (cause == c.want) {
					t.Errorf("%d violations for %v, want one for %v", n, cause, c.want)
				}
			}
			if a.Deadlines != 0 {
				t.Errorf("%d deadlines scored, want 0", a.Deadlines)
			}
		})
	}
}
