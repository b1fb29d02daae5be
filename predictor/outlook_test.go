package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// deletion is the result of one retention check.
type deletion struct {
	at    model.Instant
	bytes model.Bytes
}

// outlookRecorder records a simulation's deletions and the outlooks that forecast them.
type outlookRecorder struct {
	deletions []deletion
	outlooks  []struct {
		at model.Instant
		logs.Outlook
	}
	appended, size model.Bytes
	start          model.Offset
}

// attach records the deletions of w, and an outlook every second.
func (o *outlookRecorder) attach(w *simulation) {
	produce, consume := w.produce, w.consume
	w.produce = func(now model.Instant) []model.Instant {
		batch := produce(now)
		if n := len(batch); n > 0 {
			o.appended += model.Bytes(61 + recordBytes*n)
		}
		return batch
	}
	w.consume = func(now model.Instant, at, start, end model.Offset) model.Offset {
		if start != o.start {
			o.deletions = append(o.deletions, deletion{now, o.size + o.appended - w.log.Size()})
		}
		o.appended, o.size, o.start = 0, w.log.Size(), start
		if model.Millis(now)%1000 == 50 || model.Millis(now)%1000 == 0 {
			o.outlooks = append(o.outlooks, struct {
				at model.Instant
				logs.Outlook
			}{now, reporttest.Outlook(w.pred.Report(now), key)})
		}
		return consume(now, at, start, end)
	}
}

// next returns the first deletion at or after at. A tick's outlook is based on the previous poll.
func (o *outlookRecorder) next(at model.Instant) (deletion, bool) {
	for _, d := range o.deletions {
		if d.at >= at {
			return d, true
		}
	}
	return deletion{}, false
}

func TestNextDeletionAgainstTheModel(t *testing.T) {
	for _, c := range []struct {
		name string
		sim  simulation
	}{
		{"time", simulation{settings: settings(60_000, -1, 6000), produce: steadyProducer(100, 1), consume: steadyConsumer(100, 1000)}},
		{"time, nobody reads", simulation{settings: settings(60_000, -1, 6000), produce: steadyProducer(100, 1), consume: steadyConsumer(0, 1000)}},
		{"size", simulation{settings: settings(-1, 100_000, 6000), produce: steadyProducer(100, 1), consume: steadyConsumer(100, 1000)}},
		{"producer stops", simulation{settings: settings(60_000, -1, 6000), produce: producerUntil(epoch+50_000, steadyProducer(100, 1)), consume: steadyConsumer(100, 1000)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w, o := c.sim, &outlookRecorder{}
			w.t, w.checkInterval, w.poll, w.state = t, 1000, 1000, "Stable"
			o.attach(&w)
			w.run(200_000)
			o.verify(t)
		})
	}
}

// verify requires 95 % of the outlooks after the warm-up to be within two retention checks and 10 %
// of the bytes.
func (o *outlookRecorder) verify(t *testing.T) {
	checked, late, wrong := 0, 0, 0
	for _, s := range o.outlooks {
		actual, ok := o.next(s.at)
		if !ok || s.at < epoch+20_000 {
			continue
		}
		checked++
		at, known := s.NextDeletion.Get()
		if off := at.Sub(actual.at); !known || max(off, -off) > 2000 {
			late++
			if late < 5 {
				t.Logf("at %d: next deletion %v, was at %v", s.at.Sub(epoch), at, actual.at)
			}
			continue
		}
		n, known := s.NextBytes.Get()
		if off := n - actual.bytes; !known || max(off, -off)*10 > actual.bytes {
			wrong++
			if wrong < 5 {
				t.Logf("at %d: %d bytes (%t), were %d", s.at.Sub(epoch), n, known, actual.bytes)
			}
		}
	}
	if checked < 40 {
		t.Fatalf("only %d outlooks to check, %d deletions", checked, len(o.deletions))
	}
	if late*20 > checked || wrong*20 > checked {
		t.Errorf("of %d outlooks %d are off in time, %d in bytes", checked, late, wrong)
	}
}

func TestNothingToDelete(t *testing.T) {
	off := settings(-1, -1, 6000)
	inert := settings(1000, 1000, 6000)
	inert.Policy = model.PolicyCompact
	nothing := func(model.Instant) []model.Instant { return nil }
	for name, w := range map[string]simulation{
		"limits off":     {settings: off, produce: steadyProducer(100, 1)},
		"compact only":   {settings: inert, produce: steadyProducer(100, 1)},
		"an empty log":   {settings: settings(1000, -1, 6000), produce: nothing},
		"future blocker": {settings: settings(1000, -1, 6000), produce: futureTimestamps(steadyProducer(100, 1), 30*24*3_600_000)},
	} {
		t.Run(name, func(t *testing.T) {
			w.t, w.checkInterval, w.poll, w.consume = t, 1000, 1000, steadyConsumer(0, 1000)
			w.run(10_000)
			out := reporttest.Outlook(w.pred.Report(w.now), key)
			if at, ok := out.NextDeletion.Get(); !ok || at != model.Forever {
				t.Errorf("next deletion %v (%t), want never", at, ok)
			}
			if n, ok := out.NextBytes.Get(); ok {
				t.Errorf("NextBytes is %d, want unknown", n)
			}
		})
	}
}

// futureTimestamps shifts a producer's timestamps into the future.
func futureTimestamps(f func(model.Instant) []model.Instant, by model.Millis) func(model.Instant) []model.Instant {
	return func(now model.Instant) []model.Instant {
		batch := f(now)
		for i := range batch {
			batch[i] = batch[i].Add(by)
		}
		return batch
	}
}

func TestTheFirstBlockerIsNamed(t *testing.T) {
	w := simulation{t: t, settings: settings(60_000, -1, 6000), checkInterval: 1000, poll: 1000, consume: steadyConsumer(0, 1000)}
	w.produce = func(now model.Instant) []model.Instant {
		if now == epoch+5000 {
			return []model.Instant{now.Add(2 * 24 * 3_600_000)}
		}
		return steadyProducer(1000, 1)(now)
	}
	w.run(20_000)
	r, ok := reporttest.Outlook(w.pred.Report(w.now), key).Blocker.Get()
	if want := model.Offset(5); !ok || r.Offset != want {
		t.Errorf("blocker %+v (%t), want the record at offset %d", r, ok, want)
	}
}

func TestEstimatedSegmentsMatchTheModel(t *testing.T) {
	w := simulation{t: t, settings: settings(60_000, -1, 6000), checkInterval: 1000, poll: 1000, produce: steadyProducer(100, 1), consume: stopsAt(epoch+30_000, steadyConsumer(100, 1000))}
	w.run(45_000)
	logs := w.pred.Logs("t", w.now)
	if len(logs) != 1 || !logs[0].Laid || !logs[0].Sized {
		t.Fatalf("logs %+v", logs)
	}
	have, want := logs[0].Segments, w.log.Segments()
	if len(have) != len(want) {
		t.Fatalf("%d segments, the broker has %d", len(have), len(want))
	}
	for i := range want {
		if have[i].Base != want[i].Base || have[i].Size != want[i].Size && i+1 < len(want) {
			t.Errorf("segment %d: %+v, the broker has %+v", i, have[i], want[i])
		}
	}
	if r := logs[0].Readers; len(r) != 1 || r[0].Group != "g" || r[0].Before != model.Bytes(r[0].Position)*181 {
		t.Errorf("readers %+v", r)
	}
}

func TestSegmentDeadlinesMatchTheModel(t *testing.T) {
	for name, set := range map[string]model.Settings{
		"by time": settings(60_000, -1, 6000),
		"by size": settings(-1, 60*10*181, 6000),
	} {
		t.Run(name, func(t *testing.T) {
			w := simulation{t: t, settings: set, checkInterval: 1000, poll: 1000, produce: steadyProducer(100, 1), consume: steadyConsumer(100, 1000)}
			w.run(90_000)
			estimate := w.pred.Logs("t", w.now)[0]
			for until := w.now.Add(50_000); w.now < until; w.now = w.now.Add(tick) {
				w.tick()
			}
			if len(estimate.Goes) != len(estimate.Segments) || len(estimate.Goes) < 8 {
				t.Fatalf("%d instants for %d segments", len(estimate.Goes), len(estimate.Segments))
			}
			for i := range 7 {
				deleted, ok := w.lossOf(estimate.Segments[i].Base)
				if off := deleted.Sub(estimate.Goes[i]); !ok || max(off, -off) > 2*w.checkInterval {
					t.Errorf("segment %d: forecast %v, deleted %v (%t)", i, estimate.Goes[i], deleted, ok)
				}
			}
		})
	}
}
