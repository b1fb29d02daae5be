package verdict_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// The first forecast after the committed offsets return cannot raise the alert by itself.
func TestAlertResumesWhenMissingOffsetsReturn(t *testing.T) {
	for name, c := range map[string]struct {
		raise, obscure func(*cluster)
		want           verdict.Severity
	}{
		"used ratio": {
			func(c *cluster) { c.lag(never()).Backlog.Used = model.Known(0.7) },
			func(c *cluster) { c.pair().Backlog.Used = model.Maybe[float64]{} }, warning,
		},
		"page": {func(c *cluster) { c.stop(hour) }, func(c *cluster) { c.hide(forecast.NotEnoughHistory) }, critical},
	} {
		for how, remove := range map[string]func(*cluster){
			"without the group": func(c *cluster) { c.report.Pairs = nil },
			"without its offsets": func(c *cluster) {
				c.report.Pairs = []forecast.Pair{{
					Key: c.pair().Key, Status: forecast.StatusNeverCommitted, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
					Unconsumed: forecast.Unconsumed{Deadline: never()},
				}}
			},
		} {
			for missing, want := range map[model.Millis]verdict.Severity{5 * minute: c.want, 10 * minute: none} {
				t.Run(name+" "+how+" for "+missing.Duration().String(), func(t *testing.T) {
					cl := newCluster(t)
					c.raise(cl)
					cl.expect(0, c.want)
					pairs := cl.report.Pairs
					remove(cl)
					cl.expect(minute, none)
					cl.expect(missing-minute, none)
					cl.report.Pairs = pairs
					c.obscure(cl)
					cl.expect(minute, want)
				})
			}
		}
	}
}

func TestAlertDoesNotResumeForAGroupThatReturnsCaughtUp(t *testing.T) {
	c := newCluster(t)
	c.stop(hour)
	c.expect(0, critical)
	c.expect(10*minute, critical)
	c.report.Pairs = nil
	c.expect(minute, none)
	c.report.Pairs = []forecast.Pair{caughtUp("orders", 0)}
	c.expect(minute, none)
}
