package score_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/backtest/track"
)

func TestBehind(t *testing.T) {
	// R - age is exact. The exporter's loss time and floor are late by the given hours.
	family := func(off float64, floor, page float64) score.Sheet {
		one := pagedTrack(24, 22, noPages)
		for i := range one.Polls {
			p := &one.Polls[i]
			p.Seen.Next = in(-2 * hour)
			p.Gone = in(22 * hour)
			p.Said.AtItsRate.At = in(hours(22 + off))
			p.Said.AtItsRate.Earliest, p.Said.AtItsRate.Latest = p.Said.AtItsRate.At, p.Said.AtItsRate.At
			p.Said.IfStopped.Floor = in(hours(22 + floor))
			if float64(i)/12 < page {
				p.Said.AtItsRate.At = maybe{}
			}
		}
		return sheetOf(one)
	}
	names := func(s score.Sheet) (names []string) {
		for _, b := range s.Behind(score.Players()) {
			names = append(names, b.Measure)
		}
		return names
	}
	same := func(what string, got []string, want ...string) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
	same("as good", names(family(0, 0, 0)))
	same("off by an hour", names(family(1, 0, 0)), "Brier score", "loss, near", "loss, mid", "loss, far")
	same("a floor that is late", names(family(0, 0.1, 0)), "floor")
	same("silent until it is too late", names(family(0, 0, 21.9)), "Brier score", "loss, near", "loss, mid", "loss, far", "recall")

	s := family(1, 0, 0)
	if b := s.Behind(score.Players())[0]; b.Rival != rule("R - age") || !(b.Ours.Value > b.Best.Value) {
		t.Errorf("got %+v", b)
	}
}

func TestBestIsABaseline(t *testing.T) {
	// The oracle and R - age are both exact, but only baselines compete.
	one := newTrack(with(poll(0), func(p *track.Poll) {
		p.Loss, p.Knowing.AtItsRate.At = in(8*hour), in(8*hour)
		p.Seen.Next = in(-16 * hour)
	}))
	s := sheetOf(one)
	best, ok := s.Best(score.Players(), score.LossError(score.Mid), false)
	if !ok || best != rule("R - age") {
		t.Errorf("got %d, %t", best, ok)
	}
	if _, ok := s.Best(score.Players(), score.LossError(score.Far), false); ok {
		t.Error("got a best baseline for an empty bucket")
	}
}
