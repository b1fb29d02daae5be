package capacity_test

import (
	"cmp"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// A compacted topic has no limit, and its volumes have 50 GiB free.
func TestPlanFailsOnlyWithinItsHorizon(t *testing.T) {
	for name, c := range map[string]struct {
		rate   float64
		within model.Millis
		exit   int
		text   string
	}{
		"full in 1700 years": {1, 0, 0, "No volume fills up within 90d."},
		"full in 62 days":    {10_000, 0, 1, "A volume fills up within 90d."},
		"a shorter horizon":  {10_000, 30 * day, 0, "No volume fills up within 30d."},
	} {
		t.Run(name, func(t *testing.T) {
			w := advicetest.Healthy()
			w.Configure(func(s *model.Settings) { s.Policy = model.PolicyCompact })
			need := capacity.Plan(w.Snapshot(), w.Report(), nil, nil, model.Known(c.rate), nil, noon)
			need.Within = cmp.Or(c.within, need.Within)
			plan := answers.NewPlan(need, false)
			var text strings.Builder
			plan.Table(&text)
			cells := strings.Join(strings.Fields(text.String()), " ")
			if plan.Exit != c.exit || !strings.Contains(cells, c.text) || !strings.Contains(cells, "t at least 209715200 all all topics at least 209715200 all") {
				t.Errorf("exit %d, want %d:\n%s", plan.Exit, c.exit, &text)
			}
		})
	}
}
