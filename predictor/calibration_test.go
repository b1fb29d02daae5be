package predictor_test

import (
	"math/rand"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

// burstyProducer draws a new batch size every 5 s.
func burstyProducer(seed int64) func(model.Instant) []model.Instant {
	random, n := rand.New(rand.NewSource(seed)), 1
	return func(now model.Instant) []model.Instant {
		if model.Millis(now)%5000 == 0 {
			n = []int{1, 1, 2, 3, 8}[random.Intn(5)]
		}
		return slices.Repeat([]model.Instant{now}, n)
	}
}

// Calibrated prediction intervals are narrow for exact deadlines and wide for bursty traffic. Both
// cover about 90 % of the deletions.
func TestIntervalWidthFollowsForecastError(t *testing.T) {
	tier.Run(t)
	for _, c := range []struct {
		name            string
		sim             simulation
		atLeast, atMost float64 // mean width as a share of the time left
	}{
		{"time, polls as frequent as checks", simulation{settings: settings(120_000, -1, 12_000), produce: steadyProducer(100, 1), checkInterval: 5000, poll: 5000}, 0.02, 0.12},
		{"time, checks more frequent than polls, batches far apart", simulation{settings: settings(120_000, -1, 12_000), produce: steadyProducer(2200, 22), checkInterval: 1000, poll: 4000}, 0.02, 0.12},
		{"time", simulation{settings: settings(120_000, -1, 12_000), produce: steadyProducer(100, 1), checkInterval: 1000}, 0.01, 0.06},
		{"time, infrequent checks", simulation{settings: settings(120_000, -1, 12_000), produce: steadyProducer(100, 1), checkInterval: 5000}, 0.02, 0.10},
		{"size", simulation{settings: settings(-1, 200_000, 12_000), produce: steadyProducer(100, 1), checkInterval: 1000}, 0.01, 0.10},
		{"size, in bursts", simulation{settings: settings(-1, 900_000, 12_000), produce: burstyProducer(2), checkInterval: 1000}, 0.30, 0.90},
		{"both limits similar, in bursts", simulation{settings: settings(60_000, 230_000, 6000), produce: burstyProducer(2), checkInterval: 1000}, 0.30, 0.90},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := c.sim
			w.checkOffset, w.poll = 300, max(w.poll, 1000)
			coverage, mean := w.intervalStats(t, 2_400_000, 900_000)
			if coverage < 0.88 || mean < c.atLeast || mean > c.atMost {
				t.Errorf("coverage %.3f, want 0.88; width %.3f, want %.2f to %.2f", coverage, mean, c.atLeast, c.atMost)
			}
			if a := w.pred.Report(w.now).Audit; a.IntervalHits*100 < a.Deadlines*88 {
				t.Errorf("%d of %d audited deadlines were within their intervals", a.IntervalHits, a.Deadlines)
			}
		})
	}
}

// Segments expire within one poll of a retention check, so either that check or the much later next
// one deletes them.
func TestIntervalCoversTheAdjacentRetentionCheck(t *testing.T) {
	for _, c := range []struct{ poll, segment model.Millis }{{30_000, 910_000}, {60_000, 660_000}} {
		w := simulation{settings: settings(2*hour, -1, c.segment), produce: steadyProducer(100, 1), checkInterval: 5 * minute, checkOffset: 300, poll: c.poll}
		if coverage, mean := w.intervalStats(t, 10*hour, 3*hour); coverage < 0.97 || mean > 0.1 {
			t.Errorf("polls of %v: coverage %.3f, want 0.97; width %.3f, want 0.1 at most", c.poll.Duration(), coverage, mean)
		}
	}
}

// intervalStats runs the simulation with an Empty group in the middle of the log. It returns the
// coverage of the prediction intervals after the warm-up, and their mean width as a share of the
// time left.
func (w *simulation) intervalStats(t *testing.T, length, warmUp model.Millis) (coverage, mean float64) {
	t.Helper()
	w.t, w.state, w.proto = t, "Empty", "consumer"
	w.consume = func(_ model.Instant, _, start, end model.Offset) model.Offset { return (start + end) / 2 }
	w.run(length)
	var n, inside int
	var width float64
	for _, f := range w.forecasts {
		actual, happened := w.lossOf(f.committed)
		if !happened || f.at < epoch.Add(warmUp) {
			continue
		}
		lo, _ := f.AtItsRate.Earliest.Get()
		hi, _ := f.AtItsRate.Latest.Get()
		n++
		width += float64(hi.Sub(lo)) / float64(actual.Sub(f.at))
		if actual >= lo-500 && actual <= hi+500 {
			inside++
		}
	}
	coverage, mean = float64(inside)/float64(n), width/float64(n)
	t.Logf("%d forecasts: coverage %.3f, width %.3f of the time left", n, coverage, mean)
	return coverage, mean
}
