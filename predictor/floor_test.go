package predictor_test

import (
	"math"
	"math/rand"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/tier"
)

const longSegmentRuns = 90

// Segments span many polls, as in production, so their bases can be bounded. The floor must be
// close to the deletion and never late.
func TestFloorIsTightWithLongSegments(t *testing.T) {
	tier.Run(t)
	random := rand.New(rand.NewSource(3))
	tight := map[string][]float64{}
	for i := range longSegmentRuns {
		w, kind := longSegmentSimulation(t, random)
		w.run(4 * w.retention())
		for _, f := range w.forecasts {
			floor, ok := f.IfStopped.Floor.Get()
			actual, deleted := w.lossOf(f.committed)
			state, _ := f.State.Get()
			if !ok || !deleted || state == forecast.Lost || f.committed == w.endAt(f.at) {
				continue
			}
			if left := actual.Sub(f.at); left > 0 && f.at > max(epoch, w.restart).Add(w.retention()*3/2) {
				tight[kind] = append(tight[kind], float64(floor.Sub(f.at))/float64(left))
			}
			if floor > actual && !w.surged(f.at, actual) {
				t.Fatalf("simulation %d, %s, %+v: at %d the floor of %v is %d, but the offset was deleted at %d",
					i, kind, w.settings, f.at.Sub(epoch), f.committed, floor.Sub(epoch), actual.Sub(epoch))
			}
		}
	}
	for kind, ratios := range tight {
		slices.Sort(ratios)
		t.Logf("%s: %d floors, at %.3f of the time left in the median, at %.3f at p10",
			kind, len(ratios), ratios[len(ratios)/2], ratios[len(ratios)/10])
	}
	for _, kind := range []string{"time, rolls by bytes", "time, rolls by time", "time, rolls by either"} {
		if ratios := tight[kind]; len(ratios) == 0 || ratios[len(ratios)/2] < 0.8 {
			t.Errorf("%s: the median floor is below 80 %% of the time left", kind)
		}
	}
}

// retention returns the approximate lifetime of a record.
func (w *simulation) retention() model.Millis {
	if w.settings.RetentionMs > 0 {
		return w.settings.RetentionMs
	}
	return 80_000
}

// longSegmentSimulation draws the roll condition, the timestamp pattern and the retention limits.
func longSegmentSimulation(t *testing.T, r *rand.Rand) (w *simulation, kind string) {
	const perSecond = 10 * (recordBytes + 61)
	retention := model.Millis(40_000 + r.Intn(80_000))
	set := settings(retention, -1, 7*86_400_000)
	set.SegmentBytes = 1 << 30
	share := model.Millis(2 + r.Intn(12)) // segments per retention period
	rolls := []string{"by bytes", "by time", "by either"}[r.Intn(3)]
	if rolls != "by time" {
		set.SegmentBytes = perSecond * model.Bytes(retention/share) / 1000
	}
	if rolls != "by bytes" {
		set.SegmentMs = retention / share
	}
	kind = "time, rolls " + rolls
	if r.Intn(4) == 0 {
		set.RetentionBytes = model.Bytes(perSecond*(0.5+r.Float64())) * model.Bytes(retention) / 1000
		if kind = "both, rolls " + rolls; r.Intn(2) == 0 {
			set.RetentionMs, kind = -1, "size, rolls "+rolls
		}
	}
	w = &simulation{t: t, settings: set, poll: 1000, checkInterval: 1000, checkOffset: model.Millis(r.Intn(10)) * 100,
		state: "Stable", proto: "consumer", probes: []float64{0, 0.05, 0.2, 0.4, 0.7, 0.95}}
	if r.Intn(2) == 0 {
		w.restart = epoch.Add(model.Millis(r.Intn(3*int(retention))/100) * tick)
	}
	w.consume = steadyConsumer(float64(1+r.Intn(20)), model.Millis(500*(1+r.Intn(4))))
	w.produce = seasonalProducer(r, retention)
	return w, kind
}

// seasonalProducer sends about ten records per second, evenly or in cycles, with ordered or delayed
// timestamps.
func seasonalProducer(r *rand.Rand, retention model.Millis) func(model.Instant) []model.Instant {
	batch := 1 + r.Intn(3)
	late, maximum := 0.0, 1
	switch r.Intn(4) {
	case 0:
		late, maximum = 0.1, int(retention)/24
	case 1:
		late, maximum = 1, 300
	}
	season, depth := float64(retention)*(0.3+r.Float64()), 0.0
	switch r.Intn(3) {
	case 0:
		depth = 0.7
	case 1:
		depth = 1.5 // idle for part of each cycle
	}
	due := 0.0
	return func(now model.Instant) []model.Instant {
		due += max(0, 1+depth*math.Sin(2*math.Pi*float64(now.Sub(epoch))/season)) * float64(tick) / 100
		if due < float64(batch) {
			return nil
		}
		timestamps := make([]model.Instant, batch)
		for i := range timestamps {
			due--
			timestamps[i] = now
			if r.Float64() < late {
				timestamps[i] = now.Add(-model.Millis(r.Intn(maximum)))
			}
		}
		return timestamps
	}
}
