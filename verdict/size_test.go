package verdict_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestAYoungSurgeShowsAndKeepsAPageButStartsNone(t *testing.T) {
	c := newCluster(t)
	c.stop(10 * hour).AtItsRate.IfSurgeLasts = c.in(20 * minute)
	if v := c.after(0); v.Severity != warning || v.Deadline != c.in(20*minute) {
		t.Errorf("10 hours before a loss at the usual rate: %s at %v, want a warning with the time at the present rate", v.Severity, v.Deadline)
	}

	c.stop(3 * hour)
	v := c.after(0)
	if v.Severity != critical || v.Deadline != c.in(20*minute) {
		t.Errorf("3 hours before it: %s at %v, want a page by the present rate", v.Severity, v.Deadline)
	}
	if got := v.Deadlines(c.report.Pack(), *c.pair())[0]; got[0].At != v.Deadline {
		t.Errorf("the partition's deadlines are %+v, want that of the page", got)
	}

	c.stop(10 * hour)
	if v := c.after(0); v.Severity != critical {
		t.Errorf("while the surge goes on the severity is %s, want the page to stay", v.Severity)
	}

	c.pair().AtItsRate.IfSurgeLasts = model.Maybe[model.Instant]{}
	if v := c.after(0); v.Severity != warning {
		t.Errorf("after the surge the severity is %s, want a warning", v.Severity)
	}
}

func TestADeletionBySizeAlertsOnlyPastTheGate(t *testing.T) {
	const limit, unknown = 1000, -1
	for name, test := range map[string]struct {
		unread, recoveredFrom model.Bytes
		age                   model.Millis // of the next unread record, under a retention.ms of 7 days
		want                  string
	}{
		"below half":                    {unread: 490, age: hour},
		"at half":                       {unread: 500, age: hour, want: "critical"},
		"an unknown share":              {unread: unknown, age: hour, want: "critical"},
		"retention.ms warns":            {unread: 10, age: 6*day + hour, want: "warning"},
		"retention.ms pages":            {unread: 10, age: 7*day - hour, want: "critical"},
		"a share it has recovered from": {unread: 640, recoveredFrom: 600, age: hour, want: "warning"},
		"clearly above that":            {unread: 660, recoveredFrom: 600, age: hour, want: "critical"},
		"the highest gate":              {unread: 800, recoveredFrom: 950, age: hour, want: "critical"},
		"small recoveries":              {unread: 500, recoveredFrom: 300, age: hour, want: "critical"},
	} {
		c := newCluster(t)
		f := c.stop(hour)
		f.Backlog.Used, f.Backlog.NextTimestamp = model.Known(0.0), c.in(-test.age)
		f.Log.RetentionBytes = model.Known[model.Bytes](limit)
		f.Backlog.Bytes = model.MaybeOf(test.unread, test.unread != unknown)
		f.Pace.RecoveredFrom = model.MaybeOf(test.recoveredFrom, test.recoveredFrom > 0)
		if got := c.after(0).Severity; string(got) != test.want {
			t.Errorf("%s: the severity is %q, want %q", name, got, test.want)
		}
	}
}
