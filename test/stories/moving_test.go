package stories

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/wording"
)

func TestNothingSaysToStartAGroupWhoseOffsetsMove(t *testing.T) {
	const cluster = "topic orders retention.ms=2h segment.ms=10m\ngroup billing orders assign\n"
	asksToStart := regexp.MustCompile(`(?i)\bstart (its|the) consumers`)
	for story, mustStart := range map[string]bool{
		"20m end":                      false,
		"10m read billing 0.2\n2h end": false,
		"10m stop billing\n2h30m read billing 3\n2h40m end": false,
		"10m stop billing\n1h50m end":                       true,
	} {
		result := played(t, cluster+story+"\n").Exporter.Engine.Last()
		plan, err := result.GroupPlan("billing")
		if err != nil {
			t.Fatal(err)
		}
		var said []string
		for _, step := range wording.PlanSteps(plan) {
			said = append(said, step.Note)
		}
		for _, a := range result.Verdicts[0].Alerts {
			said = append(said, wording.Message(a.Decision, shell.NoLogin), wording.Of(a.Decision).Advice, wording.Of(a.Decision).Notes)
		}
		if text := strings.Join(said, "\n"); asksToStart.MatchString(text) != mustStart {
			t.Errorf("after %q, want a start: %t, but got:\n%s", story, mustStart, text)
		}
	}
}
