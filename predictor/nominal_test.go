package predictor_test

import (
	"fmt"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func nominalFixture(t *testing.T, set model.Settings) *fixture {
	set.Nominal = true
	return newFixture(t, set)
}

func TestNominalLossIsTimestampPlusRetention(t *testing.T) {
	for name, setup := range map[string]func(*fixture){
		"nominal topic":      func(*fixture) {},
		"no segment configs": func(s *fixture) { s.settings.SegmentMs, s.settings.SegmentBytes, s.recordSize = 0, 0, 0 },
		"tiered":             func(s *fixture) { s.settings.Tiered = true },
		"compact and delete": func(s *fixture) { s.settings.Policy = model.PolicyCompactDelete },
		"unverified broker": func(s *fixture) {
			s.settings.Nominal = false
			s.editSnapshot = func(snap *model.Snapshot) { snap.Brokers[1] = model.Broker{ID: 1, Unverified: "redpanda.remote.read"} }
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := nominalFixture(t, settings(hour, -1, 14*day))
			setup(s)
			s.addGroup("stopped", 600).state = "Empty"
			slow, recovering, healthy := s.addGroup("slow", 0), s.addGroup("recovering", 0), s.addGroup("healthy", 0)
			s.pollRange(40*minute, 50*minute, func(t model.Millis) {
				s.end = model.Offset(t / second)
				slow.committed, recovering.committed, healthy.committed = s.end/4, 2*(s.end-2400), s.end-3
			})
			f := s.forecast("stopped")
			f.wantNoFloor(logs.Nominal)
			f.wantUsed(40.0 / 60)
			f.wantBetween("loss", f.AtItsRate.At, 70*minute-4*second, 70*minute+4*second)
			f.wantBetween("latest", f.AtItsRate.Latest, 70*minute+s.settings.SegmentMs-4*second, 71*minute+s.settings.SegmentMs)
			if f.Log.CheckInterval.IsKnown() || f.IfStopped.SegmentBase.IsKnown() {
				t.Errorf("inputs %+v, want no check interval and no segment", f.Log)
			}
			f = s.forecast("slow")
			f.wantBetween("loss", f.AtItsRate.At, 79*minute, 81*minute) // t - t/4 = 1 h
			for _, group := range []string{"recovering", "healthy"} {
				f = s.forecast(group)
				f.wantNever("loss", f.AtItsRate.At)
			}
		})
	}
}

// A vendor with long segments keeps records far beyond retention.ms. Only the unread ones matter.
func TestNominalLogThatOutlivesRetention(t *testing.T) {
	s := nominalFixture(t, settings(hour, -1, 14*day))
	behind := s.addGroup("behind", 0)
	s.addGroup("overdue", 100)
	s.pollRange(10*day, 10*day+10*minute, func(t model.Millis) {
		s.end = model.Offset(t / second)
		behind.committed = s.end - 1200
	})
	f := s.forecast("behind")
	f.wantNever("loss", f.AtItsRate.At)
	f = s.forecast("overdue")
	f.wantNotLost()
	f.wantBetween("loss", f.AtItsRate.At, 10*day+10*minute, 10*day+10*minute+second)
	if outlook := reporttest.Outlook(s.report, key); outlook.Overdue.IsKnown() || outlook.NextDeletion.IsKnown() {
		t.Errorf("outlook %+v, want no prediction of deletions", outlook)
	}
}

func TestNominalSizeLimit(t *testing.T) {
	for recordSize, want := range map[model.Bytes]struct {
		basis logs.Basis
		loss  model.Millis
	}{
		1000: {logs.Nominal, 70 * minute},
		0:    {logs.Nominal | logs.TimeOnly, day + 10*minute},
	} {
		s := nominalFixture(t, settings(day, 3600*1000, 0))
		s.recordSize = recordSize
		s.addGroup("g", 600).state = "Empty"
		s.pollRange(40*minute, 50*minute, func(t model.Millis) { s.end = model.Offset(t / second) })
		f := s.forecast("g")
		f.wantNoFloor(want.basis)
		f.wantBetween("loss", f.AtItsRate.At, want.loss-minute, want.loss+minute)
	}
}

// Event Hubs deletes each record on time, so the log start moves at every poll.
func TestContinuousDeletion(t *testing.T) {
	s := nominalFixture(t, settings(hour, -1, 0))
	s.addGroup("stopped", 600).state = "Empty"
	behind := s.addGroup("behind", 0)
	s.pollRange(hour, 80*minute, func(t model.Millis) {
		s.start, s.end = model.Offset((t-hour)/second), model.Offset(t/second)
		behind.committed = s.start + 300
	})
	s.forecast("stopped").wantLagAndLost(3600, 600)
	s.forecast("behind").wantLagAndLost(3300, 0)
	for cause, n := range s.report.Audit.Violations {
		if n > 0 {
			t.Errorf("%d floor violations (%v) without a floor", n, cause)
		}
	}
}

// Redpanda uploads whole segments, and applies retention.bytes to what it has uploaded.
func TestRemoteSizeGivesAForecastBySize(t *testing.T) {
	const recordSize, kept = 1000, 3600 // records, one per second
	// Retention deletes delay records after each upload.
	for _, c := range []struct{ upload, delay model.Offset }{{1, 0}, {120, 0}, {600, 0}, {600, 150}, {1200, 300}} {
		upload := c.upload
		for name, retention := range map[string]model.Millis{"a day": day, "two hours": 2 * hour, "unlimited": -1} {
			t.Run(fmt.Sprintf("%+v, %s", c, name), func(t *testing.T) {
				s := nominalFixture(t, settings(retention, kept*recordSize, 0))
				s.settings.Tiered = true
				var uploaded model.Offset
				s.editPartition(func(p *model.Partition) {
					p.Size = model.ReadAt(model.SizeRead{
						Bytes: recordSize * model.Bytes(s.end-uploaded+60), Remote: model.Known(recordSize * model.Bytes(uploaded-s.start)),
						EndBefore: s.end, EndAfter: s.end, LogStart: s.start, Still: true,
					}, s.now)
				})
				const stoppedAt, lostAt = 7200 + 1, 3 * hour
				stopped, healthy := s.addGroup("stopped", 0), s.addGroup("healthy", 0)
				step := func(t model.Millis) {
					s.end = model.Offset(t / second)
					uploaded = s.end - s.end%upload
					s.start = max(0, (s.end-c.delay)/upload*upload-kept)
					healthy.committed, stopped.committed = s.end-3, min(s.end-3, stoppedAt)
				}
				s.pollRange(70*minute, 130*minute, step)
				stopped.state = "Empty"
				for at := 131 * minute; at < lostAt; at += minute {
					s.pollRange(at, at, step)
					f, slack := s.forecast("stopped"), model.Millis(upload)*second
					f.wantNoFloor(logs.Nominal)
					f.wantBetween("loss", f.AtItsRate.At, lostAt-slack-2*minute, lostAt+slack+2*minute)
					f = s.forecast("healthy")
					f.wantNever("loss", f.AtItsRate.At)
				}
			})
		}
	}
}

// A group that has just stopped gets no timestamp lookup on a tiered topic, but retention.bytes needs none.
func TestRemoteSizeLimitAppliesToARecentOffset(t *testing.T) {
	kept := model.Offset(6 * pollInterval / second)
	s := nominalFixture(t, settings(day, 1000*model.Bytes(kept), 0))
	s.settings.Tiered = true
	s.editPartition(func(p *model.Partition) {
		p.Size = model.ReadAt(model.SizeRead{
			Remote: model.Known(1000 * model.Bytes(kept)), EndBefore: s.end, EndAfter: s.end, LogStart: s.start, Still: true,
		}, s.now)
	})
	g := s.addGroup("g", 0)
	s.pollRange(30*minute, hour+4*pollInterval, func(t model.Millis) {
		s.end = model.Offset(t / second)
		s.start, g.committed = s.end-kept, min(s.end-1, 3600)
	})
	f := s.forecast("g")
	f.wantBetween("if stopped", f.Stopped(), hour+5*pollInterval, hour+7*pollInterval)
}
