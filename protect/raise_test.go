package protect

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/topicconfig"
)

func TestARaiseWritesOneLessThanTheRoundValue(t *testing.T) {
	const day = model.Millis(86_400_000)
	p, err := policy.Decode([]byte("rules: [{topic: orders, group: billing, max_retention_ms: 5d, max_duration: 1d}]"))
	if err != nil {
		t.Fatal(err)
	}
	original := topicconfig.Limits{Age: 2 * day, Size: topicconfig.Unlimited}
	r := raise{topic: &topic{presentLimits: original, restoredLimits: original}, eligible: []need{{rule: &p.Rules[0]}}}
	for steps, want := range map[int]model.Millis{1: 3*day - 1, 2: 4*day - 1, 9: 5*day - 1} {
		if got := r.limitsAfter(steps).Age; got != want {
			t.Errorf("after %d steps: %d, want %d", steps, got, want)
		}
	}
}
