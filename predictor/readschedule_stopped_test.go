package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestLogStartIsReadAtEveryPollOnlyWhileAGroupIsStopped(t *testing.T) {
	for _, every := range []model.Millis{5 * second, 45 * second, minute, 3 * minute} {
		s := newFixture(t, settings(7*day, -1, day))
		g := s.addGroup("g", 0)
		s.pollRange(0, hour+10*minute, func(now model.Millis) {
			if running, stopped := now > 15*minute && now <= hour, now > hour+every+2*s.poll; running || stopped {
				if _, deferred := s.report.ReadSchedule.LogStarts[key]; deferred != running {
					t.Fatalf("commits every %v for an hour: at %v deferred is %t", every.Duration(), now.Duration(), deferred)
				}
			}
			s.end, g.committed = model.Offset(now/second)+3, model.Offset(min(now, hour)/every*every/second)
		})
	}
}
