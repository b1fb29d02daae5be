package stack_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/test/endtoend/scenario"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/outputs/stack"
)

const extensionsPanel = "Extensions"

// payments is like orders, with one slow group for which protect raises both limits.
func payments() scenario.Scenario {
	s := orders()
	s.Name = "payments"
	s.Groups = []scenario.Group{{Name: "ledger", Kind: scenario.Memberless, Behind: 35 * time.Second, ConsumptionRate: 1, Every: time.Second}}
	return s
}

// protectPayments creates the state topic and returns the path of a policy.
func protectPayments(t *testing.T, brokers []string) string {
	t.Helper()
	ops, err := kafkatest.NewOps(brokers)
	if err != nil {
		t.Fatal(err)
	}
	defer ops.Close()
	if _, err := ops.Admin().CreateTopic(t.Context(), 1, 1, map[string]*string{"cleanup.policy": new("compact")}, "_protect"); err != nil {
		t.Fatal(err)
	}
	const policy = `
state_topic: _protect
dry_run: false
min_free: 1%
rules: [{topic: payments, group: '.*', max_retention_ms: 10m, max_retention_bytes: 100MB, max_duration: 1h}]
`
	path := filepath.Join(t.TempDir(), "policy.yml")
	if err := os.WriteFile(path, []byte(policy), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// checkExtension expects one row with the values of payments, and none from the plain exporter.
func checkExtension(t *testing.T, protected, plain *stack.Prometheus, v stack.View, d dashboards.Dashboard) {
	panel := d.Panels[slices.IndexFunc(d.Panels, func(p dashboards.Panel) bool { return p.Title == extensionsPanel })]
	bounds := [][2]float64{
		{1, 200_000}, // extra bytes, of a log that grows by about 1 kB/s
		{(time.Hour - v.Now.Sub(v.From)).Seconds(), time.Hour.Seconds()},
		{60, 60},
		{10_000_000, 10_000_000},
	}
	if len(panel.Targets) != len(bounds) {
		t.Fatalf("%d queries", len(panel.Targets))
	}
	for i, q := range panel.Targets {
		got, err := v.Ask(t.Context(), protected, panel, q)
		if err != nil || len(got) != 1 || got[0].Labels["topic"] != "payments" || got[0].Points[0].Value < bounds[i][0] || got[0].Points[0].Value > bounds[i][1] {
			t.Errorf("%s: %v (%v), want payments within %v", q.Expr, got, err, bounds[i])
		}
		t.Logf("%s: %v", q.RefID, got)
		if got, err := v.Ask(t.Context(), plain, panel, q); err != nil || len(got) > 0 {
			t.Errorf("%s without protect: %v (%v)", q.Expr, got, err)
		}
	}
}
