package player

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/wording"
)

// pollsPerStartCheck is how often the answers about the start are compared while nothing changes. It is a prime, so that
// it keeps in step with no schedule.
const pollsPerStartCheck = 97

// checkStartAnswers compares what the status page, the API and a dry run of recover say about the start of each group.
func (e *exporter) checkStartAnswers(result *engine.Result) {
	for i := range result.Verdicts {
		if group := result.Verdicts[i].Group; i == 0 || group != result.Verdicts[i-1].Group {
			if err := e.compareStartAnswers(result, group); err != nil {
				e.out.Fail(fmt.Errorf("at %s, about the start of %s: %w", judges.Clock(e.cluster.Elapsed()), group, err))
			}
		}
	}
}

func (e *exporter) compareStartAnswers(result *engine.Result, group string) error {
	plan, err := result.GroupPlan(group)
	if err != nil {
		return err
	}
	steps := wording.PlanSteps(plan)
	onPage := steps[len(steps)-1].Note

	served, err := ServedPlan(result, group)
	if err != nil {
		return err
	}
	var output strings.Builder
	report := answers.RecoverReport{Result: recovery.Preview(context.Background(), served, recovery.Options{Group: group}), Group: group}
	if err := report.Print(&output, func() {}); err != nil {
		return err
	}
	lines := strings.Split(strings.TrimSpace(output.String()), "\n")
	inDryRun, inJSON := lines[len(lines)-1], report.JSON()

	api := served.Start
	saysTheSame := api.Message == onPage && strings.Contains(inDryRun, onPage)
	if !saysTheSame || api.Answer != inJSON.Start || api.Until != inJSON.StartBefore {
		return fmt.Errorf("the page says %q, the API %+v, and the dry run %q", onPage, api, inDryRun)
	}
	return nil
}

// DecodedPlan is an answer of the API, as recover has received it.
type DecodedPlan struct{ answers.Recovery }

// ServedPlan returns the plan for a group as the API serves it.
func ServedPlan(result *engine.Result, group string) (served DecodedPlan, _ error) {
	answer, err := query.Recovery(result, result.Report.At, group)
	if err != nil {
		return served, err
	}
	text, err := json.Marshal(answer)
	if err != nil {
		return served, err
	}
	err = json.Unmarshal(text, &served.Recovery)
	return served, err
}

// Latest returns the same plan at each call.
func (p DecodedPlan) Latest(context.Context) (recovery.Answer, error) { return p.Answer(), nil }
