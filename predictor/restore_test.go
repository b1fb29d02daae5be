package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

func TestExpiredOffsetsAreReportedAcrossRestarts(t *testing.T) {
	for name, c := range map[string]struct{ whileDown, groupStays, releasedFile bool }{
		"before the restart":              {},
		"before the restart, group stays": {groupStays: true},
		"while down":                      {whileDown: true},
		"while down, group stays":         {whileDown: true, groupStays: true},
		"while down, file of 0.1.0":       {whileDown: true, releasedFile: true},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := withUnread(t)
			g.state = "Empty"
			s.pollAfter(pollGap)
			if c.whileDown {
				if m := s.restart(); c.releasedFile {
					m.Groups[0] = predictor.GroupMemory{Group: "g", Busy: m.Groups[0].Busy}
					s.pred.Recall(m)
				}
			}
			g.none, g.gone = true, !c.groupStays
			for _, wait := range []model.Millis{8 * day, pollGap, 23 * hour} {
				s.pollAfter(wait)
				f := s.of("g")
				if f.unknown(predictor.ExpiredPosition); f.ExpiredUnread != model.Known[model.Offset](900) {
					t.Errorf("%v unread, want 900", f.ExpiredUnread)
				}
				s.restart()
			}
			if s.pollAfter(2 * hour); g.gone {
				s.wantNoPairs()
			}
		})
	}
}

func TestGroupDeletedDuringARestartIsNeverReportedAsExpired(t *testing.T) {
	s, g := withUnread(t)
	g.gone = true
	for _, wait := range []model.Millis{hour, 8 * day} {
		s.restart()
		s.pollAfter(wait)
		s.wantNoPairs()
	}
}

func TestGroupThatMayStillExistIsNotReportedAsExpired(t *testing.T) {
	for name, hide := range map[string]func(*model.Snapshot){
		"coordinator down": func(s *model.Snapshot) { s.Problems = []model.Problem{{Stage: model.StageGroups, Cause: "deadline"}} },
		"filtered out":     func(s *model.Snapshot) { s.GroupsUnwatched = []string{"g"} },
		"in another shard": func(s *model.Snapshot) { s.Portion = model.PortionOf(50, nil) },
		"offsets not read": func(s *model.Snapshot) { s.Groups["g"] = model.Group{Name: "g", State: "Empty"} },
	} {
		t.Run(name, func(t *testing.T) {
			s, g := withUnread(t)
			s.restart()
			s.change, g.gone = hide, true
			s.pollAfter(8 * day)
			s.wantNoPairs()
			s.change, g.gone, g.none = nil, false, true
			s.pollAfter(pollGap)
			s.of("g").unknown(predictor.ExpiredPosition)
		})
	}
}
