package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// rules returns the families of retention settings.
func rules() []Family {
	const axis = track.RuleAxis
	return []Family{
		{Name: "time", Axis: axis, Tuned: true, weight: 4, set: limited(track.ByTime)},
		{Name: "size", Axis: axis, Tuned: true, weight: 2, set: limited(track.BySize)},
		{Name: "both", Axis: axis, Tuned: true, weight: 2, set: limited(track.ByBoth)},
		{Name: "time_below_segment_ms", Axis: axis, Tuned: true, weight: 1, set: belowSegmentMs},
		{Name: "compact_delete", Axis: axis, Tuned: true, set: compactDelete},
		{Name: "delete_records", Axis: axis, Tuned: true, set: deleteRecords},
	}
}

func limited(rule track.Rule) func(*draw) {
	return func(d *draw) {
		d.Rule = rule
		d.Settings = model.DefaultSettings()
	}
}

// belowSegmentMs draws a topic whose retention.ms is below its segment.ms.
func belowSegmentMs(d *draw) {
	limited(track.ByTime)(d)
	if d.Regime == RolledByTime {
		d.Regime = Giant
	}
}

// compactDelete draws a compacted topic with retention.ms, which the log cleaner enforces.
func compactDelete(d *draw) {
	limited(track.ByTime)(d)
	d.Settings.Policy = model.PolicyCompactDelete
}

// deleteRecords adds DeleteRecords requests at random times.
func deleteRecords(d *draw) {
	limited([]track.Rule{track.ByTime, track.ByTime, track.BySize}[d.Intn(3)])(d)
	at := d.Start
	for {
		at = at.Add(d.duration(0.15, 1.2))
		if at >= d.end() {
			return
		}
		d.incident(Incident{At: at, Kind: RecordsAreDeleted, Times: d.between(0.02, 0.8)})
	}
}

// incident schedules an incident and records its event, if it has one.
func (d *draw) incident(i Incident) {
	d.Incidents = append(d.Incidents, i)
	if c, ok := i.Kind.cause(); ok {
		d.event(i.At, c)
	}
}
