package predictor_test

import (
	"fmt"
	"math/rand/v2"
	"sort"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

// arrivals has the time at which each offset is appended.
type arrivals []model.Millis

// unevenArrivals alternates bursts, trickles and pauses.
func unevenArrivals(random *rand.Rand, until model.Millis) (all arrivals) {
	for at := model.Millis(0); at < until; at += model.Millis(random.IntN(3)) * 7 * minute {
		gap := model.Millis(200 << random.IntN(7))
		for range 10 + random.IntN(200) {
			at += gap
			all = append(all, at)
		}
	}
	return all
}

func (a arrivals) endAt(t model.Millis) model.Offset {
	return model.Offset(sort.Search(len(a), func(i int) bool { return a[i] > t }))
}

// ageAt returns the age of an offset, or 0 if it has not arrived.
func (a arrivals) ageAt(t model.Millis, o model.Offset) model.Millis { return max(0, t-a[o]) }

// The exporter has run for so long that its usual history of polls is coarse, and the producer's clock may be wrong.
func TestAgeOfALagThatBeganWhileWatched(t *testing.T) {
	tier.Run(t)
	const failure, end = 12 * hour, 18 * hour
	readUpTo := map[string]func(t model.Millis) model.Millis{
		"stops": func(t model.Millis) model.Millis { return min(t, failure) },
		"slow":  func(t model.Millis) model.Millis { return min(t, (failure+t)/2) },
		"cured": func(t model.Millis) model.Millis { return min(t, max(failure, failure+3*(t-15*hour))) },
	}
	for seed, clock := range []model.Millis{0, 0, 0, hour, -3 * hour, 20 * minute} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			log := unevenArrivals(rand.New(rand.NewPCG(uint64(seed), 1)), end+hour)
			s := newFixture(t, model.DefaultSettings())
			s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(log[o] + clock) }
			for now := model.Millis(0); now < end; now += pollInterval {
				s.end = log.endAt(now)
				for name, read := range readUpTo {
					s.addGroup(name, log.endAt(read(now)))
				}
				s.pollAt(now)
				for name, g := range s.groups {
					// The last two offsets before a pause may count as transaction markers.
					least, most := log.ageAt(now, g.committed+2), log.ageAt(now, g.committed)
					f, tolerance := s.forecast(name), 2*pollInterval+most/20
					if age, known := f.Backlog.Age.Get(); !known || f.Backlog.AgeMargin != 0 || age < least-tolerance || age > most+tolerance {
						t.Fatalf("at %v, %s is behind by %v ± %v, want %v", now.Duration(), name, age.Duration(), f.Backlog.AgeMargin.Duration(), most.Duration())
					}
				}
			}
		})
	}
}

func TestAgeOfAnOlderLagIsWithinItsMargin(t *testing.T) {
	log := unevenArrivals(rand.New(rand.NewPCG(1, 2)), day)
	s := newFixture(t, model.DefaultSettings())
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(log[o]) }
	for now := 20 * hour; now < 22*hour; now += pollInterval {
		s.end = log.endAt(now)
		g := s.addGroup("g", log.endAt(now/2))
		s.pollAt(now)
		f, want := s.forecast("g"), log.ageAt(now, g.committed)
		if off := (f.Backlog.Age.Or(0) - want).Duration().Abs(); off > max(f.Backlog.AgeMargin, 2*pollInterval).Duration() || f.Backlog.AgeMargin > 11*minute {
			t.Fatalf("at %v the age is off by %v, with a margin of %v", now.Duration(), off, f.Backlog.AgeMargin.Duration())
		}
	}
}

func TestTimestampsFromTheFutureDateNoOlderLag(t *testing.T) {
	s := newFixture(t, model.DefaultSettings())
	s.maxTimestamp, s.end = evenTimestamps(hour, second), 100
	s.addGroup("g", 10)
	s.pollRange(0, 2*hour, func(model.Millis) {})
	if got := s.forecast("g").Backlog.Age; got.IsKnown() {
		t.Errorf("the age is %v, want unknown", got)
	}
}

func TestAMarkerOnAnIdleTopicIsNoLag(t *testing.T) {
	for _, state := range []string{"Stable", "Empty"} {
		for _, endAtStart := range []model.Offset{50, 101} {
			s := newFixture(t, model.DefaultSettings())
			s.maxTimestamp, s.end = sameTimestamp(0), endAtStart
			g := s.addGroup("g", endAtStart-1)
			s.pollAt(0)
			g.state, g.committed = state, 100
			s.pollRange(pollInterval, 5*hour, func(model.Millis) { s.end = 101 })
			if got := s.forecast("g").Backlog.Age; got != model.Known[model.Millis](0) {
				t.Errorf("%s, from %d: the marker has the age %v", state, endAtStart, got)
			}
			s.pollRange(5*hour+pollInterval, 6*hour, func(model.Millis) { s.end = 103 })
			if got := s.forecast("g").Backlog.Age.Or(0); got < hour-pollInterval || got > hour {
				t.Errorf("%s, from %d: the next record has the age %v, want an hour", state, endAtStart, got.Duration())
			}
		}
	}
}

func TestAMarkerIsNoLagAfterARestart(t *testing.T) {
	s := newFixture(t, model.DefaultSettings())
	g := s.addGroup("g", 0)
	g.state = "Empty"
	s.pollRange(0, 12*hour, func(now model.Millis) {
		s.end = 10 + 2*model.Offset(min(now, 3*hour)/hour)
		g.committed = s.end - 1
	})
	s.restart()
	s.pollAfter(pollInterval)
	if got := s.forecast("g").Backlog.Age; got != model.Known[model.Millis](0) {
		t.Errorf("the marker has the age %v", got)
	}
}

func TestWhatMayBeAnAbortedTransactionHasOnlyAnUpperBound(t *testing.T) {
	s := newFixture(t, model.DefaultSettings())
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Assigned = model.PartitionSet{key.Topic: {key.Partition}}
		snap.Groups["g"] = g
	}
	s.maxTimestamp, s.end = sameTimestamp(0), 105
	s.addGroup("g", 100)
	s.pollRange(0, hour, func(model.Millis) {})
	if f := s.forecast("g"); f.Backlog.Age != model.Known[model.Millis](0) || f.Backlog.AgeMargin != hour {
		t.Errorf("the age is %v ± %v, want at most an hour", f.Backlog.Age, f.Backlog.AgeMargin)
	}
}
