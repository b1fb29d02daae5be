package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// transactionalLog returns a fixture in which group g has kept up for ten minutes. Its polls return the last stable offset
// where the read schedule asks for it, unless that is negative.
func transactionalLog(t *testing.T, stable *model.Offset) (*fixture, *fakeGroup) {
	s := longLog(t)
	g := s.addGroup("g", s.end-10)
	s.editSnapshot = func(snap *model.Snapshot) {
		if s.report != nil && s.report.ReadSchedule.LastStable[key] && *stable >= 0 {
			part := snap.Partitions.Get(key)
			part.LastStable = model.ReadAt(min(*stable, s.end), s.now)
			snap.Partitions.Put(key, part)
		}
	}
	s.pollAt(0)
	for range 20 {
		s.writeAndRead(s.poll, 100)
		if asked := s.report.ReadSchedule.LastStable; len(asked) > 0 {
			t.Fatalf("the last stable offset is asked for on a calm cluster: %v", asked)
		}
	}
	return s, g
}

func TestOpenTransaction(t *testing.T) {
	for name, c := range map[string]struct {
		ahead       model.Offset // of the committed offset
		state       string
		asked, want bool
	}{
		"at the last stable offset":       {0, "Stable", true, true},
		"before a marker and an abort":    {5, "Stable", true, true},
		"far before it":                   {500, "Stable", true, false},
		"beyond it, reading uncommitted":  {-5, "Stable", true, false},
		"no transaction":                  {1 << 40, "Stable", true, false},
		"at it, but without any consumer": {0, "Empty", false, false},
	} {
		t.Run(name, func(t *testing.T) {
			var stable model.Offset
			s, g := transactionalLog(t, &stable)
			stable, g.state = g.committed+c.ahead, c.state
			s.writeAndRead(10*minute, 0)
			if asked, got := s.report.ReadSchedule.LastStable[key], s.forecast("g").Backlog.OpenTransaction; asked != c.asked || got != c.want {
				t.Errorf("asked %v, OpenTransaction %v", asked, got)
			}
		})
	}
}

func TestOpenTransactionOfAGroupThatOnlyCommits(t *testing.T) {
	var stable model.Offset
	s, g := transactionalLog(t, &stable)
	stable, g.state, g.proto = g.committed, "Empty", ""
	s.writeAndRead(10*minute, 0)
	if !s.forecast("g").Backlog.OpenTransaction {
		t.Error("it is only stalled")
	}
}

func TestOpenTransactionOutlastsFailedRequestsAndRestarts(t *testing.T) {
	var stable model.Offset
	s, g := transactionalLog(t, &stable)
	stable = g.committed
	s.writeAndRead(10*minute, 0)
	stable = -1
	for range 3 {
		s.writeAndRead(s.poll, 0)
		if !s.forecast("g").Backlog.OpenTransaction {
			t.Fatal("OpenTransaction ended without a response")
		}
		s.restart()
	}
	stable = 1 << 40
	s.writeAndRead(s.poll, 0)
	if s.forecast("g").Backlog.OpenTransaction {
		t.Error("OpenTransaction outlasts the transaction")
	}
}
