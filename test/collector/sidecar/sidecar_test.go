package sidecar

import (
	"context"
	"fmt"
	"maps"
	"math/rand"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/watch"
)

const (
	check  = time.Second
	poll   = time.Second
	length = 50 * time.Second       // of the test; also retention.ms
	record = 200                    // bytes of a value
	gap    = 250 * time.Millisecond // between live records

	// widthTolerance allows for each Watch learning the retention check timing from its own polls.
	widthTolerance = model.Millis(100)
)

// scenario is a topic with stalled groups at several offsets.
type scenario struct {
	name    string
	configs map[string]string
	// ages returns the ages of the initial records.
	ages func() []time.Duration
	// steady produces at a constant rate during the test, which makes size retention predictable.
	steady bool
	sized  bool
}

func scenarios() []scenario {
	random := rand.New(rand.NewSource(5))
	every := func(gap time.Duration) (ages []time.Duration) {
		for age := length - 4*time.Second; age > 0; age -= gap {
			ages = append(ages, age)
		}
		return ages
	}
	ordered := func() []time.Duration { return every(time.Second) }
	steady := func() []time.Duration { return every(gap) }
	disordered := func() []time.Duration {
		ages := ordered()
		for i := range ages {
			ages[i] += time.Duration(random.Intn(8000)-4000) * time.Millisecond
		}
		return ages
	}
	// One record is 25 s newer than its neighbors and blocks the deletion of later segments.
	blocked := func() []time.Duration {
		ages := ordered()
		ages[14] -= 25 * time.Second
		return ages
	}
	byTime := map[string]string{"retention.ms": fmt.Sprint(length.Milliseconds())}
	bySize := map[string]string{"retention.ms": "-1", "retention.bytes": "60000"}
	appended := map[string]string{"retention.ms": "25000", "message.timestamp.type": "LogAppendTime"}
	both := map[string]string{"retention.ms": byTime["retention.ms"], "retention.bytes": "60000"}
	return []scenario{
		{name: "time", configs: byTime, ages: ordered},
		{name: "time.steady", configs: byTime, ages: ordered, steady: true},
		{name: "time.disorder", configs: byTime, ages: disordered},
		{name: "time.blocked", configs: byTime, ages: blocked},
		{name: "time.appended", configs: appended, ages: ordered, steady: true},
		{name: "size", configs: bySize, ages: steady, steady: true, sized: true},
		{name: "both", configs: both, ages: steady, steady: true, sized: true},
	}
}

// TestForecastsFromFiles runs all scenarios concurrently, with and without log dirs, and compares
// each forecast for an offset in a closed segment with its deletion time.
func TestForecastsFromFiles(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(3 * time.Minute)
	all := scenarios()
	var keys []kafkatest.Key
	for _, s := range all {
		s.prepare(ctx, c)
		keys = append(keys, kafkatest.Key{Topic: s.name})
	}
	truth := c.Truth(100*time.Millisecond, keys...)
	ctx, stop := context.WithTimeout(ctx, length)
	defer stop()
	for _, s := range all {
		if s.steady {
			go s.produce(ctx, c.For(t))
		}
	}
	remote := watch.New(t, c.Addresses(), poll)
	withFiles := watch.New(t, c.Addresses(), poll, c.Broker(1).LogDir())
	observed := map[string][]observation{}
	for tick := time.NewTicker(poll); ctx.Err() == nil; <-tick.C {
		near, far := withFiles.Poll(ctx), remote.Poll(ctx)
		if ctx.Err() != nil {
			break
		}
		for _, p := range near.Snapshot.Problems {
			t.Errorf("problem: %+v", p)
		}
		noneDiffers(t, near)
		observed["with"] = append(observed["with"], observations(near, near)...)
		observed["without"] = append(observed["without"], observations(far, near)...)
	}
	truth.Stop()
	t.Log("median error and prediction interval width of forecasts in closed segments")
	for _, s := range all {
		with, without := s.score(t, truth, observed["with"], true), s.score(t, truth, observed["without"], false)
		if !s.sized && with.width > without.width+widthTolerance {
			t.Errorf("%s: the prediction interval is wider with files: %d ms, without %d ms", s.name, with.width, without.width)
		}
		t.Logf("%-14s with --log.dirs: %v; without: %v", s.name, with, without)
	}
}

// prepare creates the topic, its initial records (ten per segment) and the groups.
func (s scenario) prepare(ctx context.Context, c *kafkatest.Cluster) {
	configs := map[string]string{"internal.segment.bytes": "2600", "file.delete.delay.ms": "500"}
	maps.Copy(configs, s.configs)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: s.name, Configs: configs}))
	now, ages := time.Now(), s.ages()
	for _, age := range ages {
		_, err := c.Produce(ctx, s.name, 0, record, now.Add(-age))
		c.Must(err)
	}
	for at := int64(3); at < int64(len(ages)); at += int64(len(ages)) / 8 {
		c.Must(c.Commit(ctx, fmt.Sprintf("%s.%d", s.name, at), s.name, 0, at))
	}
}

func (s scenario) produce(ctx context.Context, c *kafkatest.Cluster) {
	for tick := time.NewTicker(gap); ctx.Err() == nil; <-tick.C {
		if _, err := c.Produce(ctx, s.name, 0, record, time.Now()); err != nil && ctx.Err() == nil {
			return
		}
	}
}

// observation is a forecast for a committed offset in a closed segment.
type observation struct {
	topic            string
	committed        int64
	at               model.Instant
	stopped          model.Instant
	earliest, latest model.Instant
	floor            model.Instant
}

// observations returns the forecasts in s for the segments that files shows as closed.
func observations(s, files watch.Sight) (out []observation) {
	local, _ := files.Snapshot.Local.Get()
	for _, f := range reporttest.Pairs(s.Report) {
		r := local.Replicas[f.Key.PartitionKey]
		committed, ok := f.Position.Committed().Get()
		if !ok || r == nil || len(r.Segments) == 0 || committed < r.Segments[0].Base || committed >= r.Segments[len(r.Segments)-1].Base {
			continue
		}
		one := observation{topic: f.Key.Topic, committed: int64(committed), at: s.Report.At}
		var known [4]bool
		one.stopped, known[0] = f.Stopped().Get()
		one.earliest, known[1] = f.AtItsRate.Earliest.Get()
		one.latest, known[2] = f.AtItsRate.Latest.Get()
		one.floor, known[3] = f.IfStopped.Floor.Get()
		if known[0] && known[3] {
			if !known[1] || !known[2] { // no interval until the consumption rate is known
				one.earliest, one.latest = one.stopped, one.stopped
			}
			out = append(out, one)
		}
	}
	return out
}

// figures are medians in milliseconds.
type figures struct {
	forecasts  int
	off, width model.Millis
	worst      model.Millis
}

func (f figures) String() string {
	return fmt.Sprintf("off by %d ms (worst %d), interval %d ms, %d forecasts", f.off, f.worst, f.width, f.forecasts)
}

// score compares forecasts with deletions. It always checks floors, and error bounds if exact is
// set.
func (s scenario) score(t *testing.T, truth *kafkatest.Truth, observed []observation, exact bool) (out figures) {
	var off, width []model.Millis
	samples := truth.Samples(kafkatest.Key{Topic: s.name})
	for _, one := range observed {
		after, before, ok := passed(samples, one.committed)
		if one.topic != s.name || !ok || one.at >= after {
			continue
		}
		// The deletion happened between two samples.
		wrong := max(0, after.Sub(one.stopped), one.stopped.Sub(before))
		off, width = append(off, wrong), append(width, one.latest.Sub(one.earliest))
		allowed := model.MillisOf(check + poll)
		if s.sized {
			allowed += after.Sub(one.at) * 3 / 100
		}
		if exact && wrong > allowed {
			t.Errorf("%s: at %d, %d ms ahead, %d ms off, allowed %d", s.name, one.committed, after.Sub(one.at), wrong, allowed)
		}
		if one.floor > before {
			t.Errorf("%s: the floor of %d is %d ms late", s.name, one.committed, one.floor.Sub(before))
		}
	}
	if exact && len(off) < 20 {
		t.Errorf("%s: only %d forecasts could be scored", s.name, len(off))
	}
	if len(off) == 0 {
		return out
	}
	slices.Sort(off)
	slices.Sort(width)
	return figures{forecasts: len(off), off: off[len(off)/2], worst: off[len(off)-1], width: width[len(width)/2]}
}

// passed returns the times between which the log start passed an offset.
func passed(samples []kafkatest.Sample, offset int64) (after, before model.Instant, ok bool) {
	for i, s := range samples {
		if s.Start > offset {
			if i == 0 {
				return 0, 0, false
			}
			return model.InstantOf(samples[i-1].Sent), model.InstantOf(s.Got), true
		}
	}
	return 0, 0, false
}
