package stories

import (
	"testing"

	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
)

// A verdict without an alert is not in a story's output, so this test reads it.
func TestAGroupThatWasFoundStalledHasATimeLeftAfterARaise(t *testing.T) {
	const foundStalled = "topic orders retention.ms=2d\ngroup billing orders latest\ndisks\n0m read billing 0\n1d20h exporter start\n"
	for name, rest := range map[string]string{
		"before the stall is certain": "1d20h1m recover billing\n1d20h2m end\n",
		"after the page":              "1d20h20m recover billing\n1d20h22m end\n",
		"after a restart":             "1d20h1m recover billing\n1d20h3m exporter restart\n1d20h4m end\n",
	} {
		t.Run(name, func(t *testing.T) {
			s := played(t, foundStalled+rest)
			v := verdictOf(s.exporter.engine.Last(), "billing")
			// The first unread record is from time 0, and retention.ms is now 6 days.
			want := 6*sim.Day - s.Elapsed()
			left := v.Deadline.Or(0).Sub(s.Now)
			if v.Severity != "" || v.Risk != verdict.Retention || left > want+sim.Minute || left < want-sim.Hour {
				t.Errorf("the severity is %q and the risk %q, with %v left, want %v", v.Severity, v.Risk, left.Duration(), want.Duration())
			}
		})
	}
}
