package predictor_test

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/predictor"
)

func forecastsOf(r *predictor.Report) (all []predictor.Forecast) {
	for _, f := range r.All() {
		all = append(all, *f)
	}
	return all
}

func TestPackedReportReadsAsThePlainOne(t *testing.T) {
	plain, packing := predictor.New(predictor.Config{Poll: pollInterval}), predictor.New(predictor.Config{Poll: pollInterval, PackReports: true})
	withoutB := func(f *predictor.Forecast) bool {
		f.LostOffsets++
		return f.Key.Group != "b"
	}
	for at := hour; at < hour+30*minute; at += pollInterval {
		want, got := pollDeletingLogs(t, plain, at, "a", "b", "c"), pollDeletingLogs(t, packing, at, "a", "b", "c")
		if want.Pair(1).Status != predictor.StatusNeverCommitted || got.Pairs != nil {
			t.Fatalf("the second pair is %v, and the packed report has %d plain pairs", want.Pair(1).Status, len(got.Pairs))
		}
		if !slices.Equal(forecastsOf(got.Derive(withoutB)), want.Derive(withoutB).Pairs) || !slices.Equal(forecastsOf(got), want.Pairs) {
			t.Fatalf("at %v the forecasts differ", at.Duration())
		}
		for i, f := range want.Pairs {
			if o, _ := got.Outlook(f.Key.PartitionKey); got.Key(i) != f.Key || got.Pair(i) != f || o != want.Partitions[f.Key.PartitionKey] {
				t.Fatalf("at %v, %v differs", at.Duration(), f.Key)
			}
		}
		if !maps.Equal(maps.Collect(got.Outlooks()), want.Partitions) || !reflect.DeepEqual(got.Attention, want.Attention) {
			t.Fatalf("at %v the outlooks or the read schedules differ", at.Duration())
		}
	}
}
