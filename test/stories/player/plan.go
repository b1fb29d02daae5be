package player

import (
	"errors"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/wording"
)

var errExporterIsDown = errors.New("the exporter does not run")

// GroupPlan returns the plan that the status page shows.
func (e *exporter) GroupPlan(group string) (verdict.GroupPlan, error) {
	if e.Engine == nil {
		return verdict.GroupPlan{}, errExporterIsDown
	}
	return e.Engine.Last().GroupPlan(group)
}

// RewindsOf returns, by partition, where a rewind by its group's plan puts a consumer. It is empty if the plan has no rewind.
func (e *exporter) RewindsOf(c *sim.Consumer) map[int]model.Offset {
	p, err := e.GroupPlan(c.Group)
	if err != nil || !p.CanRewind() {
		return nil
	}
	rewinds := map[int]model.Offset{}
	commits, _ := p.Commits(plan.Choice{Rewind: true})
	for _, commit := range commits {
		if commit.Topic == c.Topic.Name && (commit.Rewind.IsKnown() || commit.Reason.Moves()) {
			rewinds[int(commit.Partition)] = commit.To
		}
	}
	return rewinds
}

// printSteps prints the steps of a group's status page.
func (s *Story) printSteps(args []string) error {
	plan, err := s.Exporter.GroupPlan(args[0])
	if err != nil {
		return err
	}
	for i, step := range wording.PlanSteps(plan) {
		text := step.Note
		if step.Commands.String() != "" {
			text += "\n" + step.Commands.String()
		}
		s.Out.Addf("step %d: %s", i+1, judges.Shorten.Replace(text))
	}
	return nil
}
