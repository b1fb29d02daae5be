package stories

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// A third of the topics have lost records, a third page, and a third warn.
func TestAGroupOnManyTopicsFitsOnAScreen(t *testing.T) {
	tier.Run(t)
	const topics, oneScreen = 150, 40
	var script strings.Builder
	script.WriteString("poll 5m\ndisks\n")
	for i := range topics {
		fmt.Fprintf(&script, "topic t%03d rate=0.01 segment.ms=10m retention.ms=%dm\ngroup billing t%03[1]d\n", i, 40+40*(i/50)+i%5)
	}
	s := played(t, script.String()+"10m stop billing\n1h25m end\n")
	result := s.Exporter.Engine.Last()
	served, err := player.ServedPlan(result, "billing")
	if err != nil {
		t.Fatal(err)
	}
	report := answers.RecoverReport{Result: recovery.Preview(t.Context(), served, recovery.Options{Group: "billing"}), Group: "billing", LastPlan: served.Recovery}
	var check, dryRun, outage strings.Builder
	err = errors.Join(
		query.Check(result, s.Now, query.NoHorizon, query.Filter{}, true).Collect().Summary(&check, s.Now),
		report.Print(&dryRun, func() {}), s.PlanOutage(judges.LongWeekend).Summary(&outage, s.Now),
	)
	if err != nil {
		t.Fatal(err)
	}
	for command, text := range map[string]string{"check": check.String(), "recover": dryRun.String(), "plan --outage": outage.String()} {
		lines := strings.Count(text, "\n")
		t.Logf("%s prints %d lines:\n%s", command, lines, text)
		if beginning, _, _ := strings.Cut(text, "\n\n"); lines > oneScreen || !strings.Contains(beginning, "150 topics") {
			t.Errorf("want %s to begin with the totals, and to have at most %d lines", command, oneScreen)
		}
	}
	if len(result.Findings) > 0 {
		t.Errorf("the incident has %d findings, such as %+v", len(result.Findings), result.Findings[0])
	}
}
