package verdict_test

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// eachWay runs a test on an exporter that keeps running, and on one that restarts wherever the test pauses.
func eachWay(t *testing.T, test func(c *cluster, pause func())) {
	t.Helper()
	t.Run("running", func(t *testing.T) { test(newCluster(t), func() {}) })
	t.Run("restarting", func(t *testing.T) { c := newCluster(t); test(c, c.restart) })
}

func TestNoiseAroundAThresholdChangesNothing(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		random := rand.New(rand.NewPCG(1, 2))
		noisy := func(mean float64) float64 { return mean * (0.92 + 0.16*random.Float64()) }
		c.lag(c.in(4 * hour)).Backlog.Used = model.Known(0.51)
		first := c.expect(0, critical)
		for range 200 {
			pause()
			f := c.lag(c.in(model.Millis(noisy(float64(4 * hour)))))
			f.Backlog.Used, f.Pace.RecentRead = model.Known(noisy(0.5)), model.Known(noisy(10))
			if v := c.expect(minute, critical); len(v.Alerts) != 2 || wording.Of(v.Decision).Text != wording.Of(first.Decision).Text {
				c.t.Fatalf("%+v became %+v", wording.Of(first.Decision), v)
			}
		}
	})
}

// The rules hold an alert for a few minutes, and the verdict adds no hold to that.
func TestAPageFollowsItsForecast(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		c.lag(c.in(hour))
		c.expect(0, critical)
		c.expect(20*minute, critical)
		pause()
		c.lag(c.in(10 * hour))
		c.expect(minute/2, warning)
		pause()
		c.lag(never())
		c.expect(minute/2, none)
	})
}

func TestARemedyEndsAPageAtOnce(t *testing.T) {
	for name, remedy := range map[string]func(*cluster){
		"it has caught up":            func(c *cluster) { *c.pair() = caughtUp("orders", 0) },
		"the retention was raised":    func(c *cluster) { c.stop(30 * hour).Log.RetentionMs = model.Known(9 * day) },
		"a threshold was lowered":     func(c *cluster) { c.configure("[{group: billing, warn: 30m, page: 10m}]") },
		"the group was deleted":       func(c *cluster) { c.report.Pairs, c.snapshot.Groups = nil, nil },
		"another shard has the group": func(c *cluster) { c.report.Pairs, c.snapshot.Shard = nil, model.ShardOf(50, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.stop(2 * hour)
			c.expect(0, critical)
			c.expect(20*minute, critical)
			remedy(c)
			c.expect(minute, none)
		})
	}
}

func TestARestoredPageWaitsThreePollsForItsOffsets(t *testing.T) {
	for name, remove := range map[string]func(*cluster){
		"the group":     func(c *cluster) { c.report.Pairs, c.snapshot.Groups = nil, nil },
		"the partition": func(c *cluster) { c.report.Pairs = c.report.Pairs[1:] },
		"the offset":    func(c *cluster) { c.hide(forecast.NoCommit); c.pair().Quality.Incomplete = false },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.stop(hour)
			c.expect(0, critical)
			c.restart()
			remove(c)
			for range 3 {
				c.expect(minute/2, critical)
			}
			c.expect(minute/2, none)
		})
	}
}

func TestAMissingInputEndsNoPage(t *testing.T) {
	for name, hide := range map[string]func(*cluster){
		"stale":       func(c *cluster) { c.hide(forecast.Stale) },
		"no history":  func(c *cluster) { c.hide(forecast.NotEnoughHistory) },
		"old offsets": func(c *cluster) { c.lag(never()).Quality.Incomplete = true },
		"unreadable group": func(c *cluster) {
			c.report.Pairs, c.report.UnknownGroups = nil, map[string]forecast.Reason{"billing": forecast.Unreadable}
		},
		"unlisted group": func(c *cluster) {
			c.report.Pairs, c.snapshot.Groups, c.snapshot.Problems = nil, nil, []model.Problem{{Stage: model.StageGroups}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			eachWay(t, func(c *cluster, pause func()) {
				c.stop(hour)
				first := c.expect(0, critical)
				hide(c)
				for range 3 {
					pause()
					c.after(hour)
					if v := c.last[len(c.last)-1]; v.Severity != critical || v.Deadline != first.Deadline || wording.ToSave(v.Decision) != wording.ToSave(first.Decision) {
						c.t.Fatalf("%+v became %+v", first, v)
					}
				}
			})
		})
	}
}

func TestAnotherPartitionsMissingInputHoldsNoPage(t *testing.T) {
	c := newCluster(t)
	c.stop(hour)
	c.expect(0, critical)
	*c.pair(), c.report.Pairs[1].Quality.Incomplete = caughtUp("orders", 0), true
	c.expect(minute, none)
}

func TestAWarningBecomesAPageWhileItsInputsAreMissing(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		c.stop(5 * hour)
		c.expect(0, warning)
		c.hide(forecast.Stale)
		c.expect(59*minute, warning)
		pause()
		c.expect(minute, critical)
	})
}

func TestAMissingForecastWarnsAfterFifteenMinutes(t *testing.T) {
	c := newCluster(t)
	c.hide(forecast.Stale)
	c.expect(0, none)
	c.expect(14*minute, none)
	c.expect(minute, warning)
}

func TestAnExpiryIsNoRecovery(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		c.stop(3 * day).Expiry.At = c.in(hour)
		c.expect(0, critical)
		pause()
		c.pair().Expiry.At = model.Maybe[model.Instant]{}
		c.expect(hour, critical)
		pause()
		c.expire(c.pair())
		if v := c.expect(minute, critical); v.Risk != verdict.OffsetsExpired {
			c.t.Errorf("the risk is %q", v.Risk)
		}
		c.expect(23*hour, critical)
		c.expect(hour, critical) // The offset on its other partition says that the group may be in use.
		c.report.Pairs = c.report.Pairs[:1]
		c.expect(minute, none)
	})
}

func TestAnExpiryEndsNoPageForALoss(t *testing.T) {
	c := newCluster(t)
	c.fallBehind(3 * day).Losses.Last = c.in(0)
	c.expect(0, critical)
	c.expire(c.pair())
	c.expect(hour, critical)
}

func TestALaterDeadlineHidesNoUnreadableOne(t *testing.T) {
	c := newCluster(t)
	c.stop(5 * hour)
	c.report.Pairs[1].Backlog.Offsets, c.report.Pairs[1].AtItsRate.At = offsets(9), c.in(20*hour)
	c.expect(0, warning)
	c.hide(forecast.Stale)
	c.expect(59*minute, warning)
	c.expect(minute, critical)
}

func TestAConsumerEndsAnExpiryPage(t *testing.T) {
	c := newCluster(t)
	c.stop(3 * day).Expiry.At = c.in(hour)
	c.expect(0, critical)
	c.expect(10*minute, critical)
	f := c.lag(never())
	f.Status, f.Expiry.At, f.Standing.GroupState = forecast.StatusActive, never(), "Stable"
	c.expect(minute, none)
}

func TestAnOffsetThatOutlastsItsExpiryEndsThePage(t *testing.T) {
	c := newCluster(t)
	c.stop(3 * day).Expiry.At = c.in(hour)
	c.expect(0, critical)
	c.pair().Expiry.At, c.pair().Position.Renewed = model.Maybe[model.Instant]{}, true
	c.expect(2*hour, none)
}

func TestALossReplacesItsPrediction(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		c.stop(minute)
		c.expect(0, critical)
		c.fallBehind(5 * minute).Losses.Last = c.in(0)
		for _, wait := range []model.Millis{minute, 2 * day} {
			pause()
			if v := c.expect(wait, critical); v.Alerts[0].Name != verdict.RecordsLost || v.Alerts[1].Name != verdict.HalfUsed {
				c.t.Errorf("%+v", v.Alerts)
			}
		}
	})
}

func TestASkipAfterALossIsANewAlert(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		wantOnly := func(reason string) {
			c.t.Helper()
			pause()
			if v := c.expect(minute, critical); v.Alerts[0].Reason != reason || len(v.Alerts) > 1 && v.Alerts[1].Name == verdict.RecordsLost {
				c.t.Errorf("want one RecordsLost with the reason %q: %+v", reason, v.Alerts)
			}
		}
		c.fallBehind(5 * minute).Losses.Last = c.in(0)
		wantOnly("")
		r := c.skip(c.lag(never()), 707, hour)
		wantOnly("skipped")
		r.Rewound = true
		wantOnly("skipped")
	})
}

func TestASlowGroupKeepsItsCauseBelowTheLogStart(t *testing.T) {
	c := newCluster(t)
	f := c.lag(c.in(minute))
	c.expect(0, critical)
	f.State, f.Losses.Last, f.Pace.RecentRead = model.Known(forecast.Lost), c.in(0), model.Maybe[float64]{}
	if v := c.expect(minute, critical); v.Risk != verdict.Losing || !strings.HasSuffix(wording.Of(v.Decision).Why, "reads 10 of the 50 records written each second.") {
		t.Errorf("%+v", wording.Of(v.Decision))
	}
}

func TestSkippedRecordsWarnAfterThePageUntilTheyAreReadAgain(t *testing.T) {
	c := newCluster(t)
	c.skip(c.pair(), 707, 3*day)
	c.expect(14*minute, critical)
	if v := c.expect(minute, warning); v.Risk != verdict.Skipped || wording.Of(v.Decision).Command == "" {
		t.Errorf("%+v", v)
	}
	c.expect(2*day, warning)
	c.report.Losses[0].Rewound = true
	if v := c.expect(minute, none); v.Risk != verdict.NoRisk {
		t.Errorf("%+v", v)
	}
}

func TestUnreadableSavedVerdictsAreSkipped(t *testing.T) {
	c := newCluster(t)
	c.last = c.judge.Restore([]json.RawMessage{
		[]byte(`7`), []byte(`null`), []byte(`{"g":"billing","t":"orders","as":[{"n":"LossPredicted","s":"fatal"},{"n":"Other","s":"critical","ps":[9,0]}]}`),
	})
	c.expect(0, none)
}
