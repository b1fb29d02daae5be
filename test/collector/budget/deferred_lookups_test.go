package budget

import (
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/nearness"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestGroupsThatKeepUpCostOneLookupAtStartUp(t *testing.T) {
	const size, background = 100, 2
	c, unlimited := newScripted(t, size, background), newScripted(t, size, 0)
	c.groups, unlimited.groups = 5, 5
	first, later := c.count(10), c.count(60)
	t.Logf("lookups in five minutes and the next thirty: %d and %d, without deferral %d and %d", first, later, unlimited.count(10), unlimited.count(60))
	if first > size+10*background || later > 3*size+60*background {
		t.Error("want one lookup per partition every 20 polls, and those in the background")
	}
}

func TestGroupsThatCommitRarelyCostTwoLookupsAtStartUp(t *testing.T) {
	c := newScripted(t, 100, 1)
	c.lag = func(int, int) model.Millis { return 4 * pollInterval }
	if n := c.count(10); n > 2*100+10 {
		t.Errorf("%d lookups on 100 partitions", n)
	}
}

func TestSmallClustersDeferNoLookups(t *testing.T) {
	c, unlimited := newScripted(t, 4, 4), newScripted(t, 4, 0)
	for range 20 {
		if !reflect.DeepEqual(c.run(1), unlimited.run(1)) || c.total != unlimited.total {
			t.Fatalf("poll %d differs", c.polls)
		}
	}
}

func TestDeferredLookupsAreAllMadeInTurn(t *testing.T) {
	c, unlimited := newScripted(t, 12, 4), newScripted(t, 12, 0)
	c.run(50)
	if least, most := slices.Min(c.lookups), slices.Max(c.lookups); most > least+1 {
		t.Errorf("partitions got %d to %d lookups", least, most)
	}
	got, want := c.run(350), unlimited.run(400)
	for n := range c.partitions {
		key := model.PartitionKey{Topic: "t", Partition: int32(n)}
		if o := reporttest.Outlook(got, key); o.Active != reporttest.Outlook(want, key).Active || !o.Active.IsKnown() {
			t.Errorf("%v: active segment of %v bytes, want %v", key, o.Active, reporttest.Outlook(want, key).Active)
		}
	}
	if n := c.count(15); n > c.partitions {
		t.Errorf("%d lookups on logs that are mapped", n)
	}
}

func TestUrgentPartitionsComeFirstAndNoneStarves(t *testing.T) {
	c := newScripted(t, 6, 1)
	c.lag = func(_, partition int) model.Millis { return []model.Millis{0, 3, 6, 1, 2, 5}[partition] * day }
	c.predictor.Observe(c.snapshot(), predictor.Rules{})
	var got []int32
	for range 4 {
		for _, q := range c.predictor.Lookups(2) {
			got = append(got, q.Key.Partition)
		}
	}
	if want := []int32{2, 5, 1, 4, 0, 3, 2, 5}; !slices.Equal(got, want) {
		t.Errorf("lookups on partitions %v, want %v", got, want)
	}
}

// Each incident runs with and without deferral, from the first poll and after a calm start.
func TestDeferredLookupsChangeNoVerdict(t *testing.T) {
	tier.Run(t)
	stoppedAt := func(c *scripted, lag func(partition int) model.Millis) {
		began := c.elapsed()
		c.lag = func(_, partition int) model.Millis { return lag(partition) + c.elapsed() - began }
	}
	spread := func(partition int) model.Millis { return model.Millis(partition) * 8 * hour }
	for name, incident := range map[string]struct {
		begin func(*scripted)
		worst nearness.Level
	}{
		"none":              {func(*scripted) {}, nearness.Safe},
		"all lags":          {func(c *scripted) { stoppedAt(c, spread) }, nearness.Warning},
		"all past half":     {func(c *scripted) { stoppedAt(c, func(p int) model.Millis { return 4*day + spread(p)/4 }) }, nearness.Warning},
		"all moving slowly": {func(c *scripted) { c.lag = func(_, p int) model.Millis { return 4*day + spread(p)/4 + c.elapsed()/2 } }, nearness.Warning},
		"all near a loss": {func(c *scripted) {
			c.settings.RetentionMs = logAge - 4*hour
			c.lag = func(_, p int) model.Millis { return logAge - spread(p)/40 + c.elapsed()*9/10 }
		}, nearness.Critical},
		"two groups catching up": {func(c *scripted) {
			c.groups, c.lag = 2, func(group, p int) model.Millis { return model.Millis(group)*3*day + spread(p)/8 + hour - 2*c.elapsed() }
		}, nearness.Warning},
		"retention.ms lowered": {func(c *scripted) { c.settings.RetentionMs = 2 * day; stoppedAt(c, spread) }, nearness.Critical},
		"no commit": {func(c *scripted) {
			c.groups, c.lag = 2, func(group, p int) model.Millis { return model.Millis(-group * p % 2) }
		}, nearness.Warning},
	} {
		for when, before := range map[string]int{"at start-up": 0, "later": 12} {
			t.Run(name+" "+when, func(t *testing.T) {
				c, unlimited := newScripted(t, 20, 1), newScripted(t, 20, 0)
				for _, c := range []*scripted{c, unlimited} {
					c.run(before)
					incident.begin(c)
				}
				worst := nearness.Safe
				for i := 0; i < 30 && !t.Failed(); i++ {
					got, want := c.run(1), unlimited.run(1)
					for i := range got.Len() {
						c.checkAgainstLog(new(got.Pair(i)), got.At)
						c.compare(new(got.Pair(i)), new(want.Pair(i)), got.At)
						if u := nearness.Of(got.Pair(i), got.At); u != nearness.Unknown {
							worst = min(worst, u)
						}
					}
				}
				want := incident.worst
				if name == "no commit" && before > 0 { // polls saw the group appear, so the older records do not count
					want = nearness.Later
				}
				if worst != want {
					t.Errorf("the worst level is %v, want %v", worst, want)
				}
			})
		}
	}
}

// checkAgainstLog checks the floor and the used ratio against the timestamp of the pair's next record.
func (c *scripted) checkAgainstLog(f *forecast.Pair, now model.Instant) {
	c.t.Helper()
	o, committed := f.Position.Committed().Get()
	if !committed {
		return
	}
	written, retention := c.timestampOf(o), c.settings.RetentionMs
	if floor, ok := f.IfStopped.Floor.Get(); !ok || floor > written.Add(retention+1) {
		c.t.Errorf("poll %d, %v: floor %v, but the record expires at %v", c.polls, f.Key, f.IfStopped.Floor, written.Add(retention+1))
	}
	want := float64(now.Sub(written)) / float64(retention)
	if excess := f.Backlog.Used.Or(want) - want; excess < 0 || excess > 0.02 {
		c.t.Errorf("poll %d, %v: used ratio %v, want %.3f", c.polls, f.Key, f.Backlog.Used, want)
	}
}

// compare checks that f has the verdict and the known values of a forecast made without deferral.
func (c *scripted) compare(f, want *forecast.Pair, now model.Instant) {
	c.t.Helper()
	got, expected := min(nearness.Of(*f, now), nearness.Unknown), min(nearness.Of(*want, now), nearness.Unknown) // the last two raise no alert
	// With deferral, committed offsets are looked up first, so a lag may show sooner.
	sooner := got < expected && f.Backlog.Used.IsKnown() && !want.Backlog.NextTimestamp.IsKnown()
	// A used ratio is an upper bound, to within a thousandth near the threshold.
	borderline := min(got, expected) == nearness.Warning && min(f.Backlog.Used.Or(1), want.Backlog.Used.Or(1)) <= 0.5 &&
		max(f.Backlog.Used.Or(0), want.Backlog.Used.Or(0)) > 0.5 && f.Backlog.Used.Or(1) <= 0.501
	// A member has five minutes for its first commit. Polls show that these have not passed, where lookups date the records too early.
	awaitsCommit := expected == nearness.Later && f.Status == forecast.StatusNeverCommitted && f.Standing.UsedFor.Or(hour) <= hour/12+pollInterval
	if got != expected && !sooner && !borderline && !awaitsCommit {
		c.t.Errorf("poll %d, %v: level %v, want %v", c.polls, f.Key, got, expected)
	}
	if f.Quality.Reason != want.Quality.Reason || want.Backlog.Used.IsKnown() && !f.Backlog.Used.IsKnown() {
		c.t.Errorf("poll %d, %v: reason %v and used ratio %v, want %v and %v", c.polls, f.Key, f.Quality.Reason, f.Backlog.Used, want.Quality.Reason, want.Backlog.Used)
	}
}

// The floor under retention.bytes needs the peak rate, which only the log's past shows: the polls see the daily low.
func TestFloorBySizeWaitsForDeferredLookups(t *testing.T) {
	for _, before := range []int{0, 12} {
		c, unlimited := newScripted(t, 20, 1), newScripted(t, 20, 0)
		c.run(before)
		unlimited.run(before)
		c.settings.RetentionBytes, unlimited.settings.RetentionBytes = 60e6, 60e6
		for i := range 12 {
			got, want := c.run(1), unlimited.run(1)
			for j, f := range reporttest.Pairs(got) {
				left, allowed := f.IfStopped.Floor.Or(got.At).Sub(got.At), want.Pair(j).IfStopped.Floor.Or(got.At).Sub(got.At)
				if left > allowed+allowed/5 || i >= 6 && !f.IfStopped.Floor.IsKnown() { // other timestamps give a slightly different peak
					t.Fatalf("poll %d, %v: floor in %v, without deferral in %v", c.polls, f.Key, left.Duration(), allowed.Duration())
				}
			}
		}
	}
}

func TestOverdueDeletionIsReportedOnceTheLogIsMapped(t *testing.T) {
	c := newScripted(t, 10, 1)
	c.settings.RetentionMs = 6 * hour
	report := c.run(240)
	for n := range c.partitions {
		key := model.PartitionKey{Topic: "t", Partition: int32(n)}
		if o := reporttest.Outlook(report, key); !o.Overdue.IsKnown() {
			t.Errorf("%v: overdue since %v after %d lookups", key, o.Overdue, c.lookups[key.Partition])
		}
	}
}
