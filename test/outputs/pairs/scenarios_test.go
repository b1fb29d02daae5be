package pairs

// The minutes in which the verdicts are compared: before the deletion, and after it and the restart.
const before, after = 18, 40

// verdict is the status of a pair, and how near its loss is. Both are empty if the pair is gone.
type verdict struct{ status, level string }

type scenario struct {
	before, after verdict
	apply         func(f *facts, minute int)
}

var scenarios = map[string]scenario{
	"caught-up":    {verdict{"active", "safe"}, verdict{"active", "safe"}, func(f *facts, _ int) { f.committed = 1000 }},
	"stuck":        {verdict{"stopped", "critical"}, verdict{"stopped", "lost"}, func(f *facts, _ int) { f.committed = 950 }},
	"seen-to-fall": {verdict{"stopped", "critical"}, verdict{"stopped", "lost"}, func(f *facts, _ int) { f.empty = true }},
	"commit-only":  {verdict{"stopped", "critical"}, verdict{"stopped", "lost"}, func(f *facts, _ int) { f.commitOnly = true }},
	"left-then-paused": {verdict{"left", "warning"}, verdict{"left", "warning"}, func(f *facts, m int) {
		f.unsubscribed, f.empty = true, m >= 3
	}},
	"left-offsets-deleted": {verdict{"left", "warning"}, verdict{}, func(f *facts, m int) {
		f.unsubscribed, f.neverCommits, f.empty = true, m > deletion, m > deletion+2
	}},
	"new-partition": {verdict{"never_committed", "warning"}, verdict{"never_committed", "safe"}, func(f *facts, _ int) { f.committed = -1 }},
	"empty-partition": {verdict{"never_committed", "safe"}, verdict{"never_committed", "safe"}, func(f *facts, _ int) {
		f.start, f.end, f.committed = 0, 0, -1
	}},
	"never-commits": {verdict{"never_committed", "safe"}, verdict{"never_committed", "safe"}, func(f *facts, _ int) { f.neverCommits = true }},
	"marker":        {verdict{"remainder", "safe"}, verdict{"remainder", "safe"}, func(f *facts, _ int) { f.committed = 999 }},
	"two-markers-paused": {verdict{"remainder", "safe"}, verdict{"remainder", "safe"}, func(f *facts, m int) {
		f.committed, f.empty = 998, m >= 5
	}},
	"aborted": {verdict{"remainder", "warning"}, verdict{"remainder", "warning"}, func(f *facts, _ int) { f.committed = 993 }},
	"markers-then-records": {verdict{"remainder", "safe"}, verdict{"stopped", "later"}, func(f *facts, m int) {
		if f.committed = 998; m >= 25 {
			f.end, f.written, f.empty = 1002, 25, true
		}
	}},
	"markers-then-resumed": {verdict{"remainder", "safe"}, verdict{"active", "safe"}, func(f *facts, m int) {
		if f.committed = 998; m >= 35 {
			f.end, f.written, f.committed = 1500, 35, 1500
		}
	}},
	"gone-one-record": {verdict{"stopped", "warning"}, verdict{"stopped", "unknown"}, func(f *facts, m int) {
		if f.committed, f.empty = 999, m > 0; m == 0 {
			f.end = 999
		}
	}},
	"abandoned": {verdict{"abandoned", "warning"}, verdict{"abandoned", "warning"}, func(f *facts, _ int) {
		f.committed, f.end, f.empty = 50, 2000, true
	}},
	"abandoned-deleted": {verdict{"abandoned", "warning"}, verdict{}, func(f *facts, m int) {
		f.committed, f.end, f.empty, f.deleted = 50, 2000, true, m > deletion
	}},
	"abandoned-returns": {verdict{"abandoned", "warning"}, verdict{"stopped", "lost"}, func(f *facts, m int) {
		f.committed, f.end, f.empty = 50, 2000, m < 35
	}},
	"killed-mirror": {verdict{"stopped", "critical"}, verdict{"stopped", "lost"}, func(f *facts, _ int) { f.source = currentSource }},
	"idle-mirror": {verdict{"remainder", "safe"}, verdict{"remainder", "safe"}, func(f *facts, _ int) {
		f.source, f.committed = currentSource, 998
	}},
	"old-source":  {verdict{"stopped", "critical"}, verdict{"stopped", "critical"}, func(f *facts, _ int) { f.source = oldSource }},
	"gone-source": {verdict{"stopped", "critical"}, verdict{"stopped", "critical"}, func(f *facts, _ int) { f.source = goneSource }},
	"config-denied": {verdict{"stopped", "unknown"}, verdict{"stopped", "unknown"}, func(f *facts, _ int) {
		f.start, f.empty, f.configDenied = 100, true, true
	}},
}
