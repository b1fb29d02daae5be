package alerts_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/internal/ruletest"
)

// TestProtectInEveryForm runs rules_test/protect, on the rules that can affect each file.
func TestProtectInEveryForm(t *testing.T) {
	requireTool(t, "promtool", "prometheus")
	full := alerts.Default()
	owned := overridden(t, "- {group: billing, owner: payments, used: 0.7}\n- {group: '.*', severity: info}")
	for form, c := range map[string]struct {
		o     alerts.Options
		files []string
	}{
		"compact":             {compact(full), []string{"both.yml", "day.yml"}},
		"portable compact":    {portable(compact(full)), []string{"both.yml"}},
		"full":                {full, []string{"both.yml", "day.yml", "full.yml"}},
		"portable":            {portable(full), []string{"both.yml", "full.yml"}},
		"overridden":          {owned, []string{"overridden.yml"}},
		"portable overridden": {portable(owned), []string{"overridden.yml"}},
	} {
		t.Run(form, func(t *testing.T) {
			t.Parallel()
			for _, name := range c.files {
				runProtectTest(t, renderedFile(t, c.o), name)
			}
		})
	}
}

// runProtectTest evaluates the groups in the order of the rule file.
func runProtectTest(t *testing.T, rules ruleFile, name string) {
	t.Helper()
	test, dir := read(t, "rules_test/protect/"+name), t.TempDir()
	write(t, dir, "rules.yml", marshal(t, rules.prunedFor(test)))
	ruletest.Run(t, write(t, dir, name, slices.Concat(test, marshal(t, map[string]any{"group_eval_order": rules.groupNames()}))))
}
