package budget

import (
	"context"
	"fmt"
	"math"
	"sort"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
)

const (
	pollInterval = model.Millis(30_000)
	hour         = 120 * pollInterval
	day          = 24 * hour
	week         = 7 * day
	firstPoll    = model.Instant(1_800_000_000_000)
	logAge       = 13 * day / 2 // at the first poll
)

// scripted runs the exporter's poll step on logs that are given by a formula, so that they can hold millions of
// records. All partitions have the same records, and nothing is deleted.
type scripted struct {
	t          testing.TB
	predictor  *predictor.Predictor
	settings   model.Settings
	partitions int
	groups     int
	// timestampOf dates a record, in ascending order.
	timestampOf func(model.Offset) model.Instant
	// lag gives the age of a group's next record. A negative one means that it has no offset.
	lag func(group, partition int) model.Millis

	polls   int64
	now     model.Instant
	lookups []int // by partition
	total   int
}

// newScripted returns a cluster on which one group keeps up. background is predictor.Config.BackgroundLookups.
func newScripted(t testing.TB, partitions, background int) *scripted {
	return &scripted{
		t: t, partitions: partitions, groups: 1, lookups: make([]int, partitions), now: firstPoll, timestampOf: dailyCycle,
		predictor: predictor.New(predictor.Config{Poll: pollInterval, BackgroundLookups: background}),
		settings:  model.Settings{Policy: model.PolicyDelete, RetentionMs: week, RetentionBytes: -1, SegmentMs: day / 4, SegmentBytes: 1 << 30},
		lag:       func(int, int) model.Millis { return 5000 },
	}
}

// dailyCycle dates a record. One arrives per second on average, nine times as many at the daily peak as at the low.
func dailyCycle(o model.Offset) model.Instant {
	const radian = float64(day) / (2 * math.Pi)
	even := 1000 * float64(o)
	return firstPoll.Add(model.Millis(even-0.8*radian*math.Sin(even/radian)) - logAge)
}

// offsetAt returns the first record at or after t.
func (c *scripted) offsetAt(t model.Instant) model.Offset {
	return model.Offset(sort.Search(1<<21, func(o int) bool { return c.timestampOf(model.Offset(o)) >= t }))
}

func (c *scripted) elapsed() model.Millis { return c.now.Sub(firstPoll) }

// run polls n times and returns the last report.
func (c *scripted) run(n int) (r *forecast.Report) {
	e := engine.New(engine.Config{Predictor: c.predictor, Lookup: c.lookUp, Now: func() model.Instant { return c.now }})
	for range n {
		r = e.Step(c.t.Context(), engine.Input{Snapshot: c.snapshot(), Searches: e.SearchesForPoll(c.polls, c.partitions)}).Report
		c.polls, c.now = c.polls+1, c.now.Add(pollInterval)
	}
	return r
}

// count polls n times and returns the number of lookups.
func (c *scripted) count(n int) int {
	before := c.total
	c.run(n)
	return c.total - before
}

func (c *scripted) lookUp(_ context.Context, _ func() model.Instant, batch []model.TimestampLookup) (results []model.LookupResult, _ []model.Problem) {
	for i, q := range batch {
		if i > 0 && batch[i-1].Key == q.Key {
			c.t.Fatalf("%v is in a batch twice", q.Key)
		}
		c.lookups[q.Key.Partition]++
		c.total++
		result := model.LookupResult{TimestampLookup: q, Asked: c.now}
		if o := c.offsetAt(q.At); c.timestampOf(o) < c.now {
			result.OffsetAndTimestamp = model.OffsetAndTimestamp{Offset: o, Timestamp: c.timestampOf(o), Found: true}
		}
		results = append(results, result)
	}
	return results, nil
}

func (c *scripted) snapshot() *model.Snapshot {
	s := &model.Snapshot{
		Started: c.now, At: c.now, Reached: true,
		Brokers:    map[model.BrokerID]model.Broker{1: {ID: 1, Up: true}},
		Topics:     map[string]model.Topic{"t": {Name: "t", Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(c.settings, c.now)}}},
		Partitions: model.Partitions{},
		Groups:     map[string]model.Group{},
	}
	end := c.offsetAt(c.now)
	for i := range c.partitions {
		key := model.PartitionKey{Topic: "t", Partition: int32(i)}
		s.Partitions.Put(key, model.Partition{
			Key: key, Leader: 1, LeaderKnown: true, LogStart: model.ReadAt[model.Offset](0, c.now), End: model.ReadAt(end, c.now),
			Oldest: model.ReadAt(model.OffsetAndTimestamp{Timestamp: c.timestampOf(0), Found: true}, c.now),
			Size:   model.ReadAt(model.SizeRead{Bytes: 100 * model.Bytes(end), EndBefore: end, EndAfter: end, Still: true}, c.now),
		})
	}
	for i := range c.groups {
		g := model.Group{
			Name: fmt.Sprint("group-", i), Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer",
			OffsetsRead: model.ReadAt(struct{}{}, c.now), Offsets: &model.Offsets{},
		}
		for key := range s.Partitions.All {
			if lag := c.lag(i, int(key.Partition)); lag >= 0 {
				g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: c.offsetAt(c.now.Add(-lag))}, c.now))
			}
		}
		s.Groups[g.Name] = g
	}
	return s
}
