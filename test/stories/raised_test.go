package stories

import (
	"slices"
	"testing"

	"kafka-retention-exporter/query"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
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
			v := player.VerdictOf(s.Exporter.Engine.Last(), "billing")
			// The first unread record is from time 0, and retention.ms is now 6 days.
			want := 6*sim.Day - s.Elapsed()
			left := v.Deadline.Or(0).Sub(s.Now)
			if v.Severity != "" || v.Risk != verdict.Retention || left > want+sim.Minute || left < want-sim.Hour {
				t.Errorf("the severity is %q and the risk %q, with %v left, want %v", v.Severity, v.Risk, left.Duration(), want.Duration())
			}
		})
	}
}

func TestThePlanSaysThatARaiseWasUndone(t *testing.T) {
	s := played(t, "poll 5m\ntopic orders retention.ms=12h\ngroup billing orders\n1h stop billing\n"+
		"10h topic orders retention.ms=2d\n11h topic orders retention.ms=12h\n12h end\n")
	served, err := query.Recovery(s.Exporter.Engine.Last(), s.Now, "billing")
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"The raise of orders was undone at 2027-01-15 11:00 UTC, so make it where the topic is defined, as in Strimzi or Terraform."}
	if got := wording.PlanCautions(served.Plan()); !slices.Equal(got, want) {
		t.Errorf("the cautions are %q", got)
	}
	if undone := s.Exporter.Engine.Last().Undone; len(undone) != 1 || undone[0].Topic != "orders" {
		t.Errorf("the result has %v", undone)
	}
}
