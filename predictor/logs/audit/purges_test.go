package audit

import (
	"testing"

	"kafka-retention-exporter/predictor/internal/logstate"
)

func TestFirstAdvanceOfARepartitionTopicIsAPurge(t *testing.T) {
	for topic, want := range map[string]bool{"app-counts-repartition": true, "orders": false} {
		if got := new(events).observeAdvance(topic, &logstate.Advance{NearBase: true, AtBase: true}); got != want {
			t.Errorf("%s: got %t, want %t", topic, got, want)
		}
	}
}
