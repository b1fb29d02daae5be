package model_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestOffsetsAreSampled15TimesInEachPollInterval(t *testing.T) {
	for poll, want := range map[model.Millis]model.Millis{30_000: 2000, 300_000: 20_000, 1000: 200} {
		if got := model.SampleInterval(poll); got != want {
			t.Errorf("at a poll every %d ms: %d ms, want %d", poll, got, want)
		}
	}
}
