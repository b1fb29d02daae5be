package verdict_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestOnlyAPageGoesByAYoungSurge(t *testing.T) {
	c := newCluster(t)
	c.stop(10 * hour).LossIfSurgeLasts = c.in(20 * minute)
	if v := c.after(0); v.Severity != warning || v.Deadline != c.in(10*hour) {
		t.Errorf("10 hours before a loss at the usual rate: %s at %v, want a warning by that rate", v.Severity, v.Deadline)
	}

	c.stop(3 * hour)
	v := c.after(0)
	if v.Severity != critical || v.Deadline != c.in(20*minute) {
		t.Errorf("3 hours before it: %s at %v, want a page by the present rate", v.Severity, v.Deadline)
	}
	if got := v.Deadlines(&c.report, *c.pair())[0]; got[0].At != v.Deadline {
		t.Errorf("the partition's deadlines are %+v, want that of the page", got)
	}

	c.stop(10 * hour)
	if v := c.after(0); v.Severity != critical {
		t.Errorf("while the surge goes on the severity is %s, want the page to stay", v.Severity)
	}

	c.pair().LossIfSurgeLasts = model.Maybe[model.Instant]{}
	if v := c.after(0); v.Severity != warning {
		t.Errorf("after the surge the severity is %s, want a warning", v.Severity)
	}
}
