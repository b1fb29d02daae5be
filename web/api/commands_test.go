package api_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// skippedGroup returns the verdict and the rewind command of a group that has skipped records on two topics.
func skippedGroup(t *testing.T) (v answers.Verdict, rewind string) {
	withDeadlines(t, func(r *exportertest.Rig) {
		v = getJSON[answers.Check](r, "/api/v1/check?group=skipped").Verdicts[0]
		rewind = getJSON[struct {
			Rewinds []struct{ Command string } `json:"group_rewinds"`
		}](r, "/api/v1/losses?group=skipped").Rewinds[0].Command
	})
	return v, rewind
}

func TestCommandInJSONIsOneLineBesideItsSteps(t *testing.T) {
	v, _ := skippedGroup(t)
	for name, e := range map[string]answers.Explanation{"verdict": v.Explanation, "alert": v.Alerts[0].Explanation} {
		steps := e.Steps
		if len(steps) != 2 {
			t.Fatalf("the %s has the steps %+v, want a raise and recover", name, steps)
		}
		raise, preview := steps[0], steps[1]
		rest := " && " + preview.Command
		if e.Command != raise.Command+rest || e.Strimzi != raise.Strimzi+rest {
			t.Errorf("the commands of the %s do not join its steps: %+v", name, e)
		}
		if e.Notes != raise.Note+" "+preview.Note {
			t.Errorf("the notes of the %s do not join those of its steps: %+v", name, e)
		}
		if strings.Contains(e.Advice+e.Command+e.Strimzi+e.Notes, "\n") {
			t.Errorf("the %s has a line break: %+v", name, e)
		}
		if !strings.Contains(e.Advice, "retention to 12 days") || !strings.Contains(e.Advice, "run this and do what it says") {
			t.Errorf("the advice of the %s does not explain its command: %s", name, e.Advice)
		}
	}
}

func TestCommandInJSONStopsAtAFailedStep(t *testing.T) {
	v, rewind := skippedGroup(t)
	tools := []string{"kafka-configs.sh", "kubectl", "printf", "kafka-consumer-groups.sh", "kafka-retention-exporter"}
	for _, c := range []struct{ command, first string }{{v.Command, "kafka-configs.sh"}, {v.Strimzi, "kubectl"}, {rewind, "printf"}} {
		for _, failing := range []string{"", c.first} {
			// Functions stand in for the tools, and the appended flag must reach the last one.
			var script strings.Builder
			for _, tool := range tools {
				result := map[bool]string{true: "false", false: "true"}[tool == failing]
				script.WriteString(tool + `() { echo "` + tool + ` $*" >&2; ` + result + "; }\n")
			}
			shell := exec.CommandContext(t.Context(), "bash", "-c", script.String()+c.command+" --appended")
			shell.Dir = t.TempDir()
			out, err := shell.CombinedOutput()
			previewed := slices.ContainsFunc(strings.Split(string(out), "\n"), func(line string) bool {
				isRewind := strings.HasPrefix(line, "kafka-consumer-groups.sh") && strings.HasSuffix(line, "--dry-run --appended")
				return isRewind || strings.HasPrefix(line, "kafka-retention-exporter recover") && strings.HasSuffix(line, " --appended")
			})
			if succeeds := failing == ""; previewed != succeeds || (err == nil) != succeeds {
				t.Errorf("%s\nwith %q failing: %v\n%s", c.command, failing, err, out)
			}
		}
	}
}
