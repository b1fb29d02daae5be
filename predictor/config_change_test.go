package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Lowering retention.ms makes segments due in the past. The broker is late only once it has let
// retention checks pass.
func TestADeletionIsNotOverdueRightAfterAConfigChange(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, hour))
	s.end = 1000
	s.maxTimestamp = evenTimestamps(-2*day, minute)
	s.addGroup("g", 0).state = "Empty"
	s.pollRange(0, 2*hour, func(model.Millis) {})
	s.settings.RetentionMs = hour
	for at := 2*hour + minute; at <= 2*hour+14*minute; at += minute {
		if since, overdue := reporttest.Outlook(s.pollAt(at), key).Overdue.Get(); overdue {
			t.Fatalf("%d ms after the change, overdue since %v", at-2*hour, since)
		}
	}
	s.pollRange(2*hour+15*minute, 2*hour+20*minute, func(model.Millis) {})
	if !reporttest.Outlook(s.report, key).Overdue.IsKnown() {
		t.Error("not overdue after four retention checks")
	}
}
