package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/nearness"
)

const sourceMaxAge = 5 * minute

// source is a fixture with an hour of retention whose group "g" is an external source, as the collector reports it.
type source struct {
	*fixture
	offset     model.Offset
	at         model.Millis               // when the offset was current
	written    model.Maybe[model.Instant] // Connect only
	unreadable bool
	last       model.Group // of the last read
}

func newSource(t *testing.T) *source {
	s := &source{fixture: newFixture(t, settings(hour, -1, 5*minute))}
	s.checkInterval = pollInterval
	s.forget()
	s.editSnapshot = func(snap *model.Snapshot) {
		if lapses := epoch.Add(s.at + sourceMaxAge); !s.unreadable {
			s.last.Told, s.last.Lapses = model.Known(epoch.Add(s.at)), model.Known(lapses)
			s.last.Written, s.last.OffsetsRead = s.written, model.ReadAt(struct{}{}, s.now)
			s.last.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: s.offset}, min(s.now, lapses))})
		}
		snap.Groups["g"] = s.last
	}
	return s
}

// forget restarts the collector.
func (s *source) forget() { s.last = model.Group{Name: "g", Kind: model.KindExternal} }

// keepUp polls a source that has read all of a growing log.
func (s *source) keepUp(from, to model.Millis) {
	s.pollRange(from, to, func(t model.Millis) {
		s.retain(t, hour)
		s.offset, s.at = s.end, t
	})
}

// grow polls a growing log, and leaves the source as it is.
func (s *source) grow(from, to model.Millis) {
	s.pollRange(from, to, func(t model.Millis) { s.retain(t, hour) })
}

func (s *source) wantLevel(want nearness.Level) {
	s.t.Helper()
	f := s.forecast("g")
	if got := nearness.Of(f.Pair, s.now); got != want {
		s.t.Fatalf("at %v the level is %v, want %v: %+v", s.now.Sub(epoch).Duration(), got, want, f.Pair)
	}
}

func (s *source) wantNoLoss() {
	s.t.Helper()
	if f := s.forecast("g"); f.Losses.Lost != 0 || f.Losses.Skipped != 0 || len(s.report.Losses) > 0 || f.State == model.Known(forecast.Lost) {
		s.t.Fatalf("%d lost, %d skipped, state %v, records %+v; want no loss", f.Losses.Lost, f.Losses.Skipped, f.State, s.report.Losses)
	}
}

// sourceFailures end the updates of a source at 20 minutes. Its offset, 1200, is deleted at about 80 minutes.
var sourceFailures = map[string]func(*source){
	"old":                        func(*source) {},
	"unreadable":                 func(s *source) { s.unreadable = true },
	"old, restart":               func(s *source) { s.grow(21*minute, 30*minute); s.restart(); s.forget() },
	"unreadable after a restart": func(s *source) { s.unreadable = true; s.restart(); s.forget() },
	"unreadable, two restarts": func(s *source) {
		s.unreadable = true
		for _, t := range []model.Millis{21 * minute, 26 * minute} {
			s.grow(t, t+4*minute)
			s.restart()
			s.forget()
		}
	},
	"old, restart without state": func(s *source) { s.pred = predictor.New(predictor.Config{Poll: s.poll}) },
}

func TestStaleSourcePagesUntilItIsCurrentAgain(t *testing.T) {
	for name, fail := range sourceFailures {
		t.Run(name, func(t *testing.T) {
			s := newSource(t)
			s.keepUp(10*minute, 20*minute)
			s.wantLevel(nearness.Safe)
			fail(s)
			s.grow(31*minute, 72*minute)
			for now := 73 * minute; now < 4*hour; now += s.poll {
				s.grow(now, now)
				s.wantLevel(nearness.Critical)
				s.wantNoLoss()
				f := s.forecast("g")
				if reason, _ := f.Missing(s.now); f.Quality.StaleAge != model.Known(now-20*minute) || f.Quality.InputsAt != model.Known(s.now) || reason != forecast.Stale {
					t.Fatalf("at %v: age %v, inputs at %v, missing for %v", now.Duration(), f.Quality.StaleAge, f.Quality.InputsAt, reason)
				}
			}
			// Only the source was broken.
			s.unreadable = false
			s.keepUp(4*hour, 4*hour+10*minute)
			s.wantLevel(nearness.Safe)
			s.wantNoLoss()
		})
	}
}

func TestLossOfAStaleSourceCountsOnceItsOffsetIsConfirmed(t *testing.T) {
	for name, fail := range sourceFailures {
		t.Run(name, func(t *testing.T) {
			s := newSource(t)
			s.keepUp(10*minute, 20*minute)
			fail(s)
			s.grow(31*minute, 2*hour)
			s.unreadable, s.at = false, 2*hour
			s.grow(2*hour+s.poll, 2*hour+2*minute)
			s.wantLevel(nearness.Lost)
			want := losses.OffsetRange{From: 1200, To: s.start}
			if got := s.report.Losses; len(got) != 1 || got[0].Deleted != want || got[0].Lost != want.Len() {
				t.Errorf("records %+v, want one of %+v", got, want)
			}
		})
	}
}

// A source has no members, so nothing shows when its consumer restarted and how long it read before this commit.
func TestRestartedSourceMayHaveReadWhatItPassed(t *testing.T) {
	s := newSource(t)
	s.keepUp(10*minute, 20*minute)
	s.pollRange(21*minute, 90*minute, func(t model.Millis) {
		s.retain(t, hour)
		s.at = t
	})
	s.keepUp(90*minute+s.poll, 93*minute)
	if got, f := s.report.Losses, s.forecast("g"); len(got) != 1 || !got[0].MaybeRead || f.Losses.Lost == 0 || f.Losses.Skipped != 0 {
		t.Errorf("%d lost, %d skipped, records %+v", f.Losses.Lost, f.Losses.Skipped, got)
	}
}

func TestStaleSourceThatIsFoundBelowTheLogStartPages(t *testing.T) {
	s := newSource(t)
	s.offset = 1200
	s.grow(3*hour, 3*hour)
	s.wantLevel(nearness.Critical)
	s.wantNoLoss()

	s.start = s.end // the page outlasts the last record
	s.pollAt(5 * hour)
	s.wantLevel(nearness.Critical)
}

func TestUnreadableSourceOutlastsTheAgeLimitOfTheStateFile(t *testing.T) {
	s := newSource(t)
	s.keepUp(10*minute, 20*minute)
	s.unreadable = true
	s.grow(9*day, 9*day)
	s.restart()
	s.forget()
	s.grow(9*day+minute, 9*day+minute)
	s.wantLevel(nearness.Critical)
}

func TestFailedReadsOfASourceChangeNothingForThreePolls(t *testing.T) {
	s := newSource(t)
	s.keepUp(10*minute, 20*minute)
	s.unreadable = true
	for polls := range model.Millis(4) {
		now := 20*minute + (polls+1)*s.poll
		s.grow(now, now)
		if f := s.forecast("g"); f.Quality.StaleAge.IsKnown() != (polls == 3) || (f.Status == forecast.StatusStopped) != (polls == 3) || !f.AtItsRate.At.IsKnown() {
			t.Errorf("after %d failed reads: %+v", polls+1, f.Pair)
		}
	}
}

func TestStaleSourceWithNothingAtStakeDoesNotPage(t *testing.T) {
	t.Run("the log went idle", func(t *testing.T) {
		s := newSource(t)
		s.keepUp(10*minute, 20*minute)
		s.pollRange(21*minute, 2*hour, func(t model.Millis) {
			if t > 81*minute {
				s.start = s.end
			}
		})
		s.wantLevel(nearness.Safe)
	})
	t.Run("it never had a lag or moved", func(t *testing.T) {
		s := newSource(t)
		s.end, s.offset, s.at = 600, 600, 10*minute
		s.pollRange(10*minute, 20*minute, func(model.Millis) {})
		s.restart()
		for now := 21 * minute; now < 2*hour; now += s.poll {
			s.grow(now, now)
			s.wantLevel(nearness.Unknown)
		}
		s.forecast("g").wantUnknown(forecast.Stale)
		s.wantNoLoss()
	})
	t.Run("it moves, with a clock that is behind", func(t *testing.T) {
		s := newSource(t)
		s.pollRange(10*minute, 3*hour, func(t model.Millis) {
			s.retain(t, hour)
			s.offset = s.end - 5
		})
		s.wantLevel(nearness.Later)
		s.wantNoLoss()
	})
}

// A mirror commits "last record + 1". Its offsets topic is current at every poll.
func TestTrailingOffsetsOfAConnectSource(t *testing.T) {
	for name, c := range map[string]struct {
		trailing   model.Offset
		heartbeats bool
		found      bool // the log was idle before the first poll
		want       nearness.Level
	}{
		"a marker":                          {trailing: 1, want: nearness.Safe},
		"two markers":                       {trailing: 2, want: nearness.Safe},
		"two markers, found idle":           {trailing: 2, found: true, want: nearness.Safe},
		"five markers":                      {trailing: 5, want: nearness.Warning},
		"five markers, found idle":          {trailing: 5, found: true, heartbeats: true, want: nearness.Warning},
		"five records of a dead worker":     {trailing: 5, found: true, want: nearness.Critical},
		"a backlog behind a running worker": {trailing: 50, heartbeats: true, want: nearness.Critical},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSource(t)
			if !c.found {
				s.keepUp(10*minute, 19*minute)
			}
			s.end, s.offset, s.written = 1200, 1200-c.trailing, model.Known(epoch.Add(20*minute))
			idle := func(t model.Millis) {
				if s.at = t; c.heartbeats {
					s.written = model.Known(epoch.Add(t))
				}
			}
			s.pollRange(20*minute, 78*minute, idle)
			s.wantLevel(c.want)
			s.start = s.end
			s.pollRange(81*minute, 85*minute, idle)
			if lost := s.forecast("g").Losses.Lost; (lost > 0) != (c.want == nearness.Critical) {
				t.Errorf("%d offsets are lost", lost)
			}
		})
	}
}

func TestRecordsAfterTrailingMarkersPage(t *testing.T) {
	for name, current := range map[string]bool{"killed mirror": true, "stale file": false} {
		t.Run(name, func(t *testing.T) {
			s := newSource(t)
			s.keepUp(10*minute, 20*minute)
			s.written = model.MaybeOf(epoch.Add(20*minute), current)
			s.pollRange(20*minute+s.poll, 88*minute, func(t model.Millis) {
				if s.end = 1202; t >= 30*minute {
					s.end += 5
				}
				if current {
					s.at = t
				}
			})
			s.wantLevel(nearness.Critical)
		})
	}
}

// The group coordinator does not manage these offsets.
func TestExternalOffsetsDoNotExpire(t *testing.T) {
	s := newSource(t)
	s.keepUp(10*minute, 11*minute)
	if outlook, there := s.report.Groups["g"]; there {
		t.Errorf("external offsets have an expiry: %+v", outlook)
	}
}
