package operations

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
)

// tolerance is in records. An exporter may last have seen a slow group two polls and a commit before its reset.
const tolerance = int64(harness.Slow * (2*defaultPoll + commitEvery) / time.Second)

// verdict compares one exporter's report on one group with the truth.
type verdict struct {
	gaps, recorded  int   // recorded: gaps that a loss record overlaps
	missed, counted int64 // records; counted is lost plus skipped
	rangeError      int64 // the largest distance between the ends of a gap and of its record
	falseReports    int
	levelDrops      int
	faults          []string
}

func (v *verdict) fault(format string, args ...any) {
	v.faults = append(v.faults, fmt.Sprintf(format, args...))
}

func (v *verdict) falseReport(format string, args ...any) {
	v.falseReports++
	v.fault(format, args...)
}

func (v *verdict) add(o verdict) {
	v.gaps += o.gaps
	v.recorded += o.recorded
	v.missed += o.missed
	v.counted += o.counted
	v.rangeError = max(v.rangeError, o.rangeError)
	v.falseReports += o.falseReports
	v.levelDrops += o.levelDrops
	v.faults = append(v.faults, o.faults...)
}

func rangeOf(g harness.Gap) offsetRange { return offsetRange{g.From, g.To} }

func distance(a, b int64) int64 { return max(a-b, b-a) }

// compare fills in the figures, and finds the faults that do not depend on the kind of group.
func compare(gaps []harness.Gap, rep report) verdict {
	v := verdict{gaps: len(gaps)}
	if len(rep.counters) == 0 || len(rep.levels) == 0 {
		v.fault("it is missing from the metrics or the forecasts")
	}
	for _, c := range rep.counters {
		if c.Lost+c.Skipped < v.counted {
			v.fault("its counters fell at %s", c.At.Format(time.TimeOnly))
		}
		v.counted = c.Lost + c.Skipped
	}
	for _, g := range gaps {
		v.missed += g.To - g.From
		if slices.ContainsFunc(rep.records, rangeOf(g).overlaps) {
			v.recorded++
		}
	}
	for _, record := range rep.records {
		if !slices.ContainsFunc(gaps, func(g harness.Gap) bool { return record.overlaps(rangeOf(g)) }) {
			v.falseReport("it missed nothing of the loss record %v", record)
		}
	}
	if len(gaps) == 0 && v.counted > 0 {
		v.falseReport("it missed nothing, but %d records were counted", v.counted)
	}
	if n := len(rep.levels); len(gaps) > 0 && n > 0 && rep.levels[n-1].level != lost {
		v.fault("its level is %s after a loss", rep.levels[n-1].level)
	}
	return v
}

// judgeResets is for a consumer group that was overtaken.
func judgeResets(gaps []harness.Gap, rep report) verdict {
	v := compare(gaps, rep)
	for _, g := range gaps {
		gap := rangeOf(g)
		i := slices.IndexFunc(rep.records, gap.overlaps)
		if i < 0 {
			v.fault("the gap %v at %s has no loss record", gap, g.At.Format(time.TimeOnly))
			continue
		}
		record := rep.records[i]
		rangeError := max(distance(record.From, gap.From), distance(record.To, gap.To))
		v.rangeError = max(v.rangeError, rangeError)
		if record.From > gap.From || rangeError > tolerance {
			v.fault("the gap %v is recorded as %v", gap, record)
		}
		if slices.ContainsFunc(rep.records[i+1:], gap.overlaps) {
			v.fault("the gap %v has several loss records: %v", gap, rep.records)
		}
	}
	if v.counted == 0 || distance(v.counted, v.missed) > tolerance*int64(len(gaps)) {
		v.fault("it missed %d records, but %d were counted", v.missed, v.counted)
	}
	return v
}

// judgeEstimate is for a share group that was overtaken several times.
func judgeEstimate(gaps []harness.Gap, rep report) verdict {
	v := compare(gaps, rep)
	if v.recorded < v.gaps {
		v.fault("only %d of its %d gaps have a loss record", v.recorded, v.gaps)
	}
	rises := slices.DeleteFunc(slices.Clone(rep.counters), func(c harness.Counters) bool { return c.Lost+c.Skipped == 0 })
	if len(rises) < 2 {
		v.fault("its counters rose %d times in %d gaps", len(rises), v.gaps)
	}
	if v.counted < v.missed/2 || v.counted > 2*v.missed {
		v.fault("it missed %d records, but %d were counted", v.missed, v.counted)
	}
	return v
}

func judgeHealthy(rep report) verdict {
	v := compare(nil, rep)
	for _, c := range rep.levels {
		if c.level.pages() {
			v.falseReport("its level was %s at %s", c.level, c.at.Format(time.TimeOnly))
		}
	}
	return v
}

// judgeStopped is for a group without members whose loss is near and still to come.
func judgeStopped(rep report, operation time.Time) verdict {
	v := compare(nil, rep)
	before := absent
	for _, c := range rep.levels {
		switch {
		case c.at.Before(operation):
			before = c.level
		case !c.level.pages():
			v.levelDrops++
			v.fault("its level dropped to %s at %s", c.level, c.at.Format(time.TimeOnly))
		}
	}
	if before != critical {
		v.fault("its level was %s before the operation, want critical", before)
	}
	return v
}

func TestVerdictsFindEachFault(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	// said returns a report with the counter values and with levels at 0 s, 10 s and so on.
	said := func(records []offsetRange, counts []int64, levels ...level) report {
		rep := report{records: records, counters: []harness.Counters{{}}}
		for _, n := range counts {
			rep.counters = append(rep.counters, harness.Counters{Lost: n})
		}
		for i, u := range levels {
			rep.levels = append(rep.levels, levelChange{at(int64(10 * i)), u})
		}
		return rep
	}
	gap := []harness.Gap{{From: 10_000, To: 20_000}}
	twoGaps := []harness.Gap{{From: 10_000, To: 14_000}, {From: 15_000, To: 21_000}}
	record, count := []offsetRange{{9_900, 20_100}}, []int64{10_100}
	for name, c := range map[string]struct {
		verdict verdict
		faults  int
	}{
		"reset recorded":        {judgeResets(gap, said(record, count, critical, lost)), 0},
		"reset not recorded":    {judgeResets(gap, said(nil, count, lost)), 1},
		"reset not counted":     {judgeResets(gap, said(record, nil, lost)), 1},
		"reset counted twice":   {judgeResets(gap, said(record, []int64{10_000, 20_000}, lost)), 1},
		"reset recorded twice":  {judgeResets(gap, said(slices.Repeat(record, 2), count, lost)), 1},
		"reset forgotten":       {judgeResets(gap, said(record, count, lost, "none")), 1},
		"record starts late":    {judgeResets(gap, said([]offsetRange{{10_001, 20_000}}, count, lost)), 1},
		"record ends early":     {judgeResets(gap, said([]offsetRange{{10_000, 15_000}}, count, lost)), 1},
		"estimate close":        {judgeEstimate(twoGaps, said(record, []int64{3_000, 8_000}, lost)), 0},
		"estimate too low":      {judgeEstimate(twoGaps, said(record, []int64{3_000, 4_000}, lost)), 1},
		"estimate lacks a gap":  {judgeEstimate(twoGaps, said([]offsetRange{{9_900, 14_000}}, []int64{3_000, 8_000}, lost)), 1},
		"estimate rises once":   {judgeEstimate(twoGaps, said(record, count, lost)), 1},
		"healthy and quiet":     {judgeHealthy(said(nil, nil, "none", "warning")), 0},
		"healthy and unwatched": {judgeHealthy(report{}), 1},
		"healthy but paged":     {judgeHealthy(said(nil, nil, "none", critical, "none")), 1},
		"healthy but recorded":  {judgeHealthy(said(record, count, "none")), 2},
		"stopped stays urgent":  {judgeStopped(said(nil, nil, "none", critical), at(15)), 0},
		"stopped drops":         {judgeStopped(said(nil, nil, critical, "none", critical), at(5)), 1},
		"stopped never urgent":  {judgeStopped(said(nil, nil, "none"), at(5)), 1},
	} {
		if len(c.verdict.faults) != c.faults {
			t.Errorf("%s: got the faults %q, want %d", name, c.verdict.faults, c.faults)
		}
	}
}
