package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/backtest/track"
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

// surgeFamily draws the surge with the group. The topic has its size by then, so R is the retention at the usual rate.
func surgeFamily(name string, s surge) Family {
	return Family{Name: name, Axis: track.ProducerAxis, Tuned: true, set: flat, with: []Family{
		{Name: "size", Axis: track.RuleAxis, set: limitedAndRolledBySize},
		{Name: "overtaken", Axis: track.GroupAxis, set: s.overtake},
	}}
}

// limitedAndRolledBySize keeps segment.ms from delaying the loss.
func limitedAndRolledBySize(d *draw) {
	limited(track.BySize)(d)
	d.Regime = RolledBySize
}

// overtake adds a group, and a surge that makes it lose records after about 2% to 40% of R.
func (s surge) overtake(d *draw) {
	healthy(d)
	d.Reader.Sound = false
	begin := d.Start.Add(d.duration(1, 1.3))
	if s.afterBursts {
		d.addBurstsBefore(begin)
	}
	room := 1 + d.span/2                       // The room is in units of retention.bytes.
	reads := d.Reader.PerMs / d.Producer.PerMs // Rates are multiples of the usual produce rate.
	if s.stopped {
		stoppedFor := d.duration(0, longestStop)
		d.pause(begin.Add(-stoppedFor), model.Forever, "")
		room -= float64(stoppedFor) / float64(d.Retention)
		reads = 0
	}
	untilLoss := d.logBetween(0.02, 0.4)
	d.multiplyTraffic(reads+room/untilLoss, interval{begin, model.Forever})
	// The surge is the fault and not an event, because no page is due across an event.
	d.Onset, d.LastingSurge = model.Known(begin), true
}

// longestStop is how long before its surge a group may stop, as a fraction of R. Bursts come earlier.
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
