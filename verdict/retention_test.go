package verdict_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

func TestRetentionAlerts(t *testing.T) {
	for name, tc := range map[string]struct {
		prepare func(*cluster)
		want    bool
	}{
		"a page":              {func(c *cluster) { c.stop(hour) }, true},
		"half used":           {func(c *cluster) { c.lag(never()).Backlog.Used = model.Known(0.6) }, true},
		"below the log start": {func(c *cluster) { c.fallBehind(3 * day) }, true},
		"a distant loss":      {func(c *cluster) { c.stop(5 * day) }, false},
		"an expiry":           {func(c *cluster) { c.stop(5 * day).Expiry.At = c.in(hour) }, false},
		"no forecast":         {func(c *cluster) { c.hide(forecast.Stale) }, false},
		"limited to info":     {func(c *cluster) { c.stop(hour); c.configure("[{group: billing, severity: info}]") }, false},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			tc.prepare(c)
			if v := c.after(0); v.RetentionAlerts() != tc.want {
				t.Errorf("want %t for %+v", tc.want, v)
			}
		})
	}
}

func TestAGroupBelowTheLogStartPagesDuringAnExtension(t *testing.T) {
	c := newCluster(t)
	c.fallBehind(3 * day)
	c.expect(0, warning)
	extensions := map[string]plan.Extension{"orders": {Original: &forecast.TopicReport{}}}
	if v := new(verdict.Judge).Evaluate(verdict.Input{Snapshot: &c.snapshot, Report: c.report.Pack(), Changes: plan.Changes{Extensions: extensions}})[0]; v.Severity != critical {
		t.Errorf("the verdict is %+v", v)
	}
}
