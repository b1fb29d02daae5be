package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// The records are older than the exporter and 23 h from expiry, so most were never sampled.
func TestEveryEarlyDeletionIsAFloorViolation(t *testing.T) {
	for name, c := range map[string]struct {
		segment model.Millis
		restart bool
		start   model.Offset
		want    predictor.Cause
	}{
		"damaged indexes of closed segments": {5 * minute, true, 3 * perSegment, predictor.DamagedIndex},
		"damaged indexes of all segments":    {5 * minute, true, 3600, predictor.DamagedIndex},
		"no known cause":                     {5 * minute, false, 3 * perSegment, predictor.Unexplained},
		"DeleteRecords after a restart":      {5 * minute, true, 1000, predictor.RecordsDeleted},
		"DeleteRecords in the only segment":  {day, false, 1000, predictor.RecordsDeleted},
	} {
		t.Run(name, func(t *testing.T) {
			s := aged(t, settings(day, -1, c.segment))
			s.newest, s.end = rising(-hour, second), 3600
			s.reads("g", 10)
			s.during(0, 4*minute, func(now model.Millis) {
				if now == 2*minute && c.restart {
					s.change = func(snap *model.Snapshot) {
						p := snap.Partitions[key]
						p.LeaderEpoch = 2
						snap.Partitions[key] = p
					}
				}
				if now == 2*minute+30*second {
					s.start = c.start
				}
			})
			a := s.report.Audit
			for _, cause := range predictor.Causes() {
				if n := a.Violations[cause]; n > 1 || (n == 1) != (cause == c.want) {
					t.Errorf("%d violations for %v, want one for %v", n, cause, c.want)
				}
			}
			if a.Deadlines != 0 {
				t.Errorf("%d deadlines scored, want 0", a.Deadlines)
			}
		})
	}
}
