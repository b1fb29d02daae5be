package incident

// This file reads the notice of a raise.

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
)

var rollbackDryRun = regexp.MustCompile(`(?m)^kafka-retention-exporter rollback .*`)

// rollbackOf returns the dry run for a topic in a notice, which must have no other command.
func rollbackOf(t *testing.T, notice, topic string) string {
	t.Helper()
	dryRun := rollbackDryRun.FindString(notice)
	hasOtherCommand := strings.Contains(notice, ".sh ") || strings.Contains(notice, "--set=") || strings.Contains(notice, "--execute")
	if !strings.HasSuffix(dryRun, " --topic="+topic) || hasOtherCommand {
		t.Fatalf("want only the dry run of rollback for %s in:\n%s", topic, notice)
	}
	return dryRun
}

// wantPlannedRollback runs the dry run in a notice, requires that it offers to restore the topic, and returns its output.
func wantPlannedRollback(t *testing.T, shell harness.Shell, notice, topic string) (output string) {
	t.Helper()
	output, exit := shell.Run(t, rollbackOf(t, notice, topic))
	if exit != answers.ExitRisk || !strings.Contains(output, topic) || !strings.Contains(output, " --execute") {
		t.Fatalf("the dry run exits with %d, and must offer to restore %s:\n%s", exit, topic, output)
	}
	return output
}

// awaitRaise returns the raise of the victim's topic from the API of the first exporter whose message has a text.
func (v *victim) awaitRaise(text string) (found answers.Raise) {
	v.t.Helper()
	harness.Await(v.t, "the API has a raise that says "+text, func() bool {
		for _, p := range v.deployment.pods {
			var answer struct{ Raises []answers.Raise }
			body, _ := p.Get("/api/v1/forecasts")
			if json.Unmarshal(body, &answer) != nil {
				continue
			}
			for _, raise := range answer.Raises {
				if raise.Topic == v.name && strings.Contains(raise.Message, text) {
					found = raise
					return true
				}
			}
		}
		return false
	})
	return found
}
