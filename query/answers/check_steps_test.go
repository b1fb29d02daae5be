package answers_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
)

func TestAnAbandonedGroupIsReviewedOnce(t *testing.T) {
	const review = `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --describe --group 'old'`
	steps := answers.Explanation{Command: review, Steps: []answers.Step{{Command: review, Note: "If it is retired, list its offsets."}}}
	check := answers.Check{
		Verdicts: []answers.Verdict{{Group: "old", Topic: "orders", Explanation: steps}},
		Risks:    []answers.Risk{{Group: "old", Topic: "orders", Note: "It seems abandoned.", Preview: review, Command: "delete it"}},
	}
	var out strings.Builder
	if err := check.Table(&out); err != nil || strings.Count(out.String(), review) != 1 {
		t.Errorf("%v:\n%s", err, &out)
	}
}
