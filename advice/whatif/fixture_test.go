package whatif_test

import (
	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/unread"
)

const (
	second = model.Millis(1000)
	hour   = 3600 * second
	day    = 24 * hour
	mib    = model.Bytes(1 << 20)
	gib    = 1024 * mib
	noon   = model.Instant(1_700_000_000_000)
)

// blindSpots returns what whatif cannot tell about the topic t, whatever the change.
func blindSpots(s *model.Snapshot, report *forecast.Report) []string {
	p := &lowering.Poll{Snapshot: s, Report: report, Readers: &unread.Requirements{}}
	return texts(whatif.WhatIf(whatif.Question{Topic: "t", Poll: p}, []forecast.Log{hourly()}, noon).Unsure)
}

func texts(caveats []whatif.Caveat) (all []string) {
	for _, c := range caveats {
		all = append(all, c.Text)
	}
	return all
}
