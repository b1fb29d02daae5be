package doctor

import (
	"fmt"
	"io"
	"strings"

	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/human"
)

// Report is the outcome of [Run].
type Report struct {
	Exit    int                `json:"exit"`    // 1 if a step failed, otherwise 0
	Results []diagnosis.Result `json:"results"` // at least one per step, in order
	Summary *engine.Coverage   `json:"summary"` // nil if no poll succeeded
}

// newReport orders the results and marks the steps without any as skipped.
func (c Config) newReport(results []diagnosis.Result, summary *engine.Coverage) Report {
	r := Report{Summary: summary}
	steps := diagnosis.Steps()
	if c.State != nil {
		steps = append(steps, diagnosis.State)
		results = append(results, *c.State)
	}
	if c.Policy != nil {
		steps = append(steps, diagnosis.Protect)
	}
	for _, step := range steps {
		before := len(r.Results)
		for _, result := range results {
			if result.Step == step {
				r.Results = append(r.Results, result)
			}
		}
		if len(r.Results) == before {
			r.Results = append(r.Results, diagnosis.Result{Step: step, Status: diagnosis.Skipped})
		}
	}
	r.Exit = min(1, len(r.With(diagnosis.Failed)))
	return r
}

// With returns the results that have a status.
func (r Report) With(status diagnosis.Status) (results []diagnosis.Result) {
	for _, result := range r.Results {
		if result.Status == status {
			results = append(results, result)
		}
	}
	return results
}

// Table prints each result with its fix, and a verdict.
func (r Report) Table(w io.Writer) error {
	var out strings.Builder
	line := func(status string, step diagnosis.Step, text string) {
		if row := strings.TrimRight(fmt.Sprintf("%-8s %-10s %s", status, step, human.Escape(text)), " "); row != "" {
			fmt.Fprintln(&out, row)
		}
	}
	for i, result := range r.Results {
		status, text := string(result.Status), result.Message
		if result.Status == diagnosis.Failed {
			status = strings.ToUpper(status)
		}
		if result.Subject != "" {
			text = result.Subject + ": " + text
		}
		line(status, result.Step, text)
		if next := r.Results[i+1:]; len(next) == 0 || next[0].Fix != result.Fix || next[0].Command != result.Command { // once for several brokers
			line("", "", result.Fix)
			line("", "", result.Command)
		}
	}
	verdict := "Ready"
	if r.Exit != 0 {
		verdict = "Needs attention"
	}
	_, err := fmt.Fprintf(w, "%s\n%s: %s, %s.\n", &out, verdict,
		human.Count(len(r.With(diagnosis.Failed)), "failure"), human.Count(len(r.With(diagnosis.Warning)), "warning"))
	return err
}
