package predictor_test

import (
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/tier"
)

// scheduledReads adds a second predictor to a simulation. The first sees everything at every poll,
// the second only what its read schedule requests.
type scheduledReads struct {
	*simulation
	scheduled    *predictor.Predictor
	schedule     model.ReadSchedule
	start        model.Read[model.Offset]
	size         model.Read[model.SizeRead]
	startReads   int // in runningPolls
	sizeReads    int
	maxStartAge  model.Millis // maximum age of the log start at a poll
	polls        int
	runningPolls int // polls at which the group had advanced or had no lag
}

// takeSnapshot returns the current poll as a collector that follows the read schedule would see it.
func (r *scheduledReads) takeSnapshot() *model.Snapshot {
	s := *r.snapshot
	part := s.Partitions.Get(key)
	_, limited := r.settings.SizeLimit()
	sized := limited && !r.schedule.DefersSize(key, s.Started)
	n := len(r.forecasts)
	running := n > 1 && (r.forecasts[n-1].committed > r.forecasts[n-2].committed || r.forecasts[n-1].Lag().Or(1) == 0)
	if running {
		r.runningPolls++
	}
	if sized || !r.schedule.DefersLogStart(key, s.Started) {
		r.start = part.LogStart
		if running {
			r.startReads++
		}
	}
	if sized {
		r.size = part.Size
		r.sizeReads++
	}
	part.LogStart, part.Size = r.start, r.size
	part.LogStartHolds = model.Known(s.Started)
	s.Partitions = model.PartitionsOf(part)
	at, _ := r.start.At()
	r.maxStartAge = max(r.maxStartAge, s.Started.Sub(at))
	r.polls++
	return &s
}

// poll compares the losses that the two predictors report.
func (r *scheduledReads) poll() {
	r.scheduled.Observe(r.takeSnapshot(), predictor.Rules{})
	for range 12 {
		lookups := r.scheduled.Lookups(100)
		if len(lookups) == 0 {
			break
		}
		var results []model.LookupResult
		for _, q := range lookups {
			results = append(results, r.lookUp(q))
		}
		r.scheduled.Learn(results)
	}
	report := r.scheduled.Report(r.now)
	r.schedule = report.ReadSchedule
	everything := r.forecasts[len(r.forecasts)-1]
	for _, f := range reporttest.Pairs(report) {
		lost, lostToo := isLost(everything.Pair), isLost(f)
		if lost != lostToo || f.Losses.Lost != everything.Losses.Lost {
			r.t.Fatalf("%v, check %d, at %d: lost %v with %d offsets, and %v with %d under the read schedule",
				r.settings, r.checkInterval, r.now.Sub(epoch), lost, everything.Losses.Lost, lostToo, f.Losses.Lost)
		}
		if floor, ok := f.IfStopped.Floor.Get(); ok && !lost {
			if actual, deleted := r.lossOf(everything.committed); deleted && floor > actual {
				r.t.Errorf("at %d: the floor is %d, and the offset was deleted at %d", r.now.Sub(epoch), floor.Sub(epoch), actual.Sub(epoch))
			}
		}
	}
}

func isLost(f forecast.Pair) bool {
	state, ok := f.State.Get()
	return ok && state == forecast.Lost
}

// Retention checks are many polls apart. Deferring log start reads must change neither when a loss
// is reported nor its count, and no read is deferred beyond a check interval.
func TestDeferredReadsHideNoLoss(t *testing.T) {
	tier.Run(t)
	random := rand.New(rand.NewSource(7))
	readings, polls, lost := 0, 0, 0
	for range 150 {
		w := randomSimulation(t, random)
		w.checkInterval = model.Millis(1000 * (6 + random.Intn(15)))
		w.checkOffset = model.Millis(random.Intn(int(w.checkInterval)/100)) * 100
		w.restart = 0
		w.settings.RetentionMs = model.Millis(20_000 + random.Intn(100_000))
		w.settings.RetentionBytes = -1
		r := &scheduledReads{simulation: w, scheduled: predictor.New(predictor.Config{Poll: w.poll})}
		w.afterPoll = r.poll
		w.run(200_000)
		if r.maxStartAge > w.checkInterval+w.poll {
			t.Errorf("a log start was %v old, with retention checks every %v", r.maxStartAge, w.checkInterval)
		}
		readings, polls = readings+r.startReads, polls+r.runningPolls
		if n := len(w.forecasts); n > 0 && w.forecasts[n-1].Losses.Lost > 0 {
			lost++
		}
	}
	t.Logf("%d log start reads in %d polls, %d simulations with losses", readings, polls, lost)
	if lost < 40 || readings > polls/4 {
		t.Errorf("only %d simulations lost anything, and %d of %d log starts were read", lost, readings, polls)
	}
}

// The interval between size reads is a small fraction of the time left.
func TestSizeReadsAreDeferredWhileLossIsDistant(t *testing.T) {
	for _, c := range []struct {
		name            string
		limit           model.Bytes
		atLeast, atMost int // size reads in 150 polls
	}{
		{"a day away", 100_000_000, 1, 20},
		{"minutes away", 400_000, 145, 150},
	} {
		w := &simulation{
			t: t, settings: settings(-1, c.limit, 60_000), checkInterval: 60_000, poll: 1000, state: "Empty",
			produce: steadyProducer(100, 1), consume: stopsAt(epoch+20_000, steadyConsumer(100, 1000)),
		}
		r := &scheduledReads{simulation: w, scheduled: predictor.New(predictor.Config{Poll: w.poll})}
		w.afterPoll = r.poll
		w.run(150_000)
		if r.sizeReads < c.atLeast || r.sizeReads > c.atMost {
			t.Errorf("%s: %d size reads in %d polls, want %d to %d", c.name, r.sizeReads, r.polls, c.atLeast, c.atMost)
		}
	}
}
