package verdict_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
)

func TestAnExpiryUnderAnOpenAlertChangesItsLabelsWithoutAGap(t *testing.T) {
	for name, test := range map[string]struct {
		overrides    string
		severity     verdict.Severity
		atOnce, then []string
	}{
		"a page":    {"[]", critical, []string{"offsets_expired"}, []string{"offsets_expired"}},
		"a warning": {"[{group: billing, severity: warning}]", warning, []string{"", "offsets_expired"}, []string{"offsets_expired"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			c.configure(test.overrides)
			want := func(after model.Millis, reasons ...string) {
				t.Helper()
				if got := c.expect(after, test.severity).Alerts[0].Reasons(); !slices.Equal(got, reasons) {
					t.Errorf("after %v more the reasons are %q, want %q", after.Duration(), got, reasons)
				}
			}
			c.stop(3 * day).Expiry.At = c.in(hour)
			want(0, "")
			c.expire(c.pair())
			want(hour, test.atOnce...)
			want(9*minute, test.atOnce...)
			want(minute, test.then...)
			c.restart()
			want(minute, test.then...)

			// The operator has reset the group, and has yet to start it. That is no news.
			*c.pair() = caughtUp("orders", 0)
			c.stop(hour)
			want(minute, test.then...)
		})
	}
}

func TestAPageOnAnExtendedTopicIsReportedOnlyWithItsReason(t *testing.T) {
	c := newCluster(t)
	c.stop(hour)
	c.expire(c.pair())
	c.pair().IfStopped.At = c.in(hour)
	page := c.extended(plan.Protection{Until: c.in(3 * day)}).Alerts[0]
	if got := page.Reasons(); page.Severity != critical || !slices.Equal(got, []string{"offsets_expired"}) {
		t.Errorf("the alert is %s with the reasons %q", page.Severity, got)
	}
}

func TestALargeLagIsOnlyInfoWhileAGroupCatchesUpAfterItsPage(t *testing.T) {
	c := newCluster(t)
	want := func(after model.Millis, severity verdict.Severity) {
		t.Helper()
		alerts := c.after(after).Alerts
		if lag := alerts[len(alerts)-1]; lag.Name != verdict.HalfUsed || lag.Severity != severity {
			t.Errorf("at %v the last alert is %s %s, want HalfUsed %s", c.now.Sub(start).Duration(), lag.Name, lag.Severity, severity)
		}
	}
	c.stop(hour).Backlog.Used = model.Known(0.9)
	want(0, warning)
	want(2*minute, warning) // The rule of the page has waited until now.
	want(minute, alertconfig.Info)

	*c.pair() = caughtUp("orders", 0)
	c.lag(never()).Backlog.Used = model.Known(0.8)
	want(minute, alertconfig.Info)
	c.restart()
	want(hour, alertconfig.Info)

	c.stop(2 * day)
	want(minute, warning)
}
