package budget

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/nearness"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	// The first polls of test/bench, at a fourteenth of its size.
	benchPartitions, benchBackground = 720, 14
	calmPolls, incidentPolls         = 20, 5

	sparseSpacing = hour / 3
	sparseRecords = 432
)

// sparseThenLive dates the log of test/bench: six days of sparse records, then one every five seconds from an hour
// before the first poll.
func sparseThenLive(o model.Offset) model.Instant {
	spacing := model.Millis(5000)
	if o < sparseRecords {
		spacing = sparseSpacing
	}
	return firstPoll.Add(model.Millis(o-sparseRecords)*spacing - hour)
}

// newBench returns the calm cluster of test/bench: one group in ten lags by up to 55 minutes.
func newBench(t testing.TB, partitions, background int) *scripted {
	c := newScripted(t, partitions, background)
	c.timestampOf, c.settings.SegmentMs = sparseThenLive, week
	c.lag = func(_, partition int) model.Millis {
		if partition%10 != 0 {
			return 10_000
		}
		return model.Millis(1+partition/10%11) * hour / 12
	}
	return c
}

// moveBack moves all groups back by 5 to 5.5 days. From there they read speed times as fast as the log was written.
func (c *scripted) moveBack(speed model.Millis) {
	began := c.elapsed()
	c.lag = func(_, partition int) model.Millis {
		return 5*day + model.Millis(partition%36)*sparseSpacing - (speed-1)*(c.elapsed()-began)
	}
}

// firstVerdict holds the first poll of an incident, from 1, that showed each value of a pair; 0 if none did.
type firstVerdict struct{ used, timestamp, stopped, loss, warning int }

func (v *firstVerdict) observe(f *forecast.Pair, now model.Instant, poll int) {
	for first, shown := range map[*int]bool{
		&v.used: f.Backlog.Used.IsKnown(), &v.timestamp: f.Backlog.NextTimestamp.IsKnown(), &v.stopped: f.Stopped().IsKnown(), &v.loss: f.AtItsRate.At.IsKnown(),
		&v.warning: nearness.Of(*f, now) <= nearness.Warning,
	} {
		if shown && *first == 0 {
			*first = poll
		}
	}
}

func (v firstVerdict) noLaterThan(w firstVerdict) bool {
	inTime := func(got, want int) bool { return want == 0 || 0 < got && got <= want }
	return inTime(v.used, w.used) && inTime(v.timestamp, w.timestamp) && inTime(v.stopped, w.stopped) &&
		inTime(v.loss, w.loss) && inTime(v.warning, w.warning)
}

// incident returns the lookups of each poll and the first verdict of each pair.
func (c *scripted) incident(polls int) (lookups []int, verdicts []firstVerdict) {
	verdicts = make([]firstVerdict, c.partitions)
	for poll := 1; poll <= polls; poll++ {
		before := c.total
		r := c.run(1)
		lookups = append(lookups, c.total-before)
		for i := range r.Len() {
			c.checkAgainstLog(new(r.Pair(i)), r.At)
			verdicts[i].observe(new(r.Pair(i)), r.At, poll)
		}
	}
	return lookups, verdicts
}

func TestLargeIncidentCostsFewLookupsAndDelaysNoVerdict(t *testing.T) {
	tier.Run(t)
	for name, incident := range map[string]struct {
		log   func(model.Offset) model.Instant
		speed model.Millis
	}{
		"reading a sparse log": {sparseThenLive, 240},
		"stopped":              {sparseThenLive, 0},
		"reading a busy log":   {dailyCycle, 2},
	} {
		t.Run(name, func(t *testing.T) {
			c, unlimited := newBench(t, benchPartitions, benchBackground), newBench(t, 36, 0)
			c.timestampOf, unlimited.timestampOf = incident.log, incident.log
			startUp, calm := c.count(calmPolls/2), c.count(calmPolls/2)
			unlimited.run(calmPolls)
			c.moveBack(incident.speed)
			unlimited.moveBack(incident.speed)
			lookups, got := c.incident(incidentPolls)
			_, want := unlimited.incident(incidentPolls)

			total, pairs := 0, map[firstVerdict]int{}
			for _, n := range lookups {
				total += n
			}
			for i, v := range got {
				pairs[v]++
				if w := want[i%len(want)]; !v.noLaterThan(w) || v.warning != 1 {
					t.Errorf("partition %d: first verdict at polls %+v, without deferral %+v", i, v, w)
					break
				}
			}
			t.Logf("lookups: %d at start-up, %d calm, then %v; pairs by first verdict: %+v", startUp, calm, lookups, pairs)
			if limit := incidentPolls * c.partitions * 12 / 10; total > limit {
				t.Errorf("%d lookups, want at most %d", total, limit)
			}
		})
	}
}

// Here groups outrun a timestamp's precision in every poll.
func TestShortRetentionDelaysNoVerdict(t *testing.T) {
	const size = 30
	for _, retention := range []model.Millis{hour / 6, hour} {
		var verdicts [2][]firstVerdict
		for background := range verdicts {
			c := newScripted(t, size, background)
			c.settings.RetentionMs, c.settings.SegmentMs = retention, retention/4
			c.timestampOf = func(o model.Offset) model.Instant {
				return dailyCycle(o + 50_000).Add(firstPoll.Sub(dailyCycle(50_000)) - retention)
			}
			c.run(4)
			c.lag = func(_, partition int) model.Millis { return retention * model.Millis(9+2*partition) / 80 }
			_, verdicts[background] = c.incident(12)
		}
		for i, v := range verdicts[1] {
			if !v.noLaterThan(verdicts[0][i]) {
				t.Errorf("retention %v, partition %d: first verdict at polls %+v, without deferral %+v", retention.Duration(), i, v, verdicts[0][i])
			}
		}
	}
}

// A few lagging logs cost little, so they are mapped as if nothing were deferred.
func TestLogsNearestToALossAreMappedFirst(t *testing.T) {
	const size, background = 60, 4
	c := newScripted(t, size, background)
	c.run(calmPolls + 1)
	began := c.elapsed()
	c.lag = func(_, partition int) model.Millis { return 2*day + model.Millis(partition)*hour + c.elapsed() - began }
	clear(c.lookups)
	c.run(2)
	if nearest, others := slices.Min(c.lookups[size-background:]), slices.Max(c.lookups[:size-background]); nearest <= others {
		t.Errorf("lookups by partition: %v", c.lookups)
	}

	// Each mapped log makes room for the next.
	got := c.run(400)
	for i := range got.Len() {
		f := new(got.Pair(i))
		if off := c.timestampOf(f.Position.Committed().Or(0)).Sub(f.Backlog.NextTimestamp.Or(0)); off > week/1000 || !reporttest.Outlook(got, f.Key.PartitionKey).Active.IsKnown() {
			t.Errorf("%v is not mapped after %d lookups: its timestamp is %v early", f.Key, c.lookups[i], off.Duration())
		}
	}
}

// A rough timestamp overstates the used ratio.
func TestGroupsJustBelowHalfOfTheRetentionGetNoWarning(t *testing.T) {
	c := newScripted(t, 50, 1)
	c.run(calmPolls)
	c.lag = func(_, partition int) model.Millis { return week/2 - hour/4 - model.Millis(partition)*hour/15 }
	for range 60 {
		r := c.run(1)
		for i := range r.Len() {
			if f := new(r.Pair(i)); f.Backlog.Used.Or(1) > 0.5 {
				t.Fatalf("poll %d, %v: used ratio %v", c.polls, f.Key, f.Backlog.Used)
			}
		}
	}
}

// The highest page threshold that can be set is a sixth of the retention.
func TestLogsAreMappedBeforeAnyPageIsDue(t *testing.T) {
	const size = 40
	c, unlimited := newScripted(t, size, 1), newScripted(t, size, 0)
	for _, c := range []*scripted{c, unlimited} {
		c.run(calmPolls)
		began := c.elapsed()
		c.lag = func(_, partition int) model.Millis {
			return week*5/6 - hour/10 + model.Millis(partition)*hour/4 + c.elapsed() - began
		}
	}
	clear(c.lookups)
	c.run(1)
	if least := slices.Min(c.lookups); least < 16 {
		t.Errorf("a log near its loss got only %d lookups in the first poll", least)
	}
	got, want := c.run(5), unlimited.run(6)
	for i := range got.Len() {
		f, expected := new(got.Pair(i)), want.Pair(i).IfStopped.At.Or(0)
		if d := f.Stopped().Or(0).Sub(expected); max(d, -d) > week/1000 || !reporttest.Outlook(got, f.Key.PartitionKey).Active.IsKnown() {
			t.Errorf("%v: loss at %v if stopped, want %v", f.Key, f.Stopped(), expected)
		}
	}
}

// BenchmarkCalmLookups measures the planning of a poll in which hardly a lookup is due.
func BenchmarkCalmLookups(b *testing.B) {
	c := newBench(b, 10_000, 200)
	c.run(calmPolls/2 + 1)
	s := c.snapshot()
	for b.Loop() {
		b.StopTimer()
		c.predictor.Observe(s, predictor.Rules{})
		b.StartTimer()
		c.predictor.Lookups(10_000)
		c.predictor.CatchUp(10_000)
	}
}
