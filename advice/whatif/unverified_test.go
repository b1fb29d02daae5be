package whatif_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// Like forecasts, whatif and plan must not assume Apache Kafka's rules on other brokers.
func TestUnverifiedBrokersGetNoPrediction(t *testing.T) {
	c := advicetest.Healthy()
	c.Unverified = "confluent.tier.feature"
	c.Configure(func(s *model.Settings) { s.RetentionMs = 3650 * day }) // most of it in the vendor's remote storage
	if whatIf := strings.Join(blindSpots(c.Snapshot(), c.Report()), "; "); !strings.Contains(whatIf, "broker 1") || strings.Contains(whatIf, "broker 2") {
		t.Errorf("whatif says %q", whatIf)
	}
	if plan := capacity.Plan(c.Snapshot(), c.Report(), nil, model.Select("t"), model.Known(1000.0), nil, noon); len(plan.Unsure) != 1 || len(plan.Topics[0].Partitions) > 0 {
		t.Errorf("plan %+v", plan)
	}
	for _, v := range capacity.Volumes(c.Snapshot(), c.Report(), noon) {
		if full, known := v.Full.Get(); known {
			t.Errorf("the volume of broker %d is full at %v, want unknown", v.Broker, full)
		}
	}
}
