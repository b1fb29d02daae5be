package whatif_test

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
)

var (
	stopped = forecast.Progress{Status: forecast.StatusStopped, Rate: model.Known(0.0)}
	keepsUp = forecast.Progress{KeepsUp: true}
)

func reading(rate float64) forecast.Progress { return forecast.Progress{Rate: model.Known(rate)} }

// oneSegment holds 1000 records, the newest written at noon. Group "g" has 991 of them unread.
func oneSegment(lag model.Millis, progress forecast.Progress) forecast.Log {
	l := hourly(reader("g", 9, lag))
	l.Readers[0].Progress, l.Settings.SegmentMs = progress, 7*day
	l.Segments = []model.Segment{{Size: 10 * mib, Largest: noon, HasTimestamp: true}}
	return l
}

func runWhatIf(t *testing.T, l forecast.Log, changes ...string) (whatif.Outcome, int, string) {
	t.Helper()
	out := whatif.WhatIf(propose(t, changes...), []forecast.Log{l}, noon)
	a := answers.NewWhatIf([]whatif.Outcome{out}, 2, false)
	var text strings.Builder
	if err := a.Table(&text); err != nil {
		t.Fatal(err)
	}
	return out, a.Exit, text.String()
}

func TestWhatIfReportsLossesAfterTheNextCheck(t *testing.T) {
	const anHour = "retention.ms=3600000"
	live := oneSegment(7*hour, stopped)
	live.ActiveSince = model.Known(noon.Add(-7 * hour))
	for name, c := range map[string]struct {
		log     forecast.Log
		changes string
		exit    int
		in      model.Millis // until the loss; 0 for none
	}{
		"stopped":                       {oneSegment(7*hour, stopped), anHour, 1, hour + 1},
		"stopped within the limit":      {oneSegment(hour/2, stopped), anHour, 1, hour + 1},
		"stopped, beyond the horizon":   {oneSegment(7*hour, stopped), "retention.ms=172800000", 0, 2*day + 1},
		"rate unknown":                  {oneSegment(7*hour, forecast.Progress{}), anHour, 1, hour + 1},
		"rate unknown within the limit": {oneSegment(hour/2, forecast.Progress{}), anHour, 0, hour + 1},
		"too slow":                      {oneSegment(7*hour, reading(0.1)), anHour, 1, hour + 1},
		"fast enough":                   {oneSegment(7*hour, reading(1)), anHour, 0, 0},
		"falls behind":                  {oneSegment(7*hour, forecast.Progress{Rate: model.Known(1.0), FallsBehind: true}), anHour, 2, 0},
		"keeps up":                      {oneSegment(3*second, keepsUp), anHour, 0, 0},
		"segment still written":         {live, anHour, 1, 7*day - 6*hour + 1},
		"segment.ms lowered too":        {live, anHour + " segment.ms=60000", 1, hour + 1},
		"by size":                       {live, "retention.bytes=2097152 segment.bytes=1048576", 1, 2 * hour},
		"limit switched off":            {live, "retention.ms=-1", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			out, exit, text := runWhatIf(t, c.log, strings.Fields(c.changes)...)
			losses := slices.Concat(out.Losing, out.Pending)
			if exit != c.exit || (len(out.Safe) == 1) != (exit == 0) || (len(losses) == 1) != (c.in > 0) {
				t.Fatalf("exit %d, want %d:\n%s", exit, c.exit, text)
			}
			if want := (answers.When{Maybe: model.Known(noon.Add(c.in))}); c.in > 0 && (losses[0].At != want.Maybe || !strings.Contains(text, want.String())) {
				t.Errorf("want a loss at %v:\n%s", want, text)
			}
		})
	}
}

func TestWhatIfDoesNotCallAGroupSafeThatMayLoseRecordsAfterARaise(t *testing.T) {
	fallsBehind := oneSegment(7*hour, forecast.Progress{Rate: model.Known(1.0), FallsBehind: true})
	out, exit, text := runWhatIf(t, fallsBehind, "retention.ms=2592000000")
	if exit != answers.ExitSafe || len(out.Safe) > 0 || !strings.Contains(text, "it falls behind, so it may lose records") {
		t.Errorf("exit %d, want 0 with a note and no safe group:\n%s", exit, text)
	}
}

func TestWhatIfReportsCompactionOfUnreadRecords(t *testing.T) {
	compacted := oneSegment(hour, stopped)
	compacted.Settings.Policy = model.PolicyCompactDelete
	for name, c := range map[string]struct {
		log    forecast.Log
		policy string
		exit   int
	}{
		"compact":           {oneSegment(second, forecast.Progress{}), "compact", 1},
		"compact,delete":    {oneSegment(hour, reading(1)), "[compact,delete]", 1},
		"keeps up":          {oneSegment(second, keepsUp), "compact", 0},
		"nothing unread":    {hourly(reader("g", 1000, 0)), "compact", 0},
		"compacted already": {compacted, "compact", 0},
	} {
		t.Run(name, func(t *testing.T) {
			out, exit, text := runWhatIf(t, c.log, "cleanup.policy="+c.policy)
			if exit != c.exit || exit == 1 && (out.Losing[0].Records() != 991 || !strings.Contains(text, "compaction may remove unread records")) {
				t.Errorf("exit %d, want %d:\n%s", exit, c.exit, text)
			}
		})
	}
}

func TestWhatIfWithoutSizesDeletesTheActiveSegmentAndPrintsUnknown(t *testing.T) {
	l := oneSegment(hour, stopped)
	l.Sized, l.Segments[0].Size, l.Readers[0].Before = false, 0, 0
	_, exit, text := runWhatIf(t, l, "retention.ms=1000")
	cells := strings.Join(strings.Fields(text), " ")
	if exit != 1 || !strings.Contains(cells, "0 -> 1000 unknown unknown") || !strings.Contains(cells, "about 991 of 991 unread unknown") {
		t.Errorf("exit %d:\n%s", exit, text)
	}
}
