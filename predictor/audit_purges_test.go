package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs/audit"
)

// The fixture frees the deleted bytes at once, as if a retention check had followed each advance.
func TestEarlyDeletionsAtASegmentBaseOfAPurgedLog(t *testing.T) {
	for name, c := range map[string]struct {
		starts      []model.Offset
		unexplained int64
	}{
		"among regular purges":    {[]model.Offset{100, 200, perSegment, 400, 2 * perSegment}, 0},
		"after a single purge":    {[]model.Offset{100, perSegment}, 1},
		"after purges have ended": {[]model.Offset{100, 200, perSegment, 2 * perSegment, 3 * perSegment}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := fastPollFixture(t, settings(day, -1, 5*minute))
			s.maxTimestamp, s.end = evenTimestamps(-hour, second), 3600
			s.addGroup("g", 1000)
			s.pollRange(0, 10*minute, func(now model.Millis) {
				if i := int(now/minute) - 2; i >= 0 && i < len(c.starts) {
					s.start = c.starts[i]
				}
			})
			got := s.report.Audit.Violations
			if got[audit.Unexplained] != c.unexplained || got[audit.RecordsDeleted] != int64(len(c.starts))-c.unexplained {
				t.Errorf("violations are %v, want %d of %d unexplained", got, c.unexplained, len(c.starts))
			}
		})
	}
}
