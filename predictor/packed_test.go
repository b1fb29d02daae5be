package predictor_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestAReportReadsAsItWasPacked(t *testing.T) {
	tier.Run(t)
	p := predictor.New(predictor.Config{Poll: pollInterval})
	withoutB := func(key model.ReaderKey) bool { return key.Group != "b" }
	for at := hour; at < hour+30*minute; at += pollInterval {
		r := pollDeletingLogs(t, p, at, "a", "b", "c")
		pairs, outlooks := reporttest.Pairs(r), map[model.PartitionKey]logs.Outlook{}
		for _, f := range pairs {
			outlooks[f.Key.PartitionKey] = reporttest.Outlook(r, f.Key.PartitionKey)
		}
		if pairs[1].Position.IsCommitted() {
			t.Fatal("the second pair has a commit")
		}
		repacked := r.With(pairs, outlooks)
		var kept []forecast.Pair
		for i, f := range pairs {
			// ReportUnder computes the pair without packing it. It accepts coarser timestamps, so its times may differ.
			under := p.ReportUnder(f.Key.Topic, f.Log.RetentionMs.Or(-1), f.Log.RetentionBytes.Or(-1), nil, r.At)
			isSame := func(u forecast.Pair) bool {
				return u.Key == f.Key && u.Status == f.Status && u.Position.Committed() == f.Position.Committed() && u.Log == f.Log
			}
			if !slices.ContainsFunc(under.Pairs, isSame) || under.Partitions[f.Key.PartitionKey].Active != outlooks[f.Key.PartitionKey].Active {
				t.Fatalf("at %v, %v is not as it was computed", at.Duration(), f.Key)
			}
			if o, _ := repacked.Outlook(f.Key.PartitionKey); repacked.Key(i) != f.Key || repacked.Pair(i) != f || o != outlooks[f.Key.PartitionKey] {
				t.Fatalf("at %v, %v differs", at.Duration(), f.Key)
			}
			if withoutB(f.Key.Reader()) {
				kept = append(kept, f)
			}
		}
		if !slices.Equal(reporttest.Pairs(r.Only(withoutB)), kept) {
			t.Fatalf("at %v the derived forecasts differ", at.Duration())
		}
	}
}

func TestAPartitionWithOnlyForecastsHasNoOutlook(t *testing.T) {
	for _, r := range []*forecast.Report{{}, forecast.Report{}.With([]forecast.Pair{{}}, nil)} {
		if _, ok := r.Outlook(forecast.Pair{}.Key.PartitionKey); ok {
			t.Errorf("a report of %d pairs has an outlook", r.Len())
		}
	}
}
