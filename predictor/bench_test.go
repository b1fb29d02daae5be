package predictor_test

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/tier"
)

// clusterSnapshot returns a poll with readers groups on each partition. Each group reads ten
// partitions.
func clusterSnapshot(partitions, readers int, now model.Instant, produced model.Offset) *model.Snapshot {
	snap := &model.Snapshot{
		Started: now, At: now, Reached: true,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true,
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 300_000, OffsetsRetention: 7 * day}, now)}},
		Topics:     map[string]model.Topic{},
		Partitions: model.Partitions{},
		Groups:     map[string]model.Group{},
	}
	for i := range partitions {
		name := fmt.Sprint("t", i)
		k := model.PartitionKey{Topic: name}
		end := 100_000 + produced
		snap.Topics[name] = model.Topic{Name: name, Partitions: 1, ID: model.TopicID{1},
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings(day, gib, hour), now)}}
		snap.Partitions.Put(k, model.Partition{Key: k, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true,
			LogStart: model.ReadAt(model.Offset(0), now), End: model.ReadAt(end, now),
			Size:   model.ReadAt(model.SizeRead{Bytes: 100 * model.Bytes(end), EndBefore: end, EndAfter: end, Still: true}, now),
			Oldest: model.ReadAt(model.OffsetAndTimestamp{Timestamp: now.Add(-10 * hour), Found: true}, now)})
		for j := range readers {
			addCommit(snap, fmt.Sprint("g", i/10, ".", j), k, end-5000, now)
		}
	}
	return snap
}

func addCommit(snap *model.Snapshot, group string, k model.PartitionKey, committed model.Offset, now model.Instant) {
	g, ok := snap.Groups[group]
	if !ok {
		g = model.Group{Name: group, Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer",
			OffsetsRead: model.ReadAt(struct{}{}, now), Offsets: &model.Offsets{}}
		snap.Groups[group] = g
	}
	g.Offsets.Put(k, model.ReadAt(model.Commit{Offset: committed}, now))
}

// warmPredictor returns a predictor after the given number of polls, and the time of the last one.
func warmPredictor(partitions, readers, polls int) (*predictor.Predictor, model.Instant) {
	p := predictor.New(predictor.Config{Poll: pollInterval})
	now := epoch
	for i := range polls {
		now = epoch.Add(pollInterval * model.Millis(i))
		p.Observe(clusterSnapshot(partitions, readers, now, model.Offset(100*i)), predictor.Rules{})
		for range 6 {
			var results []model.LookupResult
			for _, q := range p.Lookups(partitions) {
				o := max(0, model.Offset(q.At.Sub(now.Add(-10*hour))/360))
				results = append(results, model.LookupResult{TimestampLookup: q, Asked: now, Offset: o, Timestamp: q.At, Found: o < 100_000})
			}
			p.Learn(results)
		}
	}
	return p, now
}

// BenchmarkForecast has one group per partition, so it includes the per-partition work. test/bench
// parses the output of the BenchmarkForecast and TestStateSize functions.
func BenchmarkForecast(b *testing.B) { benchmarkReport(b, 1000, 1, 100) }

// BenchmarkForecastShared has 100,000 pairs. The target is 0.5 s, or 5000 ns per pair.
func BenchmarkForecastShared(b *testing.B) { benchmarkReport(b, 2000, 50, 5) }

func benchmarkReport(b *testing.B, partitions, readers, polls int) {
	p, now := warmPredictor(partitions, readers, polls)
	pairs := float64(partitions * readers)
	b.ReportAllocs()
	before := cpuTime(b)
	for b.Loop() {
		p.Report(now)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/pairs, "ns/pair")
	b.ReportMetric(float64((cpuTime(b)-before).Nanoseconds())/float64(b.N)/pairs, "cpu-ns/pair")
}

// cpuTime returns the CPU time of this process, including GC. Unlike wall time, it does not grow
// with other load.
func cpuTime(b *testing.B) time.Duration {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// A report should allocate little besides its forecasts.
func TestReportAllocationsAreBounded(t *testing.T) {
	const partitions, readers, maximum = 100, 10, uint64(unsafe.Sizeof(forecast.Pair{})) + 124
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // The runtime's own allocations, as for a new thread, would count too.
	p, now := warmPredictor(partitions, readers, 10)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r := p.Report(now)
	runtime.ReadMemStats(&after)
	if got := (after.TotalAlloc - before.TotalAlloc) / uint64(r.Len()); got > maximum {
		t.Errorf("a report allocates %d bytes per pair, want no more than %d", got, maximum)
	}
}

func BenchmarkObserve(b *testing.B) {
	const pairs = 1000
	p, now := warmPredictor(pairs, 1, 100)
	b.ReportAllocs()
	for i := 1; b.Loop(); i++ {
		p.Observe(clusterSnapshot(pairs, 1, now.Add(pollInterval*model.Millis(i)), 10_000+model.Offset(100*i)), predictor.Rules{})
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/pairs, "ns/pair")
}

func TestStateSizePerPartition(t *testing.T) {
	const partitions, maximum = 200, 8000
	got := stateBytes(partitions, 0) / partitions
	t.Logf("%d bytes per partition", got)
	if got > maximum {
		t.Errorf("%d bytes retained per partition, want no more than %d", got, maximum)
	}
}

// stateBytes returns a predictor's heap size after 100 polls, excluding the last snapshot.
func stateBytes(partitions, readers int) int64 {
	poll := retainedBytes(func() any { return clusterSnapshot(partitions, readers, epoch, 0) })
	return retainedBytes(func() any {
		p, _ := warmPredictor(partitions, readers, 100)
		return p
	}) - poll
}

// retainedBytes returns the heap size of the value that build returns.
func retainedBytes(build func() any) int64 {
	before := heap()
	value := build()
	after := heap()
	runtime.KeepAlive(value)
	return after - before
}

func heap() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestStateSizePerPair(t *testing.T) {
	tier.Run(t)
	const pairs, maximum = 10_000, 1000 // includes the map entry and a share of the group's state
	got := (stateBytes(200, pairs/200) - stateBytes(200, 0)) / pairs
	t.Logf("%d bytes per pair", got)
	if got > maximum {
		t.Errorf("%d bytes retained per pair, want no more than %d", got, maximum)
	}
}

func TestAnOffsetThatNeverMovesTakesLittleMemory(t *testing.T) {
	const groups, maximum = 5000, 810 // for the pair, its reader and its group
	poll := func(i int) *model.Snapshot {
		now := epoch.Add(pollInterval * model.Millis(i))
		snap := clusterSnapshot(10, 0, now, model.Offset(100*i))
		for g := range groups {
			addCommit(snap, fmt.Sprint("g", g), model.PartitionKey{Topic: "t0"}, 5000, now)
		}
		return snap
	}
	got := retainedBytes(func() any {
		p := predictor.New(predictor.Config{Poll: pollInterval})
		for i := range 10 {
			p.Observe(poll(i), predictor.Rules{})
		}
		return p
	}) - retainedBytes(func() any { return poll(0) })
	t.Logf("%d bytes per group", got/groups)
	if got/groups > maximum {
		t.Errorf("%d bytes retained per group, want no more than %d", got/groups, maximum)
	}
}
