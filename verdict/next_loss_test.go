package verdict_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

func TestAPastLossShowsTheNextDeadline(t *testing.T) {
	c := newCluster(t)
	c.stop(5 * day).Losses.Last = c.in(0)
	v := c.expect(0, critical)
	if a := v.Alerts[0]; a.Name != verdict.RecordsLost || a.Deadline != c.in(5*day) || v.Deadline != a.Deadline || v.Cause != verdict.NoMembers {
		t.Errorf("want the loss with five days left for a group without members: %+v", v)
	}
	c.expect(16*minute, none)
}

func TestADistantDeadlineAfterALossHidesNoUnknownOne(t *testing.T) {
	for name, doubt := range map[string]func(other *forecast.Pair){
		"no forecast": func(other *forecast.Pair) {
			*other = forecast.Pair{Key: other.Key, Quality: forecast.Quality{Reason: model.Known(forecast.Stale), Incomplete: true}}
		},
		"an expiry without a date": func(other *forecast.Pair) {
			other.Status, other.Backlog.Offsets, other.Expiry = forecast.StatusStopped, offsets(5000), forecast.Expiry{Undated: true}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.stop(5 * day).Losses.Last = c.in(0)
			doubt(&c.report.Pairs[1])
			if v := c.expect(0, critical); v.Risk != verdict.Lost || v.Decision.HasDeadline {
				t.Errorf("want only the past loss: %+v", v)
			}
		})
	}
}

func TestAPageForALossStaysWhileTheNextIsNearAndUnknown(t *testing.T) {
	eachWay(t, func(c *cluster, pause func()) {
		lostAt := c.in(0)
		c.lag(c.in(hour)).Losses.Last = lostAt
		first := c.expect(0, critical)
		c.hide(forecast.Stale)
		c.pair().Losses.Last = lostAt
		for range 3 {
			pause()
			if v := c.expect(10*minute, critical); v.Deadline != first.Deadline {
				c.t.Errorf("%+v became %+v", first, v)
			}
		}
	})
}

// The group's rate ends its first page. A page that returns within a day stays until a stop would no longer page.
func TestAPageThatReturnsStays(t *testing.T) {
	for gap, want := range map[model.Millis]verdict.Severity{hour: critical, 25 * hour: none} {
		eachWay(t, func(c *cluster, pause func()) {
			page := func(after model.Millis) {
				c.now = c.now.Add(after)
				c.lag(c.in(hour))
				c.expect(0, critical)
				c.expect(10*minute, critical)
				pause()
				c.lag(never()).IfStopped.At = c.in(hour)
			}
			page(0)
			c.expect(minute, none)
			pause()
			page(gap)
			if v := c.expect(minute, want); want == critical && !v.Decision.Threat.AssumesStop {
				c.t.Errorf("the page does not assume a stop: %+v", v.Decision)
			}
			c.pair().IfStopped.At = c.in(3 * day)
			c.expect(minute, none)
		})
	}
}
