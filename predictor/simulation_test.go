package predictor_test

import (
	"fmt"
	"math/rand"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/kafkalog"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// simulation runs one partition and one group tick by tick under Kafka's retention rules
// (kafkalog.Log). The predictor sees only what a collector reads: log start and end, size, committed
// offset and timestamp lookups.
type simulation struct {
	t             *testing.T
	settings      model.Settings
	checkInterval model.Millis
	checkOffset   model.Millis
	poll          model.Millis
	// produce returns the timestamps of the batch that arrives in this tick, if any.
	produce func(now model.Instant) []model.Instant
	// consume returns the committed offset after this tick.
	consume func(now model.Instant, at, start, end model.Offset) model.Offset
	state   string
	proto   string
	share   bool // the group is a share group
	// probes adds groups at these fractions of the way from log start to end.
	probes []float64
	// restart is when the predictor restarts without a checkpoint; 0 for never.
	restart   model.Instant
	afterPoll func() // may be nil
	// sizeInterval is 0 to read the size at every poll. skipPoll may be nil.
	sizeInterval model.Millis
	skipPoll     func(model.Instant) bool
	// While leaderless, polls carry over the partition's values and look up no timestamps.
	leaderless bool

	now        model.Instant
	log        *kafkalog.Log
	timestamps []model.Instant
	committed  model.Offset
	pred       *predictor.Predictor
	starts     []logStartSample
	forecasts  []forecastOf
	snapshot   *model.Snapshot
	ranges     map[model.Instant]logRange // as polled
	size       model.Read[model.SizeRead]
	bytes      []model.Bytes // appended by the end of each tick
}

type logRange struct{ start, end model.Offset }

type logStartSample struct {
	at    model.Instant
	start model.Offset
}

type forecastOf struct {
	at        model.Instant
	committed model.Offset
	forecast.Pair
}

const (
	tick        = model.Millis(100)
	recordBytes = 120
)

var key = model.PartitionKey{Topic: "t"}

func (w *simulation) run(length model.Millis) {
	w.now = 1_700_000_000_000
	w.log = kafkalog.NewLog(w.settings, w.now)
	w.ranges = map[model.Instant]logRange{}
	w.pred = predictor.New(predictor.Config{Poll: w.poll, ClockTolerance: 0})
	for end := w.now.Add(length); w.now < end; w.now = w.now.Add(tick) {
		w.tick()
	}
}

func (w *simulation) tick() {
	before := w.written(w.now)
	w.bytes = append(w.bytes, before)
	if batch := w.produce(w.now); len(batch) > 0 {
		w.append(batch)
	}
	if (model.Millis(w.now)-w.checkOffset)%w.checkInterval == 0 {
		w.log.SetHighWatermark(w.log.End())
		w.log.CheckRetention(w.now)
		w.starts = append(w.starts, logStartSample{w.now, w.log.Start()})
	}
	w.committed = w.consume(w.now, w.committed, w.log.Start(), w.log.End())
	if w.now == w.restart {
		w.pred = predictor.New(predictor.Config{Poll: w.poll, ClockTolerance: 0})
	}
	if (model.Millis(w.now)%w.poll == 50 || model.Millis(w.now)%w.poll == 0) && (w.skipPoll == nil || !w.skipPoll(w.now)) {
		w.observe()
	}
}

func (w *simulation) append(batch []model.Instant) {
	newest := slices.Max(batch)
	n := model.Offset(len(batch))
	err := w.log.Append(w.now, kafkalog.Batch{
		Base: w.log.End(), Last: w.log.End() + n - 1,
		Size: model.Bytes(61 + recordBytes*len(batch)), MaxTimestamp: newest, HasTimestamp: true,
	})
	if err != nil {
		w.t.Fatal(err)
	}
	w.log.SetHighWatermark(w.log.End())
	w.timestamps = append(w.timestamps, batch...)
	w.bytes[len(w.bytes)-1] += model.Bytes(61 + recordBytes*len(batch))
}

// written returns the bytes appended before at.
func (w *simulation) written(at model.Instant) model.Bytes {
	i := min(int(at.Sub(epoch)/tick), len(w.bytes))
	if i <= 0 {
		return 0
	}
	return w.bytes[i-1]
}

func (w *simulation) observe() {
	before := w.snapshot
	w.snapshot = w.takeSnapshot()
	if w.leaderless {
		w.snapshot.Partitions = before.Partitions
	}
	w.pred.Observe(w.snapshot, predictor.Rules{})
	for range 12 {
		lookups := w.pred.Lookups(100)
		if len(lookups) == 0 || w.leaderless {
			break
		}
		var results []model.LookupResult
		for _, q := range lookups {
			results = append(results, w.lookUp(q))
		}
		w.pred.Learn(results)
	}
	for _, f := range reporttest.Pairs(w.pred.Report(w.now)) {
		committed, _ := f.Position.Committed().Get()
		w.forecasts = append(w.forecasts, forecastOf{w.now, committed, f})
	}
	if w.afterPoll != nil {
		w.afterPoll()
	}
}

func (w *simulation) lookUp(q model.TimestampLookup) model.LookupResult {
	a := model.LookupResult{TimestampLookup: q, Asked: w.now}
	for o := w.log.Start(); o < w.log.End(); o++ {
		if w.timestamps[o] >= q.At {
			a.OffsetAndTimestamp = model.OffsetAndTimestamp{Offset: o, Timestamp: w.timestamps[o], Found: true}
			break
		}
	}
	return a
}

func (w *simulation) takeSnapshot() *model.Snapshot {
	start, end := w.log.Start(), w.log.End()
	w.ranges[w.now] = logRange{start, end}
	oldest := model.OffsetAndTimestamp{}
	if start < end {
		oldest = model.OffsetAndTimestamp{Offset: start, Timestamp: w.timestamps[start], Found: true}
	}
	if at, ok := w.size.At(); !ok || w.now.Sub(at) >= w.sizeInterval {
		w.size = model.ReadAt(model.SizeRead{Bytes: w.log.Size(), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, w.now)
	}
	snap := &model.Snapshot{
		Started: w.now, At: w.now, Reached: true,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true,
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: w.checkInterval}, w.now)}},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, ID: model.TopicID{1},
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(w.settings, w.now)}}},
		Partitions: model.PartitionsOf(model.Partition{
			Key: key, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true,
			LogStart: model.ReadAt(start, w.now), End: model.ReadAt(end, w.now),
			Size: w.size, Oldest: model.ReadAt(oldest, w.now),
		}),
		Groups: map[string]model.Group{"g": w.group("g", w.committed)},
	}
	for i, share := range w.probes {
		name := fmt.Sprint("probe", i)
		snap.Groups[name] = w.group(name, start+model.Offset(share*float64(end-start)))
	}
	return snap
}

func (w *simulation) group(name string, committed model.Offset) model.Group {
	kind, commit := model.KindClassic, model.Commit{Offset: committed}
	if w.share {
		kind, commit.Unfinished = model.KindShare, model.Known(w.log.End()-committed)
	}
	return model.Group{Name: name, Kind: kind, State: w.state, ProtocolType: w.proto,
		OffsetsRead: model.ReadAt(struct{}{}, w.now),
		Offsets:     model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(commit, w.now)})}
}

// lossOf returns when the log start passed an offset, or false if it never did.
func (w *simulation) lossOf(offset model.Offset) (model.Instant, bool) {
	for _, s := range w.starts {
		if s.start > offset {
			return s.at, true
		}
	}
	return 0, false
}

func settings(retention model.Millis, size model.Bytes, segment model.Millis) model.Settings {
	s := model.DefaultSettings()
	s.RetentionMs, s.RetentionBytes, s.SegmentMs = retention, size, segment
	return s
}

// steadyProducer sends n records with current timestamps at a fixed interval.
func steadyProducer(every model.Millis, n int) func(model.Instant) []model.Instant {
	return func(now model.Instant) []model.Instant {
		if model.Millis(now)%every != 0 {
			return nil
		}
		return slices.Repeat([]model.Instant{now}, n)
	}
}

func producerUntil(stop model.Instant, f func(model.Instant) []model.Instant) func(model.Instant) []model.Instant {
	return func(now model.Instant) []model.Instant {
		if now >= stop {
			return nil
		}
		return f(now)
	}
}

// steadyConsumer reads up to perSecond records per second and commits every gap.
func steadyConsumer(perSecond float64, gap model.Millis) func(model.Instant, model.Offset, model.Offset, model.Offset) model.Offset {
	read := 0.0
	return func(now model.Instant, at, start, end model.Offset) model.Offset {
		read = min(max(read, float64(start), float64(at))+perSecond*float64(tick)/1000, float64(end))
		if model.Millis(now)%gap != 0 {
			return at
		}
		return model.Offset(read)
	}
}

func stopsAt(stop model.Instant, f func(model.Instant, model.Offset, model.Offset, model.Offset) model.Offset) func(model.Instant, model.Offset, model.Offset, model.Offset) model.Offset {
	return func(now model.Instant, at, start, end model.Offset) model.Offset {
		if now >= stop {
			return at
		}
		return f(now, at, start, end)
	}
}

const epoch = model.Instant(1_700_000_000_000)

func TestForecastsAgainstTheModel(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	for _, c := range []struct {
		name string
		sim  simulation
	}{
		{"stopped, time", simulation{settings: settings(60_000, -1, 6000), produce: steadyProducer(100, 1), consume: stopsAt(epoch+70_000, steadyConsumer(100, 1000))}},
		{"stopped, time, batches", simulation{settings: settings(60_000, -1, 6000), produce: steadyProducer(500, 7), consume: stopsAt(epoch+70_000, steadyConsumer(100, 1000))}},
		{"healthy, time", simulation{settings: settings(60_000, -1, 6000), produce: steadyProducer(100, 1), consume: steadyConsumer(100, 1000)}},
		{"slow, time", simulation{settings: settings(60_000, -1, 6000), produce: steadyProducer(100, 1), consume: steadyConsumer(6, 1000)}},
		{"idle producer", simulation{settings: settings(60_000, -1, 6000), produce: producerUntil(epoch+50_000, steadyProducer(100, 1)), consume: stopsAt(epoch+30_000, steadyConsumer(100, 1000))}},
		{"stopped, size", simulation{settings: settings(-1, 100_000, 6000), produce: steadyProducer(100, 1), consume: stopsAt(epoch+70_000, steadyConsumer(100, 1000))}},
		{"slow, size", simulation{settings: settings(-1, 100_000, 6000), produce: steadyProducer(100, 1), consume: steadyConsumer(7, 1000)}},
		{"stopped, both, size first", simulation{settings: settings(120_000, 100_000, 6000), produce: steadyProducer(100, 1), consume: stopsAt(epoch+70_000, steadyConsumer(100, 1000))}},
		{"stopped, both, time first", simulation{settings: settings(40_000, 150_000, 6000), produce: steadyProducer(100, 1), consume: stopsAt(epoch+70_000, steadyConsumer(100, 1000))}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := c.sim
			w.t, w.checkInterval, w.poll, w.checkOffset, w.state = t, 1000, 1000, model.Millis(random.Intn(10))*100, "Empty"
			w.run(240_000)
			w.verify()
		})
	}
}

// verify checks that floors are present and never late, and that Stopped is accurate.
func (w *simulation) verify() {
	var late, present, n, good, checked int
	worst := model.Millis(0)
	age, timed := w.settings.TimeLimit()
	for i, f := range w.forecasts {
		if st, _ := f.State.Get(); st == forecast.Lost {
			continue
		}
		n++
		floor, ok := f.IfStopped.Floor.Get()
		if ok || i < 4 {
			present++
		}
		actual, happened := w.lossOf(f.committed)
		if ok && happened && floor > actual {
			late++
			if late < 4 {
				w.t.Errorf("at %v floor %v of %d is later than the loss %v", f.at, floor, f.committed, actual)
			}
		}
		if !happened || f.committed == w.log.End() {
			continue
		}
		stopped, ok := f.Stopped().Get()
		left := actual.Sub(f.at)
		if (timed && left > age/2) || i < 6 {
			continue
		}
		checked++
		allowed := left/20 + 2000
		if !timed || w.settings.RetentionBytes > 0 {
			allowed = left/5 + 2000
		}
		if off := stopped.Sub(actual); ok && max(off, -off) <= allowed {
			good++
		} else {
			worst = max(worst, max(off, -off))
			if checked-good < 6 {
				w.t.Logf("at %d stopped of %d off by %d (left %d, ok %v, rule %v)", f.at.Sub(epoch), f.committed, off, left, ok, f.IfStopped.Rule)
			}
		}
	}
	w.t.Logf("forecasts %d, floor present %d, late %d; Stopped checked %d, accurate %d, worst %d", n, present, late, checked, good, worst)
	if checked > 0 && float64(good) < 0.98*float64(checked) {
		w.t.Errorf("only %d of %d Stopped times are within tolerance", good, checked)
	}
	if float64(present) < 0.99*float64(n) {
		w.t.Errorf("floor present in %d of %d", present, n)
	}
}
