package threshold

import (
	"testing"
	"time"

	"kafka-retention-exporter/model"
)

func TestPageLeadByRetention(t *testing.T) {
	const minute = time.Minute
	for retention, want := range map[time.Duration]time.Duration{
		20 * minute: 10 * minute, 40 * minute: 30 * minute, 3 * time.Hour: 30 * minute, 12 * time.Hour: 2 * time.Hour,
	} {
		if got := PageLead(model.MillisOf(retention)).Duration(); got != want {
			t.Errorf("under a retention of %v: %v, want %v", retention, got, want)
		}
	}
}
