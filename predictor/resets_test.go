package predictor_test

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/tier"
)

// client is a consumer with a fetch buffer, periodic commits and auto.offset.reset.
type client struct {
	perSecond   float64
	commitEvery model.Millis
	buffer      model.Offset
	latest      bool
	background  bool // like librdkafka, it looks up the new offset while its buffer is still being read

	committed float64
	fetched   model.Offset
	resetTo   model.Offset
	gaps      []clientGap
}

type clientGap struct {
	at       model.Instant
	from, to model.Offset
}

func (c *client) move(now model.Instant, committed, start, end model.Offset) model.Offset {
	if c.fetched < start && (!c.background || c.resetTo < start) {
		c.resetTo = start
		if c.latest {
			c.resetTo = end
		}
	}
	if to := c.resetTo; c.fetched < start && c.committed >= float64(c.fetched) && c.perSecond > 0 {
		c.gaps = append(c.gaps, clientGap{now, c.fetched, to})
		c.committed, c.fetched = float64(to), to
	}
	step := c.perSecond * float64(tick) / 1000
	if c.fetched >= start {
		c.fetched = min(end, max(c.fetched, model.Offset(c.committed+step)+1+c.buffer))
	}
	c.committed = min(c.committed+step, float64(c.fetched))
	if model.Millis(now)%c.commitEvery != 0 {
		return committed
	}
	return model.Offset(c.committed)
}

func (c *client) missed() (n int64) {
	for _, g := range c.gaps {
		n += int64(g.to - g.from)
	}
	return n
}

// resetRun simulates a client at the default poll interval against 200 records a second, kept for
// 150 s in segments of 71 s, with a retention check every 37 s.
type resetRun struct {
	simulation
	client
	noSamples, down bool
	report          *forecast.Report
	reported        []model.Instant // when the counters rose
	counted         int64
	samples         int
}

// newResetRun shifts retention checks and commits against the polls by the seed.
func newResetRun(t *testing.T, c client, set model.Settings, seed int) *resetRun {
	r := &resetRun{client: c}
	r.commitEvery += model.Millis(seed%4) * tick
	r.simulation = simulation{
		t: t, settings: set, checkInterval: 37 * second, checkOffset: model.Millis(seed) * 4300, poll: pollInterval,
		produce: steadyProducer(tick, 20), consume: r.move, state: "Stable", proto: "consumer",
		afterPoll: r.publish, skipPoll: func(model.Instant) bool { return r.down },
	}
	r.run(0)
	return r
}

func byTime() model.Settings { return settings(150*second, -1, 71*second) }

func (r *resetRun) publish() {
	r.report = r.pred.Report(r.snapshot.At)
	if f := r.report.Pair(0); f.Losses.Lost+f.Losses.Skipped > r.counted {
		r.counted, r.reported = f.Losses.Lost+f.Losses.Skipped, append(r.reported, r.now)
	}
}

// runUntil advances the simulation to epoch+t.
func (r *resetRun) runUntil(t model.Millis) {
	for ; r.now < epoch.Add(t); r.now = r.now.Add(tick) {
		r.tick()
		if r.noSamples || r.down || r.leaderless || r.report == nil || model.Millis(r.now)%model.SampleInterval(r.poll) != second {
			continue
		}
		for _, pair := range r.report.Sample {
			r.samples++
			if r.pred.ObserveSamples([]model.OffsetSample{{Key: pair, At: r.now, LogStart: r.log.Start(), Committed: r.simulation.committed, End: r.log.End()}}) {
				r.publish()
			}
		}
	}
}

// restartAt stops the exporter now and starts it with its state at t; meanwhile may be nil.
func (r *resetRun) restartAt(t model.Millis, meanwhile func()) {
	state := r.pred.Save()
	r.down = true
	if meanwhile != nil {
		meanwhile()
	}
	r.runUntil(t)
	r.down, r.report, r.pred = false, nil, predictor.New(predictor.Config{Poll: r.poll})
	r.pred.Restore(state)
}

// stopRetention ends the retention checks without a change of settings: their times then fall between ticks.
func (r *resetRun) stopRetention() { r.checkOffset++ }

// firstDeletion is the retention check that deletes the first segment under byTime.
func (r *resetRun) firstDeletion() model.Millis { return r.checkAfter(221 * second) }

// checkAfter returns the time of the first retention check after t.
func (r *resetRun) checkAfter(t model.Millis) model.Millis {
	t += tick
	for (model.Millis(epoch.Add(t))-r.checkOffset/tick*tick)%r.checkInterval != 0 {
		t += tick
	}
	return t
}

// firstPollAfter returns the time of the first poll after t.
func firstPollAfter(t model.Millis) model.Millis {
	sinceLastPoll := model.Millis(epoch.Add(t)) % pollInterval
	return t - sinceLastPoll + pollInterval
}

func (r *resetRun) wantCounted() {
	r.t.Helper()
	if missed := r.missed(); missed == 0 || math.Abs(float64(r.counted-missed)) > 0.1*float64(missed) {
		r.t.Errorf("%d records counted, the client missed %d in %+v; records: %+v", r.counted, missed, r.gaps, r.report.Losses)
	}
}

// wantRecorded leaves the count open. It is for runs in which no poll sees how far the client read before its reset.
func (r *resetRun) wantRecorded() {
	r.t.Helper()
	if len(r.gaps) != 1 || len(r.report.Losses) != 1 || r.counted == 0 {
		r.t.Errorf("want one gap and one counted record: gaps %+v, %d counted, records %+v", r.gaps, r.counted, r.report.Losses)
	}
}

func (r *resetRun) wantQuiet() {
	r.t.Helper()
	if len(r.gaps) > 0 || r.log.Start() == 0 {
		r.t.Fatalf("the scenario needs a deletion and no gaps: gaps %+v, log start %d", r.gaps, r.log.Start())
	}
	if r.counted > 0 || r.report.Pair(0).Losses.Last.IsKnown() || len(r.report.Losses) > 0 {
		r.t.Errorf("%d records counted for a client that missed none: %+v", r.counted, r.report.Losses)
	}
}

const resetSeeds = 8

func TestSelfResetsAreCountedWithinTwoPolls(t *testing.T) {
	tier.Run(t)
	gaps, late := 0, 0
	limits := map[string]model.Settings{"time": byTime(), "size": settings(-1, 3600*kib, 43*second)}
	for name, c := range map[string]client{
		"auto-commit":             {perSecond: 40, commitEvery: 5 * second},
		"commit after 500":        {perSecond: 40, commitEvery: 12500, buffer: 1000},
		"commit once a minute":    {perSecond: 40, commitEvery: 59 * second},
		"large buffer":            {perSecond: 40, commitEvery: 5 * second, buffer: 6000},
		"background reset":        {perSecond: 40, commitEvery: 5 * second, buffer: 4000, background: true},
		"nearly as fast":          {perSecond: 150, commitEvery: 5 * second},
		"auto-commit, no samples": {perSecond: 40, commitEvery: 5 * second},
	} {
		for limit, set := range limits {
			for _, c.latest = range []bool{false, true} {
				t.Run(fmt.Sprintf("%s, %s, latest=%t", name, limit, c.latest), func(t *testing.T) {
					for seed := 0; seed < resetSeeds; seed += 3 {
						r := newResetRun(t, c, set, seed)
						r.noSamples = name == "auto-commit, no samples"
						r.runUntil(20 * minute)
						r.stopRetention()
						r.runUntil(25 * minute)
						r.wantCounted()
						gaps, late = gaps+len(r.gaps), late+r.lateReports()
					}
				})
			}
		}
	}
	if late*50 > gaps {
		t.Errorf("%d of %d resets were not reported within two polls, want at most 2 %%", late, gaps)
	}
}

// lateReports counts the gaps without a report in two polls. Without samples they count from the commit.
func (r *resetRun) lateReports() (late int) {
	allowed := 2 * r.poll
	if r.noSamples {
		allowed += r.commitEvery
	}
	for _, g := range r.gaps {
		late++
		for _, at := range r.reported {
			if d := at.Sub(g.at); d >= -second && d <= allowed {
				late--
				break
			}
		}
	}
	return late
}

func TestGroupsThatEscapeADeletionAreNotReported(t *testing.T) {
	// If no reading shows a commit before the deletion, the offsets that it passes are in doubt.
	mayCommitAfterDeletion := map[string]bool{"catches up 8 s before": true, "catches up while the exporter is down": true}
	slow := client{perSecond: 40, commitEvery: 5 * second, latest: true}
	for name, advance := range map[string]func(r *resetRun){
		"catches up 35 s before": func(r *resetRun) {
			r.runUntil(r.firstDeletion() - 35*second)
			r.perSecond = 20_000
		},
		"catches up 8 s before": func(r *resetRun) {
			r.runUntil(r.firstDeletion() - 8*second)
			r.perSecond = 20_000
		},
		"catches up while the exporter is down": func(r *resetRun) {
			r.runUntil(r.firstDeletion() - 40*second)
			r.restartAt(r.firstDeletion()+20*second, func() { r.perSecond = 20_000 })
		},
		"is moved by an operator 5 s before": func(r *resetRun) {
			r.runUntil(r.firstDeletion() - 5*second)
			r.client.committed, r.fetched, r.simulation.committed = float64(r.log.End()), r.log.End(), r.log.End()
		},
		"has fetched all that is deleted": func(r *resetRun) {
			r.buffer = 20_000
			r.runUntil(r.firstDeletion() + second)
			r.stopRetention()
			r.runUntil(8 * minute)
		},
		"purges up to its own commits at a changing rate": func(r *resetRun) {
			for i := range model.Millis(14) {
				r.perSecond = []float64{100, 100, 100, 100, 100, 100, 500}[i%7]
				r.runUntil((i + 1) * 29 * second)
				if err := r.log.DeleteRecords(r.simulation.committed); err != nil {
					r.t.Fatal(err)
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range resetSeeds {
				r := newResetRun(t, slow, byTime(), seed)
				advance(r)
				r.runUntil(r.firstDeletion() + 130*second)
				if mayCommitAfterDeletion[name] && len(r.report.Losses) > 0 {
					r.wantOnlyDoubt()
				} else {
					r.wantQuiet()
				}
			}
		})
	}
}

// wantOnlyDoubt requires one record that puts the offsets around the first deletion in doubt, and counts nothing.
func (r *resetRun) wantOnlyDoubt() {
	r.t.Helper()
	loss := r.report.Losses[0]
	inDoubt := loss.Account().InDoubt
	spansDeletion := inDoubt.From < loss.Deleted.To && loss.Deleted.To < inDoubt.To && inDoubt.To <= r.simulation.committed
	isCounted := r.counted > 0 || r.report.Pair(0).Losses.Last.IsKnown()
	if len(r.gaps) > 0 || len(r.report.Losses) > 1 || !isOnlyInDoubt(loss) || !spansDeletion || isCounted {
		r.t.Errorf("with the gaps %+v, %d records are counted: %+v", r.gaps, r.counted, r.report.Losses)
	}
}

// isOnlyInDoubt reports whether a record calls no offset certain, and raises no alert.
func isOnlyInDoubt(r losses.Record) bool {
	return r.OnlyListed() && r.Account().CertainRecords == 0
}

// A group that commits rarely may be seen below the log start although it has caught up. Its next commit is at the log end,
// as after a reset, so it gets a record that counts nothing.
func TestGroupThatCatchesUpBeforeItsCommitIsOnlyInDoubt(t *testing.T) {
	inDoubt := 0
	for seed := range resetSeeds {
		r := newResetRun(t, client{perSecond: 40, commitEvery: 5 * second, latest: true}, byTime(), seed)
		r.commitEvery += 55 * second
		r.runUntil(r.firstDeletion() - 35*second)
		r.perSecond = 20_000
		r.runUntil(r.firstDeletion() + 130*second)
		for _, loss := range slices.DeleteFunc(r.report.Losses, isOnlyInDoubt) {
			if !loss.Unsuspected || !loss.MaybeRead || loss.Lost > 0 || loss.Account().CertainRecords > 0 {
				t.Errorf("seed %d: a client that missed nothing has the record %+v", seed, loss)
			}
			inDoubt++
		}
		if len(r.gaps) > 0 || r.counted > 0 || r.report.Pair(0).Losses.Last.IsKnown() {
			t.Errorf("seed %d: gaps %+v and %d records counted, want none", seed, r.gaps, r.counted)
		}
	}
	if inDoubt == 0 {
		t.Error("no poll saw the group below the log start")
	}
}

func TestGroupsThatKeepUpAreNeverSampled(t *testing.T) {
	for _, commitEvery := range []model.Millis{5 * second, minute} {
		r := newResetRun(t, client{perSecond: 1000, commitEvery: commitEvery}, byTime(), 1)
		r.runUntil(15 * minute)
		r.wantQuiet()
		if r.samples > 0 {
			t.Errorf("%d samples of a group that commits every %v", r.samples, commitEvery.Duration())
		}
	}
}

func TestUnobservedResetsAreInferred(t *testing.T) {
	for _, latest := range []bool{false, true} {
		c := client{perSecond: 20, commitEvery: 5 * second, latest: latest}
		for seed := range resetSeeds {
			r := newResetRun(t, c, byTime(), seed)
			r.runUntil(r.firstDeletion() - 20*second)
			r.restartAt(r.firstDeletion()+20*second, nil)
			r.stopRetention()
			r.runUntil(r.firstDeletion() + 80*second)
			r.wantCounted()
			if l := r.report.Losses; len(l) != 1 || !l[0].Inferred {
				t.Errorf("records after a restart are %+v, want one that is inferred", l)
			}

			r = newResetRun(t, c, settings(7*day, -1, day), seed)
			r.runUntil(r.firstDeletion())
			if err := r.log.DeleteRecords(30_000); err != nil {
				t.Fatal(err)
			}
			r.runUntil(r.firstDeletion() + 2*r.poll)
			r.wantCounted()
		}
	}
}

func TestAConsumerThatDiesWithRecordsInItsBufferLosesThem(t *testing.T) {
	r := newResetRun(t, client{perSecond: 40, commitEvery: 5 * second, buffer: 20_000}, byTime(), 0)
	deletion := r.firstDeletion()
	r.runUntil(deletion + 10*second)
	r.perSecond = 0
	r.stopRetention()
	r.runUntil(deletion + 10*second + 2*r.poll)
	if want := int64(r.log.Start() - r.simulation.committed); r.counted != want {
		t.Errorf("%d records counted, want %d", r.counted, want)
	}
}

func TestALossIsCountedAfterTenMinutesOfReadingFromTheBuffer(t *testing.T) {
	r := newResetRun(t, client{perSecond: 5, commitEvery: 5 * second, buffer: 10_000}, byTime(), 0)
	r.runUntil(r.firstDeletion() + 11*minute)
	if len(r.gaps) > 0 || r.counted == 0 {
		t.Errorf("%d records counted with gaps %+v, want a count before the client notices", r.counted, r.gaps)
	}
}
