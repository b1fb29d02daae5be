package predictor_test

import (
	"fmt"
	"math/rand"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/tier"
)

const randomRuns = 2400

// For random rates, pauses, batches, segments and timestamp disorder, nothing unread is deleted
// before the floor, and the times in each forecast are in order.
func TestFloorIsNeverLate(t *testing.T) {
	tier.Run(t)
	random := rand.New(rand.NewSource(20))
	floors, happened, excused := 0, 0, 0
	tight := map[string][]float64{}
	for i := range randomRuns {
		w := randomSimulation(t, random)
		w.run(45_000)
		for _, f := range w.forecasts {
			if problem := inconsistency(f.Pair); problem != "" {
				t.Fatalf("simulation %d, %v at %d: %s", i, w.settings, f.at.Sub(epoch), problem)
			}
			floor, ok := f.IfStopped.Floor.Get()
			actual, deleted := w.lossOf(f.committed)
			state, _ := f.State.Get()
			if !ok || state == forecast.Lost {
				continue
			}
			floors++
			if !deleted || f.committed == w.endAt(f.at) && w.emptyAt(f.at) {
				continue // the floor of an empty log does not cover backdated records
			}
			happened++
			if left := actual.Sub(f.at); left > 0 {
				tight[ruleOf(w.settings)] = append(tight[ruleOf(w.settings)], float64(floor.Sub(f.at))/float64(left))
			}
			switch {
			case floor <= actual:
			case w.surged(f.at, actual):
				excused++
			default:
				t.Fatalf("simulation %d, %v: at %d the floor of %v is %d, but the offset was deleted at %d",
					i, w.settings, f.at.Sub(epoch), f.committed, floor.Sub(epoch), actual.Sub(epoch))
			}
		}
	}
	t.Logf("%d floors, %d of offsets that were deleted later, %d late after a surge", floors, happened, excused)
	for rule, ratios := range tight {
		slices.Sort(ratios)
		t.Logf("limits %s: the floor is at %.3f of the time left in the median, at %.3f at p10", rule, ratios[len(ratios)/2], ratios[len(ratios)/10])
	}
	if happened < 10*randomRuns || excused > happened/100 {
		t.Errorf("%d floors were checked, %d excused", happened, excused)
	}
}

func ruleOf(s model.Settings) string {
	switch {
	case s.RetentionBytes < 0:
		return "time"
	case s.RetentionMs < 0:
		return "size"
	}
	return "both"
}

// inconsistency describes the first invariant that f violates, or returns "".
func inconsistency(f forecast.Pair) string {
	at := func(m model.Maybe[model.Instant], unknown model.Instant) model.Instant {
		if v, ok := m.Get(); ok {
			return v
		}
		return unknown
	}
	loss, known := f.AtItsRate.At.Get()
	floor := at(f.IfStopped.Floor, -model.Forever)
	switch {
	case known == f.Quality.Reason.IsKnown():
		return fmt.Sprintf("loss %v and reason %v", f.AtItsRate.At, f.Quality.Reason)
	case f.AtItsRate.Closest.IsKnown() && loss != model.Forever:
		return fmt.Sprintf("loss %v and closest approach %v", f.AtItsRate.At, f.AtItsRate.Closest)
	case floor > at(f.Stopped(), model.Forever):
		return fmt.Sprintf("floor %v after Stopped %v", f.IfStopped.Floor, f.Stopped())
	case known && !(floor <= at(f.AtItsRate.Earliest, 0) && at(f.AtItsRate.Earliest, model.Forever) <= loss && loss <= at(f.AtItsRate.Latest, 0)):
		return fmt.Sprintf("floor %v, earliest %v, loss %v, latest %v", f.IfStopped.Floor, f.AtItsRate.Earliest, f.AtItsRate.At, f.AtItsRate.Latest)
	}
	return ""
}

func randomSimulation(t *testing.T, r *rand.Rand) *simulation {
	set := settings(-1, -1, model.Millis(1500+r.Intn(12_000)))
	set.SegmentBytes = model.Bytes(1500 + r.Intn(30_000))
	if kind := r.Intn(3); kind != 0 {
		set.RetentionMs = model.Millis(4000 + r.Intn(16_000))
		if kind == 2 {
			set.RetentionBytes = model.Bytes(3000 + r.Intn(30_000))
		}
	} else {
		set.RetentionBytes = model.Bytes(3000 + r.Intn(30_000))
	}
	w := &simulation{t: t, settings: set, poll: 1000, state: "Stable", proto: "consumer"}
	w.checkInterval = model.Millis(500 * (1 + r.Intn(6)))
	w.checkOffset = model.Millis(r.Intn(int(w.checkInterval)/100)) * 100
	w.produce = randomProducer(r)
	if r.Intn(2) == 0 {
		w.restart = epoch.Add(model.Millis(r.Intn(400)) * tick)
	}
	stop := epoch.Add(model.Millis(5000 + r.Intn(35_000)))
	w.consume = stopsAt(stop, steadyConsumer(float64(1+r.Intn(120)), model.Millis(200*(1+r.Intn(10)))))
	return w
}

// randomProducer sends batches at a steady mean rate, with one pause. Timestamps are ordered, up to
// a minute late, or scattered around the clock.
func randomProducer(r *rand.Rand) func(model.Instant) []model.Instant {
	every := model.Millis(100 * (1 + r.Intn(10)))
	maximum, behind, ahead := 1+r.Intn(8), 0, 0
	switch r.Intn(4) {
	case 0:
		behind = 60_000
	case 1:
		behind = 3000
	case 2:
		behind, ahead = 2000, 5000
	}
	pause, length := epoch.Add(model.Millis(r.Intn(60_000))), model.Millis(r.Intn(20_000))
	return func(now model.Instant) []model.Instant {
		if model.Millis(now)%every != 0 || now >= pause && now < pause.Add(length) {
			return nil
		}
		batch := make([]model.Instant, 1+r.Intn(maximum))
		for i := range batch {
			batch[i] = now
			if behind > 0 {
				batch[i] = batch[i].Add(model.Millis(r.Intn(ahead+1) - r.Intn(behind)))
			}
		}
		return batch
	}
}

// endAt returns the log end seen by the poll at the given time.
func (w *simulation) endAt(at model.Instant) model.Offset { return w.ranges[at].end }

func (w *simulation) emptyAt(at model.Instant) bool { return w.ranges[at].start == w.ranges[at].end }

// surged reports whether the floor's condition under retention.bytes was broken: a second in [at,
// until] brought more than 1.5 times the earlier peak.
func (w *simulation) surged(at, until model.Instant) bool {
	if w.settings.RetentionBytes < 0 {
		return false
	}
	maximum := func(from, to model.Instant) model.Bytes {
		best := model.Bytes(0)
		for t := from; t.Add(1000) <= to; t = t.Add(tick) {
			best = max(best, w.written(t.Add(1000))-w.written(t))
		}
		return best
	}
	observed := epoch // bytes from before the first poll were not observed arriving
	if at >= w.restart {
		observed = max(observed, w.restart.Add(w.poll-1))
	}
	observed = observed.Add(tick - model.Millis(observed)%w.poll)
	return float64(maximum(at, until)) > 1.5*float64(maximum(observed, at))
}
