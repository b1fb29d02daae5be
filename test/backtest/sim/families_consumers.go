package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// consumers returns the families of consumer group behaviour.
func consumers() []Family {
	const axis = track.GroupAxis
	return []Family{
		{Name: "healthy", Axis: axis, Tuned: true, weight: 4, set: healthy},
		{Name: "stop", Axis: axis, Tuned: true, weight: 4, set: stop},
		{Name: "slow_0.95", Axis: axis, Tuned: true, weight: 1, set: slow(0.95)},
		{Name: "slow_0.8", Axis: axis, Tuned: true, weight: 2, set: slow(0.8)},
		{Name: "slow_0.5", Axis: axis, Tuned: true, weight: 2, set: slow(0.5)},
		{Name: "below_peak", Axis: axis, Tuned: true, weight: 1, set: belowPeak},
		{Name: "recovers", Axis: axis, Tuned: true, weight: 1, set: recovers},
		{Name: "stall_makes_it", Axis: axis, Tuned: true, weight: 1, set: stall(0.5, 0.9)},
		{Name: "stall_fails", Axis: axis, Tuned: true, weight: 1, set: stall(0.92, 1.2)},
		{Name: "rebalance_storms", Axis: axis, Tuned: true, weight: 1, set: storms},
		{Name: "commit_1s", Axis: axis, Tuned: true, set: commitsEvery(second)},
		{Name: "commit_10m", Axis: axis, Tuned: true, weight: 1, set: commitsEvery(10 * minute)},
		{Name: "commit_1h", Axis: axis, Tuned: true, set: commitsEvery(hour)},
		{Name: "cron", Axis: axis, Tuned: true, set: cron(onTime)},
		{Name: "cron_skipped", Axis: axis, Tuned: true, set: cron(skipped)},
		{Name: "cron_drifts", Axis: axis, Tuned: true, set: cron(drifting)},
		{Name: "empty", Axis: axis, Tuned: true, weight: 1, set: emptyGroup},
		{Name: "reset_earliest", Axis: axis, Tuned: true, set: reset(false)},
		{Name: "reset_latest", Axis: axis, Tuned: true, set: reset(true)},
		{Name: "no_offset", Axis: axis, Tuned: true, set: noOffset},
		{Name: "wide", Axis: axis, Tuned: true, set: wide},
		{Name: "expired", Axis: axis, set: expired},
	}
}

// healthy draws a group that keeps up. The other families start from it.
func healthy(d *draw) {
	gaps := []model.Millis{second, second, 5 * second, minute, d.Exporter.Poll * 3 / 2, 10 * minute}
	d.Reader = Reader{
		PerMs: d.Producer.PerMs * d.between(1.5, 4), Noise: d.between(0, 0.3),
		Born: d.Begin, Expires: model.Forever, Protocol: "consumer", Kind: model.KindClassic,
		LatestOnLoss: d.oneIn(6), Sound: true,
	}
	d.commits(gaps[d.Intn(len(gaps))])
	switch d.Intn(4) {
	case 0:
		d.Reader.Protocol = ""
	case 1:
		d.Reader.Kind = model.KindConsumer
	}
}

// commits sets the commit interval, to at least a third of the poll interval. More frequent commits would look the
// same to the exporter, and only cost simulation time.
func (d *draw) commits(gap model.Millis) { d.Reader.Gap = max(gap, d.Exporter.Poll/3) }

// pause stops the group during [at, until), and makes that the onset of its fault. state, if not empty, is the group
// state during the pause.
func (d *draw) pause(at, until model.Instant, state string) {
	if d.Reader.Protocol == "" {
		state = ""
	}
	d.Reader.Spells = append(d.Reader.Spells, Spell{interval: interval{at, until}, State: state})
	d.Onset = model.Known(at)
}

// faultTime draws the start of a fault, early enough for the exporter to observe a loss one retention later. It may
// lie before the exporter's start.
func (d *draw) faultTime() model.Instant {
	return d.Start.Add(model.Millis(d.between(-0.15, 0.45) * float64(d.Watch)))
}

func stop(d *draw) {
	healthy(d)
	d.Reader.Sound = false
	d.pause(d.faultTime(), model.Forever, "")
}

func emptyGroup(d *draw) {
	healthy(d)
	d.Reader.Sound, d.Reader.Protocol = false, "consumer"
	d.pause(d.faultTime(), model.Forever, "Empty")
}

// slow draws a group that reads at the fraction share of the produce rate. Its initial lag is chosen to put the loss
// within the polling period.
func slow(share float64) func(*draw) {
	return func(d *draw) {
		healthy(d)
		d.Reader.Sound = false
		d.Reader.PerMs = d.Producer.PerMs * share
		// Both values are fractions of the retention. The lag grows at the rate 1-share, and the loss comes at a lag of 1.
		untilLoss := d.between(0.3, 0.85) * float64(d.Watch) / float64(d.Retention)
		initialLag := max(0.02, min(0.97, 1-(1-share)*untilLoss))
		d.Reader.Behind = model.Millis(initialLag * float64(d.Retention))
		d.Onset = model.Known(d.Start)
	}
}

// belowPeak draws a group that keeps up with the mean produce rate but not with the daily peak.
func belowPeak(d *draw) {
	healthy(d)
	d.Reader.PerMs = d.Producer.PerMs * d.between(1.03, 1.2)
	d.Reader.Behind = d.duration(0, 0.6)
}

// recovers draws a group that reads too slowly for a while, and then three to six times as fast.
func recovers(d *draw) {
	slow(d.between(0.3, 0.6))(d)
	d.Reader.Sound = true
	from := d.Start.Add(d.duration(0.2, 1.4))
	d.Reader.Spells = []Spell{{interval: interval{from, model.Forever}, Times: d.between(3, 6)}}
}

// stall draws a group that pauses and then catches up. The pause lasts between the fractions from and to of a record's
// mean lifetime, which is the retention plus half a segment.
func stall(from, to float64) func(*draw) {
	return func(d *draw) {
		healthy(d)
		at := d.faultTime()
		lives := float64(d.Retention) * (1 + d.span/2)
		d.pause(at, at.Add(model.Millis(d.between(from, to)*lives)), "")
		d.Reader.PerMs = d.Producer.PerMs * d.between(1.5, 3)
	}
}

// storms adds series of rebalances that last minutes each.
func storms(d *draw) {
	healthy(d)
	d.Reader.Protocol = "consumer"
	at := d.Start
	for at < d.end() {
		at = at.Add(d.duration(0.02, 0.4))
		for range 1 + d.Intn(6) {
			length := model.Millis(d.between(1, 5) * float64(minute))
			d.Reader.Spells = append(d.Reader.Spells, Spell{interval: interval{at, at.Add(length)}, State: "PreparingRebalance"})
			at = at.Add(length + model.Millis(d.between(1, 10)*float64(minute)))
		}
	}
}

// commitsEvery draws a healthy, stopped or slow group with a given commit interval.
func commitsEvery(every model.Millis) func(*draw) {
	return func(d *draw) {
		[]func(*draw){healthy, stop, slow(0.8), slow(0.5)}[d.Intn(4)](d)
		d.commits(every)
	}
}

// A periodic job either runs on time, skips one run, or drifts because its period is slightly off.
const (
	onTime = iota
	skipped
	drifting
)

// cron draws a periodic job that reads to the log end in each run. variant is onTime, skipped or drifting.
func cron(variant int) func(*draw) {
	return func(d *draw) {
		healthy(d)
		period := model.Millis(float64(d.Retention) / d.between(1.5, 3.5))
		d.Reader.PerMs = d.Producer.PerMs * d.between(12, 40)
		d.Reader.Gap = max(d.Exporter.Poll*3/2, period/300)
		d.OnTime = variant == onTime
		d.Watch = max(d.Watch, 6*period)
		at := d.Begin.Add(model.Millis(d.Float64() * float64(period)))
		var drift model.Millis
		if variant == drifting {
			drift = model.Millis(d.between(-0.06, 0.06) * float64(period))
		}
		// The exporter sees at least three runs before the skipped one, so that it can learn the schedule.
		skip := 4 + int(d.Start.Sub(at)/period) + d.Intn(2)
		for i := 0; at < d.end().Add(8*d.Retention); i++ {
			if variant == skipped && i == skip {
				d.Reader.Late = append(d.Reader.Late, interval{at, at.Add(period)})
				d.Onset = model.Known(at)
			} else {
				d.Reader.Runs = append(d.Reader.Runs, at.Add(model.Millis(d.between(0, 0.01)*float64(period))))
			}
			at = at.Add(period + drift)
		}
	}
}

// reset draws a group whose offsets an operator resets: a slow group to the log end if toLatest is set, and otherwise
// a healthy group to the log start.
func reset(toLatest bool) func(*draw) {
	return func(d *draw) {
		healthy(d)
		if toLatest {
			slow(0.5)(d)
			d.Reader.Sound = true
			d.Reader.Spells = nil
		}
		at := d.faultTime().Add(d.Watch / 6)
		d.Reader.Resets = []Seek{{At: at, ToLatest: toLatest}}
		if toLatest {
			d.Reader.Spells = []Spell{{interval: interval{at, model.Forever}, Times: 4}}
		}
		d.event(at, track.Reset)
	}
}

// noOffset draws a group that has members long before it commits for the first time.
func noOffset(d *draw) {
	healthy(d)
	d.Reader.Protocol = "consumer"
	d.Reader.Born = d.Start.Add(d.duration(0.1, 1))
}

// wide draws a group on eight partitions, which is slow or has stopped on one of them.
func wide(d *draw) {
	[]func(*draw){slow(0.5), slow(0.8), stop}[d.Intn(3)](d)
	d.Reader.Width = 7
}

// expired draws a group without members whose committed offset expires.
func expired(d *draw) {
	emptyGroup(d)
	at, _ := d.Onset.Get()
	d.Reader.Expires = at.Add(d.duration(0.2, 0.8))
}
