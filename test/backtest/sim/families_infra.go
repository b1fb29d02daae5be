package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// infrastructure returns the families of broker, topic and exporter incidents.
func infrastructure() []Family {
	const axis = track.InfraAxis
	return []Family{
		{Name: "broker_restart", Axis: axis, Tuned: true, weight: 1, set: brokerRestart},
		{Name: "leader_change", Axis: axis, Tuned: true, set: leaderChange},
		{Name: "retention_lowered", Axis: axis, Tuned: true, set: retentionChange(0.3, 0.9)},
		{Name: "retention_raised", Axis: axis, set: retentionChange(1.1, 3)},
		{Name: "segment_bytes_changed", Axis: axis, Tuned: true, set: segmentBytesChange},
		{Name: "recreated", Axis: axis, Tuned: true, set: recreation},
		{Name: "exporter_restarts", Axis: axis, Tuned: true, weight: 2, set: exporterRestarts},
		{Name: "missed_polls", Axis: axis, Tuned: true, weight: 2, set: missedPolls},
		{Name: "clock_2s", Axis: axis, Tuned: true, weight: 1, set: clockSkew(2 * second)},
		{Name: "clock_60s", Axis: axis, Tuned: true, set: clockSkew(60 * second)},
		{Name: "tiered", Axis: axis, Tuned: true, set: tiered},
	}
}

// during draws a time in the polling period: after its first tenth, and before the fraction latest of it.
func (d *draw) during(latest float64) model.Instant {
	return d.Start.Add(model.Millis(d.between(0.1, latest) * float64(d.Watch)))
}

// slowPolls sometimes lengthens the polls, so that an incident can fall between two reads of one
// poll.
func (d *draw) slowPolls() {
	if d.oneIn(3) {
		d.Exporter.Takes = d.Exporter.Poll / 2
	}
}

func brokerRestart(d *draw) {
	d.slowPolls()
	d.incident(Incident{At: d.during(0.8), Kind: BrokerRestarts, Down: model.Millis(d.between(10, 240) * float64(second))})
}

func leaderChange(d *draw) {
	d.slowPolls()
	d.Replicated = true
	d.incident(Incident{At: d.during(0.8), Kind: LeaderChanges})
}

func retentionChange(from, to float64) func(*draw) {
	return func(d *draw) {
		d.incident(Incident{At: d.during(0.7), Kind: RetentionChanges, Times: d.between(from, to)})
	}
}

func segmentBytesChange(d *draw) {
	times := d.between(0.25, 0.6)
	if d.oneIn(2) {
		times = d.between(1.5, 4)
	}
	d.incident(Incident{At: d.during(0.7), Kind: SegmentBytesChange, Times: times})
}

func recreation(d *draw) {
	d.slowPolls()
	d.incident(Incident{At: d.during(0.5), Kind: TopicIsRecreated})
}

// exporterRestarts adds periodic restarts with short outages. Half of the episodes use a state
// file.
func exporterRestarts(d *draw) {
	d.Exporter.Remember = d.oneIn(2)
	every := max(hour, d.duration(0.04, 0.5))
	for at := d.Start.Add(every); at < d.end(); at = at.Add(every) {
		d.Exporter.Restarts = append(d.Exporter.Restarts, at)
		d.Exporter.Away = append(d.Exporter.Away, interval{at.Add(-model.Millis(d.between(0, 120) * float64(second))), at})
	}
}

// missedPolls adds outages of up to 30 minutes, and failing reads in half of the episodes.
func missedPolls(d *draw) {
	if d.oneIn(2) {
		d.Exporter.Fails = d.between(0.01, 0.2)
	}
	for at := d.Start; at < d.end(); {
		at = at.Add(d.duration(0.02, 0.3))
		length := model.Millis(d.between(1, 30) * float64(minute))
		d.Exporter.Away = append(d.Exporter.Away, interval{at, at.Add(length)})
		at = at.Add(length)
	}
}

func clockSkew(most model.Millis) func(*draw) {
	return func(d *draw) { d.Exporter.Skew = model.Millis(d.between(-1, 1) * float64(most)) }
}

// tiered enables remote storage.
func tiered(d *draw) {
	d.Tiered = true
	d.Settings.Tiered = d.Settings.Policy == model.PolicyDelete
}
