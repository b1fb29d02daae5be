package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// surges returns the families in which a lasting surge overtakes the group under retention.bytes.
func surges() []Family {
	return []Family{
		surgeFamily("surge_reading", surge{afterBursts: true}),
		surgeFamily("surge_stopped", surge{afterBursts: true, stopped: true}),
		surgeFamily("surge_first", surge{}),
	}
}

// surge says what precedes a lasting surge.
type surge struct {
	afterBursts bool // The topic has had short bursts.
	stopped     bool // The group has stopped.
}

// surgeFamily returns a family with steady traffic under retention.bytes and a lasting surge. The surge is drawn on
// the group's axis, after the topic has been sized, so that the plan's retention holds for the usual rate.
func surgeFamily(name string, s surge) Family {
	return Family{Name: name, Axis: track.ProducerAxis, Tuned: true, set: flat, with: []Family{
		{Name: "size", Axis: track.RuleAxis, set: limitedAndRolledBySize},
		{Name: "overtaken", Axis: track.GroupAxis, set: s.overtake},
	}}
}

// limitedAndRolledBySize draws a topic with retention.bytes whose segments roll by size, so that segment.ms cannot
// delay the loss.
func limitedAndRolledBySize(d *draw) {
	limited(track.BySize)(d)
	d.Regime = RolledBySize
}

// overtake adds a group, and a surge that makes it lose records after about 2% to 40% of the retention.
func (s surge) overtake(d *draw) {
	healthy(d)
	d.Reader.Sound = false
	begin := d.Start.Add(d.duration(1, 1.3))
	if s.afterBursts {
		d.addBurstsBefore(begin)
	}
	// room is how far the group may fall behind before it loses records, in units of retention.bytes.
	room := 1 + d.span/2
	// reads is the consumption rate, as a multiple of the usual produce rate.
	reads := d.Reader.PerMs / d.Producer.PerMs
	if s.stopped {
		stoppedFor := d.duration(0, longestStop)
		d.pause(begin.Add(-stoppedFor), model.Forever, "")
		room -= float64(stoppedFor) / float64(d.Retention)
		reads = 0
	}
	untilLoss := d.logBetween(0.02, 0.4)
	d.multiplyTraffic(reads+room/untilLoss, interval{begin, model.Forever})
	// The surge counts as the group's fault. As an unpredictable event, it would excuse a missing page.
	d.Onset, d.LastingSurge = model.Known(begin), true
}

// longestStop is how long before its surge a group may stop, as a fraction of the retention. All bursts end before that.
const longestStop = 0.15

// addBurstsBefore adds one to three bursts, each of which writes at most 9% of retention.bytes.
func (d *draw) addBurstsBefore(surge model.Instant) {
	bursts := make([]interval, 1+d.Intn(3))
	for i := range bursts {
		end := surge.Add(-d.duration(longestStop, 0.9))
		bursts[i] = interval{end.Add(-d.duration(0.003, 0.006)), end}
	}
	d.multiplyTraffic(d.between(5, 15), bursts...)
}

func (d *draw) multiplyTraffic(times float64, during ...interval) {
	usual, factor := d.Producer.Shape, Bursting(times, during)
	d.Producer.Shape = func(t model.Instant) float64 { return usual(t) * factor(t) }
}
