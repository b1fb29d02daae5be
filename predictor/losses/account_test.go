package losses

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestTimesOfABackfillAreRoundedOutwardsOrLeftOut(t *testing.T) {
	// The times are those at the start, at the end of the deleted offsets, and at the end of the skipped ones.
	type times struct{ from, deletedTo, skippedTo model.Instant }
	for name, c := range map[string]struct{ recorded, want times }{
		"fractions":                   {times{10_999, 20_001, 30_500}, times{10_000, 21_000, 31_000}},
		"whole seconds":               {times{10_000, 20_000, 30_000}, times{10_000, 20_000, 30_000}},
		"one millisecond":             {times{10_500, 10_500, 10_500}, times{10_000, 11_000, 11_000}},
		"unknown start":               {times{0, 20_001, 30_500}, times{0, 21_000, 31_000}},
		"unknown ends":                {times{10_999, 0, 0}, times{10_000, 0, 0}},
		"all ends before the start":   {times{90_000, 20_000, 30_000}, times{}},
		"reversed within a second":    {times{10_600, 10_500, 10_500}, times{}},
		"first part is out of order":  {times{25_000, 20_000, 30_000}, times{}},
		"second part is out of order": {times{10_000, 20_000, 5000}, times{0, 20_000, 0}},
	} {
		r := Record{
			Deleted: OffsetRange{70, 100}, Lost: 30, Skipped: OffsetRange{100, 250},
			FromTime: c.recorded.from, ToTime: c.recorded.deletedTo, UnreadToTime: c.recorded.skippedTo,
		}
		a := r.Account()
		if got := (times{a.FromTime, a.CertainToTime, a.ToTime}); got != c.want {
			t.Errorf("%s: the times are %v, want %v", name, got, c.want)
		}
	}
}

func TestTimesOfALossWithoutASkip(t *testing.T) {
	for recorded, want := range map[[2]model.Instant][2]model.Instant{{10_999, 20_001}: {10_000, 21_000}, {90_000, 20_000}: {}} {
		r := Record{Deleted: OffsetRange{70, 100}, Lost: 30, FromTime: recorded[0], ToTime: recorded[1]}
		from, to := r.DeletedTimes()
		if a := r.Account(); [2]model.Instant{a.FromTime, a.ToTime} != want || [2]model.Instant{from, to} != want {
			t.Errorf("%v gives %d to %d for the backfill and %d to %d for the deletion, want %v", recorded, a.FromTime, a.ToTime, from, to, want)
		}
	}
}
