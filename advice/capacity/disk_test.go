package capacity_test

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/advicetest"
)

func TestPlanCountsReplicas(t *testing.T) {
	c := advicetest.Healthy()
	need := capacity.Plan(c.Snapshot(), c.Report(), nil, model.Select("t"), model.Maybe[float64]{}, nil, noon)
	if len(need.Topics) != 1 || len(need.Topics[0].Partitions) != 1 || len(need.Unsure) > 0 {
		t.Fatalf("%+v", need)
	}
	p := need.Topics[0].Partitions[0]
	if p.Replicas != 2 || need.Cluster != 2*p.OnDisk || p.Least != 86_400_000 {
		t.Errorf("%+v, cluster %d", p, need.Cluster)
	}
	given := capacity.Plan(c.Snapshot(), c.Report(), nil, model.Select("t"), model.Known(2000.0), nil, noon)
	if got := given.Topics[0].Partitions[0].Least; got != 2*p.Least {
		t.Errorf("at twice the rate %d, want %d", got, 2*p.Least)
	}
	if missing := capacity.Plan(c.Snapshot(), c.Report(), nil, model.Select("other"), model.Maybe[float64]{}, nil, noon); len(missing.Unsure) != 1 {
		t.Errorf("no such topic: %+v", missing)
	}
}

// A tiered topic counts with its local retention only.
func TestPlanWithChangesCountsThemOnTheVolumes(t *testing.T) {
	c := advicetest.Healthy()
	c.Outlook.ByteRate = model.Known(float64(mib) / 5)
	change, err := advice.ParseChange("retention.ms=8640000000")
	if err != nil {
		t.Fatal(err)
	}
	need := capacity.Plan(c.Snapshot(), c.Report(), nil, model.Select("t"), model.Maybe[float64]{}, []advice.Change{change}, noon)
	if fits, known := need.Volumes[0].Fits().Get(); !known || fits {
		t.Errorf("%d GiB fit into %+v", need.Topics[0].OnDisk/gib, need.Volumes[0])
	}
	whole := need.Topics[0].OnDisk
	c.Configure(func(s *model.Settings) { s.Tiered, s.LocalRetentionMs = true, hour })
	if local := capacity.Plan(c.Snapshot(), c.Report(), nil, model.Select("t"), model.Maybe[float64]{}, []advice.Change{change}, noon).Topics[0].OnDisk; local > whole/20 {
		t.Errorf("a tiered topic needs %d GiB on disk, the whole %d", local/gib, whole/gib)
	}
}

// The partition has 100 MiB on each of two replicas.
func TestPlanCountsALogWithoutASteadyStateAtItsPresentSize(t *testing.T) {
	for name, c := range map[string]struct {
		mutate func(*advicetest.Cluster)
		row    string
	}{
		"compacted": {func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.Policy = model.PolicyCompact }) }, "t 1000 bytes none 200 MiB at least 200 MiB"},
		"unlimited": {func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.RetentionMs = -1 }) }, "t 1000 bytes none 200 MiB at least 200 MiB"},
		"the largest retention.ms": {
			func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.RetentionMs = math.MaxInt64 }) }, "t 1000 bytes none 200 MiB at least 200 MiB",
		},
		"an unknown rate": {func(c *advicetest.Cluster) { c.Outlook.ByteRate = model.Maybe[float64]{} }, "t unknown unknown 200 MiB at least 200 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			w := advicetest.Healthy()
			c.mutate(w)
			encoded, err := json.Marshal(answers.NewPlan(capacity.Plan(w.Snapshot(), w.Report(), nil, nil, model.Maybe[float64]{}, nil, noon), false))
			if err != nil {
				t.Fatal(err)
			}
			var plan answers.Plan
			if err := json.Unmarshal(encoded, &plan); err != nil {
				t.Fatal(err)
			}
			if size := int64(200 * mib); plan.Cluster != size || plan.Topics[0].OnDisk != size || plan.Topics[0].Now.Or(0) != size || !plan.Topics[0].Incomplete {
				t.Errorf("%s", encoded)
			}
			var text strings.Builder
			if err := plan.Summary(&text, noon); err != nil || !strings.Contains(strings.Join(strings.Fields(text.String()), " "), c.row) {
				t.Errorf("%v, want %q in:\n%s", err, c.row, &text)
			}
		})
	}
}
