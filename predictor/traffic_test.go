package predictor_test

import (
	"math"
	"sort"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/kafkalog"
	"kafka-retention-exporter/test/helpers/tier"
)

// One file arrives per day under a size limit. The usual idle hours must not lower the expected
// byte rate.
func TestLossTimeBetweenDailyFiles(t *testing.T) {
	set := settings(90*day, 600*mib, 7*day)
	set.SegmentBytes = 100 * mib
	s := newFixtureWithPoll(t, set, 5*minute)
	s.recordSize = 1_000_000
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(day * model.Millis(o/30)) }
	g := s.addGroup("g", 0)
	s.pollRange(0, 10*day, func(t model.Millis) {
		if s.end = 30 * model.Offset(t/day+1); t < 5*day {
			g.committed = s.end
		}
		if t > 8*day {
			f := s.forecast("g")
			f.wantBetween("stopped", f.Stopped(), 23*day, 29*day)
		}
	})
}

// Bursts arrive every few hours. Once one has ended, Stopped must follow the mean byte rate, not that
// of the burst.
func TestLossTimeAfterABurst(t *testing.T) {
	const per, limit = 5 * minute, 60_000 // records
	var ends []model.Offset               // log end every five minutes
	total := model.Offset(0)
	for i := range 48 * 12 {
		ends = append(ends, total)
		total += 100
		if i%64 < 3 {
			total += 10_000
		}
	}
	s := newFixtureWithPoll(t, settings(-1, 100*limit, hour), per)
	s.maxTimestamp = func(o model.Offset) model.Instant {
		i := sort.Search(len(ends), func(i int) bool { return ends[i] > o })
		return epoch.Add(per*model.Millis(i) - day)
	}
	g := s.addGroup("g", 0)
	const after = 5*64 + 7 // polls, of which the last four came after a burst
	s.pollRange(0, (after-288)*per, func(now model.Millis) {
		s.end = ends[288+now/per]
		s.start = max(s.start, s.end-limit-2000)
		g.committed = s.end - 40_000
	})
	mean := float64(ends[after]) / after
	want := 20_000 / mean * float64(per)
	got, ok := s.forecast("g").IfStopped.At.Get()
	if d := float64(got.Sub(s.now)); !ok || math.Abs(d/want-1) > 0.35 {
		t.Errorf("Stopped in %v (%v), want about %v", model.Millis(d).Duration(), ok, model.Millis(want).Duration())
	}
}

// The broker is down for 12 minutes. The first poll after that sees only a part of what the producers have held back.
// The rest is no surge, so it must not hasten the next deletion.
func TestLossTimeAfterProducersCatchUp(t *testing.T) {
	const limit, segment = 7200, 600 // These are records, of which one arrives each second.
	const downFrom, downUntil, deletedAt = 60 * minute, 72 * minute, 90 * minute
	set := settings(-1, 100*limit, 7*day)
	set.SegmentBytes = 100 * segment
	s := newFixture(t, set)
	s.checkInterval = pollInterval
	s.maxTimestamp = evenTimestamps(-limit*second, second)
	s.addGroup("g", model.Offset(deletedAt/second)-1)
	produce := func(now model.Millis) {
		s.end = limit + model.Offset(now/second)
		s.start = (s.end - limit) / segment * segment
	}
	s.pollRange(0, downFrom, produce)
	produce(downFrom + 7*minute)
	s.pollAt(downUntil)
	s.pollRange(downUntil+pollInterval, deletedAt-8*minute, produce)
	f := s.forecast("g")
	f.wantBetween("stopped", f.Stopped(), deletedAt-minute, deletedAt+minute)
}

// trafficRun simulates days of traffic on a kafkalog.Log, with a group that stops. Polls start at t=0.
type trafficRun struct {
	settings    model.Settings
	records     func(t model.Millis) float64 // per second
	bytes       func(t model.Millis) float64 // per record
	stops       model.Millis
	sizesDenied bool

	t         *testing.T
	log       *kafkalog.Log
	batches   []model.OffsetAndTimestamp
	starts    []logStartSample
	fraction  float64
	pred      *predictor.Predictor
	forecasts []forecastOf
}

// dailyWindow returns within between the hours from and to of each day, and outside otherwise.
func dailyWindow(from, to model.Millis, within, outside float64) func(model.Millis) float64 {
	return func(t model.Millis) float64 {
		if timeOfDay := (t + 30*day) % day; timeOfDay >= from*hour && timeOfDay < to*hour {
			return within
		}
		return outside
	}
}

func changesAt(t0 model.Millis, before, after float64) func(model.Millis) float64 {
	return func(t model.Millis) float64 {
		if t < t0 {
			return before
		}
		return after
	}
}

// run returns the time of the group's first loss, and fails the test if there is none.
func (d *trafficRun) run(t *testing.T) (lost model.Instant) {
	t.Helper()
	d.t, d.log = t, kafkalog.NewLog(d.settings, epoch.Add(-3*day))
	d.pred = predictor.New(predictor.Config{Poll: pollInterval})
	committed := model.Offset(0)
	for at := -3 * day; at < 5*day; at += pollInterval {
		now := epoch.Add(at)
		d.write(now, at)
		if start := d.log.Start(); at%(5*minute) == 0 && d.log.CheckRetention(now).Deleted > 0 && d.log.Start() > start {
			d.starts = append(d.starts, logStartSample{now, d.log.Start()})
		}
		if at < d.stops {
			committed = d.log.End()
		}
		if at >= 0 && committed < d.log.Start() {
			return now
		}
		if at >= 0 {
			d.poll(now, committed)
		}
	}
	t.Fatal("nothing was lost")
	return 0
}

func (d *trafficRun) write(now model.Instant, at model.Millis) {
	d.fraction += d.records(at) * float64(pollInterval/second)
	n := model.Offset(d.fraction)
	if d.fraction -= float64(n); n == 0 {
		return
	}
	end := d.log.End()
	d.batches = append(d.batches, model.OffsetAndTimestamp{Offset: end, Timestamp: now, Found: true})
	err := d.log.Append(now, kafkalog.Batch{Base: end, Last: end + n - 1, Size: model.Bytes(math.Ceil(d.bytes(at) * float64(n))), MaxTimestamp: now, HasTimestamp: true})
	if err != nil {
		d.t.Fatal(err)
	}
	d.log.SetHighWatermark(d.log.End())
}

func (d *trafficRun) poll(now model.Instant, committed model.Offset) {
	start, end := d.log.Start(), d.log.End()
	alive := d.batches[sort.Search(len(d.batches), func(i int) bool { return d.batches[i].Offset >= start }):]
	p := model.Partition{Key: key, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true, LogStart: model.ReadAt(start, now), End: model.ReadAt(end, now)}
	if len(alive) > 0 {
		p.Oldest = model.ReadAt(alive[0], now)
	}
	if !d.sizesDenied {
		p.Size = model.ReadAt(model.SizeRead{Bytes: d.log.Size(), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, now)
	}
	if d.settings.Tiered {
		d.applyLocalRetention(&p, now)
	}
	d.pred.Observe(&model.Snapshot{
		Started: now, At: now, Reached: true, Partitions: model.PartitionsOf(p),
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true, Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 5 * minute, RemoteTaskMs: 30 * second}, now)}},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, ID: model.TopicID{1},
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(d.settings, now)}}},
		Groups: map[string]model.Group{"g": {Name: "g", Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer", OffsetsRead: model.ReadAt(struct{}{}, now),
			Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: committed}, now)})}},
	}, predictor.Rules{})
	for range 10 {
		var results []model.LookupResult
		for _, q := range d.pred.Lookups(10) {
			a := model.LookupResult{TimestampLookup: q, Asked: now}
			if i := sort.Search(len(alive), func(i int) bool { return alive[i].Timestamp >= q.At }); i < len(alive) {
				a.OffsetAndTimestamp = alive[i]
			}
			results = append(results, a)
		}
		d.pred.Learn(results)
	}
	d.forecasts = append(d.forecasts, forecastOf{now, committed, d.pred.Report(now).Pair(0)})
}

// applyLocalRetention limits the size to segments within local.retention.ms, as DescribeLogDirs
// does for a tiered topic.
func (d *trafficRun) applyLocalRetention(p *model.Partition, now model.Instant) {
	size, start := model.Bytes(0), d.log.End()
	segments := d.log.Segments()
	for i := len(segments) - 1; i >= 0 && (i == len(segments)-1 || now.Sub(segments[i].LargestTimestamp()) < d.settings.LocalRetentionMs); i-- {
		size, start = size+segments[i].Size, segments[i].Base
	}
	read, _ := p.Size.Get()
	read.Bytes = size
	p.Size, p.LocalLogStart = model.ReadAt(read, now), model.ReadAt(start, now)
}

// The loss of a stopped group is forecast to within a fifth of the time left, and nothing is
// deleted before the floor.
func TestTrafficPatternsOverDays(t *testing.T) {
	tier.Run(t)
	const size = model.Bytes(1e9)
	limited := func(age model.Millis, limit, segment model.Bytes) model.Settings {
		s := settings(age, limit, 7*day)
		s.SegmentBytes = segment
		return s
	}
	tiered := limited(2*day, -1, 40e6)
	tiered.Tiered, tiered.LocalRetentionMs = true, hour
	for name, c := range map[string]struct {
		traffic   trafficRun
		from      model.Millis // accuracy is checked for this long before the loss
		floorFrom model.Millis // from then on traffic stays below its earlier peak, as the floor requires
	}{
		"tiered, an hour of it local": {trafficRun{settings: tiered, records: dailyWindow(8, 20, 16, 4), bytes: constant(1000), stops: 10 * hour}, 40 * hour, 0},
		"sizes denied":                {trafficRun{settings: limited(day, -1, 40e6), records: dailyWindow(8, 20, 16, 4), bytes: constant(1000), stops: -18 * hour, sizesDenied: true}, 7 * hour, 0},
		"a burst each night":          {trafficRun{settings: limited(-1, size, size/20), records: dailyWindow(2, 4, 100, 2), bytes: constant(1000), stops: 50 * hour}, 20 * hour, 0},
		"a thousand segments":         {trafficRun{settings: limited(-1, size, size/1000), records: constant(10), bytes: constant(1000), stops: 30 * hour}, 20 * hour, 0},
		"large records by day":        {trafficRun{settings: limited(-1, size, size/20), records: constant(10), bytes: dailyWindow(8, 20, 1600, 400), stops: 50 * hour}, 4 * hour, 0},
		"compression is switched off": {trafficRun{settings: limited(-1, size, size/20), records: constant(10), bytes: changesAt(54*hour, 1000, 4000), stops: 50 * hour}, 0, 55 * hour},
	} {
		t.Run(name, func(t *testing.T) {
			lost := c.traffic.run(t)
			for _, f := range c.traffic.forecasts {
				left := lost.Sub(f.at)
				if floor, ok := f.IfStopped.Floor.Get(); ok && f.committed == c.traffic.forecasts[len(c.traffic.forecasts)-1].committed && floor > lost && f.at > epoch.Add(c.floorFrom) {
					t.Fatalf("%v before, the floor is %v later than the loss", left.Duration(), floor.Sub(lost).Duration())
				}
				if loss, ok := f.AtItsRate.At.Get(); left < c.from && f.at > epoch.Add(10*minute) && (!ok || max(loss.Sub(lost), lost.Sub(loss)) > left/5+10*minute) {
					t.Fatalf("%v before the loss, the forecast is off by %v (known %v)", left.Duration(), loss.Sub(lost).Duration(), ok)
				}
			}
		})
	}
}
